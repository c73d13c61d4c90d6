package uplink

import (
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// An op of our own whose record is damaged holds up its feed. If nobody answers [repair.Repairer] for a while, the node gives
// the op up: a stand-in with the op's hash takes its place, so that the feed goes on with the same chains. If some
// node has the op after all, [repair.Seeker] brings it back.
//
// If the hash is lost too, no stand-in fits. The feed then ends before the op, and the ops behind it are stored again
// under a new origin, as after a fork. No number gets a second content that way either.

// maxUnanswered bounds the ops that wait to be given up. Others are reported again when
// their repair is tried again.
const maxUnanswered = 64

// grantCounts is how long after an attach was granted the core counts as having told what it holds.
const grantCounts = time.Minute

// endsListEarly reports whether a delivery could not be stored. A damaged op of our own does that to each attachment, perhaps
// before the core has answered a long list of heads. The core then counts as having told what it holds, because the list
// cannot end until the op is given up. If the core has the op after all, the op is recovered later.
func endsListEarly(f protocol.Fact) bool {
	lost, is := f.(protocol.AttachmentLost)
	return is && lost.Reason == "ingest"
}

// Unanswered says that nobody had an op whose record is damaged.
func (u *Uplink) Unanswered(ask protocol.OpAsk) {
	if ask.Origin.Node() == u.cfg.Machine.Node && len(u.unanswered) < maxUnanswered {
		u.unanswered = append(u.unanswered, ask)
	}
	u.run()
}

// giveUpLost gives up an op that nobody has any more; false: there is none.
func (u *Uplink) giveUpLost() bool {
	for len(u.unanswered) > 0 {
		ask := u.unanswered[0]
		u.unanswered = u.unanswered[1:]
		_, told := u.machine.Known(ask.Feed)
		// An attachment ends when a delivery meets the damaged op. Its grant has told what the core holds all the same.
		told = told || u.Peers.Settled() || u.host.Now() < u.toldUntil
		if !u.lost.Unanswered(u.host.Now(), ask, u.machine.Obtainable(ask.Feed), told) {
			continue
		}
		u.begin(origins.KindGiveUp)
		before, known := u.host.Origin(), u.copyKnown(ask.Space, u.machine.Obtainable)
		Abandon(u.host, ask, known, maps.Clone(u.Neighbours.Mute(true)), func(moved origins.Reissued) {
			u.Neighbours.Mute(false)
			u.goOn(moved.Inputs(before)...) // if it failed, the next repair tells of the op again
		})
		return true
	}
	return false
}

// Abandon gives up a damaged op of our own; see [replica.Replica.GiveUp]. known and given tell how far core nodes and
// neighbours may hold our feeds. Abandon calls then with what had to move to a new origin, which as a rule is nothing.
func Abandon(host origins.Rewriter, ask protocol.OpAsk, known func(protocol.Feed) vclock.Seq, given map[protocol.Feed]vclock.Seq,
	then func(origins.Reissued),
) {
	loss := origins.Loss{Space: ask.Space}
	r := origins.Rewrite{Kind: origins.KindGiveUp, At: protocol.FeedSeq{Feed: ask.Feed, Seq: ask.Seq},
		Why: "an op is damaged, and so is the copy of its hash"}
	r.Do = func(tx session.Tx, rep *replica.Replica, now replica.Now, id origins.Identity) (moved origins.Reissued, err error) {
		if loss.GivenUp, err = rep.GiveUp(tx, now, r.At, known); err != nil {
			return moved, err
		}
		if broken := loss.Broken; broken != nil {
			rep.Given = given
			if moved, err = origins.Reissue(tx, rep, now, id, broken.Feed, broken.Seq-1, known); err != nil {
				return moved, err
			}
		}
		heads, err := replica.Heads(tx, ask.Space)
		loss.Heads = slices.DeleteFunc(heads, func(h protocol.FeedHead) bool { return h.Origin.Node() != id.Node || h.Seq == 0 })
		return moved, err
	}
	host.Rewrite(r, func(moved origins.Reissued, err error) {
		if err != nil {
			then(origins.Reissued{})
			return
		}
		if len(loss.Ops) > 0 { // else the op came back meanwhile
			host.Lost(loss)
		}
		then(moved)
	})
}

// LostOps decides when an op of our own whose record is damaged counts as lost and
// is given up: when it was asked for GiveUpAfter times, with GiveUpPause between, and
// nobody had it, while a core node could have said that it has it and no core node is
// known to. Until then the feed waits before the op, so that as few nodes as possible
// get a stand-in for an op that still exists.
type LostOps struct{ tries map[protocol.OpAsk]try }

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
