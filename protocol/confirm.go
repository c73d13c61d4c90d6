package protocol

import (
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/vclock"
)

// An edge can hold ops that the core lacks, whoever wrote them. A neighbour brought them, a core node delivered its own
// write before the stream had it, or the edge has moved to a core that has less. So an op of another node counts as at
// the core only when a core store has shown it: in a delivery, in the answer to an attach, or in a receipt.

// Awaited says that a client waits until the core has confirmed some ops of a space. The stores are asked at once.
type Awaited struct {
	Space string
	Ops   vclock.Vector
}

func (Awaited) isEdgeInput() {}

// firstConfirmPause is the pause before the second question about ops that a client waits for. It doubles.
const firstConfirmPause = 2 * time.Millisecond

// confirmations is what an edge knows about the core's copies of feeds.
type confirmations struct {
	through   map[Feed]vclock.Seq            // of other nodes' feeds, unless they are unloaded: how far the core has confirmed them
	unheld    map[Feed]bool                  // of which the core has confirmed more than the edge holds
	witnesses map[Feed]map[string]vclock.Seq // of core nodes' feeds: what the other core stores have shown
	open      map[Feed]vclock.Seq            // the stores are asked about these feeds until they confirm this number
	next      Instant                        // of that question

	awaited     map[Feed]bool // open feeds that a client waits for, which are asked about more often
	nextAwaited Instant
	pause       time.Duration
}

func newConfirmations() confirmations {
	return confirmations{through: map[Feed]vclock.Seq{}, unheld: map[Feed]bool{}, witnesses: map[Feed]map[string]vclock.Seq{},
		open: map[Feed]vclock.Seq{}, awaited: map[Feed]bool{}}
}

// stored notes that the edge holds another node's feed up to a number, of which the core had confirmed some.
func (c *confirmations) stored(held FeedSeq, confirmed vclock.Seq) {
	c.through[held.Feed] = max(c.through[held.Feed], confirmed)
	if held.Seq >= c.through[held.Feed] {
		delete(c.unheld, held.Feed)
	}
}

func (e *Edge) confirms() bool { return e.cfg.Confirms || e.cfg.Near }

func (e *Edge) confirmEvery() time.Duration { return e.cfg.AskEvery / 3 }

// confirmedThrough returns how far the core has confirmed another node's feed. It loads the feed.
func (e *Edge) confirmedThrough(feed Feed) vclock.Seq {
	e.load(feed)
	return e.confirm.through[feed]
}

// unconfirmed reports whether the edge holds more of another node's feed than the core has confirmed.
func (e *Edge) unconfirmed(f *upFeed) bool {
	return e.confirms() && !f.own && e.confirm.through[f.Feed] < f.head.Seq
}

// Unconfirmed lists the feeds of other nodes of which the edge holds more than the core has confirmed, each with the
// confirmed number.
func (e *Edge) Unconfirmed() (list []FeedSeq) {
	for _, feed := range slices.SortedFunc(maps.Keys(e.confirm.open), Feed.Compare) {
		if f := e.feeds[feed]; f != nil && e.unconfirmed(f) {
			list = append(list, FeedSeq{feed, e.confirm.through[feed]})
		}
	}
	return list
}

// Owes reports whether the core may still lack ops of a space that the edge has got from elsewhere.
func (e *Edge) Owes(space string) bool {
	return e.region.fresh || slices.ContainsFunc(e.feedsOf(space), func(f *upFeed) bool { return f.carry != 0 && e.work.busy.has(f) })
}

// needConfirmed has the stores asked about a feed until they confirm it up to a number.
func (e *Edge) needConfirmed(at Instant, f Feed, seq vclock.Seq) {
	c := &e.confirm
	if !e.confirms() || seq <= e.confirmedThrough(f) {
		return
	}
	if len(c.open) == 0 { // usually a delivery confirms the ops before that
		c.next = at.Later(e.confirmEvery())
	}
	c.open[f] = max(c.open[f], seq)
}

func (e *Edge) await(at Instant, in Awaited) {
	c := &e.confirm
	for origin, seq := range in.Ops.All() {
		f := Feed{Space: in.Space, Origin: origin}
		e.needConfirmed(at, f, seq)
		if c.open[f] != 0 {
			c.awaited[f], c.nextAwaited, c.pause = true, at, firstConfirmPause
		}
	}
}

// storeShows notes that a core store holds a feed up to a number. The store has the ops from the stream, so a majority
// of the core nodes has them. The feeds of core nodes are the exception; see witnessed.
func (e *Edge) storeShows(store string, f Feed, seq vclock.Seq, out *EdgeOutput) {
	c, own := &e.confirm, f.Origin.Node() == e.cfg.Node
	if !e.confirms() || own && c.open[f] == 0 { // the outbox acknowledges our own ops
		return
	}
	if e.stores[f.Origin.Node()] != nil {
		seq = e.witnessed(store, f, seq)
	}
	if seq <= e.confirmedThrough(f) {
		return
	}
	out.Acked = append(out.Acked, FeedSeq{f, seq})
	if !own {
		c.through[f] = seq
	}
	if !own && seq > e.Held(f) {
		c.unheld[f] = true
	}
	if seq >= c.open[f] {
		delete(c.open, f)
		delete(c.awaited, f)
	}
}

