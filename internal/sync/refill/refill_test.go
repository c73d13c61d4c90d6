package refill

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// refiller drives a Refill as a core node's loop does, with peers whose answers
// the test gives.
type refiller struct {
	t      *testing.T
	r      *Refill
	at     protocol.Instant
	wake   protocol.Instant
	visits []string // every LinkUp since the last look
}

// newVisitor has core-2 and core-3 as peers; nothing was read yet.
func newVisitor(t *testing.T, seed uint64) *refiller {
	v := &refiller{t: t, r: New(rand.New(rand.NewPCG(seed, 1))), at: 1}
	v.r.Meet(v.at, []string{"core-2", "core-3"})
	v.told(protocol.LinkUp{})
	return v
}

// turn carries out what is due, and what comes of it.
func (v *refiller) turn() {
	for {
		move, wake := v.r.Turn(v.at)
		if v.wake = wake; move == nil {
			return
		}
		v.visits = append(v.visits, move.Core)
		v.r.Told(v.at, *move)
	}
}

func (v *refiller) told(in protocol.EdgeInput) { v.r.Told(v.at, in); v.turn() }
func (v *refiller) note(f protocol.Fact)       { v.r.Note(v.at, f); v.turn() }

// grant has the peer that is visited grant the attach, showing what is behind.
func (v *refiller) grant(behind ...protocol.FeedSeq) {
	v.t.Helper()
	v.note(protocol.AttachGranted{Core: v.where(), Behind: behind})
}

// where is the last place that the edge half was sent to.
func (v *refiller) where() string {
	v.t.Helper()
	if len(v.visits) == 0 {
		v.t.Fatal("nobody was visited yet")
	}
	return v.visits[len(v.visits)-1]
}

// pass lets time pass, waking at each moment that was asked for.
func (v *refiller) pass(d time.Duration) {
	end := v.at.Later(d)
	for v.wake != 0 && v.wake <= end {
		v.at = max(v.wake, v.at+1)
		v.turn()
	}
	v.at = end
}

// take gives the visits since the last look.
func (v *refiller) take() []string {
	list := v.visits
	v.visits = nil
	return list
}

// started is a refiller that has visited both peers and lacks nothing.
func started(t *testing.T, seed uint64) *refiller {
	t.Helper()
	v := newVisitor(t, seed)
	v.r.CaughtUp(v.at)
	v.turn()
	v.grant()
	v.grant()
	if got := v.take(); len(got) != 3 || got[2] != "" || !v.r.Admits("edge-1") {
		t.Fatalf("start: visits %q, admits edges %v, want both peers, then none, and edges admitted", got, v.r.Admits("edge-1"))
	}
	return v
}

func feedOf(o vclock.Origin) protocol.Feed { return protocol.Feed{Space: syncfixture.Space, Origin: o} }

// At the start every peer is visited once, when the streams were read; edges
// wait for that, peers do not.
func TestRefillAtTheStart(t *testing.T) {
	t.Parallel()
	v := newVisitor(t, 1)
	if v.turn(); len(v.visits) != 0 || v.r.Admits("core-2") || v.r.Admits("edge-1") {
		t.Errorf("before the streams were read: visits %q, want none and nobody admitted", v.visits)
	}
	v.r.CaughtUp(v.at)
	v.turn()
	first := v.where()
	if !v.r.Admits("core-2") || v.r.Admits("edge-1") {
		t.Error("during the first visit: want peers admitted and edges not")
	}
	v.grant(protocol.FeedSeq{Feed: feedOf("edge-1~a"), Seq: 3})
	v.told(protocol.Persisted{Feed: feedOf("edge-1~a"), Seq: 2})
	if v.where() != first {
		t.Errorf("with an op lacking it went to %q, want it to stay at %s", v.where(), first)
	}
	v.told(protocol.Persisted{Feed: feedOf("edge-1~a"), Seq: 3})
	if v.where() == first || v.where() == "" || v.r.Admits("edge-1") {
		t.Errorf("with everything there it is at %q, admits edges %v, want the other peer first", v.where(), v.r.Admits("edge-1"))
	}
	v.grant()
	if v.where() != "" || !v.r.Admits("edge-1") {
		t.Errorf("after both visits it is at %q, want nowhere and edges admitted", v.where())
	}
}

