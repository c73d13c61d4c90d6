package protocol

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/vclock"
)

type fataler interface {
	Helper()
	Fatalf(format string, args ...any)
}

// pair is an edge half and a core half with their stores, and a network between them that the test controls. Nothing is
// published: the test looks at what the edge wants to send again.
type pair struct {
	t            fataler
	at           Instant
	edge         *Edge
	core         *Core
	ours, theirs *memStore
	copies       func(m Message) int // how often a message arrives; nil: once
	wire         []Message

	facts      []Fact
	unanswered Unanswered
	behind     map[Feed]vclock.Seq
	repeated   int // ops that were delivered although the edge had them
	parts      int // that were sent
}

// newPair has room for 2 spaces and 3 feeds in a question.
func newPair(t fataler, ours, theirs *memStore, spaces ...string) *pair {
	small := &limits.Set{Small: map[limits.Name]int{limits.SpacesPerNode: 2, limits.FeedsPerAttach: 3}}
	ec, cc := DefaultEdgeConfig(), DefaultCoreConfig()
	ec.Node, ec.Cluster, ec.Instance, ec.Origin, ec.Limits = "edge-1", "test", "p1", "edge-1~a", small
	ec.Spaces, ec.Everything = spaces, len(spaces) == 0
	cc.Node, cc.Incarnation, cc.Cluster, cc.Limits = "core-1", "s1", "test", small
	edge, edgeErr := NewEdge(ec, rand.New(rand.NewPCG(1, 1)))
	core, coreErr := NewCore(cc, rand.New(rand.NewPCG(1, 2)))
	if err := errors.Join(edgeErr, coreErr); err != nil {
		t.Fatalf("%v", err)
	}
	p := &pair{t: t, at: 1, edge: edge, core: core, ours: ours, theirs: theirs, behind: map[Feed]vclock.Seq{}}
	for _, f := range ours.feedsSorted() {
		p.stepEdge(Persisted{Feed: f, Head: ours.head(f)})
	}
	return p
}

func (p *pair) send(m Message) {
	data, err := AppendMessage(nil, m)
	if err == nil {
		m, err = DecodeMessage(data)
	}
	if err != nil {
		p.t.Fatalf("%v", err)
	}
	copies := 1
	if p.copies != nil {
		copies = p.copies(m)
	}
	for range copies {
		p.wire = append(p.wire, m)
	}
}

func (p *pair) stepEdge(in EdgeInput) {
	out, err := p.edge.Step(p.at, in)
	if err = errors.Join(err, misfiled(p.edge)); err != nil {
		p.t.Fatalf("edge, %+v: %v", in, err)
	}
	p.facts = append(p.facts, out.Facts...)
	for _, f := range out.Facts {
		switch f := f.(type) {
		case AttachGranted:
			clear(p.behind)
			p.expect(f.Behind, f.Unanswered)
		case PartAnswered:
			p.expect(f.Behind, f.Unanswered)
		}
	}
	for _, s := range out.Send {
		if _, is := s.Message.(Attach); is {
			p.parts++
		}
		if _, bye := s.Message.(Detach); !bye { // it looks like one of the core
			p.send(s.Message)
		}
	}
	for _, l := range out.Lookup {
		chain, ok := p.ours.chain(l.Feed, l.Seq)
		p.stepEdge(ChainAt{Feed: l.Feed, Head: Head{l.Seq, chain}, OK: ok})
	}
	for _, in := range out.Ingest {
		p.ingest(in)
	}
}

func (p *pair) expect(behind []FeedSeq, unanswered Unanswered) {
	p.unanswered = unanswered
	for _, b := range behind {
		p.behind[b.Feed] = b.Seq
	}
}

