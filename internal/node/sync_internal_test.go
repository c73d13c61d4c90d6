package node

import (
	"math"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
)

// attaches is a connection that keeps the attaches that are sent.
type attaches struct {
	Conn
	sent []protocol.Attach
}

func (c *attaches) Publish(_ string, data []byte) error {
	m, err := protocol.DecodeMessage(data)
	if a, ok := m.(protocol.Attach); ok {
		c.sent = append(c.sent, a)
	}
	return err
}

// TestRoomEndsThePause: an edge attaches as soon as its disk has room again, however long it meant to wait.
func TestRoomEndsThePause(t *testing.T) {
	t.Parallel()
	var free atomic.Uint64
	free.Store(math.MaxInt64)
	n := openOnDisk(t, admission.DefaultLimitsConfig(), func() (uint64, error) { return free.Load(), nil })
	mc, conn := protocol.DefaultEdgeConfig(), &attaches{}
	mc.Node, mc.Instance, mc.Cluster, mc.Origin, mc.AttachTimeout = "edge-1", "i1", "main", n.Origin(), time.Hour
	s, err := NewSync(n, conn, SyncConfig{Machine: mc})
	if err != nil {
		t.Fatal(err)
	}
	s.ctx = t.Context()
	s.call(func(u *uplink.Uplink) {
		if err := u.Start(); err != nil {
			t.Fatal(err)
		}
		u.Input(protocol.LinkUp{Core: "core-1"})
		u.Input(protocol.Received{Message: protocol.Refused{Request: conn.sent[0].Request,
			Code: protocol.CodeNotReady, RetryAfter: time.Hour}})
	})
	for _, step := range []struct {
		free     uint64
		attaches int
	}{{math.MaxInt64, 1}, {0, 1}, {math.MaxInt64, 2}} {
		free.Store(step.free)
		for n.store.Admits(store.Sync) != (step.free > 0) { // the store keeps its last look for a moment
			time.Sleep(time.Millisecond)
		}
		if s.call(s.tick); len(conn.sent) != step.attaches {
			t.Fatalf("%d bytes free: %d attaches, want %d", step.free, len(conn.sent), step.attaches)
		}
	}
}
