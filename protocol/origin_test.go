package protocol

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

// TestReceiptForWhatIsGone: a store has ops under the origin that we write under,
// and we have none: another machine wrote them, or our storage was put back.
func TestReceiptForWhatIsGone(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	stepE(t, e, 1, LinkUp{Core: "core-1"})
	for _, c := range []struct {
		origin vclock.Origin
		want   bool
	}{{e.cfg.Origin, true}, {vclock.Origin(e.cfg.Node + "~former"), false}, {"other~a", false}} {
		feed := Feed{Space: "gone", Origin: c.origin}
		r := Receipt{Feed: feed, Head: Head{3, Chain{1}}, Store: "core-1", Incarnation: "s1"}
		out := stepE(t, e, 2, Received{Message: Receipts{Receipts: []Receipt{r}}})
		want := Fact(Regressed{Feed: feed, Theirs: 3})
		if got := slices.Contains(out.Facts, want); got != c.want {
			t.Errorf("receipt for %s: facts %+v, want %+v: %t", c.origin, out.Facts, want, c.want)
		}
	}
}

// TestBehindUnderANewOrigin: a core holds more of our feed than we do, and other
// content at the numbers that we wrote since our storage was put back. Under the
// new origin the old feed does not go up before what differs is made again, so
// nobody is told that a core has it.
func TestBehindUnderANewOrigin(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	own := sampleFrame("a", "b", "c")
	stepE(t, e, 1, Persisted{Feed: feedA, Head: own.Head(), Released: 1})
	out := stepE(t, e, 1, LinkUp{Core: "core-1"})
	one, _ := own.ChainAt(1)
	state := SpaceState{Space: feedA.Space, Feeds: []FeedState{{OriginHead: OriginHead{feedA.Origin, Head{5, Chain{9}}}, Common: Head{1, one}}}}
	out = stepE(t, e, 2, Received{Message: Attached{Part: Part{N: 1}, Request: sent[Attach](t, out.Send).Request, Attachment: 7, Store: "core-1",
		Incarnation: "s1", Stores: 3, StoresRequired: 2, Partitions: 4, Spaces: []SpaceState{state}}})
	if want := Fact(Regressed{Feed: feedA, Ours: 3, Theirs: 5}); !slices.Contains(out.Facts, want) {
		t.Fatalf("facts %+v, want %+v", out.Facts, want)
	}
	out = stepE(t, e, 3, NewOrigin{Origin: "edge-1~b"})
	for at := Instant(4); at < Instant(time.Minute); at = at.Later(time.Second) {
		if len(out.Ask)+len(out.Publish)+len(out.Acked) > 0 {
			t.Fatalf("at %v asks %+v, publishes %+v, reports %+v, want nothing of a feed that is behind",
				at, out.Ask, out.Publish, out.Acked)
		}
		out = stepE(t, e, at, Wake{})
	}
}

// TestNewOriginWaitsForTheFormer: what a node writes under a new origin goes up
// when a core store has what it wrote before in that space, or when that is known
// to stay as it is.
func TestNewOriginWaitsForTheFormer(t *testing.T) {
	t.Parallel()
	own := sampleFrame("a", "b", "c")
	former, newer := feedA, Feed{Space: feedA.Space, Origin: "edge-1~b"}
	elsewhere := Feed{Space: "elsewhere", Origin: newer.Origin}
	for name, end := range map[string]EdgeInput{
		"a receipt": Received{Message: Receipts{Receipts: []Receipt{{Feed: former, Head: own.Head(), Store: "core-1", Incarnation: "s1"}}}},
		"given up":  NotRemade{Feed: former},
		"cut":       Replaced{Feed: former},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := testEdge(t)
			stepE(t, e, 1, Persisted{Feed: former, Head: own.Head()})
			out := stepE(t, e, 1, LinkUp{Core: "core-1"})
			state := []SpaceState{{Space: feedA.Space}}
			stepE(t, e, 1, Received{Message: Attached{Part: Part{N: 1}, Request: sent[Attach](t, out.Send).Request, Attachment: 7, Store: "core-1",
				Incarnation: "s1", Stores: 1, StoresRequired: 1, Partitions: 4, Spaces: state}})
			// What was made again may be told of before the origin is.
			out = stepE(t, e, 2, Persisted{Feed: newer, Head: Head{1, Chain{1}}})
			stepE(t, e, 2, NewOrigin{Origin: newer.Origin})
			for _, a := range out.Ask {
				out = stepE(t, e, 3, SubjectHead{Feed: a.Feed, Attempt: a.Attempt})
			}
			at := Instant(4)
			for ; at < Instant(10*time.Second); at = at.Later(time.Second) {
				if i := slices.IndexFunc(out.Publish, func(p Publish) bool { return p.Feed == newer }); i >= 0 {
					t.Fatalf("published %+v before the former feed", out.Publish[i])
				}
				out = stepE(t, e, at, Wake{})
			}
			out = stepE(t, e, at, Persisted{Feed: elsewhere, Head: Head{1, Chain{1}}})
			if !slices.ContainsFunc(out.Ask, func(a AskSubject) bool { return a.Feed == elsewhere }) {
				t.Errorf("another space asks %+v, want it not held up", out.Ask)
			}
			out = stepE(t, e, at, end)
			if !slices.ContainsFunc(out.Publish, func(p Publish) bool { return p.Feed == newer }) {
				t.Errorf("after %s publishes %+v, want %s", name, out.Publish, newer.Origin)
			}
		})
	}
}

