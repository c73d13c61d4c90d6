package node_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

func newest(t *testing.T, n *node.Node, limit int) map[string]bool {
	t.Helper()
	docs, _, err := n.Sessions(t.Context(), "default", service.ListQuery{Limit: limit})
	if err != nil {
		t.Error(err)
	}
	ids := map[string]bool{}
	for _, d := range docs {
		ids[d.ID] = true
	}
	return ids
}

func TestCrowdedListIsKeptInMemory(t *testing.T) {
	t.Parallel()
	n, other := open(t, "edge-1"), open(t, "edge-2")
	write(t, n, "first", session.OpenSession{})
	if newest(t, n, 1); n.KeepsRecent("default") {
		t.Error("the list of one session is kept")
	}
	var writers sync.WaitGroup
	for w := range 20 {
		writers.Go(func() {
			for i := range 30 { // of 600, one bucket has at least half
				write(t, n, fmt.Sprint("s", w, "-", i), session.OpenSession{})
			}
		})
	}
	writers.Wait()
	for i := 0; !n.KeepsRecent("default"); i++ {
		if newest(t, n, 1+i%2*300); i == 10_000 {
			t.Fatal("the list is not kept")
		}
	}
	write(t, n, "first", session.Move{To: "active"})
	if got := newest(t, n, 1); !got["first"] {
		t.Errorf("after a write the newest is %v", got)
	}
	write(t, other, "far", session.OpenSession{})
	if _, _, err := n.Ingest(t.Context(), frames(t, other), nil); err != nil {
		t.Fatal(err)
	}
	if got := newest(t, n, 1000); !got["far"] || len(got) != 602 {
		t.Errorf("%d sessions, that of another node among them: %t", len(got), got["far"])
	}
	for i := range node.RecentSpaces {
		n.FillRecent(t.Context(), fmt.Sprint("space-", i))
	}
	if n.KeepsRecent("default") || !n.KeepsRecent("space-0") {
		t.Error("the list that was used longest ago has not made room")
	}
}

// A write that was answered is in the next list, also while the front of the list is read again and again.
func TestListHasEveryWriteWhileItIsFilled(t *testing.T) {
	t.Parallel()
	n := open(t, "edge-1")
	var writers sync.WaitGroup
	for w := range 4 {
		writers.Go(func() {
			for i := range 30 {
				id := fmt.Sprint("s", w, "-", i)
				if write(t, n, id, session.OpenSession{}); !newest(t, n, 1000)[id] {
					t.Errorf("%s is not listed", id)
				}
				if w == 0 {
					n.FillRecent(t.Context(), "default")
				}
			}
		})
	}
	writers.Wait()
}