func (p *pair) ingest(in Ingest) {
	for _, f := range in.Frames {
		if from := p.unanswered.From; from != "" && f.Space >= from {
			p.t.Fatalf("%s is stored before its answer", f.Space)
		}
		p.repeated += int(min(p.ours.head(f.Feed).Seq, f.To()) + 1 - min(f.From, p.ours.head(f.Feed).Seq+1))
	}
	grew, err := p.ours.ingest(in.Frames)
	if err != nil {
		p.t.Fatalf("%v", err)
	}
	for _, f := range grew {
		p.stepEdge(Persisted{Feed: f, Head: p.ours.head(f)})
	}
	p.stepEdge(Ingested{Attachment: in.Attachment, N: in.N, Of: &in})
}

func (p *pair) stepCore(in CoreInput, frames []Frame) {
	out, err := p.core.Step(p.at, in)
	if err != nil {
		p.t.Fatalf("core, %+v: %v", in, err)
	}
	p.facts = append(p.facts, out.Facts...)
	for _, d := range out.Deliver {
		p.send(Deliver{Attachment: d.Attachment, N: d.N, Frames: frames})
	}
	for _, s := range out.Send {
		if s.Place == ToNode {
			p.send(s.Message)
		}
	}
	for _, m := range out.Missing {
		frames, reached, more := p.theirs.missing(m.Space, m.After, 4)
		p.stepCore(Read{Attachment: m.Attachment, Space: m.Space, Frames: len(frames), Reached: reached, More: more}, frames)
	}
}

// arrive hands a message to the side that takes its kind. Heartbeats of both sides look alike, and each side gets them.
func (p *pair) arrive(m Message) {
	switch m := m.(type) {
	case Attach:
		p.stepCore(AttachAsked{Attach: m, Held: p.theirs.states(m), Ready: true}, nil)
	case Credit:
		p.stepCore(Received{From: "edge-1", Message: m}, nil)
	case Heartbeat:
		p.stepEdge(Received{Message: m})
		if m.Attachment == p.edge.down.attachment {
			p.stepCore(Received{From: "edge-1", Message: Heartbeat{Attachment: m.Attachment, N: p.edge.down.credited}}, nil)
		}
	case HeadsAsk:
	default:
		p.stepEdge(Received{Message: m})
	}
}

// run lets messages arrive and time pass until done says so, and reports whether it has.
func (p *pair) run(limit time.Duration, done func() bool) bool {
	for end := p.at.Later(limit); !done(); {
		if p.at >= end {
			return false
		}
		if len(p.wire) == 0 {
			p.at = p.at.Later(250 * time.Millisecond)
			p.stepCore(Wake{}, nil)
			p.stepEdge(Wake{})
			continue
		}
		m := p.wire[0]
		p.wire = p.wire[1:]
		p.at = p.at.Later(time.Millisecond)
		p.arrive(m)
	}
	return true
}

// level reports whether the edge believes that it has all that the core holds.
func (p *pair) level() bool {
	for f, seq := range p.behind {
		if p.ours.head(f).Seq < seq {
			return false
		}
	}
	return p.edge.down.state == joined && p.unanswered.None()
}

// checkLevel fails if that belief is wrong, or if the edge has not offered exactly the ops that the core lacks.
func (p *pair) checkLevel() {
	for _, f := range p.theirs.feedsSorted() {
		if have, want := p.ours.head(f).Seq, p.theirs.head(f).Seq; have < want && p.edge.carries(f.Space) {
			p.t.Fatalf("the edge counts as level with %d of %d ops of %v", have, want, f)
		}
	}
	for _, f := range p.ours.feedsSorted() {
		from := p.theirs.head(f).Seq + 1
		lacks := from <= p.ours.head(f).Seq && p.edge.carries(f.Space)
		offered := slices.Contains(p.facts, Fact(Resending{Feed: f, From: from, Why: "attach"}))
		anything := slices.ContainsFunc(p.facts, func(fact Fact) bool {
			r, is := fact.(Resending)
			return is && r.Feed == f
		})
		if offered != lacks || anything != lacks {
			p.t.Fatalf("the core holds %d of %d ops of %v; the edge offers the rest: %v, anything: %v", from-1, p.ours.head(f).Seq, f, offered, anything)
		}
	}
}

func (s *memStore) fill(f Feed, ops int) {
	for n := range ops {
		op := fmt.Append(nil, f, n)
		s.append(f, Entry{Bytes: op, Hash: HashOp(op)})
	}
}