// TestFormersKeepTheirOrderOverAStart: of two earlier origins that a start finds,
// the later one's ops follow the earlier one's, and wait for them.
func TestFormersKeepTheirOrderOverAStart(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	earlier, later := Feed{Space: feedA.Space, Origin: "edge-1~z"}, Feed{Space: feedA.Space, Origin: "edge-1~0"}
	stepE(t, e, 1, Persisted{Feed: later, Head: Head{1, Chain{1}}, Began: 9})
	stepE(t, e, 1, Persisted{Feed: earlier, Head: Head{1, Chain{2}}, Began: 4})
	out := stepE(t, e, 1, LinkUp{Core: "core-1"})
	if len(out.Ask) != 1 || out.Ask[0].Feed != earlier {
		t.Errorf("asks for %+v, want %s alone", out.Ask, earlier.Origin)
	}
}

// TestEarlyOps: what a node lost and got back from neighbours may have begun there after
// what it wrote since. The ops tell in which order both go up, and neither waits for ever.
func TestEarlyOps(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	lost, since := Feed{Space: feedA.Space, Origin: "edge-1~z"}, Feed{Space: feedA.Space, Origin: "edge-1~0"}
	stepE(t, e, 1, Persisted{Feed: since, Head: Head{2, Chain{1}}, Began: 4})
	stepE(t, e, 1, Persisted{Feed: lost, Head: Head{3, Chain{2}}, Began: 5})
	out := stepE(t, e, 1, LinkUp{Core: "core-1"})
	if len(out.Ask) != 1 || out.Ask[0].Feed != since {
		t.Fatalf("asks for %+v, want %s alone", out.Ask, since.Origin)
	}
	out = stepE(t, e, 2, SubjectHead{Feed: since, Attempt: out.Ask[0].Attempt})
	if len(out.Publish) != 1 || out.Publish[0].Unsettled == nil ||
		!slices.Equal(*out.Publish[0].Unsettled, []Unsettled{{Feed: lost, Through: 3}}) {
		t.Fatalf("publishes %+v, want %s and word of what no core node has", out.Publish, since.Origin)
	}
	out = stepE(t, e, 3, Early{Feed: since, Attempt: out.Publish[0].Attempt, Behind: FeedSeq{lost, 2}})
	if len(out.Publish) != 0 || len(out.Ask) != 1 || out.Ask[0].Feed != lost {
		t.Fatalf("publishes %+v and asks for %+v, want %s asked for alone", out.Publish, out.Ask, lost.Origin)
	}
	chain := Chain{3}
	stepE(t, e, 4, Received{Message: Receipts{Receipts: []Receipt{
		{Feed: lost, Head: Head{2, chain}, Store: "core-1", Incarnation: "s1"}}}})
	out = stepE(t, e, 4, ChainAt{Feed: lost, Head: Head{2, chain}, OK: true})
	if len(out.Publish) != 1 || out.Publish[0].Feed != since || (*out.Publish[0].Unsettled)[0].After != 2 {
		t.Errorf("publishes %+v when a core node has op 2, want %s", out.Publish, since.Origin)
	}
}
