package protocol

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

func TestChainsNameTheirStore(t *testing.T) {
	t.Parallel()
	want := Chains{Feed: feedA, Store: "core-2", Incarnation: "s1", Heads: []Head{{3, Chain{1}}}}
	b, err := AppendMessage(nil, want)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := DecodeMessage(b); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("DecodeMessage = %+v, %v, want %+v", got, err, want)
	}
}

// stores is a core of three of which some hold other content of a feed.
type stores struct {
	t    *testing.T
	edge *Edge
	at   Instant
	feed *Frame // ours
	from map[string]vclock.Seq

	fold, last vclock.Seq // all stores folded what is behind the one, up to the other
}

// attachStores has an edge that holds feed attached to core-1; from says where
// the content of a store begins to differ, zero: it agrees.
func attachStores(t *testing.T, feed *Frame, from map[string]vclock.Seq) *stores {
	s := &stores{t: t, edge: testEdge(t), at: 1, feed: feed, from: from}
	s.step(Persisted{Feed: feed.Feed, Head: feed.Head()})
	out := s.step(LinkUp{Core: "core-1"})
	s.step(Received{Message: Attached{Part: Part{N: 1}, Request: sent[Attach](t, out.Send).Request, Attachment: 7, Store: "core-1",
		Incarnation: "s1", Stores: 3, StoresRequired: 2, Partitions: 4, Spaces: []SpaceState{{Space: feed.Space}}}})
	return s
}

// step gives the edge an input and answers what it asks of its own store.
func (s *stores) step(in EdgeInput) EdgeOutput {
	all := stepE(s.t, s.edge, s.at, in)
	for looks := all.Lookup; len(looks) > 0; {
		chain, ok := s.feed.ChainAt(looks[0].Seq)
		out := stepE(s.t, s.edge, s.at, ChainAt{looks[0].Feed, Head{looks[0].Seq, chain}, ok})
		looks = append(looks[1:], out.Lookup...)
		all.Facts, all.Send, all.WakeAt = append(all.Facts, out.Facts...), append(all.Send, out.Send...), out.WakeAt
	}
	return all
}

// chain is what a store holds at a number.
func (s *stores) chain(store string, n vclock.Seq) Chain {
	if from := s.from[store]; from > 0 && n >= from {
		return Chain{0xee, byte(n)}
	}
	c, _ := s.feed.ChainAt(n)
	return c
}

// receipt has a store say what it holds.
func (s *stores) receipt(store string) EdgeOutput {
	h := Head{Seq: s.feed.To(), Chain: s.chain(store, s.feed.To())}
	return s.step(Received{Message: Receipts{Receipts: []Receipt{{Feed: s.feed.Feed, Head: h, Store: store, Incarnation: "s1"}}}})
}

// poll answers questions for chains, by those who are up, until none comes for a
// minute, and gives the facts about the fork.
func (s *stores) poll(out EdgeOutput, up ...string) (facts []Fact, asked int) {
	for end := s.at.Later(time.Minute); ; {
		for _, f := range out.Facts {
			switch f.(type) {
			case Forked, Upheld:
				facts = append(facts, f)
			}
		}
		var next EdgeOutput
		for _, m := range out.Send {
			ask, ok := m.Message.(ChainsAsk)
			if !ok {
				continue
			}
			asked++
			if m.Place != ToAllCores {
				s.t.Fatalf("%+v goes to %s alone", ask, m.Name)
			}
			for _, store := range up {
				answer := Chains{Feed: ask.Feed, Store: store}
				for _, n := range ask.Seqs {
					if s.fold < n && n < s.last {
						answer.Folds = []Stretch{{Head{s.fold, s.chain(store, s.fold)}, Head{s.last, s.chain(store, s.last)}}}
						continue
					}
					answer.Heads = append(answer.Heads, Head{n, s.chain(store, n)})
				}
				got := s.step(Received{Message: answer})
				next.Facts, next.Send = append(next.Facts, got.Facts...), append(next.Send, got.Send...)
			}
		}
		if len(next.Send) == 0 && len(next.Facts) == 0 {
			s.at = s.at.Later(100 * time.Millisecond)
			if s.at > end {
				return facts, asked
			}
			next = s.step(Received{Message: Heartbeat{Attachment: 7}})
		}
		out = next
	}
}

