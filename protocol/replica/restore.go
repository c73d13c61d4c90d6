package replica

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Restore puts back damaged op records from a frame of another replica, up to the
// first one that is sound here. Nothing is put back whose content the chain does not
// prove, see [proved]: what differs is a *[ForkError], and what nothing proves yet a
// CorruptError that names the record which has to be repaired first. The arrival number of
// a restored record is that of its nearest sound predecessor: order within the feed is
// kept, order among feeds nearly so. Where the session's log is damaged too, the record
// has no slot until the session is rebuilt ([Rebuild]).
//
// What proves the content is behind it, so ask for all that is damaged in a row, see
// [DamagedThrough]. Of our own feed nobody may have the last of these: then the outbox cursor
// and the kept hashes are the proof, see [provedByHashes].
func Restore(tx session.Tx, f *protocol.Frame, own bool) error {
	head, err := HeadOf(tx, f.Feed)
	if err != nil {
		return err
	}
	if f.From > head.Seq {
		return &GapError{Feed: f.Feed, Want: head.Seq, Got: f.From}
	}
	dot := vclock.Dot{Origin: f.Origin, Seq: f.From}
	if held, folded, err := session.FoldAt(tx, f.Space, dot); folded || err != nil {
		if err == nil {
			err = completeFold(tx, f, head, held)
		}
		return err
	}
	if gap, err := session.GapAt(tx, f.Space, dot); gap != nil || err != nil {
		return err // a gap is no damage
	}
	if f.Folded > 0 {
		if _, err := record(tx, f.Feed, f.From); !errors.Is(err, session.ErrCorrupt) {
			return err // it is sound again
		}
		return refold(tx, f, head, session.Fold{}, own)
	}
	last, err := damagedThrough(tx, f.Feed, f.From, min(f.To(), head.Seq))
	if err != nil {
		return err
	}
	if last < f.To() {
		f, _ = f.Split(int(last + 1 - f.From))
	}
	if f, err = provedPart(tx, f, head, own); err != nil {
		return err
	}
	if err := disown(tx, f); err != nil {
		return err
	}
	chain := f.Prev
	var stale staleSessions
	for i, e := range f.Entries {
		chain = chain.Next(e.Hash)
		dot.Seq = f.From + vclock.Seq(i)
		if err := restoreTold(tx, f.Feed, dot, chain, e, &stale); err != nil {
			return fmt.Errorf("restore op %v of %s: %w", dot, f.Space, err)
		}
	}
	return stale.rebuild(tx, f.Space)
}

// provedPart gives as many of the ops of a frame as the chain proves, from the first on.
func provedPart(tx session.Tx, f *protocol.Frame, head protocol.Head, own bool) (*protocol.Frame, error) {
	err := proved(tx, f.Feed, f.Head(), head)
	if !own || !errors.Is(err, session.ErrCorrupt) {
		return f, err
	}
	if released, damage := releasedHead(tx, f.Feed); damage == nil && f.From <= released.Seq && released.Seq < f.To() {
		f, _ = f.Split(int(released.Seq + 1 - f.From)) // the cursor proves this part even if the hashes are lost
	}
	return f, provedByHashes(tx, f.Feed, f.Head(), err)
}

// provedByHashes is [proved] for an op of our own that is followed by a damaged op. That op may never have left this node,
// and it can be given up only when the chain before it is known. So the proof must not wait for its repair.
// If neither the outbox cursor nor the kept hashes tell the chain, provedByHashes returns unproved.
func provedByHashes(r session.Reader, f protocol.Feed, at protocol.Head, unproved error) error {
	var chain protocol.Chain
	released, err := releasedHead(r, f)
	if err == nil {
		chain, err = chainByHashes(r, f, released, at.Seq)
	}
	switch {
	case err != nil && !errors.Is(err, session.ErrCorrupt):
		return err
	case chain == protocol.Chain{}:
		return unproved
	case chain != at.Chain:
		return &ForkError{Feed: f, At: at.Seq}
	}
	return nil
}

