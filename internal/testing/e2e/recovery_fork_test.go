package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// snapshot has the first edge of a cluster play a process that was resumed from a snapshot of its memory. A test cannot
// copy a process. So the edge keeps running, and a twin gives the core what the edge "wrote after the snapshot".
type snapshot struct {
	t          *testing.T
	c          *e2etest.Cluster
	edge, twin *e2etest.Site
	origin     string // of the edge's process
}

// newSnapshot restarts the edge, to copy its directory and its keys for the twin.
func newSnapshot(t *testing.T, c *e2etest.Cluster) *snapshot {
	t.Helper()
	edge, twin, dir := c.Sites[0], c.AddSite("twin"), filepath.Join(c.Dir, "copy")
	twin.Run.End(t)
	edge.Run.End(t)
	e2etest.CopyTo(t, dir, edge.Dir)
	twin.Dir, twin.Config.Data, twin.Config.Node, twin.Config.API = dir, dir, edge.Name, porttest.Address(t)
	c.StartSite(edge)
	return &snapshot{t, c, edge, twin, e2etest.StatusOf(t, edge.URL).Origin}
}

// converge waits until the core and the two edges agree.
func (s *snapshot) converge() { s.c.Converge("default", s.urls()...) }

func (s *snapshot) urls() []string { return []string{s.c.CoreURL, s.edge.URL, s.c.Sites[1].URL} }

// resume cuts the edge off, and gives the core n more messages under the edge's origin, in an existing session.
func (s *snapshot) resume(id string, n int) {
	s.t.Helper()
	s.converge()
	s.edge.Cut(false)
	s.runTwin()
	st, err := store.Open(store.DefaultOptions(s.twin.Dir))
	if err != nil {
		s.t.Fatal(err)
	}
	err = st.Prepare(func(tx session.Tx) error {
		rep, err := replica.Open(tx, vclock.Origin(s.origin))
		for i := 0; i < n && err == nil; i++ {
			say := session.Append{Messages: []session.Draft{{Role: "user", Content: fmt.Appendf(nil, `"forgotten %d"`, i)}}}
			_, err = rep.Write(tx, replica.Now{Wall: uint64(time.Now().UnixMilli())}, session.Command{Space: "default", Session: id, Do: say})
		}
		return err
	})
	if err := errors.Join(err, st.Close()); err != nil {
		s.t.Fatal(err)
	}
	s.runTwin()
}

// runTwin runs the twin until it agrees with the core.
func (s *snapshot) runTwin() {
	s.c.StartSite(s.twin)
	s.c.Converge("default", s.c.CoreURL, s.twin.URL)
	s.twin.Run.End(s.t)
}

// heal mends the edge's link, and waits until the edge has left its origin and all agree.
func (s *snapshot) heal(meanwhile func()) {
	s.t.Helper()
	s.edge.Cut(true)
	meanwhile()
	s.converge()
	if st := e2etest.StatusOf(s.t, s.edge.URL); st.Origin == s.origin || !st.InMode("origin_renewed") {
		s.t.Errorf("origin %s, was %s, degraded %v; want a new origin and origin_renewed", st.Origin, s.origin, st.Degraded)
	}
}

// wantMessages checks the number of messages of a session at all nodes.
func (s *snapshot) wantMessages(id string, want int) {
	s.t.Helper()
	for _, node := range s.urls() {
		if got := len(e2etest.Messages(s.t, node, "default", id)); got != want {
			s.t.Errorf("%s has %d messages in session %s, want %d", node, got, id, want)
		}
	}
}

// After a snapshot of its memory the core holds more of the edge's feed, or other content. The edge takes a new origin and
// stores its ops again.
//
//test:system computes for five seconds or more
func TestMemorySnapshot(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name                  string
		before, after, behind int // messages before the snapshot, after it, and after it was brought back
	}{
		{"core holds more", 20, 20, 0},
		{"fork, core holds more", 20, 20, 7},
		{"fork, edge holds more", 20, 7, 20},
		{"fork at the first op", 0, 7, 9},
	} {
		e2etest.RunVirtual(t, c.name, func(t *testing.T) {
			testSnapshot(t, e2etest.NewCluster(t, 2), c.before, c.after, c.behind)
		})
	}
}

