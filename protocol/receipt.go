package protocol

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/vclock"
)

// lateAck is how long a publish may go on unanswered after a receipt showed
// that it arrived; over a slow link twice the time that the receipt took.
const lateAck = time.Second

// claimKind is what follows when a claim turns out to be true.
type claimKind uint8

const (
	held     claimKind = iota // a store holds the feed up to there
	acked                     // the stream holds it
	compared                  // nothing: it narrows a fork down
	voted                     // likewise, among all core stores
)

// claim is a chain that somebody else gave for a feed of ours.
type claim struct {
	Head
	kind        claimKind
	store       string
	incarnation string
	attempt     uint64 // of the question, for acked
	hidden      bool   // for held: the store has more, but folded what is behind this number
}

// storeCount is how far one store has receipted a feed.
type storeCount struct {
	store string
	era   uint64 // of the store when it gave the receipt
	seq   vclock.Seq
	fresh bool // confirmed since the last resend began: the store may have lost ops before that
}

// storeSeen is the present incarnation of a store, and former ones.
type storeSeen struct {
	incarnation string
	era         uint64 // differs from that of every other store and incarnation, also in other regions
	retired     []string
}

// receipts counts what a store says that it holds.
func (e *Edge) receipts(at Instant, m Receipts, out *EdgeOutput) {
	for _, r := range m.Receipts {
		if e.stores[r.Store] != nil { // a receipt for any feed shows that a store was replaced
			e.present(r.Store, r.Incarnation, out)
		}
		if r.Origin.Node() != e.cfg.Node {
			e.postponeConfirmations(at)
		}
		f := e.load(r.Feed)
		if f != nil && r.Store != e.cfg.Node { // our own store is the one that may be damaged
			f.shown = max(f.shown, r.Seq)
		}
		open := e.confirm.open[r.Feed] != 0
		if open && r.Seq > e.Held(r.Feed) && e.present(r.Store, r.Incarnation, out) {
			e.showsMore(r, out)
		}
		if f != nil && f.own && f.carry != 0 && r.Store != e.cfg.Node && e.present(r.Store, r.Incarnation, out) {
			e.touch(f)
			e.arrived(at, f, r.Seq, out)
		}
		if f != nil && !f.own && f.resending() && e.present(r.Store, r.Incarnation, out) {
			n := e.countOf(f, r.Store)
			n.seq, n.fresh = r.Seq, true
			e.touch(f)
			e.spare(f)
			if f.carry == 0 && !open {
				continue
			}
		}
		switch {
		case f == nil && r.Origin == e.cfg.Origin && r.Seq > 0: // as in forgotten
			out.fact(Regressed{Feed: r.Feed, Theirs: r.Seq})
		case f == nil || !f.own && f.carry == 0 && !open:
			out.fact(Ignored{"receipt", "not our feed"})
		case !e.present(r.Store, r.Incarnation, out):
			out.fact(Ignored{"receipt", "former store"})
		case r.Seq > f.head.Seq && !f.own:
			e.touch(f)
			e.arrived(at, f, r.Seq, out)
		case r.Seq > f.head.Seq:
			e.touch(f)
			if !e.regressed(f, r.Seq, out) {
				e.askEnd(f, r.Store, out)
			}
		default:
			e.touch(f)
			e.claim(at, f, claim{Head: r.Head, kind: held, store: r.Store, incarnation: r.Incarnation}, out)
		}
	}
}

// present reports whether a store has this incarnation now. A new one takes
// the place of the old, and what the old one had receipted counts no more.
func (e *Edge) present(store, incarnation string, out *EdgeOutput) bool {
	s := e.stores[store]
	switch {
	case s == nil:
		if len(e.stores) >= MaxStores {
			return false
		}
		e.eras++
		e.stores[store] = &storeSeen{incarnation: incarnation, era: e.eras}
		return true
	case s.incarnation == incarnation:
		return true
	case slices.Contains(s.retired, incarnation):
		return false
	}
	out.fact(StoreReplaced{Store: store, Was: s.incarnation, Is: incarnation})
	if e.cfg.Limits.Full(limits.Retired, len(s.retired), MaxRetired) {
		s.retired = slices.Delete(s.retired, 0, 1)
	}
	s.retired = append(s.retired, s.incarnation)
	e.eras++
	s.incarnation, s.era = incarnation, e.eras
	return true
}

