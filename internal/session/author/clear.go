package author

import (
	"cmp"
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// clearSession carries out a ClearSession.
func clearSession(tx session.Tx, env build.Env, cmd session.Command, m *session.Head) (session.Written, error) {
	open := cmd
	known, err := views.KnownKey(tx, cmd)
	if known || err != nil {
		open.Do = session.OpenSession{}
		return Run(tx, env, open) // Run replays the first answer
	}
	if err := m.Refusal(); err != nil && !errors.Is(err, session.ErrSessionExpired) {
		return session.Written{}, err
	}
	if err := erase.CheckClearedBefore(tx, &cmd); err != nil {
		return session.Written{}, err
	}
	// The next session would have the label from a node that knew of the request, and the cleared one would have none.
	if due, err := m.AnyErasureDue(tx, cmd.Space, cmd.Session); due != nil || err != nil {
		return session.Written{}, cmp.Or(err, session.ErrSessionErased)
	}
	name, generation := session.NameOf(cmd.Session)
	open.Session = session.SessionOf(name, generation+1)
	if len(open.Session) > session.MaxNameBytes {
		return session.Written{}, &session.LimitError{Err: session.ErrTooBig, What: "name of a session that is cleared", Got: len(open.Session),
			Max: session.MaxNameBytes}
	}
	if next, err := session.HeadAt(tx, open.Space, open.Session); err != nil || !errors.Is(next.Refusal(), session.ErrNoSession) {
		return session.Written{}, cmp.Or(err, session.ErrSessionExists)
	}
	first := m.Opens[0]
	open.Do, open.IfMatch, open.IfMatchToo = session.OpenSession{Order: first.Order, TTL: first.TTL, Labels: m.ShownLabels()}, nil, nil
	cmd.Do, cmd.Key, cmd.Request = session.EraseSession{Forget: true, Cleared: true, Request: erase.ClearingHash(&open)}, "", session.Digest{}
	cleared, err := Run(tx, env, cmd)
	if err != nil {
		return session.Written{}, err
	}
	opened, err := Run(tx, env, open)
	opened.Ops = append(cleared.Ops, opened.Ops...)
	return opened, err
}
