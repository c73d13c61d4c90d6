package erase

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
)

// The sessions of a name are numbered, so a node can erase an earlier one that it has not received yet. The erasure
// then meets the session at every node, also at nodes of earlier releases.

// maxAbsent bounds how many such sessions one command erases. A client can skip billions of numbers with an exact name.
const maxAbsent = 1024

// ErasesEarlier reports whether the command erases a name that had earlier sessions.
func ErasesEarlier(cmd *session.Command) bool {
	if do, erases := cmd.Do.(session.EraseSession); !erases || !do.Earlier || do.Forget {
		return false
	}
	_, generation := session.NameOf(cmd.Session)
	return generation > 0
}

// Name erases a session and all earlier ones of its name. If the session is erased already, it still erases the others.
func Name(tx session.Tx, env build.Env, cmd *session.Command, m *session.Head) (session.Written, error) {
	erased := m.Gone() && !m.Forgotten
	if !erased {
		if written, known, _, err := build.Replay(tx, cmd, m); known || err != nil {
			return written, err
		}
		if err := build.Admit(m, cmd); err != nil {
			return session.Written{}, err
		}
	} else if m.Earlier || cmd.IfMatch != nil {
		return session.Written{}, session.ErrSessionErased
	}
	earlier, err := earlierSessions(tx, cmd.Space, cmd.Session)
	if err != nil {
		return session.Written{}, err
	}
	e := erasing{tx: tx, env: env, space: cmd.Space}
	for _, id := range earlier {
		before, err := session.HeadAt(tx, cmd.Space, id)
		if before = cmp.Or(before, &session.Head{}); err == nil && (!before.Erased || before.Forgotten) {
			_, err = e.write(&session.Command{Space: cmd.Space, Session: id, Actor: cmd.Actor, Subject: cmd.Subject}, before, session.Erase{Implied: true})
		}
		if err != nil {
			return session.Written{}, err
		}
	}
	if erased && len(e.ops) == 0 {
		return session.Written{}, session.ErrSessionErased
	}
	written, err := e.write(cmd, m, session.Erase{Earlier: true}) // last, so that a node which has this op has all
	written.Ops = e.ops
	return written, err
}

// earlierSessions lists the earlier sessions of a name, back to the last erasure of the name.
func earlierSessions(r session.Reader, space, sessionID string) (ids []string, err error) {
	name, generation := session.NameOf(sessionID)
	if name, err = session.LongName(r, space, name); err != nil {
		return nil, err
	}
	for absent := 0; generation > 0 && absent < maxAbsent; {
		generation--
		m, err := session.HeadAt(r, space, session.SessionOf(name, generation))
		if err != nil || m != nil && m.Earlier {
			return ids, err
		}
		if ids = append(ids, session.SessionOf(name, generation)); m == nil {
			absent++
		}
	}
	if generation == 0 {
		return ids, nil
	}
	for id, err := range session.SessionsFrom(r, space, strings.TrimSuffix(session.SessionOf(name, 1), "1")) {
		if err != nil {
			return nil, err
		}
		if called, n := session.NameOf(id); session.IsCalled(called, name) && 0 < n && n < generation {
			ids = append(ids, id)
		}
	}
	return append(ids, session.SessionOf(name, 0)), nil
}

// maxRetriedGenerations bounds how many sessions of a name are searched for the first try of an erasure.
const maxRetriedGenerations = 64

// Replay answers the retry of an erasure. An erased session keeps no idempotency keys, but the op that erased it has
// its key. The name may have a new session by now, which the retry must not erase.
func Replay(r session.Reader, cmd *session.Command) (w session.Written, known bool, _ error) {
	do, erases := cmd.Do.(session.EraseSession)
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
			return session.Written{Ops: []session.Op{*op}, Replayed: true, Version: op.Deps.With(op.Dot)}, true, nil
		}
		name, generation := session.NameOf(id)
		if generation == 0 || !do.Earlier {
			break
		}
		id = session.SessionOf(name, generation-1)
	}
	return w, false, nil
}

// ClearingHash returns [session.Erase.Request] for a command that clears a session.
func ClearingHash(cmd *session.Command) uint64 {
	if cmd.Key == "" {
		return 0
	}
	sum := sha256.Sum256(append([]byte(max(cmd.Key, cmd.KeyToo)), cmd.Request[:]...))
	return binary.BigEndian.Uint64(sum[:]) | 1
}

// ErrClearedBefore refuses the retry of a clearing that another clearing has followed.
var ErrClearedBefore = fmt.Errorf("this request has cleared the session before, and is not carried out again: %w", session.ErrKeyReused)

// CheckClearedBefore returns [ErrClearedBefore] if the command has cleared an earlier session of the name. Its first answer is
// gone then, and clearing again would remove what was written since.
func CheckClearedBefore(r session.Reader, cmd *session.Command) error {
	if cmd.Key == "" {
		return nil
	}
	name, generation := session.NameOf(cmd.Session)
	for back := range min(generation, maxRetriedGenerations) {
		op, err := erasureUnderKey(r, cmd, session.SessionOf(name, generation-1-back))
		if err != nil {
			return err
		}
		if op != nil {
			return ErrClearedBefore
		}
	}
	return nil
}

// erasureUnderKey returns the op that erased or cleared a session under the command's key, or nil.
func erasureUnderKey(r session.Reader, cmd *session.Command, sessionID string) (*session.Op, error) {
	m, err := session.HeadAt(r, cmd.Space, sessionID)
	if err != nil || m == nil || !m.ErasedOnRequest() && !m.Cleared {
		return nil, err
	}
	for op, err := range ErasuresOf(r, cmd.Space, sessionID, m) {
		if err != nil {
			return nil, err
		}
		same := op.Request == cmd.Request && slices.Contains(session.IdempotencyKeys(cmd), op.ClientKey())
		if _, clears := cmd.Do.(session.ClearSession); clears {
			same = op.Body.(session.Erase).Request == ClearingHash(cmd)
		}
		if same {
			return op, nil
		}
	}
	return nil, nil
}

// ErasuresOf yields the [session.Erase] ops of a session. An origin writes nothing but erasures to a session that it has erased, so
// these are its last ops there.
func ErasuresOf(r session.Reader, space, sessionID string, m *session.Head) iter.Seq2[*session.Op, error] {
	return func(yield func(*session.Op, error) bool) {
		for _, dot := range session.DotsOf(m.Vector) {
			for dot.Seq > 0 {
				var op session.Op
				rec, held, err := session.RecordAt(r, space, dot)
				if held && rec.Fold == nil {
					op, err = session.DecodeStoredOp(rec.Known())
				}
				if _, erases := op.Body.(session.Erase); err == nil && (!erases || op.Session != sessionID) {
					break
				}
				if !yield(&op, err) || err != nil {
					return
				}
				dot.Seq = op.Deps.At(dot.Origin)
			}
		}
	}
}