// claim compares a chain with ours, now or when the store has told ours.
func (e *Edge) claim(at Instant, f *upFeed, c claim, out *EdgeOutput) {
	if ours, ok := f.known(c.Seq); ok {
		e.settle(at, f, c, ours, out)
		return
	}
	if !slices.ContainsFunc(f.claims, func(d claim) bool { return d.Seq == c.Seq }) {
		out.Lookup = append(out.Lookup, LookupChain{Feed: f.Feed, Seq: c.Seq})
	}
	if e.cfg.Limits.Full(limits.Claims, len(f.claims), MaxClaims) {
		f.claims = slices.Delete(f.claims, 0, 1)
	}
	f.claims = append(f.claims, c)
}

func (e *Edge) chainAt(at Instant, in ChainAt, out *EdgeOutput) {
	f := e.feeds[in.Feed]
	if f == nil {
		return
	}
	e.touch(f)
	var due []claim
	f.claims = slices.DeleteFunc(f.claims, func(c claim) bool {
		if c.Seq == in.Seq {
			due = append(due, c)
		}
		return c.Seq == in.Seq
	})
	if !in.OK {
		for _, c := range due {
			out.fact(Ignored{"chain", "not held"})
			if c.hidden { // if that differs too, the core's ops do not fit
				e.unseen(at, f, c.Seq, out)
			}
		}
		return
	}
	for _, c := range due {
		e.settle(at, f, c, in.Chain, out)
	}
}

// settle acts on a claim whose number we hold with the chain ours.
func (e *Edge) settle(at Instant, f *upFeed, c claim, ours Chain, out *EdgeOutput) {
	if ours == (Chain{}) || c.kind == voted && c.Chain == (Chain{}) { // nothing is left that could differ
		c.Chain = ours
	}
	switch {
	case c.kind == voted:
		e.vote(at, f, c, ours, out)
		return
	case c.Chain != ours && c.kind == acked:
		e.doubt(at, f, c, out)
		return
	case c.Chain != ours:
		e.fork(at, f, c.Seq, out)
		return
	}
	if c.store != e.cfg.Node { // our own store agrees with us in any case
		f.agreed = max(f.agreed, c.Seq)
		if c.kind != acked {
			f.stored = max(f.stored, c.Seq)
		}
	}
	if f.storePace.awaited != 0 && f.atStores() >= f.storePace.awaited {
		f.endStoreWait(at)
	}
	switch c.kind {
	case held:
		if f.own && e.stores[c.store] != nil && e.stores[c.store].incarnation == c.incarnation {
			e.count(at, f, c, out)
		}
		if f.own && (e.acksOnReceipt() || f.withheld != 0) && c.Seq > 0 { // the store has it from the stream
			out.Acked = append(out.Acked, FeedSeq{f.Feed, c.Seq})
		}
		if c.Seq >= f.unproved {
			f.unproved = 0
		}
		if c.Seq >= f.withheld {
			f.withheld = 0
		}
		if !f.own && f.carry != 0 {
			e.arrived(at, f, c.Seq, out)
		}
		e.storeShows(c.store, f.Feed, c.Seq, out)
		if c.hidden {
			e.unseen(at, f, c.Seq, out)
		}
	case acked:
		e.confirmed(f, c, out)
	case compared:
		e.narrow(at, f, c.Seq, true, out)
	}
}

// countOf gives the count of a present store, which begins at zero. It drops the counts of stores that are gone.
func (e *Edge) countOf(f *upFeed, store string) *storeCount {
	f.counts = slices.DeleteFunc(f.counts, func(c storeCount) bool {
		return e.stores[c.store] == nil || e.stores[c.store].era != c.era
	})
	i, ok := slices.BinarySearchFunc(f.counts, store, func(s storeCount, store string) int {
		return strings.Compare(s.store, store)
	})
	if !ok {
		f.counts = slices.Insert(f.counts, i, storeCount{store: store, era: e.stores[store].era})
	}
	return &f.counts[i]
}

// count takes a store's receipt into account and releases what it may.
func (e *Edge) count(at Instant, f *upFeed, c claim, out *EdgeOutput) {
	n := e.countOf(f, c.store)
	if f.phase == publishing && c.Seq >= f.flight && c.store != e.cfg.Node {
		// The frame arrived; if its acknowledgement got lost, do not wait long.
		f.deadline = min(f.deadline, at.Later(max(lateAck, 2*time.Duration(at-f.sent))))
	}
	switch {
	case c.Seq > n.seq:
		n.seq, f.moved, f.stall = c.Seq, at, 0
	case c.Seq < n.seq:
		out.fact(Ignored{"receipt", "stale"})
		return
	case f.waiting() && c.Seq+1 < f.next && at >= f.moved.Later(e.stallAfter(f)):
		f.moved, f.stall = at, f.stall+1
		e.resend(at, f, c.Seq+1, "stalled", out)
	}
	n.fresh = true
	e.release(f, out)
	e.spare(f)
}