// disown takes the record before proved ops away if they do not follow it: its content was
// never that of the feed. It counts as damaged then, and is fetched.
func disown(tx session.Tx, f *protocol.Frame) error {
	before, err := chainBefore(tx, f.Feed, f.From)
	if errors.Is(err, session.ErrCorrupt) || err == nil && before == f.Prev {
		return nil
	}
	dot := vclock.Dot{Origin: f.Origin, Seq: f.From - 1}
	if _, folded, err := session.FoldAt(tx, f.Space, dot); folded || err != nil {
		return cmp.Or(err, error(&ForkError{Feed: f.Feed, At: dot.Seq}))
	}
	return cmp.Or(err, session.DropRecord(tx, f.Space, dot))
}

// proved reports whether what is held behind an op proves the chain that somebody else
// gives there, and with it the content of all ops up to it: the feed's head, if that is the
// last op, the record behind it, or the fold behind it. It returns a *[ForkError] if the
// chain is another one. A CorruptError names what has to be repaired before anybody can tell.
func proved(r session.Reader, f protocol.Feed, at, head protocol.Head) error {
	expected := head.Chain
	if at.Seq < head.Seq {
		next, err := record(r, f, at.Seq+1)
		switch {
		case err != nil:
			return err
		case next.Fold == nil:
			expected, at.Chain = next.Chain, at.Chain.Next(entryOf(next).Hash)
		case next.Fold.First != at.Seq+1: // it is of the fold itself
			return &ForkError{Feed: f, At: at.Seq}
		case next.Fold.Before == [32]byte{}:
			return lostBefore(f, next.Fold.First)
		default:
			expected = next.Fold.Before
		}
	}
	if at.Chain != expected {
		return &ForkError{Feed: f, At: at.Seq}
	}
	return nil
}

// completeFold puts back what the fold that is held does not tell any more of the chain
// around it.
func completeFold(tx session.Tx, f *protocol.Frame, head protocol.Head, held session.Fold) error {
	if held.Chain == [32]byte{} && held.Last == f.From {
		return refold(tx, f, head, held, false)
	}
	if held.Before != [32]byte{} || held.First == 1 || held.First != f.From {
		return nil
	}
	if f.Prev == (protocol.Chain{}) {
		return &ForkError{Feed: f.Feed, At: f.To()} // somebody else may know more
	}
	if err := foldProved(tx, f, held.Last, head); err != nil {
		return err
	}
	held.Before = f.Prev
	if f.To() == held.Last {
		held.Chain = f.Last
	}
	return session.PutFold(tx, f.Space, f.Origin, held)
}

// refold folds the first op of a frame, which is damaged or the end of the fold held, whose
// chain is lost, and those behind it that the frame folds too and of which nothing is left
// here either. The chain must be the one that is held where the frame ends, or lead to what is
// behind. Where the frame goes further than our feed, nobody can tell it yet: the rest is on its
// way. Not so in our own feed after the storage fell back: the rest comes when our last ops were made
// again, and that waits for this repair. There the outbox cursor proves that the core held, and so forgot,
// the very ops that we have. A frame that tells nothing new, or another history, is a *[ForkError]: somebody
// else may know more.
func refold(tx session.Tx, f *protocol.Frame, head protocol.Head, held session.Fold, own bool) error {
	last, chain, err := emptyThrough(tx, f, head.Seq)
	if err != nil {
		return err
	}
	err = foldProved(tx, f, last, head)
	if own && f.To() <= head.Seq && errors.Is(err, session.ErrCorrupt) {
		err = provedByHashes(tx, f.Feed, f.Head(), err)
	}
	if own && f.To() > head.Seq && errors.Is(err, ErrFork) {
		if released, damage := releasedHead(tx, f.Feed); damage == nil && released.Seq >= last {
			if err = nil; released.Seq == last {
				chain = released.Chain
			}
		}
	}
	if err != nil {
		return err
	}
	if told, _ := f.ChainAt(last); told != (protocol.Chain{}) {
		chain = told
	}
	if last == head.Seq {
		chain = head.Chain
	}
	if held.Last == f.From && last == f.From && chain == (protocol.Chain{}) {
		return &ForkError{Feed: f.Feed, At: last}
	}
	fold := session.Fold{First: f.From, Last: last, Chain: chain, Before: f.Prev}
	if held.First == f.From && held.Before != [32]byte{} {
		fold.Before = held.Before
	} else if before, err := chainBefore(tx, f.Feed, f.From); err == nil {
		fold.Before = before
	}
	if fold.Arrival, err = nearestArrival(tx, f.Feed, f.From); err != nil {
		return err
	}
	if err := session.PutFold(tx, f.Space, f.Origin, fold); err != nil {
		return err
	}
	for seq := f.From; seq <= last; seq++ {
		dot := vclock.Dot{Origin: f.Origin, Seq: seq}
		if err := forgotten(tx, f.Feed, dot); err != nil {
			return err
		}
		if err := session.DropRecord(tx, f.Space, dot); err != nil {
			return err
		}
	}
	return nil
}

