package core

import (
	"context"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// A core node that is stopped while it waits for the others ends without an error.
func TestStopBeforeTheStreamsAreReady(t *testing.T) {
	t.Parallel()
	cfg := DefaultConfig()
	cfg.Data, cfg.API, cfg.NATS, cfg.Cluster = t.TempDir(), "127.0.0.1:0", "127.0.0.1:0", porttest.Address(t)
	cfg.Size, cfg.Peers = 3, []string{porttest.Address(t)}
	c, err := Open(t.Context(), cfg, "test", nodetest.Log(t, cfg.Node))
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	stop()
	if err := c.Run(ctx); err != nil {
		t.Error(err)
	}
}