// drawStores draws two stores with prefixes of the same feeds, and the spaces that the edge carries by name.
func drawStores(t *rapid.T, mostOrigins int) (ours, theirs *memStore, named []string) {
	ours, theirs = newMemStore(), newMemStore()
	byName := rapid.Bool().Draw(t, "by name")
	for s := range rapid.IntRange(0, 9).Draw(t, "spaces") {
		space := fmt.Sprintf("s%d", s)
		if byName && rapid.Bool().Draw(t, "named") {
			named = append(named, space)
		}
		atEdge, atCore := rapid.IntRange(0, 3).Draw(t, "at the edge"), rapid.IntRange(0, 3).Draw(t, "at the core")
		for o := range rapid.IntRange(0, mostOrigins).Draw(t, "origins") {
			f := Feed{space, vclock.Origin(fmt.Sprintf("w~%02d", o))}
			ours.fill(f, rapid.IntRange(0, atEdge).Draw(t, "ours"))
			theirs.fill(f, rapid.IntRange(0, atCore).Draw(t, "theirs"))
		}
	}
	return ours, theirs, named
}

// Whatever the stores hold, a list in parts moves exactly what the other side lacks. Parts and answers that are lost,
// late or doubled change nothing about that, and neither does a cut between two parts.
func TestPartsMoveOnlyWhatIsLacking(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		ours, theirs, named := drawStores(t, 14)
		p := newPair(t, ours, theirs, named...)
		var late []Message
		faults := rapid.SliceOfN(rapid.IntRange(0, 5), 0, 30).Draw(t, "faults")
		p.copies = func(m Message) int {
			if kind := kindOf(m); len(faults) == 0 || !strings.HasPrefix(kind, "attach") {
				return 1
			}
			fault := faults[0]
			faults = faults[1:]
			if fault == 3 {
				late = append(late, m)
			}
			if fault == 4 {
				p.wire, late = append(p.wire, late...), nil
			}
			return [...]int{0, 1, 2, 0, 1, 1}[fault]
		}
		p.stepEdge(LinkUp{Core: "core-1"})
		cutAt := rapid.IntRange(1, 20).Draw(t, "cut at")
		if p.run(time.Hour, func() bool { return p.level() || p.parts >= cutAt }) && !p.level() {
			p.stepEdge(LinkDown{})
			p.wire = nil
			p.stepEdge(LinkUp{Core: "core-1"})
		}
		if !p.run(time.Hour, p.level) {
			t.Fatalf("not level after %d parts: %+v", p.parts, p.unanswered)
		}
		p.checkLevel()
		if p.repeated > 0 {
			t.Fatalf("%d ops were delivered that the edge had", p.repeated)
		}
	})
}

// A list that fits takes one message each way.
func TestListThatFitsIsOneMessage(t *testing.T) {
	t.Parallel()
	p := newPair(t, wide("s1", 3), wide("s1", 6))
	p.stepEdge(LinkUp{Core: "core-1"})
	if !p.run(time.Second, p.level) || p.parts != 1 {
		t.Errorf("level %v after %d messages, want it after one", p.level(), p.parts)
	}
}

// A node that sends no part is refused, and gets no attachment.
func TestOldNodeIsRefused(t *testing.T) {
	t.Parallel()
	ask := attachOf("edge-1", true)
	ask.Part = Part{}
	c := testCore(t)
	refused := sent[Refused](t, stepC(t, c, 1, AttachAsked{Attach: ask, Ready: true}).Send)
	if refused.Code != CodeVersion || refused.Detail != nodeTooOld || len(c.attachments) > 0 {
		t.Errorf("the core says %+v, and has %d attachments", refused, len(c.attachments))
	}
}

