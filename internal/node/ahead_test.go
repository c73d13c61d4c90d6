package node_test

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// texts are the messages of a session, oldest first.
func texts(t *testing.T, n *node.Node, id string) (list []string) {
	t.Helper()
	msgs, _, err := n.Messages(t.Context(), "default", id, service.MessageQuery{})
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

// slowCore is a link to a core node that lets an edge in and has ops for it, which never come.
type slowCore struct {
	ctx  context.Context
	sync *node.Sync
	has  vclock.Dot
}

var errNoStream = errors.New("there is no stream")

func (slowCore) PublishFrames(context.Context, string, [][]byte, string, uint64) (uint64, bool, error) {
	return 0, false, errNoStream
}

func (slowCore) SubjectHead(context.Context, string, string) (uint64, map[string][]string, []byte, error) {
	return 0, nil, nil, errNoStream
}

func (c *slowCore) Publish(_ string, data []byte) error {
	m, err := protocol.DecodeMessage(data)
	if ask, ok := m.(protocol.Attach); ok {
		feed := protocol.FeedState{Origin: c.has.Origin, Seq: c.has.Seq, Chain: protocol.Chain{1}}
		c.sync.Input(c.ctx, protocol.Received{Message: protocol.Attached{
			Request: ask.Request, Attachment: ask.Request, Store: "core-1", Incarnation: "i1", Stores: 1, StoresRequired: 1, Partitions: 1,
			Part: ask.Part, Quiet: protocol.MaxQuiet, Spaces: []protocol.SpaceState{{Space: "default", Feeds: []protocol.FeedState{feed}}},
		}})
	}
	return err
}

// newEdge runs an edge whose link to a slow core with so many ops comes up when link is called.
func newEdge(t *testing.T, core *node.Node, ops vclock.Seq, dir string) (edge *node.Node, link, stop func()) {
	t.Helper()
	edge, stopNode := openAt(t, "edge-1", dir)
	edge.AskThrough(func(_ context.Context, _ string, data []byte) (answer []byte, err error) {
		core.AnswerSession(data, "reply", func(_ string, data []byte) error { answer = data; return nil })
		return answer, nil
	})
	ctx, cancel := context.WithCancel(context.Background())
	conn, m := &slowCore{ctx: ctx, has: vclock.Dot{Origin: core.Origin(), Seq: ops}}, protocol.DefaultEdgeConfig()
	m.Node, m.Instance, m.Cluster, m.Origin, m.Everything, m.Quiet = "edge-1", "i1", "test", edge.Origin(), true, protocol.MaxQuiet
	var err error
	if conn.sync, err = node.NewSync(edge, conn, node.SyncConfig{
		Machine: m, Classify: func(error) protocol.FailureKind { return protocol.Unknown },
		Compression: func() protocol.Compression { return protocol.Plain },
	}); err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- conn.sync.Run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
		stopNode()
	})
	t.Cleanup(stop)
	return edge, func() { conn.sync.Input(ctx, protocol.LinkUp{Core: "core-1"}) }, stop
}

// withAhead gives a core node, and an edge at which its session is ahead of the space.
func withAhead(t *testing.T) (core, edge *node.Node) {
	t.Helper()
	core = withSession(t)
	edge, link, _ := newEdge(t, core, 3, t.TempDir())
	bringAhead(t, edge, link)
	return core, edge
}

// bringAhead links an edge, and has somebody ask it for the session "s" until that is there.
func bringAhead(t *testing.T, edge *node.Node, link func()) {
	t.Helper()
	link()
	for late := time.Now().Add(30 * time.Second); !edge.IsAhead("default", "s"); runtime.Gosched() {
		if _, leave, err := edge.Visit(t.Context(), "default", "s"); err == nil {
			leave()
		} else if !errors.Is(err, refusal.ErrSessionAway) {
			t.Fatal(err)
		}
		if time.Now().After(late) {
			t.Fatal("the session is not at the edge")
		}
	}
}

// A session that is erased at the core is not shown any longer at an edge where it is ahead of its space.
func TestErasedAhead(t *testing.T) {
	t.Parallel()
	core, edge := withAhead(t)
	write(t, core, "s", session.EraseSession{})
	await(t, edge, "s", "the edge does not show it", func() bool {
		_, err := edge.Session(t.Context(), "default", "s")
		return errors.Is(err, session.ErrNoSession)
	})
}

// An edge that has nothing of a space yet shows a session that is asked for, takes writes to it,
// and learns what others write to it. When the space is here, nothing of that is missing or twice.
func TestSessionAheadOfItsSpace(t *testing.T) {
	t.Parallel()
	core, edge := withAhead(t)
	if got := texts(t, edge, "s"); !slices.Equal(got, []string{`"hello"`}) || !edge.Behind("default") {
		t.Errorf("the edge shows %s, behind: %v; want hello, and that the rest of the space is on its way", got, edge.Behind("default"))
	}

	again := session.Command{Space: "default", Session: "s", Key: "k", Do: say("from the edge")}
	for range 2 {
		if _, err := edge.Write(t.Context(), again, service.Local); err != nil {
			t.Fatal(err)
		}
	}
	both := []session.Command{
		{Space: "default", Session: "s", Do: say("in one")}, {Space: "default", Session: "new", Do: session.OpenSession{}},
		{Space: "default", Session: "s", Do: say("commit")},
	}
	if _, err := edge.WriteAll(t.Context(), both, service.Local); err != nil {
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
