package sim

import (
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/changelog"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/vclock"
)

// Followers read the changes of a space through the code that serves the API, and are oracles for what they get. They
// only look: they draw nothing and have no damage repaired, so a run is the same with them and without.
const (
	followedOnce    = "followers get each write once (I4)"
	followedInOrder = "followers get causes before effects (I6)"
)

// followedNodes is how many nodes of a cluster have followers, which read after each commit.
const followedNodes = 12

// follower is a client that follows a space, or one session.
type follower struct {
	space, session string
	cursor         vclock.Vector
	writes         map[keyedWrite]vclock.Dot // that it got, with the op
	emptied        map[string]bool           // the ops that it got as erased or forgotten, and so without their keys
	resets         int                       // of the history that it has looked at
}

// newFollower returns a follower of a session, or of the whole space if id is empty.
func newFollower(space, id string) *follower {
	return &follower{space: space, session: id, writes: map[keyedWrite]vclock.Dot{}, emptied: map[string]bool{}}
}

// keyedWrite names what the ops of one request have in common.
type keyedWrite struct {
	session, key string
	index        uint32
	request      session.Digest
	removal      string // two tries of a compaction may find different messages, and then both count
}

// followerName says who follows which space. The lane is empty for the follower that moves from node to node.
type followerName struct{ lane, space string }

// follower returns a follower of a space. After a reset of its node it begins anew, as docs/reference/changes.md says.
func (n *node) follower(lane, space string) *follower {
	w, name := n.w, followerName{lane, space}
	f := w.followers[name]
	if f == nil || slices.ContainsFunc(w.history.Resets[f.resets:], func(r check.Reset) bool { return r.Node == lane }) {
		f = newFollower(space, "")
		w.followers[name] = f
	}
	f.resets = len(w.history.Resets)
	return f
}

// tellFollowers lets the node's followers read the spaces in which feeds have grown.
func (n *node) tellFollowers(heads []protocol.FeedHead) {
	if !slices.Contains(n.w.nodes[:min(len(n.w.nodes), followedNodes)], n) || n.w.mixed(n) {
		return
	}
	for i, h := range heads {
		if i == 0 || h.Space != heads[i-1].Space {
			n.follower(n.lane, h.Space).read(n)
		}
	}
}

// moveFollower has the follower that changes nodes go on at a node where a client reads. It stops at the first
// reset in the cluster, after which one number may name two ops.
func (n *node) moveFollower(space string) {
	if len(n.w.nodes) <= followedNodes && len(n.w.history.Resets) == 0 {
		n.follower("", space).read(n)
	}
}

// followSession follows a session from its beginning.
func (n *node) followSession(space, id string) {
	newFollower(space, id).read(n)
}

// noteWaits is called in a transaction that has changed the feeds of a space. It keeps since when ops have
// waited there without a break.
func (n *node) noteWaits(r session.Reader, space string) {
	totals, err := replica.Count(r, space)
	if _, noted := n.waitsSince[space]; err == nil && totals.Waiting == 0 {
		delete(n.waitsSince, space)
	} else if !noted {
		n.waitsSince[space] = n.w.now
	}
}

// wall reads the node's clock in a way that the clock's oracles do not notice.
func (n *node) wall() uint64 { return n.time.estimate.At(n.time.reading()).Millis() }

// read takes all changes that the node gives now. Damage ends it, and the next read goes on there.
func (f *follower) read(n *node) {
	err := n.inspect(func(r session.Reader) error {
		for more := true; more; {
			p, err := f.page(r, n)
			for i := 0; i < len(p.Changes) && err == nil; i++ {
				err = f.judge(r, n, &p.Changes[i])
			}
			if more = p.More; err != nil {
				return err
			}
		}
		return nil
	})
	hidden := errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrSessionExpired)
	if err != nil && !errors.Is(err, session.ErrCorrupt) && (f.session == "" || !hidden) {
		n.w.problem("no step fails", n.lane, "follow %s/%s: %v", f.space, f.session, err)
	}
}

func (f *follower) page(r session.Reader, n *node) (p changelog.Page, err error) {
	bounds := session.Bounds{Count: 64, Bytes: 1 << 20}
	if f.session == "" {
		return changelog.SpacePage(r, f.space, f.cursor, bounds, n.half.ahead.Changes(r, n.name), true)
	}
	p.Changes, _, p.More, err = changelog.List(r, f.space, f.session, f.cursor, bounds)
	return p, err
}

