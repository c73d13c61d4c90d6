package protocol

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/vclock"
)

// phase is what a feed's way up waits for.
type phase uint8

const (
	idle       phase = iota
	asking           // for the subject's last message
	publishing       // for the answer to a publication
)

// upFeed is one feed on its way up.
//
// Invariant: released <= head.Seq; 1 <= next <= head.Seq+1; marks ascend; a
// frame in flight began at or below head.Seq.
type upFeed struct {
	Feed
	space    *upSpace
	own      bool
	head     Head
	released vclock.Seq // own feeds: enough stores hold it up to here
	next     vclock.Seq // first op that goes up next
	goal     vclock.Seq // feeds of others: the last op to send
	forced   vclock.Seq // up to here ops go up although the stream had them
	renewed  vclock.Seq // up to here message ids carry the nonce, lest an earlier try swallow them
	nonce    uint64
	rewound  Instant // when the last resend began

	dropped Instant    // since when the core needs an op whose content is not here; zero: it needs none
	reached vclock.Seq // how far our own tries have brought the feed since then

	phase    phase
	attempt  uint64
	overdue  uint64     // the attempt before, if it was a publish that was not answered in time
	flight   vclock.Seq // where the publication in flight begins, or the last one did
	frames   int        // how many frames it may have
	through  vclock.Seq // the head when it was sent
	sent     Instant    // when that was
	packed   bool       // it goes into a pack, and not onto the feed's subject
	deadline Instant    // of the attempt
	again    Instant    // when asking: put the question again
	hold     Instant    // nothing begins before
	pace     pace
	failures int    // in a row
	expect   uint64 // last stream number of the subject
	expected bool   // expect is known
	doubts   int    // times that the stores were asked about another chain in the stream

	unproved vclock.Seq // own feeds: the stream's word counts only after a receipt up to here, see [Edge.doubtsLastFrame]; else 0
	withheld vclock.Seq // how far the stream has acknowledged the feed meanwhile: up to here receipts give level core; else 0

	batchFrames int // of the next batch; below 2: the feed sends single frames
	storePace   storePace

	marks  []Head  // chains of ours at numbers, ascending
	claims []claim // chains of others that wait for ours
	counts []storeCount
	moved  Instant    // last progress of a receipt
	stall  int        // resends for want of progress, in a row
	carry  vclock.Seq // ops of others, or released ones: up to here no core store is known to hold what we sent up; 0: nothing
	asked  Instant    // when a Want was last heeded
	wanted vclock.Seq

	halted bool        // forked or regressed: nothing goes up
	former int         // own feeds: the node gave the origin up as the n-th since the start; 0: before
	began  uint64      // own feeds: when, among those of the space; 0: unknown
	passed bool        // own feeds: others need not wait, see NotRemade
	behind FeedSeq     // own feeds: what the next op waits for, see Early
	agreed vclock.Seq  // highest number at which a core's chain, or the stream's, equalled ours
	stored vclock.Seq  // the same without the stream, which shows frames that the stores refused
	back   vclock.Seq  // of an earlier origin of ours: up to where another node gave the feed back
	shown  vclock.Seq  // highest number that another store or the stream said it holds, whatever its chain
	search *forkSearch // where histories part
	upheld vclock.Seq  // up to here the core holds what we hold, whatever a single store says
	ended  vclock.Seq  // own feeds: where ours ended when stores that hold more were asked for their chain there

	grew    uint64    // Edge.requests when the head last moved
	filed   Instant   // when it was last changed
	touched bool      // in work.touched
	watched bool      // among the formers of its space
	turn    Instant   // when it became busy, or last sent a frame: its place in the queue
	holdsUp []*upFeed // out of the queue until this feed changes
}

// target is the last op that has to go up.
func (f *upFeed) target() vclock.Seq {
	if f.own {
		return f.head.Seq
	}
	return f.goal
}

func (f *upFeed) pending() bool { return !f.halted && f.next <= f.target() }

// resending reports whether the next op goes up because a store lacked it.
func (f *upFeed) resending() bool { return f.pending() && f.next <= f.renewed }

// waiting reports whether ops were sent that no core store, or too few of them, are
// known to hold.
func (f *upFeed) waiting() bool {
	return !f.halted && (f.own && f.released+1 < f.next || f.carry != 0 && f.carry < f.next)
}

// differs reports whether a core has, or may have, other content in a feed of our
// own, and nobody has said yet that it stays so.
func (f *upFeed) differs() bool {
	return f.own && !f.passed && (f.halted || len(f.claims) > 0)
}

func (f *upFeed) isBusy() bool {
	return f.pending() || f.waiting() || f.phase != idle || f.search.open() || f.differs()
}

// late returns when the answer to the present attempt is late.
func (f *upFeed) late() Instant {
	if f.phase == asking && f.pending() {
		return min(f.deadline, f.again)
	}
	return f.deadline
}

// holdUp has another feed looked at again when f changes.
func (f *upFeed) holdUp(waiting *upFeed) {
	if !slices.Contains(f.holdsUp, waiting) {
		f.holdsUp = append(f.holdsUp, waiting)
	}
}

// due returns when the next attempt may begin.
func (f *upFeed) due() Instant { return max(f.hold, f.pace.next(), f.storesDue()) }

func (f *upFeed) mustHold() {
	if f.released > f.head.Seq || f.next == 0 || f.next > f.head.Seq+1 ||
		f.phase == publishing && (f.flight == 0 || f.flight > f.head.Seq) {
		panic(fmt.Sprintf("protocol: feed %s %s: want released <= head, next <= head+1, flight <= head, have %d, %d, %d, %d",
			f.Space, f.Origin, f.released, f.next, f.flight, f.head.Seq))
	}
}

// forget drops what only holds for a connection.
func (f *upFeed) forget() {
	f.phase, f.expected, f.hold, f.failures, f.asked, f.doubts = idle, false, 0, 0, 0, 0
	f.upheld, f.overdue, f.ended, f.behind, f.dropped = 0, 0, 0, FeedSeq{}, 0
	f.batchFrames, f.storePace = 0, storePace{}
}

func (f *upFeed) mark(h Head, l *limits.Set) {
	if n := len(f.marks); n > 0 && f.marks[n-1].Seq >= h.Seq {
		return
	}
	if l.Full(limits.Marks, len(f.marks), MaxMarks) {
		f.marks = slices.Delete(f.marks, 0, len(f.marks)/4)
	}
	f.marks = append(f.marks, h)
}

// known gives our chain at a number without asking the store.
func (f *upFeed) known(n vclock.Seq) (Chain, bool) {
	switch {
	case n == 0:
		return Chain{}, true
	case n == f.head.Seq:
		return f.head.Chain, true
	}
	i, ok := slices.BinarySearchFunc(f.marks, n, func(h Head, n vclock.Seq) int { return cmp.Compare(h.Seq, n) })
	if !ok {
		return Chain{}, false
	}
	return f.marks[i].Chain, true
}
