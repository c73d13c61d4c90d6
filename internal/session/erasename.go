package session

import (
	"cmp"
	"slices"
	"strings"
)

// The sessions of a name are numbered, so a node can erase an earlier one that it has not received yet. The erasure
// then meets the session at every node, also at nodes of earlier releases.

// maxAbsent bounds how many such sessions one command erases. A client can skip billions of numbers with an exact name.
const maxAbsent = 1024

// erasesEarlier reports whether the command erases a name that had earlier sessions.
func (cmd *Command) erasesEarlier() bool {
	if do, erases := cmd.Do.(EraseSession); !erases || !do.Earlier || do.Forget {
		return false
	}
	_, generation := NameOf(cmd.Session)
	return generation > 0
}

// eraseName erases a session and all earlier ones of its name. If the session is erased already, it still erases the others.
func eraseName(tx Tx, env Env, cmd *Command, m *meta) (Written, error) {
	erased := m.gone() && !m.forgotten
	if !erased {
		if written, known, _, err := replay(tx, cmd, m); known || err != nil {
			return written, err
		}
		if err := admit(m, cmd); err != nil {
			return Written{}, err
		}
	} else if m.earlier || cmd.IfMatch != nil {
		return Written{}, ErrSessionErased
	}
	earlier, err := earlierSessions(tx, cmd.Space, cmd.Session)
	if err != nil {
		return Written{}, err
	}
	e := erasing{tx: tx, env: env, space: cmd.Space}
	for _, id := range earlier {
		before, err := metaAt(tx, cmd.Space, id)
		if before = cmp.Or(before, &meta{}); err == nil && (!before.erased || before.forgotten) {
			_, err = e.erase(&Command{Space: cmd.Space, Session: id, Actor: cmd.Actor, Subject: cmd.Subject}, before, Erase{Implied: true})
		}
		if err != nil {
			return Written{}, err
		}
	}
	if erased && len(e.ops) == 0 {
		return Written{}, ErrSessionErased
	}
	written, err := e.erase(cmd, m, Erase{Earlier: true}) // last, so that a node which has this op has all
	written.Ops = e.ops
	return written, err
}

// earlierSessions lists the earlier sessions of a name, back to the last erasure of the name.
func earlierSessions(r Reader, space, session string) (ids []string, err error) {
	name, generation := NameOf(session)
	for absent := 0; generation > 0 && absent < maxAbsent; {
		generation--
		m, err := metaAt(r, space, SessionOf(name, generation))
		if err != nil || m != nil && m.earlier {
			return ids, err
		}
		if ids = append(ids, SessionOf(name, generation)); m == nil {
			absent++
		}
	}
	if generation == 0 {
		return ids, nil
	}
	for id, err := range sessionsFrom(r, space, strings.TrimSuffix(SessionOf(name, 1), "1")) {
		if err != nil {
			return nil, err
		}
		if called, n := NameOf(id); called == name && 0 < n && n < generation {
			ids = append(ids, id)
		}
	}
	return append(ids, SessionOf(name, 0)), nil
}

// maxRetriedGenerations bounds how many sessions of a name are searched for the first try of an erasure.
const maxRetriedGenerations = 64

// replayErasure answers the retry of an erasure. An erased session keeps no idempotency keys, but the op that erased it has
// its key. The name may have a new session by now, which the retry must not erase.
func replayErasure(r Reader, cmd *Command) (w Written, known bool, _ error) {
	do, erases := cmd.Do.(EraseSession)
	if !erases || cmd.Key == "" {
		return w, false, nil
	}
	id := cmd.Session
	for range maxRetriedGenerations {
		op, err := erasureUnderKey(r, cmd, id)
		if err != nil {
			return w, false, err
		}
		if op != nil {
			return Written{Ops: []Op{*op}, Replayed: true, Version: op.Deps.With(op.Dot)}, true, nil
		}
		name, generation := NameOf(id)
		if generation == 0 || !do.Earlier {
			break
		}
		id = SessionOf(name, generation-1)
	}
	return w, false, nil
}

// erasureUnderKey returns the op that erased a session under the command's key, or nil. An origin writes nothing but
// erasures to a session that it has erased, so these are its last ops there.
func erasureUnderKey(r Reader, cmd *Command, session string) (*Op, error) {
	m, err := metaAt(r, cmd.Space, session)
	if err != nil || m == nil || !m.erasedOnRequest() {
		return nil, err
	}
	for _, dot := range dotsOf(m.vector) {
		for dot.Seq > 0 {
			rec, held, err := RecordAt(r, cmd.Space, dot)
			if err != nil {
				return nil, err
			}
			if !held || rec.Fold != nil {
				break
			}
			op, err := decodeOp(rec.Known())
			if err != nil {
				return nil, err
			}
			if _, erases := op.Body.(Erase); !erases || op.Session != session {
				break
			}
			if op.Request == cmd.Request && slices.Contains(cmd.keys(), op.Key) {
				return &op, nil
			}
			dot.Seq = op.Deps.At(dot.Origin)
		}
	}
	return nil, nil
}
