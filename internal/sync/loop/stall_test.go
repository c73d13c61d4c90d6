package loop

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// TestCoreStalled: while the core's store says that it lacks what the stream took, an attached edge says so and
// asks its neighbour. Receipts that are only late, as over a thin link, raise no alarm.
func TestCoreStalled(t *testing.T) {
	t.Parallel()
	s, h := newStub(t, "edge-1"), &site{}
	u, feed := s.near(h), protocol.Feed{Space: space, Origin: s.Origin()}
	u.Input(protocol.LinkUp{Core: "core-1"})
	s.grant(u)
	check := func(when string, seconds int, want bool) {
		t.Helper()
		for range seconds {
			s.pass(time.Second)
			u.Tick()
		}
		_, said := s.modes["core_stalled"]
		if asks := h.answer != nil; said != want || asks != want {
			t.Fatalf("%s: degraded %v, asks %v; want both %v", when, said, asks, want)
		}
	}
	write := func(id string) (head protocol.Head) {
		s.write(space, id)
		s.update(func(tx session.Tx) (err error) {
			head, err = replica.HeadOf(tx, feed)
			return err
		})
		u.Wake()
		u.Input(protocol.SubjectHead{Feed: feed, Attempt: s.asked.Attempt})
		u.Input(protocol.Published{Feed: feed, Attempt: s.sent.Attempt, Head: head, StreamSeq: uint64(head.Seq)})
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
	other := newStub(t, "edge-2")
	other.write(space, "a")
	m, err := protocol.DecodeMessage(other.upload(1, 1))
	if err != nil {
		t.Fatal(err)
	}
	deliver := protocol.Received{Message: protocol.Deliver{Attachment: 1, N: 1,
		Frames: []protocol.Frame{m.(protocol.Upload).Frame}}}
	first := protocol.OriginHead{Origin: other.Origin(), Head: protocol.Head{Seq: 1}}
	held := protocol.SpaceState{Space: space, Feeds: []protocol.FeedState{{OriginHead: first}}}
	for name, end := range map[string]func(*stub, *Uplink){
		"it is taken":      func(s *stub, u *Uplink) { s.grant(u, held); u.Input(deliver) },
		"nothing is to do": func(s *stub, u *Uplink) { s.grant(u) },
		"the link is lost": func(_ *stub, u *Uplink) { u.Input(protocol.LinkDown{}) },
		"nobody answers":   func(s *stub, u *Uplink) { s.pass(time.Minute); u.Wake() },
	} {
		s := newStub(t, "edge-1")
		u := s.uplink(Config{})
		u.Input(protocol.LinkUp{Core: "core-1"})
		s.failing = errors.New("disk full")
		for i := range 3 {
			s.grant(u, held)
			_, before := s.modes[IngestPaused]
			if u.Input(deliver); before != (i > 0) || !strings.HasSuffix(s.modes[IngestPaused], "disk full") {
				t.Fatalf("delivery %d: modes %v, paused before: %v", i, s.modes, before)
			}
			u.Input(protocol.Room{}) // it attaches without a pause
		}
		s.failing = nil
		if end(s, u); len(s.modes) > 0 {
			t.Errorf("%s: modes %v, want none", name, s.modes)
		}
	}
}
