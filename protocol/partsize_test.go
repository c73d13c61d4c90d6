package protocol

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

// lane is one direction of a line. It carries messages one after the other.
type lane struct {
	rate, burst int // bytes a second, and bytes that pass at once after the line has come up
	delay       time.Duration
	free        Instant // when all that was sent has left
	queue       []transit
	listBytes   int           // of attaches and their answers
	longestWait time.Duration // until one of these had left
}

type transit struct {
	begins, ends Instant // of its arrival
	message      Message
}

func (l *lane) send(t *testing.T, at Instant, m Message) {
	data, err := AppendMessage(nil, m)
	if err == nil {
		m, err = DecodeMessage(data)
	}
	if err != nil {
		t.Fatal(err)
	}
	const headers = 100
	passed := min(l.burst, len(data)+headers)
	l.burst -= passed
	start := max(at, l.free)
	l.free = start.Later(time.Duration(len(data)+headers-passed) * time.Second / time.Duration(l.rate))
	l.queue = append(l.queue, transit{start.Later(l.delay), l.free.Later(l.delay), m})
	if kind := kindOf(m); kind == "attach" || kind == "attached" {
		l.listBytes += len(data)
		l.longestWait = max(l.longestWait, time.Duration(l.free-at))
	}
}

// office is an edge that takes all spaces, and a core node, at the ends of a line on virtual time.
type office struct {
	t                  *testing.T
	at                 Instant
	edge               *Edge
	core               *Core
	ours, theirs       *memStore
	up, down           lane
	edgeWake, coreWake Instant
	questions, lists   int
	asked              []Feed // for which the edge has begun an upload
}

func newOffice(t *testing.T, ours, theirs *memStore, line lane) *office {
	ec, cc := DefaultEdgeConfig(), DefaultCoreConfig()
	ec.Node, ec.Cluster, ec.Instance, ec.Origin, ec.Everything, ec.Quiet = "edge-1", "test", "p1", "edge-1~a", true, QuietFor
	cc.Node, cc.Incarnation, cc.Cluster = "core-1", "s1", "test"
	edge, edgeErr := NewEdge(ec, rand.New(rand.NewPCG(1, 1)))
	core, coreErr := NewCore(cc, rand.New(rand.NewPCG(1, 2)))
	if err := errors.Join(edgeErr, coreErr); err != nil {
		t.Fatal(err)
	}
	o := &office{t: t, at: 1, edge: edge, core: core, ours: ours, theirs: theirs, up: line, down: line}
	for _, f := range ours.feedsSorted() {
		o.stepEdge(Persisted{Feed: f, Head: ours.head(f)})
	}
	return o
}

// shops returns a store with so many spaces, each with so many feeds.
func shops(spaces, origins int) *memStore {
	s := newMemStore()
	for space := range spaces {
		for origin := range origins {
			s.fill(Feed{fmt.Sprintf("store-%04d", space), vclock.Origin(fmt.Sprintf("till~%08d", origin))}, 1)
		}
	}
	return s
}

func (o *office) stepEdge(in EdgeInput) {
	out := stepE(o.t, o.edge, o.at, in)
	o.edgeWake = out.WakeAt
	for _, s := range out.Send {
		if ask, is := s.Message.(Attach); is {
			o.questions++
			if ask.Part.N == 1 {
				o.lists++
			}
		}
		o.up.send(o.t, o.at, s.Message)
	}
	for _, ask := range out.Ask {
		o.asked = append(o.asked, ask.Feed)
	}
	for _, in := range out.Ingest {
		grew, err := o.ours.ingest(in.Frames)
		if err != nil {
			o.t.Fatal(err)
		}
		for _, f := range grew {
			o.stepEdge(Persisted{Feed: f, Head: o.ours.head(f)})
		}
		o.stepEdge(Ingested{Attachment: in.Attachment, N: in.N, Of: &in})
	}
}

func (o *office) stepCore(in CoreInput, frames []Frame) {
	out := stepC(o.t, o.core, o.at, in)
	o.coreWake = out.WakeAt
	for _, d := range out.Deliver {
		o.down.send(o.t, o.at, Deliver{Attachment: d.Attachment, N: d.N, Frames: frames})
	}
	for _, s := range out.Send {
		o.down.send(o.t, o.at, s.Message)
	}
	for _, m := range out.Missing {
		frames, reached, more := o.theirs.missing(m.Space, m.After, 4)
		o.stepCore(Read{Attachment: m.Attachment, Space: m.Space, Frames: len(frames), Bytes: 100 * len(frames), Reached: reached, More: more}, frames)
	}
}

func (o *office) reachCore(m Message) {
	ask, is := m.(Attach)
	if !is {
		o.stepCore(Received{From: "edge-1", Message: m}, nil)
		return
	}
	o.stepCore(AttachAsked{Attach: ask, Held: o.theirs.states(ask), Ready: true}, nil)
}

func (o *office) listed() bool {
	return o.edge.down.state == joined && o.edge.down.list.unanswered.None()
}

