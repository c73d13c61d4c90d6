package session

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// A request to erase all sessions with a label is an op, so it reaches every node and outlives the node that took it.
// This file stores the requests. erasurerule.go decides which sessions they cover, and erasuredue.go erases those.

// ErasureSession holds the requests to erase by label. It is never opened, and takes only [EraseLabel] and [EraseDue].
const ErasureSession = "causeway~erasures"

// EraseLabel erases all sessions of the space that have a label, including those that arrive later from nodes that
// did not know of the request. The first op that it writes is a [LabelErasure]. It erases one batch of sessions, and
// leaves the rest to [EraseDue].
type EraseLabel struct {
	Label string // "key=value"
	// AtMost, unless nil, refuses the request with [ErrTooManySessions] if more sessions have the label at this node.
	AtMost *uint64
	// Later leaves all sessions to [EraseDue.Arrived], because this node may lack a change of their labels.
	Later bool
}

// ErrTooManySessions refuses an [EraseLabel] beyond its bound.
var ErrTooManySessions = errors.New("more sessions have the label than the request allows")

func (EraseLabel) isAction() {}

// LabelErasure is the request to erase all sessions with a label. It changes no session: nodes carry it out by [Erase] ops.
type LabelErasure struct {
	ID       ErasureID
	Key      string          // of the label; the value is not stored
	Label    Digest          // see [LabelHash]
	At       clocksync.Stamp // the author's time; the op's stamp may be later, since it follows those of all requests
	Sessions uint64          // how many sessions the author had to erase
	Follows  []ErasureID     // earlier requests for the label, which this one replaces
	// Held covers the writes of the label that the author had, and that the request would not cover otherwise.
	Held vclock.Vector
}

// ErasureID names a request in other ops. Unlike the dot, it stays the same when a fork is healed. The first half is
// that of the label's hash.
type ErasureID [16]byte

func (id ErasureID) isFor(label Digest) bool { return bytes.HasPrefix(label[:], id[:len(id)/2]) }

// maxErasureIDs bounds the requests that one op names. A label has several only if they were concurrent.
const maxErasureIDs = 4096

func (do EraseLabel) check() error {
	key, value, ok := strings.Cut(do.Label, "=")
	if !ok {
		return fmt.Errorf("label is not key=value: %w", ErrInvalid)
	}
	return (&OpenSession{Labels: map[string]string{key: value}}).check()
}

func (x LabelErasure) validate() error {
	if x.Key == "" || !validText(x.Key, MaxLabelBytes) || !x.ID.isFor(x.Label) || len(x.Follows) > maxErasureIDs ||
		x.At.Wall > clocksync.MaxWall || x.At.Trust > clocksync.Synced {
		return errors.New("erasure by label with a wrong key, id or time, or behind too many others")
	}
	return nil
}

func knownErasureKey(space string, id ErasureID) []byte {
	return namedKey(space, ErasureSession, recErasure, string(id[:]))
}

func inForceKey(space string, label Digest) []byte {
	return namedKey(space, ErasureSession, recInForce, string(label[:]))
}

// inForce is a request that no later request for its label has replaced.
type inForce struct {
	id  ErasureID
	dot vclock.Dot
}

func inForceAt(r Reader, space string, label Digest) (list []inForce, err error) {
	key := inForceKey(space, label)
	b, err := r.Get(key)
	if err != nil {
		return nil, fmt.Errorf("read erasures of a label: %w", err)
	}
	p := packed{rest: b}
	for len(p.rest) > 0 {
		var e inForce
		copy(e.id[:], p.take(uint64(len(e.id))))
		e.dot = p.dot()
		list = append(list, e)
	}
	return list, p.end(key)
}

func (x LabelErasure) apply(a *applier) error {
	space := a.op.Space
	if a.op.Session != ErasureSession {
		return nil
	}
	if known, err := a.tx.Get(knownErasureKey(space, x.ID)); known != nil || err != nil { // it was made again after a fork
		return err
	}
	list, err := inForceAt(a.tx, space, x.Label)
	if err != nil {
		return err
	}
	list = append(without(list, func(e inForce) bool { return slices.Contains(x.Follows, e.id) }), inForce{x.ID, a.op.Dot})
	slices.SortFunc(list, func(e, f inForce) int { return e.dot.Compare(f.dot) })
	var b []byte
	for _, e := range list {
		b = packDot(append(b, e.id[:]...), e.dot)
	}
	for _, id := range append([]ErasureID{x.ID}, x.Follows...) {
		if err := a.tx.Put(knownErasureKey(space, id), []byte{1}); err != nil {
			return fmt.Errorf("store erasure by label: %w", err)
		}
	}
	return errors.Join(a.tx.Put(inForceKey(space, x.Label), b), a.tx.Put(dueKey(space, dueArrived, x.Label, ""), nil))
}

