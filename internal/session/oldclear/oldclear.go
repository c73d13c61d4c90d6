// Package oldclear writes clearings as releases up to 0.7.0 could: it forgets the session, and opens the next session of its name.
//
// No node writes such ops any more. But an edge that was offline can bring them years later, so every node reads them; that code is
// in the files continued*.go. Tests and the simulator use this package to exercise it.
package oldclear

import (
	"cmp"
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/author"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/erase"
)

// errAdmitted stops [author.Run] at its first op, when the command has passed all checks.
var errAdmitted = errors.New("oldclear: the clearing is admitted")

// Run is [author.Run], except that a clearing begins the next session of the name.
func Run(tx session.Tx, env build.Env, cmd session.Command) (session.Written, error) {
	_, clears := cmd.Do.(session.ClearSession)
	if !clears || cmd.Rewrite != nil && cmd.Rewrite.Compacts {
		return author.Run(tx, env, cmd)
	}

	// The checks and the answer to a retry are those of a clearing in place.
	checking, located := env, cmd.Session
	checking.Emit = func(op session.Op) error {
		located = op.Session
		return errAdmitted
	}
	replayed, err := author.Run(tx, checking, cmd)
	if !errors.Is(err, errAdmitted) {
		return replayed, err
	}
	if cmd.Rewrite != nil {
		cmd.Rewrite.Plan = nil // the next session keeps no message
	}
	cmd.Session = located
	return beginNextSession(tx, env, cmd)
}

// beginNextSession forgets the session of an admitted clearing, and opens the next one under the command's key.
func beginNextSession(tx session.Tx, env build.Env, cmd session.Command) (session.Written, error) {
	opens := cmd
	opens.Session = session.NextSession(cmd.Session)
	if n := len(opens.Session); n > session.MaxNameBytes {
		return session.Written{}, &session.LimitError{Err: session.ErrTooBig, What: "name of a session that is cleared", Got: n, Max: session.MaxNameBytes}
	}
	next, err := session.HeadAt(tx, cmd.Space, opens.Session)
	if err != nil {
		return session.Written{}, err
	}
	if !errors.Is(next.Refusal(), session.ErrNoSession) {
		return session.Written{}, session.ErrSessionExists
	}
	open, err := inheritedOpening(tx, cmd.Space, cmd.Session)
	if err != nil {
		return session.Written{}, err
	}

	cmd.Do = session.EraseSession{Forget: true, Cleared: true, Request: erase.ClearingHash(&opens)}
	cmd.Key, cmd.Request = "", session.Digest{}
	forgotten, err := author.Run(tx, env, cmd)
	if err != nil {
		return session.Written{}, err
	}
	builder := build.Builder{Tx: tx, Head: cmp.Or(next, &session.Head{}), Cmd: &opens}
	ops, err := builder.Ops(env, []session.Body{open})
	if err != nil {
		return session.Written{}, err
	}
	written, err := builder.Emit(env, ops)
	written.Ops = append(forgotten.Ops, written.Ops...)
	return written, err
}

// inheritedOpening returns the opening of the session that continues a cleared one. Its labels keep their age, so that an erasure by
// label does not take the clearing for the person's return.
func inheritedOpening(r session.Reader, space, cleared string) (session.Open, error) {
	m, err := session.HeadAt(r, space, cleared)
	if err != nil {
		return session.Open{}, err
	}
	open := session.Open{Order: m.Order(), TTL: m.Opens[0].TTL, Labels: author.LastingLabels(m)}
	open.Knew, err = session.ErasuresKnownFor(r, space, open.Labels)
	if err != nil {
		return open, err
	}
	for _, label := range author.LastingHashes(m) {
		writes, err := session.LabelWrites(r, space, cleared, label)
		if err != nil {
			return open, err
		}
		for i := range writes {
			at := session.LabelledAt(&writes[i])
			open.Knew.Inherited = min(at, cmp.Or(open.Knew.Inherited, at))
		}
	}
	return open, nil
}
