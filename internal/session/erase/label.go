package erase

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/vclock"
)

// ErrTooManySessions refuses an [session.EraseLabel] beyond its bound.
var ErrTooManySessions = errors.New("more sessions have the label than the request allows")

// Label carries out an EraseLabel. m is the head of [session.ErasureSession].
func Label(tx session.Tx, env build.Env, cmd *session.Command, m *session.Head, do session.EraseLabel) (_ session.Written, err error) {
	if cmd.IfMatch != nil {
		return session.Written{}, fmt.Errorf("an erasure by label takes no condition: %w", session.ErrInvalid)
	}
	x := session.LabelErasure{Label: session.LabelHash(do.Label)}
	x.Key, _ = listing.CutLabel(do.Label)
	if x.At, err = build.StampAfter(env, clocksync.Stamp{}); err != nil {
		return session.Written{}, err
	}
	if env.Disputed {
		x.At.Trust = clocksync.Unsynced
	}
	op, err := newRequest(tx, env, cmd, m, x)
	if err != nil {
		return session.Written{}, err
	}
	x = op.Body.(session.LabelErasure)
	if op.Key == "" { // only a request with a key can be repeated; see [erasing.repeatForFutureDates]
		op.Key = fmt.Sprintf("erasure~%x", x.ID)
	}
	if err := coverHeld(&x, tx, cmd.Space); err != nil {
		return session.Written{}, err
	}
	if do.AtMost != nil && x.Sessions > *do.AtMost {
		return session.Written{}, fmt.Errorf("%d sessions, at most %d: %w", x.Sessions, *do.AtMost, ErrTooManySessions)
	}
	op.Body = x
	if err := build.CheckSize(&op); err != nil {
		return session.Written{}, err
	}
	if err := env.Emit(op); err != nil {
		return session.Written{}, fmt.Errorf("write op %v: %w", op.Dot, err)
	}
	e := erasing{tx: tx, env: env, space: cmd.Space, left: ErasureBatch, ops: []session.Op{op}}
	if err := e.dropEverywhereNote(cmd.Key, x.Label); err != nil {
		return session.Written{}, err
	}
	if !do.Later && x.Sessions > 0 {
		if err := e.settle(session.DueNote{Kind: session.DueAsked, Label: x.Label}); err != nil {
			return session.Written{}, err
		}
	}
	return session.Written{Ops: e.ops, Version: op.Deps.With(op.Dot)}, nil
}

// request writes a request or a receipt that the node makes by itself. Other nodes apply it after the ops in causes.
func (e *erasing) request(cmd *session.Command, x session.LabelErasure, causes ...vclock.Dot) error {
	m, err := session.HeadAt(e.tx, e.space, session.ErasureSession)
	if err != nil {
		return err
	}
	op, err := newRequest(e.tx, e.env, cmd, cmp.Or(m, &session.Head{}), x, causes...)
	if err != nil {
		return err
	}
	e.ops = append(e.ops, op)
	return e.env.Emit(op)
}

// newRequest makes the op of a request, of which x has the label and the time. The op depends only on the requests that it
// replaces and on the last one of its origin, so its size does not grow with the number of requests.
func newRequest(r session.Reader, env build.Env, cmd *session.Command, m *session.Head, x session.LabelErasure,
	causes ...vclock.Dot) (op session.Op, err error) {
	op = session.Op{
		Dot: env.Next(), Space: cmd.Space, Session: session.ErasureSession, Actor: cmd.Actor, Subject: session.SubjectBeside(cmd, cmd.Actor),
		Key: cmd.Key, Request: cmd.Request,
	}
	if op.Stamp, err = build.StampAfter(env, m.Latest); err != nil {
		return op, err
	}
	sum := sha256.Sum256(session.PackStamp(session.PackDot(nil, op.Dot), x.At))
	copy(x.ID[copy(x.ID[:len(x.ID)/2], x.Label[:]):], sum[:])
	earlier, err := session.InForceAt(r, cmd.Space, x.Label)
	if err != nil {
		return op, err
	}
	deps := append([]vclock.Dot{op.Dot}, causes...)
	for _, e := range earlier {
		x.Follows, deps = append(x.Follows, e.ID), append(deps, e.Dot)
	}
	op.Deps, op.Body = session.Restrict(m.Vector, deps), x
	return op, build.CheckSize(&op)
}

// coverHeld counts the sessions that have the label here, and makes the request cover them whatever their clocks said.
func coverHeld(x *session.LabelErasure, r session.Reader, space string) error {
	ids, err := session.SessionsToCheck(r, space, x.Label, "", 0)
	if err != nil {
		return err
	}
	shared, err := Shared(r, space, x.Label, ids)
	if err != nil {
		return err
	}
	x.Shared = uint64(shared)
	for _, id := range ids {
		writes, err := session.LabelWrites(r, space, id, x.Label)
		if err != nil {
			return err
		}
		x.Sessions += session.BoolNumber(len(writes) > 0)
		for i := range writes {
			covered, err := session.ErasureCovers(x, r, &writes[i])
			if err != nil {
				return err
			}
			if !covered {
				x.Held = x.Held.With(writes[i].Dot)
			}
		}
		if err := coverHeldTurns(x, r, space, id); err != nil {
			return err
		}
	}
	return nil
}

// coverHeldTurns makes the request cover the turns of a shared session that are dated after it.
func coverHeldTurns(x *session.LabelErasure, r session.Reader, space, id string) error {
	m, err := session.HeadAt(r, space, id)
	if err != nil || m == nil || m.Latest.Wall <= x.At.Wall {
		return err
	}
	d, err := m.Departure(r, space, x.Label)
	if d != nil {
		x.Held = x.Held.Merge(m.Vector)
	}
	return err
}

// LabelErasures yields the applied requests of a space to erase by label, the last to arrive first.
func LabelErasures(r session.Reader, space string) iter.Seq2[session.Op, error] {
	return func(yield func(session.Op, error) bool) {
		m, err := session.HeadAt(r, space, session.ErasureSession)
		if err != nil {
			yield(session.Op{}, err)
			return
		}
		m = cmp.Or(m, &session.Head{})
		for slot := m.Slots; slot > m.Purged; slot-- {
			var op session.Op
			e, err := session.LogEntryAt(r, space, session.ErasureSession, slot)
			if err == nil {
				op, _, err = session.OpAt(r, space, e.Dot)
			}
			if err != nil {
				yield(session.Op{}, err)
				return
			}
			if x, is := op.Body.(session.LabelErasure); is && x.Departed == "" && !yield(op, nil) {
				return
			}
		}
	}
}

// LabelErasureAt reads the op of a [session.LabelErasure]. It reports false if the dot names no such op that is applied here.
func LabelErasureAt(r session.Reader, space string, dot vclock.Dot) (session.Op, bool, error) {
	if _, applied, err := merge.SlotOfOp(r, space, session.ErasureSession, dot); !applied || err != nil {
		return session.Op{}, false, err
	}
	op, _, err := session.OpAt(r, space, dot)
	_, is := op.Body.(session.LabelErasure)
	return op, is, err
}
