package node_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/httpapi"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
)

// texts are the messages of a session, oldest first.
func texts(t *testing.T, n *node.Node, id string) (list []string) {
	t.Helper()
	msgs, _, err := n.Messages(t.Context(), "default", id, httpapi.MessageQuery{})
	if err != nil {
		t.Fatalf("messages of %s: %v", id, err)
	}
	for _, m := range msgs {
		list = append(list, string(m.Content))
	}
	return list
}

func say(content string) session.Append {
	return session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`"` + content + `"`)}}}
}

// await waits until something is so of a session at a node, which is looked at whenever the session changes.
func await(t *testing.T, n *node.Node, id, what string, is func() bool) {
	t.Helper()
	moved := make(chan struct{}, 1)
	stop := n.Follow("default", id, func() {
		select {
		case moved <- struct{}{}:
		default:
		}
	})
	defer stop()
	late := time.After(30 * time.Second)
	for !is() {
		select {
		case <-moved:
		case <-late:
			t.Fatalf("not within 30 s: %s", what)
		}
	}
}

// withSession is a core node that has a session of one message, and another session.
func withSession(t *testing.T) *node.Node {
	t.Helper()
	core := open(t, "core-1")
	write(t, core, "other", session.OpenSession{})
	write(t, core, "s", session.OpenSession{})
	write(t, core, "s", say("hello"))
	return core
}

// exchange has a node take what another one has written itself.
func exchange(t *testing.T, to, from *node.Node) {
	t.Helper()
	_, refused, err := to.Ingest(t.Context(), frames(t, from), nil)
	if err = errors.Join(append(refused, err)...); err != nil {
		t.Fatal(err)
	}
}

// bringAhead has somebody ask an edge for a session of a space that is on its way from the core.
func bringAhead(t *testing.T, edge, core *node.Node, id string) {
	t.Helper()
	edge.AskThrough(func(_ context.Context, _ string, data []byte) (answer []byte, err error) {
		core.AnswerSession(data, "reply", func(_ string, data []byte) error { answer = data; return nil })
		return answer, nil
	})
	of := protocol.Feed{Space: "default", Origin: core.Origin()}
	edge.Attached(protocol.AttachGranted{Core: "core-1", Behind: []protocol.FeedSeq{{Feed: of, Seq: 3}}})
	_, leave, err := edge.Visit(t.Context(), "default", id)
	if err != nil {
		t.Fatal(err)
	}
	leave()
	if !edge.IsAhead("default", id) {
		t.Fatalf("session %s is not at the edge", id)
	}
}

// A session that is erased at the core is not shown any longer at an edge where it is ahead of its space.
func TestErasedAhead(t *testing.T) {
	t.Parallel()
	core, edge := withSession(t), open(t, "edge-1")
	bringAhead(t, edge, core, "s")
	write(t, core, "s", session.EraseSession{})
	await(t, edge, "s", "the edge does not show it", func() bool {
		_, err := edge.Session(t.Context(), "default", "s")
		return errors.Is(err, session.ErrNoSession)
	})
}

// After a restart without a core an edge does not say that a session which somebody wrote to does not exist.
func TestAheadThenOffline(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	core := withSession(t)
	edge, stop := openAt(t, "edge-1", dir)
	bringAhead(t, edge, core, "s")
	write(t, edge, "s", say("from the edge"))
	stop()
	edge, _ = openAt(t, "edge-1", dir)
	if _, _, err := edge.Visit(t.Context(), "default", "s"); !errors.Is(err, refusal.ErrSessionAway) {
		t.Errorf("without a core the edge says %v, want that the session is away", err)
	}
	if _, _, err := edge.Visit(t.Context(), "default", "never"); err != nil {
		t.Errorf("a session that never was: %v, want that it can be asked for", err)
	}
	bringAhead(t, edge, core, "s")
	if got, want := texts(t, edge, "s"), []string{`"hello"`, `"from the edge"`}; !slices.Equal(got, want) {
		t.Errorf("the edge shows %s, want %s", got, want)
	}
}

// An edge that has nothing of a space yet shows a session that is asked for, takes writes to it,
// and learns what others write to it. When the space is here, nothing of that is missing or twice.
func TestSessionAheadOfItsSpace(t *testing.T) {
	t.Parallel()
	core, edge := withSession(t), open(t, "edge-1")
	bringAhead(t, edge, core, "s")
	if got := texts(t, edge, "s"); !slices.Equal(got, []string{`"hello"`}) || !edge.Behind("default") {
		t.Errorf("the edge shows %s, behind: %v; want hello, and that the rest of the space is on its way", got, edge.Behind("default"))
	}

	again := session.Command{Space: "default", Session: "s", Key: "k", Do: say("from the edge")}
	for range 2 {
		if _, err := edge.Write(t.Context(), again, httpapi.Local); err != nil {
			t.Fatal(err)
		}
	}
	both := []session.Command{
		{Space: "default", Session: "s", Do: say("in one")}, {Space: "default", Session: "new", Do: session.OpenSession{}},
		{Space: "default", Session: "s", Do: say("commit")},
	}
	if _, err := edge.WriteAll(t.Context(), both, httpapi.Local); err != nil {
		t.Fatal(err)
	}
	exchange(t, core, edge)
	want := []string{`"hello"`, `"from the edge"`, `"in one"`, `"commit"`}
	for _, n := range []*node.Node{edge, core} {
		if got := texts(t, n, "s"); !slices.Equal(got, want) {
			t.Errorf("%s shows %s, want %s", n.Name(), got, want)
		}
	}
	write(t, core, "s", say("later"))
	want = append(want, `"later"`)
	await(t, edge, "s", "the edge shows what was written at the core since", func() bool { return slices.Equal(texts(t, edge, "s"), want) })

	exchange(t, edge, core)
	await(t, edge, "s", "the store has the session", func() bool { return !edge.IsAhead("default", "s") })
	if got := texts(t, edge, "s"); !slices.Equal(got, want) || edge.Behind("default") {
		t.Errorf("in the end the edge shows %s, behind: %v; want %s, and nothing on its way", got, edge.Behind("default"), want)
	}
	if err := edge.View(func(r session.Reader) error {
		totals, err := replica.Count(r, "default")
		if totals.Waiting != 0 {
			t.Errorf("%d ops wait, want none", totals.Waiting)
		}
		return err
	}); err != nil {
		t.Error(err)
	}
}

// Nothing stands in the way of a core node that does not know the question, or does not answer.
func TestNoSessionAhead(t *testing.T) {
	t.Parallel()
	core, edge := open(t, "core-1"), open(t, "edge-1")
	write(t, core, "s", session.OpenSession{})
	asked := make(chan struct{}, 10)
	edge.AskThrough(func(context.Context, string, []byte) ([]byte, error) {
		asked <- struct{}{}
		return nil, errors.New("no responders")
	})
	of := protocol.Feed{Space: "default", Origin: core.Origin()}
	edge.Attached(protocol.AttachGranted{Core: "core-1", Behind: []protocol.FeedSeq{{Feed: of, Seq: 1}}})
	visit := func() {
		_, leave, err := edge.Visit(t.Context(), "default", "s")
		if err != nil {
			t.Fatal(err)
		}
		leave()
	}
	visit()
	visit()
	if _, err := edge.Session(t.Context(), "default", "s"); !errors.Is(err, session.ErrNoSession) || len(asked) != 1 {
		t.Errorf("the edge says %v after %d questions, want that there is no session, after one", err, len(asked))
	}
	write(t, edge, "s", session.OpenSession{})
	exchange(t, edge, core)
}
