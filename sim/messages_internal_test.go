package sim

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/clock"
	"github.com/causeway-sync/causeway/vclock"
)

// What nodes say is judged: each of these is wrong in one way.
func TestSayingsAreJudged(t *testing.T) {
	t.Parallel()
	feed := protocol.Feed{Space: "default", Origin: "core-1~then"}
	for what, say := range map[string]func(t *testing.T, w *world, n *node){
		"receipts tell what is held (I16)": func(_ *testing.T, _ *world, n *node) {
			n.core.checkReceipts(protocol.Receipts{Receipts: []protocol.Receipt{{Feed: feed, Seq: 5}}})
		},
		"nothing is delivered twice": func(_ *testing.T, _ *world, n *node) {
			m := protocol.ReadMissing{Attachment: 1, Space: "default"}
			n.core.checkRead(m, vclock.Of(vclock.Dot{Origin: feed.Origin, Seq: 5}))
			n.core.checkRead(m, vclock.Vector{})
		},
		"what is sent again is no duplicate": func(_ *testing.T, w *world, n *node) {
			w.bus.streams[protocol.Partition(feed.Space, partitions)].ids["id"] = heldID{1, w.now}
			n.half.noteResent(w.now+1, []protocol.Fact{protocol.Resending{Feed: feed, From: 3}})
			n.checkNew(protocol.Publish{Feed: feed, From: 4}, "id")
			n.checkNew(protocol.Publish{Feed: feed, From: 3}, "id")
		},
		"what a node wrote goes up in order": func(t *testing.T, _ *world, n *node) {
			op := session.Op{Dot: vclock.Dot{Origin: "core-1~now", Seq: 1}, Space: feed.Space, Session: "s",
				Deps: vclock.Of(vclock.Dot{Origin: feed.Origin, Seq: 1}), Body: session.Erase{}}
			b, err := op.Append(nil)
			if err != nil {
				t.Fatal(err)
			}
			n.checkFormer(&protocol.Frame{Space: feed.Space, Origin: op.Dot.Origin, From: 1,
				Entries: []protocol.Entry{{Bytes: b, Hash: protocol.HashOp(b)}}})
		},
		"a node writes under its stored origin": func(_ *testing.T, _ *world, n *node) {
			n.checkOrigin(n.origin)
			n.checkOrigin(feed.Origin)
		},
		"stamps rise (I10)": func(_ *testing.T, _ *world, n *node) {
			n.stamped = stamped{n.origin, n.reached() + 1}
			n.checkClock(n.origin)
		},
		"true time is within the bound (I10)": func(_ *testing.T, w *world, n *node) {
			s := clocksync.Sample{Time: clock.TrueTime(w.now + 5*time.Millisecond), Delay: time.Millisecond}
			n.time.judge.CheckAnswer(&protocol.ClockTold{Trust: clocksync.Synced, Bound: 10 * time.Millisecond}, s)
		},
	} {
		w := running(t, 1, 1, nil)
		w.noProblems(t)
		say(t, w, w.cores[0])
		if len(w.problems) != 1 || w.problems[0].Check != what {
			t.Errorf("problems %+v, want one: %s", w.problems, what)
		}
	}
}

// A run that is to end with the first problem tells no other.
func TestFirstProblemEndsARun(t *testing.T) {
	t.Parallel()
	w := running(t, 1, 1, nil)
	w.first = true
	defer func() {
		if cause := recover(); cause != any(errFirst) || len(w.problems) != 1 {
			t.Errorf("ended with %v and problems %+v, want errFirst and one", cause, w.problems)
		}
	}()
	w.problem("one", "", "")
	w.problem("two", "", "")
}
