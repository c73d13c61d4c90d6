package build

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Replay answers a command whose idempotency key is known. If only the start of a batch has arrived from another node, partly is set
// and the caller writes the batch again. The existing messages keep their ids.
func Replay(r session.Reader, cmd *session.Command, m *session.Head) (w session.Written, known, partly bool, err error) {
	if cmd.Key == "" {
		return session.Written{}, false, false, nil
	}
	used := false
	src := session.Source{Reader: r, Space: cmd.Space, Session: cmd.Session, Head: m}
	for _, key := range session.IdempotencyKeys(cmd) {
		list, err := m.CommandsAt(r, cmd.Space, cmd.Session, key)
		if err == nil && m != nil {
			err = src.MatchRemoved(cmd, list)
		}
		if err != nil {
			return session.Written{}, false, false, err
		}
		for _, c := range list {
			used = true
			if c.Request != cmd.Request {
				continue
			}
			if whole, err := isWhole(r, cmd, c); err != nil {
				return session.Written{}, false, false, err
			} else if !whole {
				partly, cmd.Key = true, key // its messages are named after the key
				continue
			}
			w, err = Replayed(r, cmd.Space, c)
			for i := 0; i < len(w.Ops) && err == nil && m != nil && m.MayHaveRemoved(); i++ {
				w.Ops[i], err = src.Remains(w.Ops[i])
			}
			return w, err == nil, false, err
		}
	}
	if used && !partly {
		err = session.ErrKeyReused
	}
	return session.Written{}, false, partly, err
}

// isWhole reports whether all ops of a command have arrived. Only an Append can lack some.
func isWhole(r session.Reader, cmd *session.Command, c session.KeyedCommand) (bool, error) {
	do, _ := cmd.Do.(session.Append)
	if whole := c.Count >= uint64(len(do.Messages)); whole || cmd.Rewrite == nil {
		return whole, nil
	}
	last, _, err := session.OutlineAt(r, cmd.Space, c.DotAt(c.Count-1))
	_, orders := last.Body.(session.Remove)
	return orders, err
}

// Replayed reads back what was written under a key.
func Replayed(r session.Reader, space string, c session.KeyedCommand) (session.Written, error) {
	w := session.Written{Replayed: true}
	for i := range c.Count {
		op, _, err := session.OpAt(r, space, c.DotAt(i))
		if err == nil {
			err = session.Widen(r, &op)
		}
		if err == nil && i == c.Count-1 {
			w.Version, err = session.SeenBy(r, &op)
			w.Version = w.Version.With(op.Dot)
		}
		if err != nil {
			return session.Written{}, err
		}
		w.Ops = append(w.Ops, op)
	}
	return w, nil
}

// ClearsLate reports whether the command deletes the late ops of a forgotten session.
func ClearsLate(cmd *session.Command, m *session.Head) bool {
	do, erases := cmd.Do.(session.EraseSession)
	_, clears := cmd.Do.(session.ClearLate)
	return m.Forgotten && (clears || erases && !do.Forget)
}

// Admit checks that the session's existence, version and state allow the command.
func Admit(m *session.Head, cmd *session.Command) error {
	err := m.Refusal()
	if _, opens := cmd.Do.(session.OpenSession); opens {
		switch {
		case err == nil:
			return session.ErrSessionExists
		case errors.Is(err, session.ErrNoSession):
			err = nil
		}
	}
	if _, is := cmd.Do.(session.Checkpoint); is && errors.Is(err, session.ErrNoSession) { // its session is never opened
		return nil
	}
	_, clears := cmd.Do.(session.ClearSession)
	if _, erases := cmd.Do.(session.EraseSession); (erases || clears) && errors.Is(err, session.ErrSessionExpired) || m != nil && ClearsLate(cmd, m) {
		err = nil
	}
	if cmd.Said != nil && cmd.Protect == nil && (err == nil || errors.Is(err, session.ErrSessionExpired)) {
		if _, edits := cmd.Do.(session.EditMessage); edits && cmd.IfMatch != nil && !versionMatches(cmd, m.Vector) {
			return session.ErrVersionMoved
		}
		return nil
	}
	if err != nil {
		return err
	}
	if cmd.IfMatch != nil && !versionMatches(cmd, m.Vector) {
		return session.ErrVersionMoved
	}
	if state, _ := m.Life.Shown(); state == session.Ended && cmd.Rewrite == nil {
		switch cmd.Do.(type) {
		case session.Append, session.EditMessage, session.PatchContext, session.AdjustContext, session.EditText, session.ClaimTool:
			return session.ErrSessionEnded // a claimed call may still be completed
		case session.OpenSession, session.Move, session.RedactMessage, session.CompleteTool, session.ExpireSession, session.SetExpiry,
			session.EraseSession, session.ClearLate, session.ClearSession, session.RecordApproval,
			session.CarryLate, session.Import, session.Checkpoint, session.PatchLabels, session.EraseLabel, session.EraseDue:
		}
	}
	return nil
}

// versionMatches reports whether the session has one of the versions that the command wants.
func versionMatches(cmd *session.Command, at vclock.Vector) bool {
	same := func(v vclock.Vector) bool { return v.Compare(at) == vclock.Equal }
	return same(*cmd.IfMatch) || cmd.IfMatchToo != nil && slices.ContainsFunc(*cmd.IfMatchToo, same)
}