// An edge of 0.7.0 never sends Room. A later edge leaves Room out once it knows that its line is fast, and a core node always does.
func TestAttachWithoutRoom(t *testing.T) {
	t.Parallel()
	c := testCore(t)
	c.cfg.IsCoreNode = func(node string) bool { return node == "core-2" }
	for i, step := range []struct {
		node    string
		room    int
		refused bool
	}{
		{"edge-1", 0, true}, {"edge-1", 0, true}, {"core-2", 0, false},
		{"edge-1", firstPartBytes, false}, {"edge-1", 0, false}, {"edge-2", 0, true},
	} {
		ask := attachOf(step.node, true)
		ask.Request, ask.Room = uint64(i+1), step.room
		answers := stepC(t, c, 1, AttachAsked{Attach: ask, Ready: true}).Send
		if !step.refused {
			sent[Attached](t, answers)
		} else if refused := sent[Refused](t, answers); refused.Code != CodeVersion {
			t.Errorf("step %d: the core says %+v", i, refused)
		}
	}
}

// The rule for edges that are too old needs Room in the first attach of each connection, however fast the last one was.
func TestFirstAttachOfAConnectionHasRoom(t *testing.T) {
	t.Parallel()
	p := newPair(t, newMemStore(), newMemStore())
	p.stepEdge(LinkUp{Core: "core-1"})
	p.edge.sizer.bytes = MaxMessageBytes
	stepE(t, p.edge, 2, LinkDown{})
	if ask := sent[Attach](t, stepE(t, p.edge, 3, LinkUp{Core: "core-2"}).Send); ask.Room == 0 {
		t.Errorf("the attach is %+v", ask)
	}
}

// A core node of 0.7.0 answers with a part, but offers no batches.
func TestCoreWithoutBatchesIsRefused(t *testing.T) {
	t.Parallel()
	for _, batches := range []bool{false, true} {
		p := newPair(t, newMemStore(), newMemStore())
		p.edge.cfg.NeedsBatches = true
		p.stepEdge(LinkUp{Core: "core-1"})
		p.stepEdge(Received{Message: Attached{Request: p.edge.down.request, Attachment: 7, Store: "core-1", Incarnation: "i",
			Stores: 1, StoresRequired: 1, Partitions: 4, Part: Part{N: 1}, Batches: batches}})
		facts := fmt.Sprint(p.facts)
		if (p.edge.down.state == joined) != batches || strings.Contains(facts, coreTooOld) == batches {
			t.Errorf("batches %t: the edge is in state %v after %s", batches, p.edge.down.state, facts)
		}
	}
}

// An edge takes nothing from a core node that answers without a part, and says why.
func TestOldCoreIsRefused(t *testing.T) {
	t.Parallel()
	p := newPair(t, newMemStore(), newMemStore())
	p.stepEdge(LinkUp{Core: "core-1"})
	p.stepEdge(Received{Message: Attached{Request: p.edge.down.request, Attachment: 7, Store: "core-1", Incarnation: "i",
		Stores: 1, StoresRequired: 1, Partitions: 4}})
	if facts := fmt.Sprint(p.facts); p.edge.down.state == joined || !strings.Contains(facts, coreTooOld) {
		t.Errorf("the edge is in state %v after %s", p.edge.down.state, facts)
	}
}

func wide(space string, origins int) *memStore {
	s := newMemStore()
	for o := range origins {
		s.fill(Feed{space, vclock.Origin(fmt.Sprintf("w~%02d", o))}, 1)
	}
	return s
}

// What is written between two parts arrives once, whether its feed was listed already or not.
func TestWritesBetweenParts(t *testing.T) {
	t.Parallel()
	p := newPair(t, wide("s1", 12), wide("s1", 12))
	p.stepEdge(LinkUp{Core: "core-1"})
	p.run(time.Second, func() bool { return p.parts == 2 })
	for _, f := range []Feed{{"s0", "w~00"}, {"s1", "w~00"}, {"s1", "w~11"}, {"s2", "w~00"}} {
		p.theirs.fill(f, 1)
		p.stepCore(Advanced{Feeds: []FeedHead{{f, p.theirs.head(f)}}}, nil)
	}
	if !p.run(time.Second, func() bool { return p.ours.dump() == p.theirs.dump() }) || p.repeated > 0 {
		t.Errorf("%d ops came twice, and the edge holds\n%s\nwant\n%s", p.repeated, p.ours.dump(), p.theirs.dump())
	}
}

