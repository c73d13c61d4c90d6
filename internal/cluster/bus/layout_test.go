package bus

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/cluster/streamfiles"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

func wantLayoutError(t *testing.T, what string, err error, key, rule string) {
	t.Helper()
	fault, ok := errors.AsType[*config.FieldError](err)
	if !ok || fault.Path != key || !strings.Contains(fault.Rule, rule) {
		t.Errorf("%s: got %v, want an error about %s with %q", what, err, key, rule)
	}
}

// wrongLayouts returns a configuration with another value, for each key of the layout.
func wrongLayouts(right Config) map[string]Config {
	nodes, partitions := right, right
	nodes.Replicas = 5
	partitions.Partitions++
	return map[string]Config{nodesKey: nodes, partitionsKey: partitions}
}

// checkNewNodesAreRefused starts nodes with other layouts beside a node of a running core of three.
func checkNewNodesAreRefused(t *testing.T, running Config) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 4*patience)
	defer cancel()
	fourth := running
	fourth.Name, fourth.Dir, fourth.ClusterListen = "core-4", t.TempDir(), porttest.Address(t)
	fourth.Peers = []string{running.ClusterListen}
	for key, wrong := range wrongLayouts(fourth) {
		b, err := startBus(ctx, wrong)
		if err == nil { // a busy peer has not answered in time
			err = b.Run(ctx)
		}
		wantLayoutError(t, "a new node", err, key, running.ClusterListen)
	}

	// This node hears of the core only when its server runs, as by gossip.
	fourth.Replicas, fourth.Peers = 5, nil
	b, err := startBus(ctx, fourth)
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(b.AddRoutes([]string{running.ClusterListen}), b.Run(ctx))
	wantLayoutError(t, "a new node that finds the core late", err, nodesKey, running.ClusterListen)
}

// checkRestartsAreRefused starts a stopped node of a core of three with other layouts.
func checkRestartsAreRefused(t *testing.T, stopped Config) {
	t.Helper()
	for key, wrong := range wrongLayouts(stopped) {
		_, err := startBus(t.Context(), wrong)
		wantLayoutError(t, "a restarted node", err, key, stopped.layout().Get(key)+", as in this node's streams")
	}
}

func TestAdmitsLayout(t *testing.T) {
	t.Parallel()
	cfg := testConfig(t.TempDir())
	cfg.Replicas = 5
	for _, c := range []struct {
		user                 string
		without, withStreams bool
	}{
		{"nodes=5&partitions=2", true, true},
		{"", true, true},
		{"nodes=3&partitions=2", false, false},
		{"nodes=5&partitions=4", false, false},
		{"ask=&nodes=5", true, true},
		{"ask=&nodes=3", true, false}, // a node without streams may itself be the wrong one
	} {
		for confirmed, want := range map[bool]bool{false: c.without, true: c.withStreams} {
			b := newBus(cfg)
			b.layoutConfirmed.Store(confirmed)
			if got := b.admitsLayout(c.user, &net.TCPAddr{}); got != want {
				t.Errorf("admitsLayout(%q) with streams: %v = %v, want %v", c.user, confirmed, got, want)
			}
		}
	}
}

func TestStoredSettingsAreRead(t *testing.T) {
	t.Parallel()
	for _, keys := range []*keyring.Ring{nil, ringOf(t, "a")} {
		settings, err := streamfiles.Stream(written(t, keys).Dir, StreamName(0), keys).Settings()
		if err != nil || settings.Replicas != 1 || settings.Metadata[metaPartitions] != "1" {
			t.Errorf("encrypted: %v: Settings = %+v, %v, want one copy and one partition", keys != nil, settings, err)
		}
	}
}
