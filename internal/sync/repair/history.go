package repair

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// fetchAllHistory is the job that fetches the ops at keys one after the other, until an op stays in its gap. Work that
// is tried again only after a pause, such as a delivery, then finds all that it needs at its next try.
func (r *Repairer) fetchAllHistory(keys [][]byte) {
	for i, key := range keys {
		r.awaitHistory(key)
		if i == len(keys)-1 {
			return
		}
		_, gap, err := r.readGap(key)
		if err != nil || gap != nil {
			return
		}
	}
}

// awaitHistory blocks the calling job until a fetch of the op at key has ended.
func (r *Repairer) awaitHistory(key []byte) {
	r.Host.Await(func(done func()) { r.startHistoryFetch(key, done) })
}

// startHistoryFetch starts a job that fetches the op at key, unless such a job is running. That job calls done when it
// ends. A fetch that fails is not repeated until a read misses the op again.
func (r *Repairer) startHistoryFetch(key []byte, done func()) {
	first := r.historyWaiters.add(key, done)
	if !first {
		return
	}
	r.Host.Spawn(func() {
		_ = r.fetchHistory(key) // the waiters read again, and so find out what is still missing
		r.historyWaiters.wake(key)
	})
}

// fetchHistory fetches the content of the op at key, and of the ops near it.
func (r *Repairer) fetchHistory(key []byte) error {
	ask, err := storeread.Value(r.Host.View, func(v session.Reader) (protocol.ContentsAsk, error) {
		return ContentsQuestion(v, key)
	})
	if err != nil {
		return err
	}
	if len(ask.Ops) == 0 {
		return nil
	}
	answer, err := r.Host.FetchContents(ask)
	if err != nil {
		return err
	}
	now := r.Host.Wall()
	err = r.Host.Update(func(tx session.Tx) error { return StoreContents(tx, ask.Space, answer, now) })
	if err != nil {
		return err
	}
	return r.fetchGapByFrames(key)
}

// fetchGapByFrames fetches a gap frame by frame, until the op at key is stored. That is needed if a Contents cannot
// carry all ops of the gap: some were erased or forgotten since, or they are too large.
func (r *Repairer) fetchGapByFrames(key []byte) error {
	for {
		feed, gap, err := r.readGap(key)
		if gap == nil {
			return err
		}
		ask := protocol.OpAsk{Feed: feed, Seq: gap.First}
		if gap.Last > gap.First {
			ask.Through = min(gap.Last, gap.First+protocol.MaxOpsPerAsk-1)
		}
		answer, err := r.Host.Fetch(protocol.CoreOpAskSubject, ask)
		if err != nil {
			return err
		}
		now := r.Host.Wall()
		frame, err := CheckAnswer(ask, answer)
		if err != nil {
			return err
		}
		err = r.Host.Update(func(tx session.Tx) error { return replica.FillGap(tx, frame, now) })
		if err != nil {
			return err
		}
	}
}

// readGap returns the feed of the op at key, and the gap that holds the op. The gap is nil if the op is in none.
func (r *Repairer) readGap(key []byte) (feed protocol.Feed, gap *session.Fold, err error) {
	err = r.Host.View(func(v session.Reader) error {
		op, err := opOfKey(key)
		if err != nil {
			return err
		}
		feed = op.Feed
		gap, err = session.GapAt(v, op.Space, vclock.Dot{Origin: op.Origin, Seq: op.Seq})
		return err
	})
	return feed, gap, err
}

// opOfKey returns the op whose record is at key. For any other record it returns [ErrNoRepair].
func opOfKey(key []byte) (protocol.OpAsk, error) {
	plan, err := PlanFor(key)
	if err != nil {
		return protocol.OpAsk{}, err
	}
	if plan.Op == nil {
		return protocol.OpAsk{}, ErrNoRepair
	}
	return *plan.Op, nil
}

// ContentsQuestion returns the question for an op of which the edge has only an outline. The question also lists the
// outlines near the op in its session. For an op in a gap it lists whole gaps. It lists nothing if the op is whole by now.
func ContentsQuestion(r session.Reader, key []byte) (ask protocol.ContentsAsk, err error) {
	op, err := opOfKey(key)
	if err != nil {
		return ask, err
	}
	ask.Space = op.Space
	dot := vclock.Dot{Origin: op.Origin, Seq: op.Seq}
	rec, held, err := session.RecordAt(r, ask.Space, dot)
	if rec.InGap() {
		ask.Ops, err = gapsNear(r, op.Feed, rec.Fold)
	} else if held { // else the op was met in a delivery that was not committed
		ask.Ops, err = retention.OutlinesNear(r, ask.Space, dot, (protocol.MaxContents-1)/2)
	}
	return ask, err
}

