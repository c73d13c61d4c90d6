package core

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
)

// A node that ran once before its cluster was founded must not be open when it later listens beyond loopback.
func TestPlainNodesBeyondLoopbackNeedInsecure(t *testing.T) {
	t.Parallel()
	cfg := DefaultConfig()
	cfg.Data = t.TempDir()
	if _, err := credentials.Found(cfg.Data, "acme", cfg.Node, credentials.Settings{Plain: true}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []struct {
		nats            string
		insecure, plain bool
	}{{"127.0.0.1:7201", false, true}, {"0.0.0.0:7201", false, false}, {"0.0.0.0:7201", true, true}} {
		cfg.NATS, cfg.Insecure = want.nats, want.insecure
		c := &Core{cfg: cfg}
		if err := c.identify(); err != nil {
			t.Fatal(err)
		}
		if c.own.Settings.Plain != want.plain {
			t.Errorf("plain is %v, want %+v", c.own.Settings.Plain, want)
		}
	}
}