// showsMore is storeShows for a receipt beyond our head, whose chain cannot be compared. Of our own feed it confirms
// only what was compared before.
func (e *Edge) showsMore(r Receipt, out *EdgeOutput) {
	switch f := e.feeds[r.Feed]; {
	case f != nil && f.own:
		e.storeShows(r.Store, r.Feed, f.settledThrough(), out)
	case f == nil || !f.halted:
		e.storeShows(r.Store, r.Feed, r.Seq, out)
	}
}

// witnessed returns how far a majority of the core stores holds the feed of a core node. That node stores its writes
// before it publishes them, and other core nodes can fetch them from there.
func (e *Edge) witnessed(store string, f Feed, seq vclock.Seq) vclock.Seq {
	if e.all == 1 {
		return seq
	}
	if store == f.Origin.Node() || e.all == 0 {
		return 0
	}
	if e.confirm.witnesses[f] == nil {
		e.confirm.witnesses[f] = map[string]vclock.Seq{}
	}
	e.confirm.witnesses[f][store] = seq
	seqs, others := slices.Sorted(maps.Values(e.confirm.witnesses[f])), e.all/2
	if len(seqs) < others {
		return 0
	}
	return seqs[len(seqs)-others]
}

// storeLacks takes back the confirmation of the ops behind a number, because the attached core node does not have them.
func (e *Edge) storeLacks(at Instant, f *upFeed, theirs vclock.Seq, out *EdgeOutput) {
	had := e.confirm.through[f.Feed]
	if f.own {
		had = max(f.released, f.stored)
	}
	if !e.confirms() || had <= theirs {
		return
	}
	out.Unacked = append(out.Unacked, FeedSeq{f.Feed, theirs})
	if !f.own {
		e.confirm.through[f.Feed] = theirs
	}
	e.needConfirmed(at, f.Feed, min(had, f.head.Seq))
}

// confirmAnew drops what is known about ops that the edge does not hold. The answer to an attach tells that again.
func (e *Edge) confirmAnew(out *EdgeOutput) {
	c := &e.confirm
	clear(c.witnesses)
	clear(c.awaited)
	for f := range c.unheld {
		if held := e.Held(f); held < c.through[f] {
			c.through[f], out.Unacked = held, append(out.Unacked, FeedSeq{f, held})
		}
	}
	clear(c.unheld)
	slices.SortFunc(out.Unacked, func(a, b FeedSeq) int { return a.Compare(b.Feed) })
	for f, seq := range c.open { // in any order: each for itself
		c.open[f] = min(seq, e.Held(f))
		if c.open[f] <= c.through[f] {
			delete(c.open, f)
		}
	}
}

// postponeConfirmations is called for a receipt of another node's feed, which comes only as an answer. While answers are
// coming in, no question is repeated: on a thin line the answers to the repeats would crowd out all else. The frequent
// questions for a waiting client put nothing off.
func (e *Edge) postponeConfirmations(at Instant) {
	if c := &e.confirm; len(c.awaited) == 0 {
		c.next = max(c.next, at.Later(e.confirmEvery()))
	}
}

// askConfirmations asks the core stores for their heads of the open feeds, when that is due.
func (e *Edge) askConfirmations(at Instant, out *EdgeOutput) {
	c := &e.confirm
	if e.down.state != joined || len(c.open) == 0 {
		return
	}
	var feeds []Feed
	if len(c.awaited) > 0 && at >= c.nextAwaited {
		feeds = slices.Collect(maps.Keys(c.awaited))
		c.nextAwaited, c.pause = at.Later(max(c.pause, e.trip)), 2*c.pause
		if c.pause > e.confirmEvery() {
			clear(c.awaited)
		}
	}
	if at >= c.next {
		c.next = at.Later(e.confirmEvery())
		for feed := range c.open {
			if f := e.feeds[feed]; f == nil || !f.pending() && !f.halted { // else the answer is known
				feeds = append(feeds, feed)
			}
		}
	}
	feeds = slices.DeleteFunc(feeds, func(f Feed) bool { return !e.admitted(f.Space) })
	slices.SortFunc(feeds, Feed.Compare)
	for part := range slices.Chunk(slices.Compact(feeds), e.cfg.Limits.Of(limits.FeedsPerAsk, MaxFeedsPerAsk)) {
		out.send(ToAllCores, "", HeadsAsk{Node: e.cfg.Node, Feeds: part})
	}
}

func (c *confirmations) deadlines(w *earliest) {
	if len(c.open) > 0 {
		w.add(c.next)
	}
	if len(c.awaited) > 0 {
		w.add(c.nextAwaited)
	}
}