// Edges do not wait for ever when no peer answers: RefillWait. Peers are asked
// again until they do answer.
func TestRefillWithSilentPeers(t *testing.T) {
	t.Parallel()
	v := newVisitor(t, 2)
	v.r.CaughtUp(v.at)
	v.turn()
	for v.at < protocol.Instant(0).Later(RefillWait-time.Second) {
		if v.r.Admits("edge-1") {
			t.Fatalf("edges admitted at %v although no peer has answered", time.Duration(v.at))
		}
		if v.pass(500 * time.Millisecond); v.where() != "" {
			v.note(protocol.AttachFailed{Core: v.where(), Failures: RefillRetries + 1})
		}
	}
	if v.pass(2 * time.Second); !v.r.Admits("edge-1") {
		t.Error("edges are not admitted after RefillWait")
	}
	v.take()
	for range 400 {
		if v.pass(time.Second); len(v.visits) > 0 && v.where() != "" {
			v.note(protocol.AttachFailed{Core: v.where(), Failures: RefillRetries + 1})
		}
	}
	asked := 0
	for _, name := range v.take() {
		if name != "" {
			asked++
		}
	}
	if least, most := 6, 40; asked < least || asked > most {
		t.Errorf("in 400s two silent peers were asked %d times, want %d to %d", asked, least, most)
	}
}

// A visit in which nothing comes any more ends, and is made again later.
func TestRefillEndsWithoutProgress(t *testing.T) {
	t.Parallel()
	v := newVisitor(t, 3)
	v.r.CaughtUp(v.at)
	v.turn()
	first := v.where()
	v.grant(protocol.FeedSeq{Feed: feedOf("edge-1~a"), Seq: 30})
	for seq := range vclock.Seq(5) { // slowly, but steadily
		v.pass(RefillPatience - time.Second)
		v.told(protocol.Persisted{Feed: feedOf("edge-1~a"), Seq: seq + 1})
	}
	if v.where() != first {
		t.Fatalf("with progress it left for %q", v.where())
	}
	v.told(protocol.Persisted{Feed: feedOf("edge-2~a"), Seq: 9}) // of no matter here
	v.pass(RefillPatience - time.Millisecond)
	if v.where() != first {
		t.Fatalf("it left for %q too early", v.where())
	}
	if v.pass(2 * time.Millisecond); v.where() == first {
		t.Error("without progress it stayed")
	}
	v.grant() // the other peer
	v.take()
	if v.pass(2 * RefillRetry); len(v.visits) == 0 || v.where() != first {
		t.Errorf("visits %q, want %s again", v.visits, first)
	}
}

// Doubts of several streams are one round of visits, and doubts without end do
// not make visits without end.
func TestRefillInDoubt(t *testing.T) {
	t.Parallel()
	v := started(t, 4)
	v.pass(RefillGap)
	for range 4 {
		v.r.Doubt(v.at)
		v.turn()
	}
	v.pass(2 * RefillSpread)
	v.grant()
	v.grant()
	got := slices.DeleteFunc(v.take(), func(n string) bool { return n == "" })
	slices.Sort(got)
	if !slices.Equal(got, []string{"core-2", "core-3"}) {
		t.Errorf("after four doubts: visits %q, want each peer once", got)
	}
	visits := 0
	for range 100 {
		v.r.Doubt(v.at)
		v.turn()
		v.pass(time.Second)
		for v.visits != nil && v.where() != "" {
			visits++
			v.grant()
		}
		v.take()
	}
	if most := 2 * int(101*time.Second/RefillGap); visits > most {
		t.Errorf("a doubt a second for 100s: %d visits, want at most %d", visits, most)
	}
}