// eraseLabel carries out an EraseLabel. m is the head of [ErasureSession].
func eraseLabel(tx Tx, env Env, cmd *Command, m *meta, do EraseLabel) (_ Written, err error) {
	if cmd.IfMatch != nil {
		return Written{}, fmt.Errorf("an erasure by label takes no condition: %w", ErrInvalid)
	}
	x := LabelErasure{Label: LabelHash(do.Label)}
	x.Key, _ = cutLabel(do.Label)
	if x.At, err = stampAfter(env, clocksync.Stamp{}); err != nil {
		return Written{}, err
	}
	op, err := newRequest(tx, env, cmd, m, x)
	if err != nil {
		return Written{}, err
	}
	x = op.Body.(LabelErasure)
	if err := x.coverHeld(tx, cmd.Space); err != nil {
		return Written{}, err
	}
	if do.AtMost != nil && x.Sessions > *do.AtMost {
		return Written{}, fmt.Errorf("%d sessions, at most %d: %w", x.Sessions, *do.AtMost, ErrTooManySessions)
	}
	op.Body = x
	if err := op.fits(); err != nil {
		return Written{}, err
	}
	if err := env.Emit(op); err != nil {
		return Written{}, fmt.Errorf("write op %v: %w", op.Dot, err)
	}
	e := erasing{tx: tx, env: env, space: cmd.Space, left: erasureBatch, ops: []Op{op}}
	if !do.Later {
		if err := e.settle(dueNote{kind: dueAsked, label: x.Label}); err != nil {
			return Written{}, err
		}
	}
	return Written{Ops: e.ops, Version: op.Deps.With(op.Dot)}, nil
}

// newRequest makes the op of a request, of which x has the label and the time. The op depends only on the requests that it
// replaces and on the last one of its origin, so its size does not grow with the number of requests.
func newRequest(r Reader, env Env, cmd *Command, m *meta, x LabelErasure) (op Op, err error) {
	op = Op{
		Dot: env.Next(), Space: cmd.Space, Session: ErasureSession, Actor: cmd.Actor, Subject: cmd.subjectBeside(cmd.Actor),
		Key: cmd.Key, Request: cmd.Request,
	}
	if op.Stamp, err = stampAfter(env, m.latest); err != nil {
		return op, err
	}
	sum := sha256.Sum256(packStamp(packDot(nil, op.Dot), x.At))
	copy(x.ID[copy(x.ID[:len(x.ID)/2], x.Label[:]):], sum[:])
	earlier, err := inForceAt(r, cmd.Space, x.Label)
	if err != nil {
		return op, err
	}
	deps := []vclock.Dot{op.Dot}
	for _, e := range earlier {
		x.Follows, deps = append(x.Follows, e.id), append(deps, e.dot)
	}
	op.Deps, op.Body = restrict(m.vector, deps), x
	return op, op.fits()
}

// coverHeld counts the sessions that have the label here, and makes the request cover them whatever their clocks said.
func (x *LabelErasure) coverHeld(r Reader, space string) error {
	ids, err := sessionsToCheck(r, space, x.Label, "", 0)
	if err != nil {
		return err
	}
	for _, id := range ids {
		writes, err := labelWrites(r, space, id, x.Label)
		if err != nil {
			return err
		}
		x.Sessions += boolNumber(len(writes) > 0)
		for i := range writes {
			covered, err := x.covers(r, &writes[i])
			if err != nil {
				return err
			}
			if !covered {
				x.Held = x.Held.With(writes[i].Dot)
			}
		}
	}
	return nil
}

// LabelErasures yields the applied ops of a space whose body is a [LabelErasure], the last to arrive first.
func LabelErasures(r Reader, space string) iter.Seq2[Op, error] {
	return func(yield func(Op, error) bool) {
		m, err := metaAt(r, space, ErasureSession)
		if err != nil {
			yield(Op{}, err)
			return
		}
		m = cmp.Or(m, &meta{})
		for slot := m.slots; slot > m.purged; slot-- {
			var op Op
			e, err := entryAt(r, space, ErasureSession, slot)
			if err == nil {
				op, _, err = opAt(r, space, e.dot)
			}
			if err != nil {
				yield(Op{}, err)
				return
			}
			if _, is := op.Body.(LabelErasure); is && !yield(op, nil) {
				return
			}
		}
	}
}

// LabelErasureAt reads the op of a [LabelErasure]. It reports false if the dot names no such op that is applied here.
func LabelErasureAt(r Reader, space string, dot vclock.Dot) (Op, bool, error) {
	if _, applied, err := slotOf(r, space, ErasureSession, dot); !applied || err != nil {
		return Op{}, false, err
	}
	op, _, err := opAt(r, space, dot)
	_, is := op.Body.(LabelErasure)
	return op, is, err
}
