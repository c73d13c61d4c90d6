package protocol

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

func testCore(t testing.TB) *Core {
	t.Helper()
	cfg := DefaultCoreConfig()
	cfg.Node, cfg.Incarnation, cfg.Cluster = "core-1", "core-1-s1", "test"
	c, err := NewCore(cfg, rand.New(rand.NewPCG(1, 1)))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func testEdge(t testing.TB) *Edge {
	t.Helper()
	cfg := DefaultEdgeConfig()
	cfg.Node, cfg.Cluster, cfg.Instance, cfg.Origin = "edge-1", "test", "p1", "edge-1~a"
	cfg.Everything = true
	e, err := NewEdge(cfg, rand.New(rand.NewPCG(1, 1)))
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func stepE(t testing.TB, e *Edge, at Instant, in EdgeInput) EdgeOutput {
	t.Helper()
	out, err := e.Step(at, in)
	if err != nil {
		t.Fatalf("Step(%v, %+v) = %v", at, in, err)
	}
	if err := misfiled(e); err != nil {
		t.Fatalf("after Step(%v, %+v): %v", at, in, err)
	}
	return out
}

func stepC(t testing.TB, c *Core, at Instant, in CoreInput) CoreOutput {
	t.Helper()
	out, err := c.Step(at, in)
	if err != nil {
		t.Fatalf("Step(%v, %+v) = %v", at, in, err)
	}
	return out
}

func attachOf(node string, everything bool, spaces ...SpaceHeads) Attach {
	return Attach{Part: Part{N: 1}, Request: 1, Node: node, Instance: node + "-p1", Cluster: "test", Origin: vclock.Origin(node + "~a"),
		Everything: everything, Spaces: spaces}
}

// sent gives the only message of type M in a list.
func sent[M Message](t testing.TB, list []Send) M {
	t.Helper()
	for _, s := range list {
		if m, ok := s.Message.(M); ok {
			return m
		}
	}
	var none M
	t.Fatalf("no %T among %+v", none, list)
	return none
}

func TestVerdicts(t *testing.T) {
	t.Parallel()
	held := sampleFrame("a", "b")
	next := NewFrame(feedA, held.Head(), [][]byte{[]byte("c")})
	overlap := NewFrame(feedA, Head{1, mustChain(&held, 1)}, [][]byte{[]byte("b"), []byte("c")})
	beyond := NewFrame(feedA, next.Head(), [][]byte{[]byte("d")})
	other := sampleFrame("a", "X")
	otherNext := NewFrame(feedA, other.Head(), [][]byte{[]byte("c")})
	prefix := sampleFrame("X")
	for _, c := range []struct {
		name string
		f    Frame
		want Verdict
	}{
		{"next", next, Accept}, {"overlapping", overlap, Accept}, {"held", held, Duplicate}, {"beyond", beyond, Gap},
		{"other content", other, Fork}, {"after other content", otherNext, Fork}, {"other beginning", prefix, Fork},
	} {
		core := testCore(t)
		meet := min(2, c.f.To())
		theirs, _ := c.f.ChainAt(meet)
		in := FrameSeen{Feed: feedA, Held: held.Head(), From: c.f.From, To: c.f.To(), Meet: meet, Theirs: theirs, Ours: mustChain(&held, meet)}
		out := stepC(t, core, 2, in)
		if out.Verdict != c.want {
			t.Errorf("frame that is %s: %v, want %v", c.name, out.Verdict, c.want)
		}
		switch c.want {
		case Gap:
			if w := sent[Want](t, out.Send); w.From != 3 {
				t.Errorf("want from %d, want 3", w.From)
			}
		case Fork:
			if r := sent[Receipts](t, out.Send); r.Receipts[0].Head != held.Head() {
				t.Errorf("receipt on a fork: %+v", r)
			}
			refusal := stepC(t, core, 3, AttachAsked{Attach: attachOf("edge-1", true), Ready: true})
			if r := sent[Refused](t, refusal.Send); r.Code != CodeFencedOrigin {
				t.Errorf("attach after the fork: %v", r.Code)
			}
		}
	}
}

// TestFeedCutBack: a core whose own feed forked takes its head back and has those
// attach anew whom it sent what was taken out.
func TestFeedCutBack(t *testing.T) {
	t.Parallel()
	c := testCore(t)
	own := sampleFrame("a", "b", "c")
	stepC(t, c, 1, Advanced{Feeds: []FeedHead{{feedA, own.Head()}}})
	for _, held := range []vclock.Seq{1, 3} {
		chain, _ := own.ChainAt(held)
		heads := SpaceHeads{Space: feedA.Space, Feeds: []OriginHead{{feedA.Origin, Head{held, chain}}}}
		common := SpaceState{Space: feedA.Space, Feeds: []FeedState{{OriginHead: OriginHead{feedA.Origin, own.Head()},
			Common: Head{held, chain}}}}
		stepC(t, c, 2, AttachAsked{Attach: attachOf(fmt.Sprintf("edge-%d", held+1), false, heads), Held: []SpaceState{common}, Ready: true})
	}
	chain, _ := own.ChainAt(2)
	out := stepC(t, c, 3, Replaced{Feed: feedA, Head: Head{2, chain}})
	if len(out.Send) != 1 || out.Send[0].Name != "edge-4" || out.Send[0].Place != ToNode {
		t.Errorf("Replaced sends %+v, want a Detach to edge-4 alone", out.Send)
	}
	if _, ok := out.Send[0].Message.(Detach); !ok {
		t.Errorf("Replaced sends %T, want a Detach", out.Send[0].Message)
	}
}

func mustChain(f *Frame, n vclock.Seq) Chain {
	c, ok := f.ChainAt(n)
	if !ok {
		panic(fmt.Sprintf("no chain at %d", n))
	}
	return c
}

// TestFairness: somebody with an endless backlog does not hold up the others,
// nor one space another.
func TestFairness(t *testing.T) {
	t.Parallel()
	c := testCore(t)
	for i := range MaxReadsInFlight + 4 {
		held := []SpaceState{{Space: "s1", Feeds: []FeedState{{OriginHead{"x~a", Head{99, Chain{1}}}, Head{}, false}}},
			{Space: "s2", Feeds: []FeedState{{OriginHead{"x~a", Head{99, Chain{1}}}, Head{}, false}}}}
		stepC(t, c, 1, AttachAsked{Attach: attachOf(fmt.Sprintf("e%02d", i), true), Held: held, Ready: true})
	}
	if c.reading != MaxReadsInFlight {
		t.Fatalf("reads under way: %d, want %d", c.reading, MaxReadsInFlight)
	}
	served := map[string]int{}
	var open []ReadMissing
	for _, a := range c.ring {
		if a.reading != nil {
			open = append(open, ReadMissing{Attachment: a.id, Space: a.reading.space})
		}
	}
	for range 400 {
		r := open[0]
		a := c.attachments[r.Attachment]
		out := stepC(t, c, 2, Read{Attachment: r.Attachment, Space: r.Space, Frames: 1, More: true})
		served[a.node+r.Space]++
		stepC(t, c, 2, Received{From: a.node, Message: Credit{a.id, a.deliveries.Sent()}})
		open = append(open[1:], out.Missing...)
	}
	if len(served) != 2*(MaxReadsInFlight+4) {
		t.Errorf("%d of %d spaces were served", len(served), 2*(MaxReadsInFlight+4))
	}
	for k, n := range served {
		if n < 9 || n > 11 {
			t.Errorf("%s was served %d times, want 10", k, n)
		}
	}
}

// Small deliveries fill the first window by their bytes, not by their number.
func TestWindowOfSmallDeliveries(t *testing.T) {
	t.Parallel()
	for bytes, want := range map[int]int{100: CreditWindow, FirstFrameBytes / 8: 8, FirstFrameBytes: FirstWindow} {
		c := testCore(t)
		held := []SpaceState{{Space: "s1", Feeds: []FeedState{{OriginHead{"x~a", Head{99, Chain{1}}}, Head{}, false}}}}
		out := stepC(t, c, 1, AttachAsked{Attach: attachOf("edge-1", true), Held: held, Ready: true})
		id, n := sent[Attached](t, out.Send).Attachment, 0
		for ; len(out.Missing) > 0; n++ {
			out = stepC(t, c, 2, Read{Attachment: id, Space: "s1", Frames: 1, Bytes: bytes, More: true})
		}
		if n != want {
			t.Errorf("%d deliveries of %d bytes without credit, want %d", n, bytes, want)
		}
	}
}

func TestWindow(t *testing.T) {
	t.Parallel()
	c := testCore(t)
	held := []SpaceState{{Space: "s1", Feeds: []FeedState{{OriginHead{"x~a", Head{99, Chain{1}}}, Head{}, false}}}}
	out := stepC(t, c, 1, AttachAsked{Attach: attachOf("edge-1", true), Held: held, Ready: true})
	id := sent[Attached](t, out.Send).Attachment
	n := 0
	for len(out.Missing) > 0 {
		out = stepC(t, c, 2, Read{Attachment: id, Space: "s1", Frames: 1, More: true})
		n++
	}
	if n != FirstWindow {
		t.Errorf("deliveries without credit: %d, want %d at first", n, FirstWindow)
	}
	for credited := uint64(0); n < 3*CreditWindow; credited = uint64(n) { // all are credited at once
		out = stepC(t, c, 2, Received{From: "edge-1", Message: Credit{id, uint64(n)}})
		for len(out.Missing) > 0 {
			out = stepC(t, c, 2, Read{Attachment: id, Space: "s1", Frames: 1, More: true})
			n++
		}
		if got := uint64(n) - credited; got > 2*CreditWindow {
			t.Fatalf("%d deliveries between two credits, want at most %d", got, CreditWindow)
		}
	}
	sent, at := uint64(n), Instant(time.Minute)
	out = stepC(t, c, at, Received{From: "edge-1", Message: Credit{id, sent}}) // late: the link is thin
	for len(out.Missing) > 0 {
		if out.Missing[0].MaxBytes != FirstFrameBytes {
			t.Fatalf("after a slow delivery %d bytes follow, want %d", out.Missing[0].MaxBytes, FirstFrameBytes)
		}
		out = stepC(t, c, at, Read{Attachment: id, Space: "s1", Frames: 1, More: true})
		n++
	}
	if uint64(n) != sent+FirstWindow {
		t.Errorf("after a slow delivery %d follow without credit, want %d", uint64(n)-sent, FirstWindow)
	}
	before := dumpCore(c)
	tooMuch := Received{From: "edge-1", Message: Credit{id, uint64(n) + 1}}
	if _, err := c.Step(at, tooMuch); !errors.Is(err, ErrMalformed) {
		t.Errorf("credit for what was not sent: %v", err)
	}
	if after := dumpCore(c); after != before {
		t.Errorf("the refused credit changed\n%s\nto\n%s", before, after)
	}
	out = stepC(t, c, at, Received{From: "edge-1", Message: Credit{id, sent + 1}})
	if len(out.Missing) != 1 {
		t.Errorf("after credit: %+v", out)
	}
}

// TestIdle: a silent node is dropped after ten seconds, not before.
func TestIdle(t *testing.T) {
	t.Parallel()
	c := testCore(t)
	out := stepC(t, c, 1, AttachAsked{Attach: attachOf("edge-1", true), Ready: true})
	beats := 0
	for out.WakeAt != 0 {
		if out.WakeAt > Instant(11*time.Second) {
			t.Fatalf("still attached at %v", time.Duration(out.WakeAt))
		}
		out = stepC(t, c, out.WakeAt, Wake{})
		beats += len(out.Send)
	}
	if beats != 9 {
		t.Errorf("heartbeats before the drop: %d, want 9", beats)
	}
}

// TestNothingOfOurOwn: a node is not sent what it writes at present.
func TestNothingOfOurOwn(t *testing.T) {
	t.Parallel()
	c := testCore(t)
	stepC(t, c, 1, AttachAsked{Attach: attachOf("edge-1", true), Ready: true})
	out := stepC(t, c, 2, Advanced{Feeds: []FeedHead{{Feed{"s1", "edge-1~a"}, Head{1, Chain{1}}}}})
	if len(out.Missing) != 0 {
		t.Errorf("its own op: %+v", out.Missing)
	}
	out = stepC(t, c, 2, Advanced{Feeds: []FeedHead{{Feed{"s1", "edge-1~old"}, Head{1, Chain{1}}}}})
	if len(out.Missing) != 1 || out.Missing[0].After.At("edge-1~a") != 1 {
		t.Errorf("an op of its former origin: %+v", out.Missing)
	}
}

// TestRefusedInputs: messages for the other half and inputs that contradict
// earlier ones leave both machines as they were.
func TestRefusedInputs(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	stepE(t, e, 1, Persisted{Feed: feedA, Head: Head{5, Chain{5}}})
	stepE(t, e, 2, LinkUp{Core: "core-1"})
	for _, c := range []struct {
		in   EdgeInput
		want error
	}{
		{Received{Message: Credit{1, 1}}, ErrUnexpected}, {Received{Message: Attach{}}, ErrUnexpected},
		{Received{Message: Upload{}}, ErrUnexpected}, {Received{Message: Want{feedA, 0}}, ErrMalformed},
		{Persisted{Feed: feedA, Head: Head{4, Chain{}}}, ErrDisorder}, {Persisted{Feed: feedA}, ErrDisorder},
		{Replaced{Feed: feedA, Head: Head{MaxSeq + 1, Chain{}}}, ErrDisorder}, {Carry{Spaces: []string{"a b"}}, ErrMalformed},
	} {
		before := dumpEdge(e)
		out, err := e.Step(3, c.in)
		if !errors.Is(err, c.want) || !reflect.DeepEqual(out, EdgeOutput{}) || dumpEdge(e) != before {
			t.Errorf("Step(%+v) = %+v, %v, want %v and no change", c.in, out, err, c.want)
		}
	}
	k := testCore(t)
	stepC(t, k, 1, Advanced{Feeds: []FeedHead{{feedA, Head{5, Chain{5}}}}})
	for _, c := range []struct {
		in   CoreInput
		want error
	}{
		{Received{Message: Attached{}}, ErrUnexpected}, {Received{Message: Attach{}}, ErrUnexpected},
		{Advanced{Feeds: []FeedHead{{Feed{"s9", "x~a"}, Head{1, Chain{}}}, {feedA, Head{MaxSeq + 1, Chain{}}}}}, ErrDisorder},
		{FrameSeen{Feed: feedA, From: 3, To: 2}, ErrMalformed}, {AttachAsked{Ready: true}, ErrMalformed},
	} {
		before := dumpCore(k)
		out, err := k.Step(3, c.in)
		if !errors.Is(err, c.want) || !reflect.DeepEqual(out, CoreOutput{}) || dumpCore(k) != before {
			t.Errorf("Step(%+v) = %+v, %v, want %v and no change", c.in, out, err, c.want)
		}
	}
}

func dumpEdge(e *Edge) string {
	var b strings.Builder
	for _, f := range e.allFeeds() {
		fmt.Fprintf(&b, "%+v\n", *f)
	}
	fmt.Fprintf(&b, "%+v %v %v %v %v %v", e.down, e.required, e.link, e.nextAsk, len(e.work.busy), len(e.stores))
	return b.String()
}

func dumpCore(c *Core) string {
	var b strings.Builder
	for _, a := range c.ring {
		fmt.Fprintf(&b, "%+v\n", *a)
	}
	fmt.Fprintf(&b, "%v %v %v %v %v", c.reading, len(c.feeds), c.wants.len(), len(c.queue), c.feeds[feedA])
	return b.String()
}

// TestQuestionsPassThrough: chains are looked up for who asks.
func TestQuestionsPassThrough(t *testing.T) {
	t.Parallel()
	out := stepC(t, testCore(t), 1, Received{Message: ChainsAsk{"edge-1", feedA, []vclock.Seq{3}}})
	if len(out.Chains) != 1 || out.Chains[0].Node != "edge-1" {
		t.Errorf("chains asked: %+v", out)
	}
}

// FuzzMachines feeds decoded bytes to both machines: no panic, and no change
// when they are refused.
func FuzzMachines(f *testing.F) {
	for _, m := range samples() {
		b, err := AppendMessage(nil, m)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := DecodeMessage(b)
		if err != nil {
			return
		}
		e, c := testEdge(t), testCore(t)
		stepE(t, e, 1, Persisted{Feed: feedA, Head: Head{5, Chain{5}}})
		req := sent[Attach](t, stepE(t, e, 2, LinkUp{Core: "core-1"}).Send).Request
		if a, ok := m.(Attached); ok {
			a.Request = req
			m = a
		}
		stepE(t, e, 3, Received{Message: Attached{req, 3, "core-1", "i", 1, 1, 4, nil, 0, false, 0, 0, Part{N: 1}, false, 0, false}})
		stepC(t, c, 1, Advanced{Feeds: []FeedHead{{feedA, Head{5, Chain{5}}}}})
		stepC(t, c, 2, AttachAsked{Attach: attachOf("edge-1", true), Ready: true})
		for i := range Instant(3) {
			eb, cb := dumpEdge(e), dumpCore(c)
			if _, err := e.Step(4+i, Received{From: "core-1", Message: m}); err != nil && dumpEdge(e) != eb {
				t.Fatalf("%+v was refused (%v) and changed the edge half", m, err)
			}
			if _, err := c.Step(4+i, Received{From: "edge-1", Message: m}); err != nil && dumpCore(c) != cb {
				t.Fatalf("%+v was refused (%v) and changed the core half", m, err)
			}
			if a, ok := m.(Attach); ok {
				stepC(t, c, 4+i, AttachAsked{Attach: a, Ready: true})
			}
		}
		stepE(t, e, Instant(time.Minute), Wake{})
		stepC(t, c, Instant(time.Minute), Wake{})
	})
}

// TestReplacedBeforePersisted: a feed may be cut before it was told how far it
// had come, or that it is there.
func TestReplacedBeforePersisted(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	unheard := Feed{Space: feedA.Space, Origin: "edge-1~0"}
	stepE(t, e, 1, Replaced{Feed: unheard})
	if e.feeds[unheard] != nil {
		t.Error("a feed of which nothing is left is kept")
	}
	own := sampleFrame("a", "b", "c")
	one, _ := own.ChainAt(1)
	two, _ := own.ChainAt(2)
	stepE(t, e, 2, Replaced{Feed: unheard, Head: Head{2, two}})
	stepE(t, e, 3, Persisted{Feed: feedA, Head: Head{1, one}})
	stepE(t, e, 4, Replaced{Feed: feedA, Head: Head{2, two}})
	for _, f := range []Feed{unheard, feedA} {
		if got := e.feeds[f].head; got != (Head{2, two}) {
			t.Errorf("%s is held up to %d, want 2", f.Origin, got.Seq)
		}
	}
}

// TestIncoming: as long as a message comes in that is not complete, the core's silence
// says nothing.
func TestIncoming(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	out := stepE(t, e, 1, LinkUp{Core: "core-1"})
	stepE(t, e, 1, Received{Message: Attached{Part: Part{N: 1}, Request: sent[Attach](t, out.Send).Request, Attachment: 7, Store: "core-1",
		Incarnation: "s1", Stores: 1, StoresRequired: 1, Partitions: 4}})
	lost := func(at Instant) bool {
		return slices.ContainsFunc(stepE(t, e, at, Wake{}).Facts, func(f Fact) bool { _, ok := f.(AttachmentLost); return ok })
	}
	at := Instant(1)
	for range 10 {
		at = at.Later(time.Second)
		stepE(t, e, at, Incoming{})
		if lost(at) {
			t.Fatalf("attachment lost at %v while a message comes in", at)
		}
	}
	if !lost(at.Later(e.cfg.HeartbeatLost)) {
		t.Error("the attachment outlives real silence")
	}
}

// A stream that has no leader yet answers nobody. Who asked too early asks again soon, or
// the first write would wait for as long as an answer may take.
func TestAsksAgainSoon(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	own := Feed{Space: "default", Origin: "edge-1~a"}
	stepE(t, e, 1, LinkUp{Core: "core-1"})
	if out := stepE(t, e, 1, Persisted{Feed: own, Head: Head{1, Chain{1}}}); len(out.Ask) != 1 {
		t.Fatalf("asks %+v about the first op, want one question", out.Ask)
	}
	for at := Instant(1).Later(time.Second); ; at = at.Later(time.Second) {
		if at > Instant(3*time.Second) {
			t.Fatal("asks nothing more for 3 s")
		}
		if out := stepE(t, e, at, Wake{}); len(out.Ask) > 0 {
			return
		}
	}
}
