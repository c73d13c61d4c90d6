package drive

import (
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// LostOps decides when an op of our own whose record is damaged counts as lost and
// is given up: when it was asked for GiveUpAfter times, with GiveUpPause between, and
// nobody had it, while a core node could have said that it has it and no core node is
// known to. Until then the feed waits before the op, so that as few nodes as possible
// get a stand-in for an op that still exists.
type LostOps struct{ tries map[protocol.OpAsk]try }

// Despair is another name of [LostOps].
//
// Deprecated: use LostOps.
type Despair = LostOps

type try struct {
	count int
	last  protocol.Instant
}

// Unanswered notes that nobody gave the op that ask is about, and reports
// whether it is given up now. Known is how far core nodes are known to hold the
// feed with our content; told whether they could have said so ([protocol.Edge.Known]).
func (d *LostOps) Unanswered(at protocol.Instant, ask protocol.OpAsk, known vclock.Seq, told bool) bool {
	if d.tries == nil {
		d.tries = make(map[protocol.OpAsk]try)
	}
	t, again := d.tries[ask]
	switch {
	case known >= ask.Seq:
		delete(d.tries, ask)
		return false
	case !told || again && at < t.last.Later(GiveUpPause):
		return false
	}
	t.count, t.last = t.count+1, at
	d.tries[ask] = t
	if t.count < GiveUpAfter {
		return false
	}
	delete(d.tries, ask)
	return true
}

// Outdated reports whether a damaged op need not be asked for any more: its record
// is sound by now, or the feed ends before it.
func Outdated(r session.Reader, ask protocol.OpAsk) (bool, error) {
	head, err := replica.HeadOf(r, ask.Feed)
	damage, err := apart(err)
	if err != nil || damage == nil && head.Seq < ask.Seq {
		return err == nil, err
	}
	rec, ok, err := session.RecordAt(r, ask.Space, vclock.Dot{Origin: ask.Origin, Seq: ask.Seq})
	damage, err = apart(err)
	if err != nil || damage != nil || !ok {
		return false, err
	}
	if fold := rec.Fold; fold != nil { // unless the chain at its end, or before it, is what is asked for
		if fold.Last == ask.Seq && fold.Chain == [32]byte{} {
			return false, nil
		}
		if fold.First != ask.Seq {
			return true, nil
		}
		wanted, err := replica.FollowsDamage(r, ask.Feed, fold)
		return !wanted, err
	}
	_, malformed := session.DecodeOp(rec.Known())
	return malformed == nil, nil
}
