package uplink

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// A node whose baseline is gone reads its heads again, and attaches with all of them.
func TestAttachWithoutTheBaseline(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	u := startUplink(s, Config{})
	for _, node := range []string{"edge-2", "edge-3"} {
		p := syncfixture.NewPeer(t, node)
		p.Talk(node, 1)
		s.Ingest([]*protocol.Frame{p.Frame(p.Feed(), 1, 9)}, func(_ []replica.Ingested, refused []error, err error) {
			if err := errors.Join(append(refused, err)...); err != nil {
				t.Fatal(err)
			}
		})
	}
	s.ChangedFeeds() // only the baseline speaks for these feeds
	u.Input(protocol.Idle{Space: syncfixture.Space, Baseline: session.CheckpointID{1}})
	u.Input(protocol.LinkUp{Core: "core-1"})
	if shown := s.Attach.Spaces; len(shown) != 1 || len(shown[0].Feeds) != 2 || shown[0].Checkpoint != (session.CheckpointID{}) {
		t.Errorf("the attach shows %+v, want both feeds of the store and no checkpoint", shown)
	}
}
