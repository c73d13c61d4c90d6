package author

import (
	"cmp"
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/erase"
)

// Releases before 0.5.0 do not apply a [session.Remove]. While such nodes take part, a clearing forgets the session and opens
// the next one of its name. Each node then copies its own concurrent writes there: see legacy_carry.go.

// clearByNextSession carries out a ClearSession that has passed the checks of [clearSession].
func clearByNextSession(tx session.Tx, env build.Env, cmd session.Command, m *session.Head) (session.Written, error) {
	c := clearing{Source: session.Source{Reader: tx, Space: cmd.Space, Session: session.NextSession(cmd.Session)}, tx: tx, env: env, cmd: cmd}
	if c.cmd.Session = c.Session; len(c.Session) > session.MaxNameBytes {
		return session.Written{}, &session.LimitError{Err: session.ErrTooBig, What: "name of a session that is cleared", Got: len(c.Session),
			Max: session.MaxNameBytes}
	}
	next, err := session.HeadAt(tx, c.Space, c.Session)
	if err != nil || !errors.Is(next.Refusal(), session.ErrNoSession) {
		return session.Written{}, cmp.Or(err, session.ErrSessionExists)
	}
	c.Head = cmp.Or(next, &session.Head{})
	open, err := inheritedOpening(tx, &cmd, m)
	if err != nil {
		return session.Written{}, err
	}
	cmd.Do, cmd.Key, cmd.Request = session.EraseSession{Forget: true, Cleared: true, Request: erase.ClearingHash(&c.cmd)}, "", session.Digest{}
	if c.written, err = Run(tx, env, cmd); err == nil {
		err = c.emit(&c.cmd, nil, open)
	}
	return c.written, err
}

// inheritedOpening returns the opening of the session that continues a cleared one. Its labels keep their age, so that an erasure by
// label does not take the clearing for the person's return.
func inheritedOpening(r session.Reader, cmd *session.Command, m *session.Head) (session.Open, error) {
	x, err := opening(r, cmd.Space, &session.OpenSession{Order: m.Order(), TTL: m.Opens[0].TTL, Labels: lastingLabels(m)})
	for _, label := range lastingHashes(m) {
		writes, unread := session.LabelWrites(r, cmd.Space, cmd.Session, label)
		err = cmp.Or(err, unread)
		for i := range writes {
			at := session.LabelledAt(&writes[i])
			x.Knew.Inherited = min(at, cmp.Or(x.Knew.Inherited, at))
		}
	}
	return x, err
}