// forgotten marks the session of a damaged op as erased: others have forgotten it, and
// here it would be shown without what the op said.
func forgotten(tx session.Tx, f protocol.Feed, dot vclock.Dot) error {
	if _, err := record(tx, f, dot.Seq); !errors.Is(err, session.ErrCorrupt) {
		return err
	}
	known, err := session.Recall(tx, f.Space, dot)
	if err != nil || known.Session == "" {
		return err
	}
	return merge.Emptied(tx, f.Space, known.Session)
}

// foldProved is [proved] for a frame that is folded here up to last.
func foldProved(tx session.Tx, f *protocol.Frame, last vclock.Seq, head protocol.Head) error {
	ours, _, err := ChainAt(tx, f.Feed, f.To())
	switch {
	case err != nil && !errors.Is(err, session.ErrCorrupt):
		return err
	case err == nil && ours != protocol.Chain{}:
		if ours != f.Last {
			return &ForkError{Feed: f.Feed, At: f.To()}
		}
		return nil
	case last == f.To():
		return proved(tx, f.Feed, f.Head(), head)
	case err != nil:
		return err // that one first
	default:
		return &ForkError{Feed: f.Feed, At: f.To()}
	}
}

// refoldOps bounds how many ops are folded at a time; the rest follows when the chain
// behind them is asked for.
const refoldOps = 256

// emptyThrough gives the last op of a stretch, from the first of a frame on, that the frame
// folds and of which nothing is left here: damaged, hollow or folded. With it comes the
// chain there, if it is known.
func emptyThrough(r session.Reader, f *protocol.Frame, head vclock.Seq) (last vclock.Seq, chain protocol.Chain, err error) {
	last = f.From
	for f.Folded > 0 && last < min(f.To(), head, f.From+refoldOps) {
		rec, err := record(r, f.Feed, last+1)
		if err != nil && !errors.Is(err, session.ErrCorrupt) || err == nil && (!rec.Hollow || rec.InGap()) {
			return last, chain, err
		}
		last, chain = last+1, rec.Chain
	}
	return last, chain, nil
}

// DamagedThrough gives the last of the ops in a row that are damaged from one on, that
// one included, of at most so many; the first one alone if the feed's head is damaged. For
// a fold that does not tell what it follows it is the last one of the fold: who has all of
// its ops proves that.
func DamagedThrough(r session.Reader, f protocol.Feed, from vclock.Seq, most int) (vclock.Seq, error) {
	head, err := HeadOf(r, f)
	if err != nil || from >= head.Seq {
		if errors.Is(err, session.ErrCorrupt) {
			err = nil
		}
		return from, err
	}
	last := min(head.Seq, from+vclock.Seq(most)-1)
	if fold, folded, err := session.FoldAt(r, f.Space, vclock.Dot{Origin: f.Origin, Seq: from}); err == nil && folded {
		if fold.First == from && fold.Before == [32]byte{} {
			return min(last, fold.Last), nil
		}
		return from, nil
	}
	return damagedThrough(r, f, from, last)
}

