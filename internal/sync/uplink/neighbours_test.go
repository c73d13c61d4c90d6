package uplink

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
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

func startWithNeighbour(s *syncfixture.Host, h *site) *Uplink {
	s.T.Helper()
	return startUplink(s, Config{Near: h, Neighbours: peers.NewNeighbours(s.Rep.Origin().Node(), rand.New(rand.NewPCG(1, 2)))})
}

// TestNeighbourIsAsked: an edge without a core asks its neighbour again and again.
func TestNeighbourIsAsked(t *testing.T) {
	t.Parallel()
	s, h := syncfixture.NewHost(t, "edge-1"), &site{}
	u := startWithNeighbour(s, h)
	asked := func(want int) {
		t.Helper()
		s.Time = s.Time.Later(peers.PullWait)
		if u.Wake(); len(h.asked) != want {
			t.Fatalf("the neighbour was asked %d times, want %d", len(h.asked), want)
		}
	}
	asked(1)
	h.answer(nil, nil)
	asked(2)
	u.Neighbours.Observe(s.Time, protocol.Incoming{}, []protocol.Fact{protocol.AttachGranted{}})
	h.answer(nil, nil)
	asked(2)
	u.Neighbours.Observe(s.Time, protocol.Incoming{}, []protocol.Fact{protocol.AttachmentLost{}})
	asked(3)
}

// TestNeighbourGives: what a neighbour gave goes up to the core, also what a commit may have taken that
// failed. What forked is not asked for again.
func TestNeighbourGives(t *testing.T) {
	t.Parallel()
	other := syncfixture.NewHost(t, "edge-2")
	other.Open(syncfixture.Space, "s1")
	giver := startWithNeighbour(other, &site{})
	for _, failing := range []error{nil, errors.New("disk full")} {
		s, h := syncfixture.NewHost(t, "edge-1"), &site{}
		u := startWithNeighbour(s, h)
		s.Time = s.Time.Later(peers.PullWait)
		u.Wake()
		s.Inputs, s.Failing = nil, failing
		if _, err := giver.Neighbours.Hear(h.asked[0], true, func(answer []byte) { h.answer(answer, nil) }); err != nil {
			t.Fatal(err)
		}
		feed := protocol.Feed{Space: syncfixture.Space, Origin: other.Origin()}
		if !slices.Contains(s.Inputs, protocol.EdgeInput(protocol.Brought{Feed: feed, From: 1})) {
			t.Errorf("with error %v the machine is told %v, want what a neighbour brought", failing, s.Inputs)
		}
		u.Neighbours.Observe(s.Time, protocol.Incoming{}, []protocol.Fact{protocol.Forked{Feed: feed, At: 1}})
		s.Time = s.Time.Later(peers.PullWait)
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
	asker, h := syncfixture.NewHost(t, "edge-3"), &site{}
	asker.Time = asker.Time.Later(peers.PullWait)
	startWithNeighbour(asker, h)
	s := syncfixture.NewHost(t, "edge-1")
	u := startWithNeighbour(s, &site{})
	var answers []int
	hear := func() {
		t.Helper()
		reply := func(answer []byte) { answers = append(answers, min(len(answer), 1)) }
		if _, err := u.Neighbours.Hear(h.asked[0], true, reply); err != nil {
			t.Fatal(err)
		}
	}
	hear()
	s.Time = s.Time.Later(peers.PullWait)
	u.Wake()
	hear()
	for _, id := range []string{"s1", "s2"} {
		s.Open(syncfixture.Space, id)
		u.Wake()
	}
	if want := []int{0, 1}; !slices.Equal(answers, want) {
		t.Errorf("got answers %v, want %v: nothing, and what was written", answers, want)
	}
}

// rewriter is a store whose test carries out the last rewrite.
type rewriter struct {
	*syncfixture.Host
	r    origins.Rewrite
	then func(origins.Reissued, error)
}

func (w *rewriter) Rewrite(r origins.Rewrite, then func(origins.Reissued, error)) {
	w.r, w.then = r, then
}

// TestReissueKnowsOfNeighbours: who makes ops again is told what neighbours were given or have shown, and
// nothing else. They get no more until that is done.
func TestReissueKnowsOfNeighbours(t *testing.T) {
	t.Parallel()
	asker, h := syncfixture.NewHost(t, "edge-3"), &site{}
	asker.Time = asker.Time.Later(peers.PullWait)
	startWithNeighbour(asker, h)
	s := syncfixture.NewHost(t, "edge-1")
	s.Open(syncfixture.Space, "before")
	u, w, answers := startWithNeighbour(s, &site{}), &rewriter{Host: s}, 0
	u.host = w
	hear := func() (leave func()) {
		t.Helper()
		leave, err := u.Neighbours.Hear(h.asked[0], true, func([]byte) { answers++ })
		if err != nil {
			t.Fatal(err)
		}
		return leave
	}
	own := protocol.Feed{Space: syncfixture.Space, Origin: s.Origin()}
	check := func(want vclock.Seq) {
		t.Helper()
		before := answers
		u.reissue(origins.Reaction{Reissue: &protocol.FeedSeq{Space: "other", Origin: "edge-1~former00"}})
		leave := hear()
		s.MustUpdate(func(tx session.Tx) error {
			_, err := w.r.Do(tx, s.Rep, replica.Now{Wall: s.WallTime}, origins.Identity{})
			return err
		})
		if got := s.Rep.Given[own]; got != want || answers != before {
			t.Errorf("given are %d ops, with %d answers meanwhile; want %d and none", got, answers-before, want)
		}
		leave()
		w.then(origins.Reissued{}, nil)
	}
	s.Open(syncfixture.Space, "since")
	check(0)
	hear()
	check(2)

	u = startWithNeighbour(s, &site{}) // a restart
	u.host = w
	check(0)
	shows, err := protocol.DecodeMessage(h.asked[0])
	ask, _ := shows.(protocol.Attach)
	ask.Everything, ask.Spaces = false, []protocol.SpaceHeads{{Space: syncfixture.Space, Left: true,
		Feeds: []protocol.OriginHead{{Origin: own.Origin, Seq: 1, Chain: protocol.Chain{1}}}}}
	if h.asked[0], _ = protocol.AppendMessage(nil, ask); err != nil || h.asked[0] == nil {
		t.Fatalf("no question: %v", err)
	}
	hear()
	check(1)
}

// An edge says when it has more spaces than a question to a neighbour can list.
func TestSpacesBeyondAQuestionAreTold(t *testing.T) {
	t.Parallel()
	s, h := syncfixture.NewHost(t, "edge-1"), &site{}
	u := startUplink(s, Config{Near: h, Neighbours: peers.NewNeighbours("edge-1", rand.New(rand.NewPCG(1, 2))),
		Machine: protocol.EdgeConfig{Everything: true}})
	for _, c := range []struct {
		spaces int
		want   string
	}{{protocol.MaxSpacesPerNode - 1, ""}, {3, "3 spaces sync only through the core"}} {
		for i := range c.spaces {
			s.Open(fmt.Sprint("shop-", c.spaces, "-", i), "s")
		}
		s.Time = s.Time.Later(peers.PullWait)
		u.Wake()
		h.answer(nil, nil)
		if got, _, _ := strings.Cut(s.Modes["neighbours_partial"], ":"); got != c.want {
			t.Errorf("the mode says %q, want %q", got, c.want)
		}
	}
}