// contentsBytes is the size at which an answer ends. The last op of the answer may exceed it.
const contentsBytes = 128 << 10

// ContentsOf answers a ContentsAsk.
func ContentsOf(r session.Reader, ask protocol.ContentsAsk) (contents protocol.Contents, err error) {
	size := 0
	for _, dot := range ask.Ops {
		rec, held, err := session.RecordAt(r, ask.Space, dot)
		if err == nil {
			rec, err = session.Whole(r, ask.Space, rec)
		}
		if err != nil {
			return contents, fmt.Errorf("contents of %s: %w", ask.Space, err)
		}
		if !held || rec.Hollow && showsErasure(rec.Bytes) || rec.Outline != nil {
			continue
		}
		contents.Ops = append(contents.Ops, protocol.Entry{Bytes: rec.Bytes, Hash: rec.Hash, Hollow: rec.Hollow})
		size += len(rec.Bytes)
		if size >= contentsBytes {
			break
		}
	}
	return contents, nil
}

// StoreContents stores the encoded answer to a ContentsAsk about a space. now is the time in milliseconds since 1970.
func StoreContents(tx session.Tx, space string, answer []byte, now uint64) error {
	m, err := protocol.DecodeMessage(answer)
	contents, ok := m.(protocol.Contents)
	if err != nil || !ok {
		return errors.Join(err, protocol.ErrUnexpected)
	}
	for ops := contents.Ops; len(ops) > 0; {
		used, err := fillGapFrom(tx, space, ops, now)
		switch {
		case err != nil || used > 0:
		case ops[0].Hollow:
			err = replica.LoseContent(tx, space, ops[0])
		default:
			err = retention.FillIn(tx, space, ops[0].Bytes, now)
		}
		if err != nil {
			return err
		}
		ops = ops[max(used, 1):]
	}
	return nil
}

// gapsNear lists the ops of a gap, and of the gaps behind it that fit into the same answer.
func gapsNear(r session.Reader, f protocol.Feed, first *session.Fold) (dots []vclock.Dot, err error) {
	size := uint64(0)
	for seq := first.First; seq < first.First+protocol.MaxContents; seq++ {
		rec, held, err := session.RecordAt(r, f.Space, vclock.Dot{Origin: f.Origin, Seq: seq})
		if _, err := storeread.SplitDamage(err); !held { // a damaged record is repaired when a read needs it
			return dots, err
		}
		if rec.Fold == nil {
			continue
		}
		gap := rec.Fold
		seq = gap.Last
		if !gap.Away {
			continue
		}
		size += gap.Bytes
		if len(dots) > 0 && (size > contentsBytes || seq >= first.First+protocol.MaxContents) {
			break
		}
		for n := gap.First; n <= gap.Last; n++ {
			dots = append(dots, vclock.Dot{Origin: f.Origin, Seq: n})
		}
	}
	return dots, nil
}

// fillGapFrom fills the gap that begins with the first of some ops, if all its ops follow and its chain proves them. It
// returns how many ops it has used.
func fillGapFrom(tx session.Tx, space string, ops []protocol.Entry, now uint64) (int, error) {
	op, malformed := session.DecodeOp(ops[0].Bytes)
	if malformed != nil {
		return 0, nil
	}
	rec, _, err := session.RecordAt(tx, space, op.Dot)
	if !rec.InGap() || rec.Fold.First != op.Dot.Seq || int(rec.Fold.Last-rec.Fold.First) >= len(ops) {
		return 0, err
	}
	gap := rec.Fold
	f := protocol.Frame{Space: space, Origin: op.Dot.Origin, From: gap.First, Prev: gap.Before, Last: gap.Before}
	for _, e := range ops[:gap.Last-gap.First+1] {
		if !e.Hollow {
			e.Hash = protocol.HashOp(e.Bytes)
		}
		f.Entries = append(f.Entries, e)
		f.Last = f.Last.Next(e.Hash)
	}
	if f.Last != gap.Chain {
		return 0, nil
	}
	return len(f.Entries), replica.FillGap(tx, &f, now)
}

// showsErasure is [session.Op.ShowsErasure] for an encoded op.
func showsErasure(encoded []byte) bool {
	op, err := session.DecodeOp(encoded)
	return err != nil || session.ShowsErasure(&op)
}
