package node_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// TestSessionStatus follows two sessions on their way to the core: what counts is
// what was written here, in this session.
func TestSessionStatus(t *testing.T) {
	t.Parallel()
	n, _ := openAs(t, "edge-1", t.TempDir(), node.Standalone{}) // an edge with a core counts the ops of others too
	other := open(t, "edge-2")
	say := func(n *node.Node, id, text string) {
		t.Helper()
		write(t, n, id, session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(text)}}})
	}
	write(t, other, "b", session.OpenSession{})
	if _, refused, err := n.Ingest(t.Context(), frames(t, other), nil); err != nil || refused[0] != nil {
		t.Fatal(err, refused)
	}
	write(t, n, "a", session.OpenSession{}) // 1
	say(n, "b", `"x"`)                      // 2
	say(n, "a", `"y"`)                      // 3
	say(n, "b", `"z"`)                      // 4
	feed := protocol.Feed{Space: "default", Origin: n.Origin()}
	check := func(when, id string, pending, backlog int) service.SessionStatus {
		t.Helper()
		s, err := n.SessionStatus(t.Context(), "default", id)
		if err != nil {
			t.Fatalf("%s: status of %s: %v", when, id, err)
		}
		if s.Pending != pending || s.Backlog != backlog || s.AtCore != (pending == 0) ||
			(s.Since == nil) != (len(s.Ops) == 0) {
			t.Errorf("%s: status of %s is %+v, want %d pending and %d in the backlog", when, id, s, pending, backlog)
		}
		return s
	}
	check("at first", "a", 2, 2)
	check("at first", "b", 2, 2)
	n.Acked(feed, 3)
	n.Released(protocol.FeedSeq{Feed: feed, Seq: 1})
	s := check("when 3 are acknowledged and 1 is released", "a", 0, 1)
	if len(s.Ops) != 1 || s.Ops[0].Type != "message" || s.Ops[0].Message == "" || s.Ops[0].Durability != service.Core {
		t.Errorf("ops = %+v, want the message, at the core", s.Ops)
	}
	check("when 3 are acknowledged and 1 is released", "b", 1, 2)
	whole, err := n.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if sp := whole.Spaces[0]; sp.Backlog != 3 || sp.BacklogSince == nil {
		t.Errorf("space = %+v, want a backlog of 3 since some time", sp)
	}
	write(t, n, "a", session.EraseSession{}) // 5
	check("after the erasure", "a", 1, 1)
	n.Acked(feed, 5)
	n.Released(protocol.FeedSeq{Feed: feed, Seq: 5})
	check("in the end", "a", 0, 0)
	check("in the end", "b", 0, 0)
	if _, err := n.SessionStatus(t.Context(), "default", "nobody"); err == nil {
		t.Error("status of an unknown session: no error")
	}
}