// A peer that was visited in doubt is visited once more: it may have stored meanwhile what it had
// been sent before.
func TestRefillLooksAgain(t *testing.T) {
	t.Parallel()
	v := started(t, 8)
	var visits []string
	for range int(2 * RefillAgain / time.Second) {
		v.pass(time.Second)
		for v.visits != nil && v.where() != "" {
			visits = append(visits, v.where())
			v.grant()
		}
		v.take()
	}
	if slices.Sort(visits); !slices.Equal(visits, []string{"core-2", "core-3"}) {
		t.Errorf("within %v after the start it visits %q, want each peer once more", 2*RefillAgain, visits)
	}
}

// Without doubt a peer is visited now and then.
func TestRefillNowAndThen(t *testing.T) {
	t.Parallel()
	v := started(t, 5)
	visits := 0
	for range 3600 {
		v.pass(time.Second)
		for v.visits != nil && v.where() != "" {
			visits++
			v.grant()
		}
		v.take()
	}
	if least, most := int(time.Hour/(2*RefillEvery)), int(2*time.Hour/RefillEvery); visits < least || visits > most {
		t.Errorf("%d visits in an hour, want %d to %d", visits, least, most)
	}
}

// The place where a feed of our own forked is found only in a visit: it begins
// for that, and lasts until what collides was taken out and made again.
func TestRefillFindsForks(t *testing.T) {
	t.Parallel()
	v := started(t, 6)
	f := feedOf("core-1~a")
	v.pass(RefillGap)
	v.note(protocol.Forked{Feed: f, Own: true, After: 1, At: 9})
	v.pass(2 * RefillSpread)
	if len(v.visits) == 0 {
		t.Fatal("nobody was visited for a fork")
	}
	first := v.where()
	v.grant()
	v.note(protocol.Forked{Feed: f, Own: true, After: 3, At: 4})
	if v.where() != first {
		t.Error("it left before the ops were made again")
	}
	v.told(protocol.Replaced{Feed: f, Seq: 3})
	v.grant(protocol.FeedSeq{Feed: f, Seq: 9}) // attached anew
	v.told(protocol.Persisted{Feed: f, Seq: 9})
	if v.where() == first {
		t.Error("it stayed with everything there")
	}
}

// A link that is lost ends the visit; peers that are gone are not visited.
func TestRefillLinkAndPeers(t *testing.T) {
	t.Parallel()
	v := newVisitor(t, 7)
	v.r.CaughtUp(v.at)
	v.turn()
	v.take()
	v.told(protocol.LinkDown{})
	if v.pass(time.Minute); len(v.visits) != 0 {
		t.Errorf("without a link: visits %q", v.visits)
	}
	v.told(protocol.LinkUp{})
	if len(v.visits) == 0 {
		t.Fatal("nobody is visited with the link back")
	}
	v.r.Meet(v.at, []string{"core-9"})
	v.note(protocol.AttachFailed{Core: v.where(), Failures: RefillRetries + 1})
	if v.where() != "core-9" {
		t.Errorf("visits %q, want core-9 alone", v.where())
	}
}

// A new core node says that it lacks something as long as it does, but not for what takes
// a moment.
func TestRefillIncomplete(t *testing.T) {
	t.Parallel()
	v := newVisitor(t, 1)
	v.r.CaughtUp(v.at)
	v.turn()
	feed := protocol.Feed{Space: "default", Origin: "edge-1~a"}
	v.note(protocol.AttachGranted{Core: v.where(), Behind: []protocol.FeedSeq{{Feed: feed, Seq: 9}}, Unanswered: protocol.Unanswered{From: "s"}})
	if from, _, _ := v.r.Incomplete(v.at.Later(time.Second)); from != "" {
		t.Errorf("after a second something is still to come from %s, want that said later", from)
	}
	v.pass(6 * time.Second)
	if from, feeds, more := v.r.Incomplete(v.at); from != v.where() || feeds != 1 || more == 0 {
		t.Errorf("%d feeds to come from %q, and %d spaces; want 1 and more from %s", feeds, from, more, v.where())
	}
	v.told(protocol.Persisted{Feed: feed, Seq: 9})
	if from, _, more := v.r.Incomplete(v.at); from == "" || more == 0 {
		t.Error("complete although spaces are without an answer")
	}
	v.note(protocol.PartAnswered{Core: v.where(), N: 2})
	if from, feeds, _ := v.r.Incomplete(v.at); from != "" {
		t.Errorf("%d feeds to come from %s when all are there", feeds, from)
	}
}