// TestMostStoresDecide: core stores hold different content of one feed. What two
// of three hold is what the core holds.
func TestMostStoresDecide(t *testing.T) {
	t.Parallel()
	own := Feed{Space: feedA.Space, Origin: "edge-1~0"} // of a former origin
	foreign := Feed{Space: feedA.Space, Origin: "edge-2~a"}
	const first = 3
	for _, c := range []struct {
		name string
		feed Feed
		from map[string]vclock.Seq
		want []Fact
	}{
		{"two differ in ours", own, map[string]vclock.Seq{"core-2": first, "core-3": first}, []Fact{
			Forked{Feed: own, Own: true, At: 20}, Forked{Feed: own, Own: true, After: first - 1, At: first}}},
		{"one differs in ours", own, map[string]vclock.Seq{"core-2": first}, []Fact{
			Forked{Feed: own, Own: true, At: 20}, Upheld{Feed: own, At: 20}}},
		{"two differ in another's", foreign, map[string]vclock.Seq{"core-2": first, "core-1": first}, []Fact{
			Forked{Feed: foreign, At: 20}, Forked{Feed: foreign, After: first - 1, At: first}}},
		{"one differs in another's", foreign, map[string]vclock.Seq{"core-1": first}, []Fact{
			Forked{Feed: foreign, At: 20}, Upheld{Feed: foreign, At: 20}}},
	} {
		s := attachStores(t, frameOf(c.feed, 20), c.from)
		var out EdgeOutput
		if c.feed == own {
			for _, store := range []string{"core-1", "core-2"} {
				out = s.receipt(store)
			}
		} else {
			out = s.again()
		}
		got, _ := s.poll(out, "core-1", "core-2", "core-3")
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
		if _, up := c.want[1].(Upheld); up && c.feed == own {
			if got, _ := s.poll(s.receipt("core-2")); len(got) > 0 {
				t.Errorf("%s, which says so again: %+v", c.name, got)
			}
		}
	}
}

// TestMostStoresDecideBesideFolds: where two of three stores hold other content of another
// node's feed and folded it, all behind what is known to be the same is taken from them.
func TestMostStoresDecideBesideFolds(t *testing.T) {
	t.Parallel()
	foreign := Feed{Space: feedA.Space, Origin: "edge-2~a"}
	for _, c := range []struct{ fold, last, parts, want vclock.Seq }{
		{0, 20, 1, 0},
		{0, 20, 6, 0},
		{4, 20, 6, 4},
		{4, 12, 15, 14},
		{4, 12, 6, 4},
	} {
		s := attachStores(t, frameOf(foreign, 20), map[string]vclock.Seq{"core-2": c.parts, "core-1": c.parts})
		s.fold, s.last = c.fold, c.last
		got, _ := s.poll(s.again(), "core-1", "core-2", "core-3")
		if want := []Fact{Forked{Feed: foreign, At: 20}, Forked{Feed: foreign, After: c.want, At: c.want + 1}}; !reflect.DeepEqual(got, want) {
			t.Errorf("%+v: %+v, want %+v", c, got, want)
		}
	}
}

// again attaches once more, to a core node that shows its head of the feed.
func (s *stores) again() EdgeOutput {
	out := s.step(Received{Message: Detach{Attachment: 7}})
	h := Head{Seq: s.feed.To(), Chain: s.chain("core-1", s.feed.To())}
	return s.step(Received{Message: Attached{Part: Part{N: 1}, Request: sent[Attach](s.t, out.Send).Request, Attachment: 7, Store: "core-1",
		Incarnation: "s1", Stores: 3, StoresRequired: 2, Partitions: 4,
		Spaces: []SpaceState{{Space: s.feed.Space, Feeds: []FeedState{{Origin: s.feed.Origin, Head: h, Common: h}}}}}})
}

