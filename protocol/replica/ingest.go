package replica

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Ingested tells what a frame did.
type Ingested struct {
	Head     protocol.Head // of the feed, now
	Added    int           // ops that were not held before
	Sessions []string      // sessions to which something was applied, in order of application, without repetition

	Conflicts int // values that were written at several places at once; see [merge.Applied]
	Erasures  int // sessions that the added ops erase at the request of a client

	// Overtaken is the origin that this replica writes under, if an op follows more ops of it than are stored. Another
	// copy of the process has written those.
	Overtaken vclock.Origin
}

// Ingest takes a frame whose inner chain has been verified. It returns a
// *[GapError] if the frame begins too far ahead, a *[ForkError] if its content
// differs from what is held, [ErrForeign] or [session.ErrMalformed] for ops
// that cannot be of this feed; in all these cases nothing was written. Ops
// that are held already are skipped, also where they were folded elsewhere. Stamps of
// the ops move our clock unless they are too far ahead. After [session.ErrStubMisfit], for a sparse frame, the
// transaction must not be kept.
func (r *Replica) Ingest(tx session.Tx, now Now, f *protocol.Frame) (Ingested, error) {
	a, err := r.newAppender(tx, f.Feed)
	if err != nil {
		return Ingested{}, err
	}
	skip, err := a.overlap(f)
	if err != nil || a.head.Seq >= f.To() {
		return Ingested{Head: a.head}, err
	}
	if f.Folded > 0 && !f.Sparse() {
		return a.fold(f)
	}
	left, err := a.sparseOf(f)
	if err != nil {
		return Ingested{}, err
	}
	ops, err := decodeOps(f, skip)
	if err != nil {
		return Ingested{}, err
	}
	done := Ingested{Added: len(ops) + int(f.Folded)}
	came := now.Wall
	if f.Origin == r.origin { // written here, to a session that is shown ahead of its space
		came = 0
	}
	for i, op := range ops {
		if err := left.takeBefore(a, &ops[i]); err != nil {
			return Ingested{}, err
		}
		if err := a.take(f.Entries[skip+i], op, came, &done); err != nil {
			return Ingested{}, err
		}
		// A stamp too far ahead is applied causally and does not move our clock.
		_ = r.clock.Observe(op.Made(), now.Wall)
	}
	if err := left.end(); err != nil {
		return Ingested{}, err
	}
	if err := awaitReplacers(tx, f, ops, now.Wall); err != nil {
		return Ingested{}, err
	}
	if err := a.save(); err != nil {
		return Ingested{}, err
	}
	done.Head, done.Conflicts = a.head, a.conflicts
	if a.space.waiting > 0 {
		if done.Overtaken, err = r.overtakenBy(tx, f.Space, ops); err != nil {
			return Ingested{}, err
		}
	}
	return done, r.saveBound(tx)
}

// overtakenBy gives [Ingested.Overtaken].
func (r *Replica) overtakenBy(tx session.Tx, space string, ops []session.Op) (vclock.Origin, error) {
	ours, err := HeadOf(tx, protocol.Feed{Space: space, Origin: r.origin})
	if errors.Is(err, session.ErrCorrupt) { // nothing can be written to that feed until its head is repaired
		return "", nil
	}
	for i := range ops {
		if err == nil && ops[i].Deps.At(r.origin) > ours.Seq {
			return r.origin, nil
		}
	}
	return "", err
}

// overlap returns how many of the frame's ops are held already, after making
// sure that they are the same ones.
func (a *appender) overlap(f *protocol.Frame) (int, error) {
	switch {
	case f.From > a.head.Seq+1:
		return 0, &GapError{Feed: f.Feed, Want: a.head.Seq + 1, Got: f.From}
	case f.From == a.head.Seq+1:
		if f.Prev.Differs(a.head.Chain) {
			return 0, &ForkError{Feed: f.Feed, At: a.head.Seq}
		}
		return 0, nil
	case f.To() <= a.head.Seq:
		held, ok, err := ChainAt(a.tx, f.Feed, f.To())
		if errors.Is(err, session.ErrCorrupt) {
			return len(f.Entries), nil // cannot be compared; what is held stays
		}
		if err != nil {
			return 0, err
		}
		if !ok || held.Differs(f.Last) {
			return 0, &ForkError{Feed: f.Feed, At: f.To()}
		}
		return len(f.Entries), nil
	case f.Folded > 0: // what we hold of it is forgotten elsewhere, whatever it was
		held, _, err := ChainAt(a.tx, f.Feed, f.From-1)
		if err == nil && held.Differs(f.Prev) {
			return 0, &ForkError{Feed: f.Feed, At: f.From - 1}
		}
		if errors.Is(err, session.ErrCorrupt) {
			err = nil
		}
		return 0, err
	}
	skip := int(a.head.Seq - f.From + 1)
	chain := f.Prev
	for _, e := range f.Entries[:skip] {
		chain = chain.Next(e.Hash)
	}
	if chain != a.head.Chain {
		return 0, &ForkError{Feed: f.Feed, At: a.head.Seq}
	}
	return skip, nil
}

