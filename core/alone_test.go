package core

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store"
)

// A core node that joined others, or ran with them, does not start as the only one.
func TestNotAlone(t *testing.T) {
	t.Parallel()
	founder, joined := &credentials.Set{}, &credentials.Set{Settings: credentials.Settings{Invitation: "1"}}
	cfg := DefaultConfig()
	cfg.Data = t.TempDir()
	refused := func(c Config, own *credentials.Set) bool {
		fault, ok := errors.AsType[*config.FieldError](c.alone(own))
		return ok && fault.Path == "nodes"
	}
	if refused(cfg, nil) || refused(cfg, founder) || !refused(cfg, joined) {
		t.Error("want that only the node that joined is refused")
	}
	if err := os.MkdirAll(filepath.Join(cfg.Data, "streams", "jetstream", "$SYS", "_js_", "_meta_"), 0o700); err != nil {
		t.Fatal(err)
	}
	if !refused(cfg, founder) {
		t.Error("a founder that ran with others starts alone")
	}
	cfg.Size = 3
	if refused(cfg, joined) {
		t.Error("one of three is refused")
	}
}

// The other core nodes say that one is away, until it is back.
func TestTellAway(t *testing.T) {
	t.Parallel()
	n, err := node.Open(node.Config{Name: "core-1", Role: node.Standalone{}, Cluster: "test", Store: store.CoreOptions(t.TempDir()),
		Log: slog.New(slog.DiscardHandler), Clock: clock.DefaultConfig()})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	}()
	c := &Core{node: n}
	for _, away := range []bool{true, false} {
		c.tellAway([]bus.StreamStatus{{Peers: []bus.PeerStatus{{Node: "core-2"}, {Node: "core-3", Offline: away}}}})
		st, err := n.Status(t.Context())
		told := slices.ContainsFunc(st.Degraded, func(d service.Degradation) bool {
			return d.Name == "core_node_away" && d.Detail == "core-3 cannot be reached"
		})
		if err != nil || told != away {
			t.Errorf("away %v: degraded %+v, %v", away, st.Degraded, err)
		}
	}
}