// FollowsDamage reports whether a fold does not tell the chain before it, which is the only
// proof of the op there, and that op is damaged.
func FollowsDamage(r session.Reader, f protocol.Feed, fold *session.Fold) (bool, error) {
	if fold.First == 1 || fold.Before != [32]byte{} {
		return false, nil
	}
	_, err := record(r, f, fold.First-1)
	if errors.Is(err, session.ErrCorrupt) {
		return true, nil
	}
	return false, err
}

func damagedThrough(r session.Reader, f protocol.Feed, from, to vclock.Seq) (vclock.Seq, error) {
	for from < to {
		switch _, err := record(r, f, from+1); {
		case err == nil:
			return from, nil
		case foldDamaged(err): // it is made anew
			return from, nil
		case !errors.Is(err, session.ErrCorrupt):
			return from, err
		}
		from++
	}
	return from, nil
}

// foldDamaged reports whether an error is about the record of a fold.
func foldDamaged(err error) bool {
	bad, ok := errors.AsType[*session.CorruptError](err)
	if !ok {
		return false
	}
	_, _, err = session.ParseFoldKey(bad.Key)
	return err == nil
}

// restoreTold is restore for an op that another replica tells. The chain proves it, also one
// that was emptied: by the hash of what it said. The erasure may come later, and cannot come
// as long as what it erases is damaged. If the op and its stand-in change places, their sessions are added to stale.
func restoreTold(tx session.Tx, f protocol.Feed, dot vclock.Dot, chain protocol.Chain, e protocol.Entry, stale *staleSessions) error {
	op, err := session.DecodeOp(e.Bytes)
	if err != nil {
		return err
	}
	if op.Dot != dot || op.Space != f.Space || e.Hollow != session.IsHollow(&op) {
		return ErrForeign
	}
	if err := restore(tx, f, dot, chain, e); err != nil {
		return err
	}
	if err := stale.addIfSwapped(tx, &op); err != nil || !session.ShowsErasure(&op) {
		return err
	}
	return merge.Emptied(tx, f.Space, op.Session)
}

func restore(tx session.Tx, f protocol.Feed, dot vclock.Dot, chain protocol.Chain, e protocol.Entry) error {
	op, err := session.DecodeOp(e.Bytes)
	if err != nil {
		return err
	}
	if err := session.NoteErasure(tx, &op); err != nil {
		return err
	}
	rec := session.Record{Chain: chain, Hollow: e.Hollow, Bytes: e.Bytes}
	if e.Hollow {
		rec.Hash = e.Hash
	}
	rec.Slot, err = session.SlotOf(tx, f.Space, op.Session, dot)
	if err != nil && !errors.Is(err, session.ErrCorrupt) {
		return err
	}
	if rec.Arrival, err = nearestArrival(tx, f, dot.Seq); err != nil {
		return err
	}
	if rec, err = merge.KeptOf(tx, f.Space, &op, rec); err != nil {
		return err
	}
	if err := errors.Join(session.DropRecord(tx, f.Space, dot), merge.NoteRestored(tx, &op, rec.Slot)); err != nil {
		return err
	}
	return session.PutRecord(tx, f.Space, dot, rec)
}

func nearestArrival(tx session.Tx, f protocol.Feed, seq vclock.Seq) (uint64, error) {
	for s := seq - 1; s > 0 && s+math.MaxUint8 > seq; s-- {
		rec, err := record(tx, f, s)
		if err == nil {
			return rec.Arrival, nil
		}
		if !errors.Is(err, session.ErrCorrupt) {
			return 0, err
		}
	}
	return 0, nil
}