func decodeOps(f *protocol.Frame, skip int) ([]session.Op, error) {
	ops := make([]session.Op, 0, len(f.Entries)-skip)
	want, gaps := vclock.Dot{Origin: f.Origin, Seq: f.From + vclock.Seq(skip) - 1}, f.Gaps
	for _, e := range f.Entries[skip:] {
		for want.Seq++; len(gaps) > 0 && gaps[0].From == want.Seq; gaps = gaps[1:] {
			want.Seq += vclock.Seq(gaps[0].Ops)
		}
		op, err := session.DecodeOp(e.Bytes)
		if err != nil {
			return nil, fmt.Errorf("op %v of %s: %w", want, f.Space, err)
		}
		if op.Dot != want || op.Space != f.Space {
			return nil, fmt.Errorf("op %v of %s found as %v of %s: %w", op.Dot, op.Space, want, f.Space, ErrForeign)
		}
		if session.IsHollow(&op) != e.Hollow {
			return nil, fmt.Errorf("op %v of %s: hollow without a hollow body or the reverse: %w", want, f.Space, ErrForeign)
		}
		ops = append(ops, op)
	}
	return ops, nil
}

// fold takes a fold from where the feed ends here. Erasures that wait for ops in it may
// be ready then.
func (a *appender) fold(f *protocol.Frame) (Ingested, error) {
	fold := session.Fold{First: a.head.Seq + 1, Last: f.To(), Arrival: a.space.arrivals + 1, Chain: f.Last,
		Before: a.head.Chain}
	if err := session.PutFold(a.tx, f.Space, f.Origin, fold); err != nil {
		return Ingested{}, err
	}
	done := Ingested{Head: f.Head(), Added: int(f.To() - a.head.Seq)}
	a.head = done.Head
	a.space.arrivals += uint64(done.Added)
	if err := a.wakeAll(&done); err != nil {
		return Ingested{}, err
	}
	return done, a.save()
}

// take stores one op and applies it, and whatever waited for it, if it can. If the op has to wait, came is noted;
// see [WaitsSince].
func (a *appender) take(e protocol.Entry, op session.Op, came uint64, done *Ingested) error {
	if x, erases := op.Body.(session.Erase); erases && !x.More && session.IsListedErasure(&op) {
		done.Erasures++
	}
	if err := session.NoteErasure(a.tx, &op); err != nil {
		return err
	}
	applied, err := a.apply(op)
	if errors.Is(err, session.ErrNotReady) {
		a.space.waiting++
		delete(a.queues, op.Session)
		if err := a.tx.Put(session.WaitKey(&op), binary.AppendUvarint(nil, came)); err != nil {
			return err
		}
		if err := a.store(e, 0); err != nil {
			return err
		}
		return a.wakeErasures(op.Session, done)
	}
	if err != nil {
		return err
	}
	done.note(op.Session)
	if err := a.store(e, applied.Slot); err != nil {
		return err
	}
	if applied.Forgotten() {
		rec, err := record(a.tx, a.feed, op.Dot.Seq)
		if err != nil {
			return err
		}
		return session.FoldOp(a.tx, a.feed.Space, op.Dot, rec)
	}
	return a.wake(op.Session)
}

func (d *Ingested) note(id string) {
	for _, v := range slices.Backward(d.Sessions) {
		if v == id {
			return
		}
	}
	d.Sessions = append(d.Sessions, id)
}