// TestStoresThatCannotDecide: of three stores one agrees, one differs and one is
// away. Nothing is made again or given up, they are asked ever more rarely, and
// what was written since goes up.
func TestStoresThatCannotDecide(t *testing.T) {
	t.Parallel()
	own := Feed{Space: feedA.Space, Origin: "edge-1~0"}
	s := attachStores(t, frameOf(own, 20), map[string]vclock.Seq{"core-2": 3})
	s.receipt("core-1")
	got, asked := s.poll(s.receipt("core-2"), "core-1", "core-2")
	if want := []Fact{Forked{Feed: own, Own: true, At: 20}}; !reflect.DeepEqual(got, want) {
		t.Errorf("facts %+v, want %+v", got, want)
	}
	if asked < 5 || asked > 10 {
		t.Errorf("the stores were asked %d times within a minute, want 5 to 10", asked)
	}
	since := frameOf(Feed{Space: own.Space, Origin: s.edge.cfg.Origin}, 1)
	if out := s.step(Persisted{Feed: since.Feed, Head: since.Head()}); len(out.Ask) != 1 || out.Ask[0].Feed != since.Feed {
		t.Errorf("a later op: %+v, want it on its way", out)
	}
	got, _ = s.poll(EdgeOutput{}, "core-1", "core-2", "core-3")
	if want := []Fact{Upheld{Feed: own, At: 20}}; !reflect.DeepEqual(got, want) {
		t.Errorf("when the third is back: %+v, want %+v", got, want)
	}
}

// TestDeliveriesWaitForFork: the core holds other content of the feed that we write.
// What others wrote after that is not taken before ours is put right, or stays.
func TestDeliveriesWaitForFork(t *testing.T) {
	t.Parallel()
	foreign := frameOf(Feed{feedA.Space, "edge-2~a"}, 1)
	for _, c := range []struct {
		name  string
		other bool // what the core holds
		then  EdgeInput
		taken []int // how many deliveries are handed over after each input
	}{
		{"equal", false, Wake{}, []int{1, 0}},
		{"made again", true, Replaced{Feed: feedA, Head: Head{}}, []int{0, 0}},
		{"left as it is", true, NotRemade{feedA}, []int{0, 1}},
	} {
		from := map[string]vclock.Seq{}
		if c.other {
			from["core-1"] = 2
		}
		s := attachStores(t, frameOf(feedA, 3), from)
		s.again()
		taken := []int{
			len(s.step(Received{Message: Deliver{Attachment: 7, N: 1, Frames: []Frame{*foreign}}}).Ingest),
			len(s.step(c.then).Ingest),
		}
		if !reflect.DeepEqual(taken, c.taken) {
			t.Errorf("%s: %v deliveries handed over, want %v", c.name, taken, c.taken)
		}
	}
}

// TestLeftSpace: an edge wrote in a space that it does not carry any more. The
// space is compared, so that a fork there is found, and nothing of it is delivered.
func TestLeftSpace(t *testing.T) {
	t.Parallel()
	e, own, other := testEdge(t), frameOf(feedA, 3), frameOf(Feed{feedA.Space, "edge-9~a"}, 2)
	stepE(t, e, 1, Carry{Spaces: []string{"zz"}})
	stepE(t, e, 1, Persisted{Feed: own.Feed, Head: own.Head(), Released: 3})
	stepE(t, e, 1, Persisted{Feed: other.Feed, Head: other.Head()})
	ask := sent[Attach](t, stepE(t, e, 1, LinkUp{Core: "core-1"}).Send)
	want := []SpaceHeads{{Space: feedA.Space, Feeds: []OriginHead{{feedA.Origin, own.Head()}}, Left: true}, {Space: "zz"}}
	if !reflect.DeepEqual(ask.Spaces, want) {
		t.Fatalf("Attach.Spaces = %+v, want %+v", ask.Spaces, want)
	}

	c, theirs := testCore(t), Head{5, Chain{5}}
	held := SpaceState{Space: feedA.Space, Feeds: []FeedState{{OriginHead{feedA.Origin, theirs}, Head{3, Chain{3}}, false}}}
	given := stepC(t, c, 2, AttachAsked{Attach: ask, Held: []SpaceState{held}, Ready: true})
	more := stepC(t, c, 3, Advanced{Feeds: []FeedHead{{feedA, Head{6, Chain{6}}}}})
	if len(given.Missing)+len(more.Missing) != 0 {
		t.Errorf("the core reads for a space that is only compared: %+v, %+v", given.Missing, more.Missing)
	}

	out := stepE(t, e, 2, Received{Message: sent[Attached](t, given.Send)})
	var granted AttachGranted
	forked := false
	for _, f := range out.Facts {
		switch f := f.(type) {
		case AttachGranted:
			granted = f
		case Forked:
			forked = f.Feed == feedA && f.Own
		}
	}
	if !forked || granted.Core == "" || len(granted.Behind) != 0 {
		t.Errorf("facts %+v, want a fork of %s, and nothing to be waited for", out.Facts, feedA.Origin)
	}
}