// judge takes one change.
func (f *follower) judge(r session.Reader, n *node, c *session.Change) error {
	dot, err := vclock.ParseDot(c.Dot)
	if err != nil {
		return err
	}
	if c.Type == "forgotten" || c.Type == "erased" {
		for back := range max(vclock.Seq(c.Ops), 1) {
			f.emptied[vclock.Dot{Origin: dot.Origin, Seq: dot.Seq - back}.String()] = true
		}
	} else {
		rec, _, err := session.RecordAt(r, f.space, dot)
		if err != nil {
			return err
		}
		l, err := n.w.listed(rec.Known())
		if err != nil {
			return fmt.Errorf("op %v: %w", dot, err)
		}
		if err := f.judgeOnce(r, n, c, l.op); err != nil {
			return err
		}
		lacking, err := f.lacking(r, n, l.op)
		if err != nil {
			return err
		}
		f.judgeOrder(n, c, l.op, lacking, rec.Slot != 0)
	}
	f.cursor = f.cursor.With(dot)
	return nil
}

// judgeOnce looks for a write that comes twice, or never. A follower that has moved may get a write again from a node
// that lacks the op which it got first: that node cannot know.
func (f *follower) judgeOnce(r session.Reader, n *node, c *session.Change, op *session.Op) error {
	if op.Key == "" {
		return nil
	}
	name := keyedWrite{session: op.Session, key: op.Key, index: op.KeyIndex, request: op.Request}
	if x, removes := op.Body.(session.Remove); removes {
		name.removal = fmt.Sprint(x.Messages, x.Order)
	}
	n.w.judged[followedOnce]++
	first, got := f.writes[name]
	switch repeat := c.Type == views.ChangeRepeat; {
	case repeat && !got && !f.emptied[c.Repeats]:
		n.w.problem(followedOnce, n.lane, "op %v of %s/%s is told as a repeat of %s, which was not told", op.Dot, f.space, op.Session, c.Repeats)
	case repeat:
		n.w.facts["repeat_told"]++
	case !got, n.w.excuseRetry(f.space, first):
		f.writes[name] = op.Dot
	default:
		_, held, err := session.RecordAt(r, f.space, first)
		if err != nil {
			return err
		}
		if !held && n.w.excuseBehind(n, f.space, first) {
			n.w.facts["told_again_behind"]++
			return nil
		}
		n.w.problem(followedOnce, n.lane, "key %q of %s/%s is told as op %v and again as op %v", op.Key, f.space, op.Session, first, op.Dot)
	}
	return nil
}

// lacking returns the causes of an op that the follower has not got. After a fork, a number that the author had seen may
// name an op of another session, which a follower of one session never gets.
func (f *follower) lacking(r session.Reader, n *node, op *session.Op) (vclock.Vector, error) {
	lacking := op.Deps.Beyond(f.cursor)
	if f.session == "" {
		return lacking, nil
	}
	for origin, seq := range op.Deps.Beyond(f.cursor).All() {
		rec, held, err := session.RecordAt(r, f.space, vclock.Dot{Origin: origin, Seq: seq})
		if err != nil || !held || rec.Fold != nil {
			return lacking, err
		}
		cause, err := n.w.listed(rec.Known())
		if err != nil {
			return lacking, err
		}
		if cause.op.Session != f.session {
			lacking = lacking.Without(origin)
		}
	}
	return lacking, nil
}

// judgeOrder looks for a change that comes before one of its causes. Such a change must be marked, and have a reason.
func (f *follower) judgeOrder(n *node, c *session.Change, op *session.Op, lacking vclock.Vector, applied bool) {
	n.w.judged[followedInOrder]++
	if lacking.IsEmpty() || c.Type == "erase" || c.Type == views.ChangeRepeat {
		return
	}
	var reason string
	came, noted := n.waitsSince[f.space]
	switch {
	case !c.Early:
	case own(n.name, op.Dot.Origin):
		reason = "early_written_ahead"
	case noted && n.w.now-came >= sweep.CauseWait*9/10: // the node's clock may run fast
		reason = "early_cause_overdue"
	case applied && (op.Session == session.ErasureSession || n.w.anyDestroyed()): // an erasure by label does not wait
		reason = "early_cause_overdue"
	case n.exceptHarmed(followedInOrder, topic{f.space, op.Session}):
		reason = "early_after_repair"
	}
	if reason == "" {
		n.w.problem(followedInOrder, n.lane, "op %v of %s/%s is told before %v", op.Dot, f.space, op.Session, lacking)
		return
	}
	n.w.facts[reason]++
}