// wake applies waiting ops of a session until none is ready any more. Of each
// origin only the first one that waits is looked at: an op depends on what its
// origin wrote in the session before. So many ops may wait for long at little
// cost. Erasures need less, and each is looked at.
func (a *appender) wake(id string) error {
	if a.space.waiting == 0 {
		return nil
	}
	queues, err := a.queuesOf(id)
	if err != nil {
		return err
	}
	for progress := true; progress; {
		progress = false
		for i := range queues {
			for q := &queues[i]; q.first != nil; {
				applied, err := a.tryWaiting(id, q.first)
				if err != nil {
					return err
				}
				progress = progress || applied
				if !applied {
					break
				}
				if q.first, err = first(a.tx, q.prefix, append(q.first, 0)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// waitQueue is the waiting ops of one origin in a session, or a single waiting erasure.
type waitQueue struct {
	prefix []byte // of the keys of their notes
	first  []byte // the key of the first note; nil when the queue is empty
}

// queuesOf lists the queues of a session. The store has to pass over all deleted notes for that, so the appender keeps the list.
func (a *appender) queuesOf(id string) ([]waitQueue, error) {
	queues, known := a.queues[id]
	if known {
		return queues, nil
	}
	prefix, erasures := session.WaitPrefix(a.feed.Space, id), session.WaitErasures(a.feed.Space, id)
	for from := prefix; ; {
		key, err := first(a.tx, prefix, from)
		if err != nil {
			return nil, err
		}
		if key == nil {
			break
		}
		q := waitQueue{prefix: key, first: key}
		if !bytes.HasPrefix(key, erasures) {
			q.prefix = key[:len(key)-8]
		}
		queues, from = append(queues, q), append(bytes.Clone(q.prefix), "\xff\xff\xff\xff\xff\xff\xff\xff"...)
	}
	if a.queues == nil {
		a.queues = map[string][]waitQueue{}
	}
	a.queues[id] = queues
	return queues, nil
}

// wakeErasures is wake for a session in which something came that has to wait: an
// erasure may have waited for that.
func (a *appender) wakeErasures(id string, done *Ingested) error {
	prefix := session.WaitErasures(a.feed.Space, id)
	if key, err := first(a.tx, prefix, nil); key == nil || err != nil {
		return err
	}
	before := a.space.waiting
	if err := a.wake(id); err != nil || a.space.waiting == before {
		return err
	}
	done.note(id)
	return nil
}

// wakeAll is wakeErasures for all sessions of the space.
func (a *appender) wakeAll(done *Ingested) error {
	prefix := session.WaitsPrefix(a.feed.Space)
	for from := prefix; a.space.waiting > 0; {
		key, err := first(a.tx, prefix, from)
		if key == nil || err != nil {
			return err
		}
		id, _, _ := bytes.Cut(key[len(prefix):], []byte{0})
		if err := a.wakeErasures(string(id), done); err != nil {
			return err
		}
		from = append(append(bytes.Clone(prefix), id...), 1)
	}
	return nil
}

// first gives a copy of the first key with a prefix from one on, nil if there is none.
func first(r session.Reader, prefix, from []byte) ([]byte, error) {
	for e, err := range r.Scan(prefix, from, false) {
		return bytes.Clone(e.Key), err
	}
	return nil, nil
}

// tryWaiting applies the op of a note if it is ready.
func (a *appender) tryWaiting(id string, key []byte) (bool, error) {
	dot, err := session.ParseWaitKey(a.feed.Space, id, key)
	if err != nil {
		return false, err
	}
	feed := protocol.Feed{Space: a.feed.Space, Origin: dot.Origin}
	op, rec, err := opAt(a.tx, feed, dot.Seq)
	if err != nil {
		return false, err
	}
	var applied merge.Applied
	if rec.Fold == nil {
		applied, err = a.apply(op)
	}
	if errors.Is(err, session.ErrNotReady) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	a.space.waiting--
	if err := a.tx.Delete(key); err != nil {
		return false, err
	}
	switch {
	case rec.Fold != nil:
		return true, nil
	case applied.Forgotten():
		return true, session.FoldOp(a.tx, feed.Space, dot, rec)
	default:
		rec.Slot = applied.Slot
		return true, session.PutRecord(a.tx, feed.Space, dot, rec)
	}
}