// spare ends a resend, as far as no store lacks the ops any more. While it lasts, new ops
// of the feed wait behind it, and its author loses the race for the subject to others who resend.
func (e *Edge) spare(f *upFeed) {
	if e.all == 0 || len(f.counts) < e.all || slices.ContainsFunc(f.counts, func(c storeCount) bool { return !c.fresh }) {
		return
	}
	least := min(f.head.Seq, slices.MinFunc(f.counts, func(a, b storeCount) int { return cmp.Compare(a.seq, b.seq) }).seq)
	if f.next > least {
		return
	}
	f.failures, f.hold = 0, 0             // the pause was for ops that nobody needs
	if !f.own || !f.counted(e.cfg.Node) { // see release
		f.next = least + 1
	}
}

// stallAfter doubles the patience with each resend in a row, up to 32 times.
func (e *Edge) stallAfter(f *upFeed) time.Duration {
	return e.cfg.StallAfter << min(f.stall, 5)
}

// release moves the outbox on to the number that the required count of stores
// have receipted.
func (e *Edge) release(f *upFeed, out *EdgeOutput) {
	if e.required == 0 || len(f.counts) < e.required {
		return
	}
	seqs := make([]vclock.Seq, len(f.counts))
	for i, c := range f.counts {
		seqs[i] = c.seq
	}
	slices.SortFunc(seqs, func(a, b vclock.Seq) int { return cmp.Compare(b, a) })
	through := min(seqs[e.required-1], f.head.Seq)
	if through <= f.released {
		return
	}
	// What stores hold came through the stream and need not go there again, but
	// for our own store's word: other core nodes may have it from us directly.
	if f.next > f.released && f.next <= through && f.forced < f.next && !f.counted(e.cfg.Node) {
		f.next = through + 1
	}
	f.released = through
	f.failures, f.hold = 0, 0 // what goes up arrives: nothing is gained by pausing
	out.Released = append(out.Released, FeedSeq{f.Feed, through})
}

// counted reports whether a store has given a receipt for the feed.
func (f *upFeed) counted(store string) bool {
	return slices.ContainsFunc(f.counts, func(c storeCount) bool { return c.store == store })
}

// Unstored lists the feeds of our own of which a core store has said that it lacks what the stream took, with no
// progress since. Each has the number up to which it is released. Silence does not count: the link may be thin.
func (e *Edge) Unstored() (list []FeedSeq) {
	for f := range e.work.busy {
		if f.own && !f.halted && f.released < f.head.Seq && f.stall > 0 {
			list = append(list, FeedSeq{f.Feed, f.released})
		}
	}
	slices.SortFunc(list, func(a, b FeedSeq) int { return a.Compare(b.Feed) })
	return list
}

// askHeads asks all core nodes for their heads of feeds whose receipts are late, or whose resend takes long.
func (e *Edge) askHeads(at Instant, out *EdgeOutput) {
	if at < e.nextAsk || len(e.work.unreceipted) == 0 {
		return
	}
	e.nextAsk = at.Later(e.cfg.AskEvery)
	var late []Feed
	for _, f := range e.work.unreceipted.sorted() {
		if f.waiting() && (at >= f.moved.Later(e.cfg.AskEvery) || f.watched) ||
			f.resending() && at >= f.rewound.Later(e.cfg.AskEvery) {
			late = append(late, f.Feed)
		}
	}
	for part := range slices.Chunk(late, e.cfg.Limits.Of(limits.FeedsPerAsk, MaxFeedsPerAsk)) {
		e.cfg.Limits.Note(limits.FeedsPerAsk, len(part) < len(late))
		out.send(ToAllCores, "", HeadsAsk{Node: e.cfg.Node, Feeds: part})
	}
}

// regressed notes that a core knows more of the feed that we write than we do.
// It reports whether that is so.
func (e *Edge) regressed(f *upFeed, theirs vclock.Seq, out *EdgeOutput) bool {
	if f.Origin != e.cfg.Origin {
		return false
	}
	if !f.halted {
		f.halted = true
		out.fact(Regressed{Feed: f.Feed, Ours: f.head.Seq, Theirs: theirs})
	}
	return true
}

// spread gives a random pause before a feed of somebody else goes up, so that
// not every node sends it.
func (e *Edge) spread() time.Duration {
	return time.Duration(e.rng.Int64N(int64(e.cfg.ForeignSpread)))
}