// frameOf makes a frame of a feed from its beginning.
func frameOf(f Feed, count int) *Frame {
	ops := make([][]byte, count)
	for i := range ops {
		ops[i] = []byte{byte(i)}
	}
	frame := NewFrame(f, Head{}, ops)
	return &frame
}

// TestFormerFeedThatGrewElsewhere: our storage was put back while somebody else wrote on
// under our old origin, and the core node that we are attached to got that later. Stores
// that hold more of the feed say what they hold where ours ends.
func TestFormerFeedThatGrewElsewhere(t *testing.T) {
	t.Parallel()
	ours := frameOf(Feed{Space: feedA.Space, Origin: "edge-1~0"}, 3)
	since := frameOf(feedA, 1)
	end, _ := ours.ChainAt(3)
	middle, _ := ours.ChainAt(1)
	equal := Chains{Feed: ours.Feed, Heads: []Head{{3, end}}, Incarnation: "s1"}
	unnamed := equal
	unnamed.Incarnation = "" // of an earlier version
	for _, c := range []struct {
		name     string
		answer   Chains
		forked   []Fact
		released vclock.Seq
		goes     bool // what was written since, at once
	}{
		{"other content", Chains{Feed: ours.Feed, Heads: []Head{{3, Chain{9}}}, Incarnation: "s1"},
			[]Fact{Forked{Feed: ours.Feed, Own: true, At: 3}}, 0, false},
		{"a fold around the end", Chains{Feed: ours.Feed, Folds: []Stretch{{Head{1, middle}, Head{4, Chain{4}}}}, Incarnation: "s1"},
			[]Fact{Forked{Feed: ours.Feed, Own: true, After: 1, At: 2}}, 0, false},
		{"the same", equal, nil, 3, true},
		{"the same, of a store without incarnation", unnamed, nil, 0, true},
	} {
		s := attachStores(t, ours, nil)
		s.step(Persisted{Feed: since.Feed, Head: since.Head()})
		var facts []Fact
		var released vclock.Seq
		goes := false
		for _, store := range []string{"core-2", "core-3"} {
			more := Receipt{Feed: ours.Feed, Head: Head{5, Chain{5}}, Store: store, Incarnation: "s1"}
			out := s.step(Received{Message: Receipts{Receipts: []Receipt{more}}})
			if ask := sent[ChainsAsk](t, out.Send); !slices.Equal(ask.Seqs, []vclock.Seq{3}) || ask.Feed != ours.Feed {
				t.Fatalf("%s: the store is asked %+v, want number 3", c.name, ask)
			}
			c.answer.Store = store
			out = s.step(Received{Message: c.answer})
			for _, f := range out.Facts {
				if _, ok := f.(Forked); ok {
					facts = append(facts, f)
				}
			}
			for _, r := range out.Released {
				released = r.Seq
			}
			goes = goes || slices.ContainsFunc(out.Ask, func(a AskSubject) bool { return a.Feed == since.Feed })
			if len(facts) > 0 {
				break
			}
		}
		if !reflect.DeepEqual(facts, c.forked) || released != c.released || goes != c.goes {
			t.Errorf("%s: facts %+v, released %d, later ops go up: %v; want %+v, %d, %v",
				c.name, facts, released, goes, c.forked, c.released, c.goes)
		}
	}
}

// TestForkInDelivery: a core node got other content of a feed after we attached. What it
// delivers does not fit, and all stores are asked which content is the core's.
func TestForkInDelivery(t *testing.T) {
	t.Parallel()
	foreign := Feed{Space: feedA.Space, Origin: "edge-2~a"}
	s := attachStores(t, frameOf(foreign, 20), map[string]vclock.Seq{"core-1": 8, "core-3": 8})
	if out := s.step(ForkSeen{Attachment: 6, Feed: foreign, At: 20}); len(out.Send) > 0 {
		t.Errorf("a fork of an old attachment: %+v, want nothing to happen", out)
	}
	got, _ := s.poll(s.step(ForkSeen{Attachment: 7, Feed: foreign, At: 20}), "core-1", "core-2", "core-3")
	if want := []Fact{Forked{Feed: foreign, At: 20}, Forked{Feed: foreign, After: 7, At: 8}}; !reflect.DeepEqual(got, want) {
		t.Errorf("facts %+v, want %+v", got, want)
	}
}