// run lets time pass until done says so.
func (o *office) run(done func() bool) {
	o.t.Helper()
	look := o.at.Later(time.Second) // the driver looks for incoming bytes once a second
	for end := o.at.Later(10 * time.Minute); !done(); {
		if o.at > end {
			o.t.Fatalf("not done after ten minutes, %d lists and %d questions", o.lists, o.questions)
		}
		next := earliest{look}
		next.add(o.edgeWake)
		next.add(o.coreWake)
		for _, l := range []*lane{&o.up, &o.down} {
			if len(l.queue) > 0 {
				next.add(l.queue[0].ends)
			}
		}
		o.at = next.at
		switch {
		case len(o.up.queue) > 0 && o.up.queue[0].ends == o.at:
			m := o.up.queue[0].message
			o.up.queue = o.up.queue[1:]
			o.reachCore(m)
		case len(o.down.queue) > 0 && o.down.queue[0].ends == o.at:
			m := o.down.queue[0].message
			o.down.queue = o.down.queue[1:]
			o.stepEdge(Received{Message: m})
		case o.at == o.edgeWake:
			o.stepEdge(Wake{})
		case o.at == o.coreWake:
			o.stepCore(Wake{}, nil)
		default:
			look = o.at.Later(time.Second)
			if len(o.down.queue) > 0 && o.down.queue[0].begins.Later(time.Second) <= o.at {
				o.stepEdge(Incoming{})
			}
		}
	}
}

func (o *office) attach() {
	o.t.Helper()
	o.questions, o.lists = 0, 0
	o.stepEdge(LinkUp{Core: "core-1"})
	o.run(o.listed)
}

// A long list passes a thin line once, and never holds up other messages for long.
func TestListsFitThinLines(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		spaces, origins int
		isNew           bool
	}{
		"many spaces":           {spaces: 300, origins: 4},
		"one wide space":        {spaces: 1, origins: 1200},
		"a new edge":            {spaces: 150, origins: 4, isNew: true},
		"a list with two parts": {spaces: 2, origins: 80},
	} {
		for _, kbit := range []int{16, 64} {
			t.Run(fmt.Sprintf("%s at %d kbit", name, kbit), func(t *testing.T) {
				t.Parallel()
				ours, theirs := shops(c.spaces, c.origins), shops(c.spaces, c.origins)
				if c.isNew {
					ours = newMemStore()
				}
				o := newOffice(t, ours, theirs, lane{rate: kbit * 125, delay: 50 * time.Millisecond})
				o.attach()
				whole := c.spaces * c.origins * 60
				if most := whole*11/10 + firstPartBytes; o.up.listBytes > most || o.down.listBytes > most {
					t.Errorf("%d bytes went up and %d down, for a list of %d", o.up.listBytes, o.down.listBytes, whole)
				}
				if wait := max(o.up.longestWait, o.down.longestWait); wait > 7*time.Second {
					t.Errorf("the line was full for %v", wait)
				}
				if o.lists > 1 && !c.isNew { // a new edge cannot tell from its question that the answer will be long
					t.Errorf("the list was begun %d times", o.lists)
				}
				o.run(func() bool { return len(ours.feeds) == len(theirs.feeds) })
			})
		}
	}
}

// A shaper lets the first part pass at once, so the second one is far too large for the line.
func TestListAfterBurst(t *testing.T) {
	t.Parallel()
	o := newOffice(t, shops(1000, 3), shops(1000, 3), lane{rate: slowestLineRate, burst: 2 * firstPartBytes, delay: 10 * time.Millisecond})
	o.stepEdge(LinkUp{Core: "core-1"})
	o.run(func() bool { return o.lists > 1 })
	o.stepEdge(LinkDown{})
	o.up = lane{rate: slowestLineRate, burst: 2 * firstPartBytes, delay: 10 * time.Millisecond}
	o.down = o.up
	o.attach()
	if o.lists != 1 {
		t.Errorf("the list was begun %d more times, want once", o.lists)
	}
}

// On a fast line, only the first long list of a connection takes one round trip more than whole messages do.
func TestRoundTripsOnFastLines(t *testing.T) {
	t.Parallel()
	line := lane{rate: 100e6 / 8, delay: 10 * time.Millisecond}
	for _, c := range []struct{ spaces, origins, whole, first int }{
		{3, 32, 1, 1},
		{1000, 1, 1, 2},
		{1, 4500, 2, 3},
	} {
		store := shops(c.spaces, c.origins)
		peer := newOffice(t, store, store, line)
		peer.edge.cfg.Peer = true
		peer.attach()
		o := newOffice(t, store, store, line)
		o.attach()
		first := o.questions
		o.attach()
		if peer.questions != c.whole || first != c.first || o.questions != c.whole {
			t.Errorf("%+v: a core node needs %d round trips, an edge %d and then %d", c, peer.questions, first, o.questions)
		}
	}
}

// However slow the answers are, the parts have room for a list of 50 MB before the limit is near.
func TestSmallPartsDoNotUseUpMaxParts(t *testing.T) {
	t.Parallel()
	e, total := testEdge(t), 0
	for n := range uint64(MaxParts * 3 / 4) {
		total += min(e.partRoom(n+1, leastPartBytes), MaxFeedsPerAttach*60)
	}
	if total < 50<<20 {
		t.Errorf("the parts hold %d bytes", total)
	}
}

// In a cluster with regions too, an upload waits for the first answer only.
func TestUploadDoesNotWaitForTheList(t *testing.T) {
	t.Parallel()
	o := newOffice(t, shops(300, 4), shops(300, 4), lane{rate: slowestLineRate})
	own := Feed{"store-0299", "edge-1~a"}
	o.ours.fill(own, 1)
	o.stepEdge(Persisted{Feed: own, Head: o.ours.head(own)})
	o.stepEdge(InRegion{Name: "eu"})
	o.stepEdge(LinkUp{Core: "core-1"})
	if len(o.asked) > 0 {
		t.Errorf("uploads of %v began before the region answered", o.asked)
	}
	o.run(func() bool { return o.edge.down.state == joined })
	if o.listed() || !slices.Contains(o.asked, own) {
		t.Errorf("after the first answer, the list has ended: %v; uploads: %v", o.listed(), o.asked)
	}
}
