package uplink

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// TestCoreStalled: while the core's store says that it lacks what the stream took, an attached edge says so and
// asks its neighbour. Receipts that are only late, as over a thin link, raise no alarm.
func TestCoreStalled(t *testing.T) {
	t.Parallel()
	s, h := syncfixture.NewHost(t, "edge-1"), &site{}
	u, feed := startWithNeighbour(s, h), protocol.Feed{Space: syncfixture.Space, Origin: s.Origin()}
	u.Input(protocol.LinkUp{Core: "core-1"})
	grant(s, u)
	check := func(when string, seconds int, want bool) {
		t.Helper()
		for range seconds {
			s.Pass(time.Second)
			u.Tick()
		}
		_, said := s.Modes["core_stalled"]
		if asks := h.answer != nil; said != want || asks != want {
			t.Fatalf("%s: degraded %v, asks %v; want both %v", when, said, asks, want)
		}
	}
	write := func(id string) (head protocol.Head) {
		s.Open(syncfixture.Space, id)
		s.MustUpdate(func(tx session.Tx) (err error) {
			head, err = replica.HeadOf(tx, feed)
			return err
		})
		u.Wake()
		u.Input(protocol.SubjectHead{Feed: feed, Attempt: s.Asked.Attempt})
		u.Input(protocol.Published{Feed: feed, Attempt: s.Sent.Attempt, Head: head, StreamSeq: uint64(head.Seq)})
		return head
	}
	stored := func(head protocol.Head) {
		u.Input(protocol.Received{Message: protocol.Receipts{Receipts: []protocol.Receipt{
			{Store: "core-1", Incarnation: "a", Feed: feed, Head: head}}}})
	}
	check("idle", 60, false)
	first, second := write("a"), write("b")
	check("late", 60, false)
	stored(first)
	check("late again", 20, false)
	stored(first)
	check("lacking", 10, false)
	check("stalled", 7, true)
	check("still stalled", 600, true)
	stored(second)
	u.Tick()
	answer := h.answer
	h.answer = nil
	answer(nil, nil)
	check("stored", 60, false)
}

// TestIngestPaused: an edge that cannot store a delivery names the cause for as long as it is the cause.
func TestIngestPaused(t *testing.T) {
	t.Parallel()
	other := syncfixture.NewHost(t, "edge-2")
	other.Open(syncfixture.Space, "a")
	m, err := protocol.DecodeMessage(other.Upload(1, 1))
	if err != nil {
		t.Fatal(err)
	}
	deliver := protocol.Received{Message: protocol.Deliver{Attachment: 1, N: 1,
		Frames: []protocol.Frame{m.(protocol.Upload).Frame}}}
	first := protocol.OriginHead{Origin: other.Origin(), Seq: 1}
	held := protocol.SpaceState{Space: syncfixture.Space, Feeds: []protocol.FeedState{{OriginHead: first}}}
	for name, end := range map[string]func(*syncfixture.Host, *Uplink){
		"it is taken":      func(s *syncfixture.Host, u *Uplink) { grant(s, u, held); u.Input(deliver) },
		"nothing is to do": func(s *syncfixture.Host, u *Uplink) { grant(s, u) },
		"the link is lost": func(_ *syncfixture.Host, u *Uplink) { u.Input(protocol.LinkDown{}) },
		"nobody answers":   func(s *syncfixture.Host, u *Uplink) { s.Pass(time.Minute); u.Wake() },
	} {
		s := syncfixture.NewHost(t, "edge-1")
		u := startUplink(s, Config{})
		u.Input(protocol.LinkUp{Core: "core-1"})
		s.Failing = errors.New("disk full")
		for i := range 3 {
			grant(s, u, held)
			_, before := s.Modes[IngestPaused]
			if u.Input(deliver); before != (i > 0) || !strings.HasSuffix(s.Modes[IngestPaused], "disk full") {
				t.Fatalf("delivery %d: modes %v, paused before: %v", i, s.Modes, before)
			}
			u.Input(protocol.Room{}) // it attaches without a pause
		}
		s.Failing = nil
		if end(s, u); len(s.Modes) > 0 {
			t.Errorf("%s: modes %v, want none", name, s.Modes)
		}
	}
}

// TestHistoryNeeded: the mode is in force until every feed that was stuck has gone on, or the edge has attached again.
func TestHistoryNeeded(t *testing.T) {
	t.Parallel()
	a, b := protocol.Feed{Space: "a", Origin: "edge-1~a"}, protocol.Feed{Space: "b", Origin: "edge-1~a"}
	o := &operator{}
	u := alerts{host: o}
	for i, step := range []struct {
		in   protocol.EdgeInput
		out  protocol.EdgeOutput
		want string // in what the operator is told; empty: nothing is
	}{
		{protocol.PublishFailed{Feed: a, Kind: protocol.Unreadable}, protocol.EdgeOutput{}, ""},
		{protocol.PublishFailed{Feed: a, Kind: protocol.LeftOut}, protocol.EdgeOutput{}, "space a "},
		{protocol.PublishFailed{Feed: a, Kind: protocol.LeftOut}, protocol.EdgeOutput{}, ""},
		{protocol.PublishFailed{Feed: b, Kind: protocol.LeftOut}, protocol.EdgeOutput{}, "1 more"},
		{protocol.Published{Feed: a}, protocol.EdgeOutput{}, "space b "},
		{protocol.Published{Feed: b}, protocol.EdgeOutput{}, "is over"},
		{protocol.PublishFailed{Feed: a, Kind: protocol.LeftOut}, protocol.EdgeOutput{}, "space a "},
		{protocol.Wake{}, protocol.EdgeOutput{Facts: []protocol.Fact{protocol.AttachGranted{}}}, "is over"},
		{protocol.PublishFailed{Feed: a, Kind: protocol.LeftOut}, protocol.EdgeOutput{}, "space a "},
		{protocol.Wake{}, protocol.EdgeOutput{Released: []protocol.FeedSeq{{Feed: a, Seq: 1}}}, "is over"},
	} {
		o.told = nil
		u.noteStuck(step.in, &step.out)
		if got := strings.Join(o.told, "\n"); !strings.Contains(got, step.want) || (got == "") != (step.want == "") {
			t.Errorf("step %d: told %q, want %q", i, got, step.want)
		}
	}
}

// The mode feeds_near_limit comes before the core refuses a list, and lasts until a whole list was shorter.
func TestLongListIsTold(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	a, open := alerts{host: s}, protocol.Unanswered{From: "m"}
	for _, c := range []struct {
		part protocol.PartAnswered
		told bool
	}{
		{protocol.PartAnswered{N: 1535, Unanswered: open}, false},
		{protocol.PartAnswered{N: 1536, Unanswered: open}, true},
		{protocol.PartAnswered{N: 2, Unanswered: open}, true},
		{protocol.PartAnswered{N: 3}, false},
	} {
		a.partAnswered(c.part)
		if _, told := s.Modes["feeds_near_limit"]; told != c.told {
			t.Errorf("after %+v the modes are %v", c.part, s.Modes)
		}
	}
}
