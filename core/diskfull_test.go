package core

import (
	"log/slog"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/service"
)

func hasMode(t *testing.T, c *Core, name string) bool {
	t.Helper()
	st, err := c.node.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return slices.ContainsFunc(st.Degraded, func(d service.Degradation) bool { return d.Name == name })
}

// On a full disk the store refuses frames, and the server turns its streams off. The node names the disk, and sends its
// edge away. It says no_quorum only when the others have none.
func TestFullDisk(t *testing.T) {
	t.Parallel()
	tr := startTrio(t, func(int) slog.Handler { return slog.DiscardHandler })
	at := -1
	await(t, "the edge is attached", func() bool { at = tr.attached(); return at >= 0 })
	full := tr.cores[at]
	full.ingests[0].noRoom.Store(true)
	await(t, "the edge has moved", func() bool { now := tr.attached(); return now >= 0 && now != at })
	full.bus.HandOver(t.Context()) // spares the test an election
	// The disk has room in truth, so the node would undo a mere ShutdownJetStream.
	if err := full.bus.Server().DisableJetStream(); err != nil {
		t.Fatal(err)
	}
	await(t, "the node names its disk alone", func() bool {
		return full.streamsAnswer(t.Context()) && hasMode(t, full, "disk_full") && !hasMode(t, full, "no_quorum")
	})
	if st, err := full.node.Status(t.Context()); err != nil || st.Core.Ready {
		t.Errorf("a full node is ready: %+v, %v", st.Core, err)
	}
	tr.stops[(at+1)%3]()
	tr.stops[(at+2)%3]()
	await(t, "the node misses the others", func() bool { return hasMode(t, full, "no_quorum") && hasMode(t, full, "disk_full") })
}
