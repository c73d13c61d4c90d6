package bus

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/causeway-sync/causeway/internal/sync/liveness"
)

type noWatcher struct{}

func (noWatcher) Elected(context.Context, int) {}
func (noWatcher) Reach(context.Context, bool)  {}
func (noWatcher) Split([]liveness.Pair)        {}

// runWatched starts a bus with its watch, as a core node does.
func runWatched(t *testing.T, cfg Config) (b *Bus, stop func()) {
	t.Helper()
	b, err := startBus(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	stopBus := runStarted(t, b)
	ctx, cancel := context.WithCancel(t.Context())
	var watching sync.WaitGroup
	watching.Go(func() {
		if err := b.Watch(ctx, noWatcher{}); ctx.Err() == nil {
			t.Errorf("Watch = %v", err)
		}
	})
	stop = func() {
		cancel()
		watching.Wait()
		t.Logf("%s: Run = %v", cfg.Name, stopBus())
	}
	t.Cleanup(stop)
	return b, stop
}

// All nodes stop, and the one that the others have as their only peer stays down.
func TestRestartWhileTheOnlyPeerIsDown(t *testing.T) {
	t.Parallel()
	addrs := freeAddresses(t, 3)
	var configs []Config
	var stops []func()
	for i, peers := range [][]string{addrs, addrs[:1], addrs[:1]} {
		c := testConfig(t.TempDir())
		c.Name, c.Replicas, c.ClusterListen, c.Peers = fmt.Sprintf("core-%d", i+1), 3, addrs[i], peers
		_, stop := runWatched(t, c)
		configs, stops = append(configs, c), append(stops, stop)
	}
	await(t, "core-2 knows core-3", func() bool {
		text, err := os.ReadFile(filepath.Join(configs[1].Dir, KnownNodesFile))
		return err == nil && strings.Contains(string(text), addrs[2])
	})
	for _, stop := range stops {
		stop()
	}
	if _, err := os.Stat(filepath.Join(configs[0].Dir, KnownNodesFile)); !os.IsNotExist(err) {
		t.Errorf("a node whose peers are complete keeps addresses: %v", err)
	}
	runWatched(t, configs[1])
	b, _ := runWatched(t, configs[2])
	await(t, "core-3 is connected to core-2", func() bool {
		list, err := b.srv.Routez(nil)
		return err == nil && slices.ContainsFunc(list.Routes, func(r *server.RouteInfo) bool { return r.RemoteName == "core-2" })
	})
}

func TestKnownNodes(t *testing.T) {
	t.Parallel()
	known := map[string]string{"b": "192.0.2.9:7301", "c": "192.0.2.3:7301"}
	b, d := &server.RouteInfo{RemoteName: "b", IP: "192.0.2.2"}, &server.RouteInfo{RemoteName: "d", IP: "192.0.2.4"}
	for _, c := range []struct {
		what, from, listens string
		routes              []*server.RouteInfo
		want                map[string]string
	}{
		{"its own answer", "a", "0.0.0.0", []*server.RouteInfo{b}, known},
		{"b has moved, and c is down", "b", "0.0.0.0", []*server.RouteInfo{b, b}, map[string]string{"b": "192.0.2.2:7301", "c": known["c"]}},
		{"b listens on one address", "b", "192.0.2.7", []*server.RouteInfo{b}, map[string]string{"b": "192.0.2.7:7301", "c": known["c"]}},
		{"d has replaced c", "d", "::", []*server.RouteInfo{b, d}, map[string]string{"b": known["b"], "d": "192.0.2.4:7301"}},
	} {
		of := &server.Varz{Name: c.from, Cluster: server.ClusterOptsVarz{Host: c.listens, Port: 7301}}
		if got := withAddress(known, of, c.routes, 3); !maps.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.what, got, c.want)
		}
	}
}