// Silence ends a list as a failure at both sides, and never as a success.
func TestListThatStops(t *testing.T) {
	t.Parallel()
	for lost, want := range map[string]Fact{
		"attach": AttachDenied{Node: "edge-1", Code: CodeOverloaded, Detail: "no further part of the list of heads has come for 2m0s"},
		"both":   AttachFailed{Core: "core-1", Detail: "no answer to part 2 of the list of heads", Failures: 1},
	} {
		p := newPair(t, wide("s1", 12), wide("s1", 12))
		p.copies = func(m Message) int {
			ask, _ := m.(Attach)
			if ask.Part.N > 1 || lost == "both" && (kindOf(m) == "refused" || kindOf(m) == "detach") {
				return 0
			}
			return 1
		}
		p.stepEdge(LinkUp{Core: "core-1"})
		if p.run(PartPatience+time.Second, p.level) || !slices.Contains(p.facts, want) {
			t.Errorf("%s lost: level %v, want %+v among %+v", lost, p.level(), want, p.facts)
		}
	}
}

// The core refuses a list that never ends, skips a range, or names too many spaces. The attachment ends with it.
func TestBadListsAreRefused(t *testing.T) {
	t.Parallel()
	start := func(n uint64) Feed { return Feed{Space: fmt.Sprintf("s%06d", n)} }
	for want, change := range map[string]func(*Attach){
		"more than 2048 parts": func(*Attach) {},
		"gap between two parts": func(m *Attach) {
			if m.Part.N == 3 {
				m.Part.From.Origin = "w~a"
			}
		},
		"list of heads has more than": func(m *Attach) { // one part again and again, after the last one
			m.Part = Part{N: min(m.Part.N, 2), From: start(1)}
			if m.Part.N == 1 {
				m.Part.From = Feed{}
			}
		},
		"more than 1024 spaces by name": func(m *Attach) { m.Everything, m.Spaces = false, []SpaceHeads{{Space: start(m.Part.N).Space}} },
	} {
		c, m := testCore(t), attachOf("edge-1", true)
		var refusal Refused
		for n := uint64(1); refusal.Code == 0 && n <= 3*MaxParts; n++ {
			m.Part = Part{N: n, From: m.Part.To, To: start(n + 1)}
			change(&m)
			switch answer := stepC(t, c, 1, AttachAsked{Attach: m, Ready: true}).Send[0].Message.(type) {
			case Attached:
				m.Attachment = answer.Attachment
			case Refused:
				refusal = answer
			}
		}
		if refusal.Code != CodeMalformed || !strings.Contains(refusal.Detail, want) || len(c.attachments)+len(c.spaces) > 0 {
			t.Errorf("got %+v and %d attachments, want a refusal that says %q, and none", refusal, len(c.attachments), want)
		}
	}
}

// An edge gives up an answer that never ends.
func TestAnswerWithoutEnd(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	out := stepE(t, e, 1, LinkUp{Core: "core-1"})
	for range MaxParts {
		ask := sent[Attach](t, out.Send)
		ask.Part.To = Feed{Space: fmt.Sprintf("s%06d", ask.Part.N)}
		out = stepE(t, e, 1, Received{Message: Attached{Request: ask.Request, Attachment: 7, Store: "core-1", Incarnation: "i",
			Stores: 1, StoresRequired: 1, Partitions: 1, Part: ask.Part}})
	}
	if want := (AttachFailed{Core: "core-1", Code: CodeMalformed, Detail: tooManyParts, Failures: 1}); !slices.Contains(out.Facts, Fact(want)) {
		t.Errorf("facts %+v, want %+v", out.Facts, want)
	}
}

