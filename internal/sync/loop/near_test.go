package loop

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// site has one neighbour. The test answers its questions.
type site struct {
	asked  [][]byte
	answer func([]byte, error) // the last question
}

func (s *site) Neighbours() []string      { return []string{"edge-2"} }
func (s *site) Pulled(string, int, error) {}

func (s *site) Pull(_ string, question []byte, _ bool, then func([]byte, error)) {
	s.asked, s.answer = append(s.asked, question), then
}

func (s *stub) near(h *site) *Uplink {
	s.t.Helper()
	return s.uplink(Config{Near: h, Neighbours: peers.NewNeighbours(s.rep.Origin().Node(), rand.New(rand.NewPCG(1, 2)))})
}

// TestNeighbourIsAsked: an edge without a core asks its neighbour again and again.
func TestNeighbourIsAsked(t *testing.T) {
	t.Parallel()
	s, h := newStub(t, "edge-1"), &site{}
	u := s.near(h)
	asked := func(want int) {
		t.Helper()
		s.now = s.now.Later(peers.PullWait)
		if u.Wake(); len(h.asked) != want {
			t.Fatalf("the neighbour was asked %d times, want %d", len(h.asked), want)
		}
	}
	asked(1)
	h.answer(nil, nil)
	asked(2)
	u.Neighbours.Observe(s.now, protocol.Incoming{}, []protocol.Fact{protocol.AttachGranted{}})
	h.answer(nil, nil)
	asked(2)
	u.Neighbours.Observe(s.now, protocol.Incoming{}, []protocol.Fact{protocol.AttachmentLost{}})
	asked(3)
}

// TestNeighbourGives: what a neighbour gave goes up to the core, also what a commit may have taken that
// failed. What forked is not asked for again.
func TestNeighbourGives(t *testing.T) {
	t.Parallel()
	other := newStub(t, "edge-2")
	other.write(space, "s1")
	giver := other.near(&site{})
	for _, failing := range []error{nil, errors.New("disk full")} {
		s, h := newStub(t, "edge-1"), &site{}
		u := s.near(h)
		s.now = s.now.Later(peers.PullWait)
		u.Wake()
		s.inputs, s.failing = nil, failing
		if _, err := giver.Neighbours.Hear(h.asked[0], true, func(answer []byte) { h.answer(answer, nil) }); err != nil {
			t.Fatal(err)
		}
		feed := protocol.Feed{Space: space, Origin: other.Origin()}
		if !slices.Contains(s.inputs, protocol.EdgeInput(protocol.Brought{Feed: feed, From: 1})) {
			t.Errorf("with error %v the machine is told %v, want what a neighbour brought", failing, s.inputs)
		}
		u.Neighbours.Observe(s.now, protocol.Incoming{}, []protocol.Fact{protocol.Forked{Feed: feed, At: 1}})
		s.now = s.now.Later(peers.PullWait)
		u.Wake()
		leave, err := giver.Neighbours.Hear(h.asked[1], true, func([]byte) { t.Error("a feed that forked is given again") })
		if err != nil {
			t.Fatal(err)
		}
		leave()
	}
}

// TestNeighbourWaits: a neighbour is answered once, when this node writes or when its time is over.
func TestNeighbourWaits(t *testing.T) {
	t.Parallel()
	asker, h := newStub(t, "edge-3"), &site{}
	asker.now = asker.now.Later(peers.PullWait)
	asker.near(h)
	s := newStub(t, "edge-1")
	u := s.near(&site{})
	var answers []int
	hear := func() {
		t.Helper()
		reply := func(answer []byte) { answers = append(answers, min(len(answer), 1)) }
		if _, err := u.Neighbours.Hear(h.asked[0], true, reply); err != nil {
			t.Fatal(err)
		}
	}
	hear()
	s.now = s.now.Later(peers.PullWait)
	u.Wake()
	hear()
	for _, id := range []string{"s1", "s2"} {
		s.write(space, id)
		u.Wake()
	}
	if want := []int{0, 1}; !slices.Equal(answers, want) {
		t.Errorf("got answers %v, want %v: nothing, and what was written", answers, want)
	}
}

// rewriter is a store whose test carries out the last rewrite.
type rewriter struct {
	*stub
	r    Rewrite
	then func(Reissued, error)
}

func (w *rewriter) Rewrite(r Rewrite, then func(Reissued, error)) { w.r, w.then = r, then }

// TestReissueKnowsOfNeighbours: who makes ops again is told what neighbours were given or have shown, and
// nothing else. They get no more until that is done.
func TestReissueKnowsOfNeighbours(t *testing.T) {
	t.Parallel()
	asker, h := newStub(t, "edge-3"), &site{}
	asker.now = asker.now.Later(peers.PullWait)
	asker.near(h)
	s := newStub(t, "edge-1")
	s.write(space, "before")
	u, w, answers := s.near(&site{}), &rewriter{stub: s}, 0
	u.host = w
	hear := func() (leave func()) {
		t.Helper()
		leave, err := u.Neighbours.Hear(h.asked[0], true, func([]byte) { answers++ })
		if err != nil {
			t.Fatal(err)
		}
		return leave
	}
	own := protocol.Feed{Space: space, Origin: s.Origin()}
	check := func(want vclock.Seq) {
		t.Helper()
		before := answers
		u.reissue(Reaction{Reissue: &protocol.FeedSeq{Feed: protocol.Feed{Space: "other", Origin: "edge-1~former00"}}})
		leave := hear()
		s.update(func(tx session.Tx) error {
			_, err := w.r.Do(tx, s.rep, replica.Now{Wall: s.wall}, Identity{})
			return err
		})
		if got := s.rep.Given[own]; got != want || answers != before {
			t.Errorf("given are %d ops, with %d answers meanwhile; want %d and none", got, answers-before, want)
		}
		leave()
		w.then(Reissued{}, nil)
	}
	s.write(space, "since")
	check(0)
	hear()
	check(2)

	u = s.near(&site{}) // a restart
	u.host = w
	check(0)
	shows, err := protocol.DecodeMessage(h.asked[0])
	ask, _ := shows.(protocol.Attach)
	ask.Everything, ask.Spaces = false, []protocol.SpaceHeads{{Space: space, Left: true,
		Feeds: []protocol.OriginHead{{Origin: own.Origin, Head: protocol.Head{Seq: 1, Chain: protocol.Chain{1}}}}}}
	if h.asked[0], _ = protocol.AppendMessage(nil, ask); err != nil || h.asked[0] == nil {
		t.Fatalf("no question: %v", err)
	}
	hear()
	check(1)
}