// A visit ends with the last part of the list, however much is written. Without that part it fails.
func TestVisitNeedsTheLastPart(t *testing.T) {
	t.Parallel()
	for _, ends := range []bool{true, false} {
		v := newVisitor(t, 1)
		v.r.CaughtUp(v.at)
		v.turn()
		first := v.where()
		v.note(protocol.AttachGranted{Core: first, Unanswered: protocol.Unanswered{From: "s"}})
		for seq := range vclock.Seq(RefillPatience / time.Second) {
			if v.where() != first || v.r.Refilled() {
				t.Fatal("the visit has ended before the last part")
			}
			v.told(protocol.Persisted{Feed: feedOf("edge-1~a"), Seq: seq + 1})
			if ends && seq == 5 {
				v.note(protocol.PartAnswered{Core: first, N: 2})
				break
			}
			v.pass(time.Second)
		}
		if v.where() == first || v.r.Refilled() != ends {
			t.Errorf("last part %v: at %s, refilled %v", ends, v.where(), v.r.Refilled())
		}
	}
}

// A long list does not take a node out of service that has no reason to lack anything.
func TestSlowRoutineVisitKeepsANodeReady(t *testing.T) {
	t.Parallel()
	v := started(t, 1)
	for len(v.visits) == 0 {
		v.pass(time.Second)
	}
	v.note(protocol.AttachGranted{Core: v.where(), Unanswered: protocol.Unanswered{From: "s"}})
	v.pass(incompleteAfter + time.Second)
	if v.r.Filling(v.at) || v.r.Asking() {
		t.Errorf("filling %v, asking %v, want neither", v.r.Filling(v.at), v.r.Asking())
	}
}

// In doubt, edges are asked after the peers, and also if the peers stay down.
func TestAskingEnds(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name        string
		answer      func(core string) protocol.Fact
		least, most time.Duration
	}{
		{"level", func(core string) protocol.Fact { return protocol.AttachGranted{Core: core} }, 0, 3 * RefillSpread},
		{"down", func(core string) protocol.Fact { return protocol.AttachFailed{Core: core, Failures: 1} }, RefillWait, RefillWait + time.Second},
		{"starting", func(core string) protocol.Fact { return protocol.AttachFailed{Core: core, Code: protocol.CodeNotReady} },
			2 * RefillWait, RefillWaitMax + time.Second},
	} {
		v := started(t, 1)
		v.pass(RefillGap)
		began := v.at
		v.r.Doubt(v.at)
		v.turn()
		for v.r.Asking() && v.at < began.Later(time.Hour) {
			v.pass(100 * time.Millisecond)
			if len(v.visits) > 0 && v.where() != "" {
				v.note(c.answer(v.where()))
			}
		}
		if took := time.Duration(v.at - began); took <= c.least-time.Second || took == 0 || took > c.most {
			t.Errorf("peers are %s: asked for %v, want %v to %v", c.name, took, c.least, c.most)
		}
	}
}

// A visit that began before a doubt has not asked the peer for what was lost.
func TestVisitBeforeTheDoubtDoesNotCount(t *testing.T) {
	t.Parallel()
	v := started(t, 1)
	v.r.Meet(v.at, []string{"core-2"})
	for len(v.visits) == 0 {
		v.pass(time.Second)
	}
	v.r.Doubt(v.at)
	v.grant()
	if !v.r.Asking() {
		t.Fatal("the node has asked its peer by a visit that began before the doubt")
	}
	for v.where() == "" {
		v.pass(100 * time.Millisecond)
	}
	v.grant()
	if v.r.Asking() {
		t.Error("the node still asks after the next visit")
	}
}