func TestMalformedParts(t *testing.T) {
	t.Parallel()
	b, c := Feed{Space: "b"}, Feed{"c", "w~m"}
	for name, change := range map[string]func(*Attach){
		"a later part without a beginning": func(m *Attach) { m.Part.From = Feed{} },
		"a first part with one":            func(m *Attach) { m.Part.N, m.Attachment = 1, 0 },
		"no attachment":                    func(m *Attach) { m.Attachment = 0 },
		"an empty range":                   func(m *Attach) { m.Part.To = b },
		"an origin without a space":        func(m *Attach) { m.Part.From = Feed{Origin: "w~a"} },
		"a space before the range":         func(m *Attach) { m.Spaces = []SpaceHeads{{Space: "a"}} },
		"a feed behind the range":          func(m *Attach) { m.Spaces = []SpaceHeads{{Space: "c", Feeds: []OriginHead{{Origin: "w~m"}}}} },
	} {
		m := attachOf("edge-1", true)
		m.Part, m.Attachment = Part{N: 2, From: b, To: c}, 7
		if err := check(m); err != nil {
			t.Fatal(err)
		}
		change(&m)
		if err := check(m); !errors.Is(err, ErrMalformed) {
			t.Errorf("%s: got %v, want ErrMalformed", name, err)
		}
	}
}

// Parts with the longest names still fit into a message.
func TestPartsFitAMessage(t *testing.T) {
	t.Parallel()
	e, c := testEdge(t), testCore(t)
	e.cfg.Peer = true // its parts are whole messages
	theirs := newMemStore()
	for i := range MaxFeedsPerAttach + 1 {
		f := Feed{fmt.Sprintf("s%0*d", MaxNameBytes-1, i/4), vclock.Origin(fmt.Sprintf("w~%0*d", min(vclock.MaxOriginBytes, MaxNameBytes)-2, i))}
		theirs.fill(f, 2)
		stepE(t, e, 1, Persisted{Feed: f, Head: Head{1, theirs.feeds[f].chains[0]}})
	}
	ask := sent[Attach](t, stepE(t, e, 1, LinkUp{Core: "core-1"}).Send)
	answer := sent[Attached](t, stepC(t, c, 1, AttachAsked{Attach: ask, Held: theirs.states(ask), Ready: true}).Send)
	for _, m := range []Message{ask, answer} {
		if _, err := AppendMessage(nil, m); err != nil {
			t.Error(err)
		}
	}
}

// While a core node asks its peers, a gap waits. It is asked for afterwards, unless the peers have filled it.
func TestWantsWaitForThePeers(t *testing.T) {
	t.Parallel()
	c := testCore(t)
	stepC(t, c, 1, AskingPeers{Is: true})
	filled, lost := Feed{"s1", "edge-1~a"}, Feed{"s1", "edge-2~a"}
	for _, f := range []Feed{filled, lost} {
		if out := stepC(t, c, 1, FrameSeen{Feed: f, From: 5, To: 5}); len(out.Send) > 0 || out.WakeAt != 0 {
			t.Errorf("a gap while the peers are asked gives %+v", out)
		}
	}
	stepC(t, c, 2, Advanced{Feeds: []FeedHead{{filled, Head{5, Chain{1}}}}})
	out := stepC(t, c, 3, AskingPeers{})
	if want := []Send{{ToReceiving, "edge-2", Want{lost, 1}}}; !slices.Equal(out.Send, want) {
		t.Errorf("afterwards it sends %+v, want %+v", out.Send, want)
	}
}

// A core node does not publish what a peer lacks that is fetching it anyway. An edge does: nobody else may have it.
func TestNoUploadForAPeerThatAsks(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ peer, asking, offers bool }{{true, true, false}, {true, false, true}, {false, true, true}} {
		p := newPair(t, wide("s1", 1), newMemStore())
		p.edge.cfg.Peer = c.peer
		p.stepCore(AskingPeers{Is: c.asking}, nil)
		p.stepEdge(LinkUp{Core: "core-1"})
		p.run(time.Second, p.level)
		if got := slices.Contains(p.facts, Fact(Resending{Feed: Feed{"s1", "w~00"}, From: 1, Why: "attach"})); got != c.offers {
			t.Errorf("%+v: offers %v", c, got)
		}
	}
}
