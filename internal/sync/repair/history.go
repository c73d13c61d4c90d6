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

// fillIn fetches the content of the op at key, and of those near it, and calls then when that was tried. It is not
// tried again by itself: whoever needs the op meets it again.
func (r *Repairer) fillIn(key []byte, then func()) {
	if !r.filling.add(key, then) {
		return
	}
	done := func(error) { r.filling.wake(key) } // the waiters read again, and find out what is still missing
	var ask protocol.ContentsAsk
	err := r.Host.View(func(v session.Reader) (err error) {
		ask, err = ContentsQuestion(v, key)
		return err
	})
	if err != nil || len(ask.Ops) == 0 {
		done(err)
		return
	}
	opFetch{
		sources: []string{"the attached core node"},
		ask:     func(_ string, then func([]byte, error)) { r.Host.FetchContents(ask, then) },
		accept: func(_ string, answer []byte) (func(session.Tx) error, error) {
			now := r.Host.Wall()
			return func(tx session.Tx) error { return FillIn(tx, ask.Space, answer, now) }, nil
		},
	}.run(r.Host.Update, r.thenFillRest(key, done))
}

// thenFillRest returns the callback of a fetch. After a success it fetches what is left of the gap at key.
func (r *Repairer) thenFillRest(key []byte, then func(error)) func(error) {
	return func(err error) {
		if err != nil {
			then(err)
			return
		}
		r.fillByFrames(key, then)
	}
}

// ContentsQuestion gives what to ask a core node for when the op at key is only an outline: with it, the outlines
// near it in its session. For an op in a gap it lists whole gaps. It has no ops if that one is whole by now.
func ContentsQuestion(r session.Reader, key []byte) (ask protocol.ContentsAsk, err error) {
	what, err := PlanFor(key)
	if err != nil || what.Op == nil {
		return ask, errors.Join(err, ErrNoRepair)
	}
	ask.Space = what.Op.Space
	dot := vclock.Dot{Origin: what.Op.Origin, Seq: what.Op.Seq}
	rec, held, err := session.RecordAt(r, ask.Space, dot)
	if rec.InGap() {
		ask.Ops, err = gapsNear(r, what.Op.Feed, rec.Fold)
	} else if held { // else the op was met in a delivery that was not committed
		ask.Ops, err = retention.OutlinesNear(r, ask.Space, dot, (protocol.MaxContents-1)/2)
	}
	return ask, err
}

// contentsBytes is how much one answer has. A further op may go beyond it.
const contentsBytes = 128 << 10

// ContentsOf answers a ContentsAsk.
func ContentsOf(r session.Reader, ask protocol.ContentsAsk) (told protocol.Contents, err error) {
	size := 0
	for _, dot := range ask.Ops {
		rec, held, err := session.RecordAt(r, ask.Space, dot)
		if err == nil {
			rec, err = session.Whole(r, ask.Space, rec)
		}
		if err != nil {
			return told, fmt.Errorf("contents of %s: %w", ask.Space, err)
		}
		if !held || rec.Hollow && showsErasure(rec.Bytes) || rec.Outline != nil {
			continue
		}
		told.Ops = append(told.Ops, protocol.Entry{Bytes: rec.Bytes, Hash: rec.Hash, Hollow: rec.Hollow})
		if size += len(rec.Bytes); size >= contentsBytes {
			break
		}
	}
	return told, nil
}

// FillIn takes the encoded answer to a ContentsAsk about a space; now is the time in milliseconds since 1970.
func FillIn(tx session.Tx, space string, answer []byte, now uint64) error {
	m, err := protocol.DecodeMessage(answer)
	told, ok := m.(protocol.Contents)
	if err != nil || !ok {
		return errors.Join(err, protocol.ErrUnexpected)
	}
	for ops := told.Ops; len(ops) > 0; {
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
		if _, err := storeread.SplitDamage(err); !held { // whoever needs a damaged record has it repaired
			return dots, err
		}
		if rec.Fold == nil {
			continue
		}
		gap := rec.Fold
		if seq = gap.Last; !gap.Away {
			continue
		}
		if size += gap.Bytes; len(dots) > 0 && (size > contentsBytes || seq >= first.First+protocol.MaxContents) {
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
	f := protocol.Frame{Feed: protocol.Feed{Space: space, Origin: op.Dot.Origin}, From: gap.First, Prev: gap.Before, Last: gap.Before}
	for _, e := range ops[:gap.Last-gap.First+1] {
		if !e.Hollow {
			e.Hash = protocol.HashOp(e.Bytes)
		}
		f.Entries, f.Last = append(f.Entries, e), f.Last.Next(e.Hash)
	}
	if f.Last != gap.Chain {
		return 0, nil
	}
	return len(f.Entries), replica.FillGap(tx, &f, now)
}

// gapOf returns the gap of the op at key, or nil.
func gapOf(r session.Reader, key []byte) (protocol.Feed, *session.Fold, error) {
	what, err := PlanFor(key)
	if err != nil || what.Op == nil {
		return protocol.Feed{}, nil, errors.Join(err, ErrNoRepair)
	}
	gap, err := session.GapAt(r, what.Op.Space, vclock.Dot{Origin: what.Op.Origin, Seq: what.Op.Seq})
	return what.Op.Feed, gap, err
}

// fillAll fetches ops one after the other, until one stays in its gap. Work that is tried again only after a pause, such
// as a delivery, then finds all that it needs at its next try.
func (r *Repairer) fillAll(keys [][]byte) {
	storeread.Repeat(func(more func(bool)) {
		key := keys[0]
		keys = keys[1:]
		r.fillIn(key, func() {
			var gap *session.Fold
			more(len(keys) > 0 && r.Host.View(func(v session.Reader) (err error) {
				_, gap, err = gapOf(v, key)
				return err
			}) == nil && gap == nil)
		})
	}, func() {})
}

// fillByFrames fetches a gap frame by frame, until the op at key is here. That is needed where a Contents cannot have all
// its ops: some were erased or forgotten since, or they are too large.
func (r *Repairer) fillByFrames(key []byte, then func(error)) {
	var ask protocol.OpAsk
	var gap *session.Fold
	err := r.Host.View(func(v session.Reader) (err error) {
		ask.Feed, gap, err = gapOf(v, key)
		return err
	})
	if gap == nil {
		then(err)
		return
	}
	if ask.Seq = gap.First; gap.Last > gap.First {
		ask.Through = min(gap.Last, gap.First+protocol.MaxOpsPerAsk-1)
	}
	opFetch{
		sources: []string{protocol.CoreOpAskSubject},
		ask:     func(source string, then func([]byte, error)) { r.Host.Fetch(source, ask, then) },
		accept: func(_ string, answer []byte) (func(session.Tx) error, error) {
			f, err := CheckAnswer(ask, answer)
			now := r.Host.Wall()
			return func(tx session.Tx) error { return replica.FillGap(tx, f, now) }, err
		},
	}.run(r.Host.Update, r.thenFillRest(key, then))
}

// showsErasure is [session.Op.ShowsErasure] for an encoded op.
func showsErasure(encoded []byte) bool {
	op, err := session.DecodeOp(encoded)
	return err != nil || session.ShowsErasure(&op)
}