func testSnapshot(t *testing.T, c *e2etest.Cluster, before, after, behind int) {
	b, s, other := e2etest.NewBook(t), newSnapshot(t, c), c.Sites[1]
	b.Write(other.URL, "other", 1)
	e2etest.Call(t, "POST", other.URL+e2etest.Sessions, map[string]any{"id": "both"}, http.StatusCreated, nil)
	s.converge()
	if before > 0 {
		b.Write(s.edge.URL, "a", before)
	}
	s.resume("both", after)
	if behind > 0 {
		b.Write(s.edge.URL, "c", behind)
		b.Write(s.edge.URL, "other", behind)
	}
	for i := range behind {
		e2etest.Say(t, s.edge.URL, "both", "user", fmt.Sprint("resumed ", i))
	}
	s.heal(func() { b.Write(s.edge.URL, "other", 300) })
	b.Write(s.edge.URL, "d", 5)
	b.Write(other.URL, "other", 5)
	s.converge()
	b.CheckContents(s.urls()...)
	s.wantMessages("both", after+behind)
}

// The colliding writes are more than an ordinary transaction of the store can hold, and more than earlier releases healed.
func TestMemorySnapshotWithManyWrites(t *testing.T) {
	e2etest.Virtual(t, testMemorySnapshotWithManyWrites)
}

func testMemorySnapshotWithManyWrites(t *testing.T) {
	const batches, batch = 16, 250
	s := newSnapshot(t, e2etest.NewCluster(t, 2))
	e2etest.Call(t, "POST", s.edge.URL+e2etest.Sessions, map[string]any{"id": "long"}, http.StatusCreated, nil)
	s.resume("long", 3)
	messages := slices.Repeat([]any{map[string]any{"role": "user", "content": "offline"}}, batch)
	for range batches {
		e2etest.Call(t, "POST", s.edge.URL+e2etest.Sessions+"/long/messages", map[string]any{"messages": messages}, http.StatusCreated, nil)
	}
	s.heal(func() {})
	s.wantMessages("long", batches*batch+3)
}

// The stream cannot refuse a packed frame that forks. The stores do, and the edge makes its ops again.
//
//test:system computes for five seconds or more
func TestSnapshotWithPackedFrames(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(testing.TB, int) *e2etest.Cluster{"plain": e2etest.NewCluster, "founded": e2etest.NewFounded} {
		e2etest.RunVirtual(t, name, func(t *testing.T) {
			c := start(t, 0)
			c.Core.End(t)
			c.CoreConfig.PackFrames = true
			c.StartCore()
			c.AddSite("edge-1")
			c.AddSite("edge-2")
			testSnapshot(t, c, 20, 7, 9)
			var answer struct{ Durability string }
			e2etest.Call(t, "POST", c.Sites[0].URL+e2etest.Sessions+"/a/messages", map[string]any{"role": "user", "content": "firm"},
				http.StatusCreated, &answer, "Causeway-Durability", "core")
			if answer.Durability != "core" {
				t.Errorf("durability %q, want core", answer.Durability)
			}
			if packs := packsStored(t, c.CoreConfig.Data); packs == 0 {
				t.Error("the streams hold no pack")
			}
		})
	}
}

// packsStored counts how often the files below dir have the subject of a pack.
func packsStored(t *testing.T, dir string) (n int) {
	t.Helper()
	subject := []byte(protocol.PackedSubject(protocol.Partition("default", 4)))
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".blk" {
			return err
		}
		b, err := os.ReadFile(path)
		n += bytes.Count(b, subject)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}