// A fill that has gone on for long and then stalls once is taken up again before edges are admitted.
func TestLongFillOutlastsAStall(t *testing.T) {
	t.Parallel()
	v := newVisitor(t, 1)
	v.r.Meet(v.at, []string{"core-2"})
	v.r.CaughtUp(v.at)
	v.turn()
	v.grant(protocol.FeedSeq{Feed: feedOf("edge-1~a"), Seq: 1000})
	for seq := range vclock.Seq(2 * RefillWaitMax / time.Second) {
		v.pass(time.Second)
		v.told(protocol.Persisted{Feed: feedOf("edge-1~a"), Seq: seq + 1})
	}
	v.pass(RefillPatience + 2*RefillRetry)
	if v.r.Settled() || v.where() != "core-2" {
		t.Errorf("after the stall: settled %v, at %q; want another visit first", v.r.Settled(), v.where())
	}
}

// A peer that does not answer in time gets a longer wait in the next visit.
func TestSlowPeerGetsMoreTries(t *testing.T) {
	t.Parallel()
	v := newVisitor(t, 1)
	v.r.Meet(v.at, []string{"core-2"})
	v.r.CaughtUp(v.at)
	v.turn()
	for visit, want := range []int{1, 2, 3, 3} {
		for v.where() == "" {
			v.pass(100 * time.Millisecond)
		}
		tries := 0
		for v.where() != "" {
			tries++
			v.note(protocol.AttachFailed{Core: "core-2", Failures: tries})
		}
		if tries != want {
			t.Errorf("visit %d has %d tries, want %d", visit+1, tries, want)
		}
	}
}

// A node is being filled until its peers were asked, and goes on being so if their visits break off.
func TestRefillFilling(t *testing.T) {
	t.Parallel()
	v := newVisitor(t, 1)
	v.r.CaughtUp(v.at)
	v.turn()
	lacking := protocol.FeedSeq{Feed: feedOf("edge-1~a"), Seq: 3}
	for range 2 {
		if v.grant(lacking); !v.r.Filling(v.at) {
			t.Error("during a first visit it is not being filled")
		}
		v.pass(RefillPatience)
	}
	if v.r.Settled() {
		t.Error("edges are admitted at once although both peers are up")
	}
	v.pass(RefillWaitMax)
	if !v.r.Settled() || !v.r.Filling(v.at) {
		t.Errorf("after visits that broke off: settled %v, filling %v, want both", v.r.Settled(), v.r.Filling(v.at))
	}
	for v.where() == "" {
		v.pass(RefillRetry)
	}
	if v.grant(); v.r.Filling(v.at) {
		t.Error("after a visit that was made to its end it is still being filled")
	}

	v = started(t, 1)
	v.r.Doubt(v.at)
	for len(v.visits) == 0 {
		v.pass(RefillSpread / 10)
	}
	if v.grant(lacking); v.r.Filling(v.at) {
		t.Error("what was written in the last moments counts as being filled")
	}
	if v.pass(incompleteAfter); !v.r.Filling(v.at) {
		t.Error("a node that is incomplete is not being filled")
	}
}

// A visit that was under way when the doubt came may not have brought what the stream has lost.
func TestRefilledNeedsAVisitAfterTheDoubt(t *testing.T) {
	t.Parallel()
	v := newVisitor(t, 1)
	v.r.CaughtUp(v.at)
	v.turn()
	v.r.Doubt(v.at)
	if v.grant(); v.r.Refilled() {
		t.Error("refilled by a visit that began before the doubt")
	}
	if v.grant(); !v.r.Refilled() {
		t.Error("not refilled by the next visit")
	}
	if v.r.Doubt(v.at); v.r.Refilled() {
		t.Error("still refilled after another doubt")
	}
}
