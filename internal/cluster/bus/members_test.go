package bus

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/refusal"
)

func TestMayRemove(t *testing.T) {
	up := func(name string) member { return member{name: name, online: true, current: true} }
	away := member{name: "core-3"}
	for _, c := range []struct {
		why     string
		members []member
		want    error
	}{
		{"another one has taken its place", []member{up("core-1"), up("core-2"), away, up("core-4")}, nil},
		{"nobody has taken its place", []member{up("core-1"), up("core-2"), away}, refusal.ErrUnsafeRemoval},
		{"it runs", []member{up("core-1"), up("core-2"), up("core-3"), up("core-4")}, refusal.ErrUnsafeRemoval},
		{"another one is away too", []member{up("core-1"), {name: "core-2"}, away, up("core-4")}, refusal.ErrUnsafeRemoval},
		{"the new one is behind", []member{up("core-1"), up("core-2"), away, {name: "core-4", online: true}}, refusal.ErrUnsafeRemoval},
		{"the leader never met it", []member{up("core-1"), up("core-2"), {name: "unknown", peer: peerID("core-3")}, up("core-4")}, nil},
		{"it is not there", []member{up("core-1"), up("core-2"), up("core-4")}, refusal.ErrNoNode},
	} {
		if got := mayRemove(c.members, "core-3", 3); !errors.Is(got, c.want) || (got == nil) != (c.want == nil) {
			t.Errorf("%s: mayRemove(core-3) = %v, want %v", c.why, got, c.want)
		}
	}
}

// A core node is gone for good: a new one is started beside the others, and takes
// over the copies of the streams.
func TestRemoveNode(t *testing.T) {
	t.Parallel()
	addrs := freeAddresses(t, 3)
	start := func(i int) (*Bus, func() error) {
		c := testConfig(t.TempDir())
		c.Name = fmt.Sprintf("core-%d", i+1)
		c.Replicas, c.ClusterListen, c.Peers = 3, addrs[i], []string{addrs[(i+1)%3]}
		b, err := startBus(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		return b, runStarted(t, b)
	}
	one, _ := start(0)
	_, _ = start(1)
	three, stop := start(2)
	waitReady(t, one)
	waitReady(t, three)
	if got, want := peerID("core-1"), one.srv.Node(); got != want {
		t.Fatalf("peerID(core-1) = %s, the server says %s", got, want)
	}
	keep(t, one, 1, 20)
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()
	if err := one.Remove(ctx, "core-3"); !errors.Is(err, refusal.ErrUnsafeRemoval) {
		t.Fatalf("Remove(core-3), which runs = %v, want %v", err, refusal.ErrUnsafeRemoval)
	}
	if err := stop(); err != nil {
		t.Fatal(err)
	}
	addrs = append(addrs, freeAddresses(t, 1)...) // not before: somebody else could have it by now
	four, _ := start(3)
	for {
		err := one.Remove(ctx, "core-3")
		if err == nil {
			break
		}
		t.Logf("not yet: %v", err)
		select {
		case <-ctx.Done():
			t.Fatalf("Remove(core-3) = %v to the end, want it done when core-4 is there", err)
		case <-time.After(500 * time.Millisecond): // the others notice after a while that it is gone
		}
	}
	waitReady(t, four)
	follow(t, four, Position{}).wait(t, 20)
	for !copied(ctx, one, "core-4") {
		select {
		case <-ctx.Done():
			t.Fatal("core-4 never got the copy of core-3")
		case <-time.After(100 * time.Millisecond):
		}
	}
	keep(t, four, 21, 30)
}

// copied reports whether all streams have a current copy at a node.
func copied(ctx context.Context, b *Bus, name string) bool {
	for p := range b.cfg.Partitions {
		s, err := b.js.Stream(ctx, StreamName(p))
		if err != nil || s.CachedInfo().Cluster == nil {
			return false
		}
		at := s.CachedInfo().Cluster
		found := at.Leader == name
		for _, r := range at.Replicas {
			found = found || r.Name == name && r.Current
		}
		if !found {
			return false
		}
	}
	return true
}

// Nobody but the node itself gets into the account that rules the cluster.
func TestSystemAccountIsClosed(t *testing.T) {
	t.Parallel()
	b, _ := runBus(t, testConfig(t.TempDir()))
	if nc, err := nats.Connect(b.ClientURL(), nats.Token(systemPrefix+"guess")); !errors.Is(err, nats.ErrAuthorization) {
		t.Errorf("Connect with a guessed token = %v, %v, want %v", nc, err, nats.ErrAuthorization)
	}
	nc, err := nats.Connect(b.ClientURL())
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	if m, err := nc.Request(server.JSApiRemoveServer, []byte(`{"peer":"core-1"}`), 100*time.Millisecond); err == nil {
		t.Errorf("a client may ask for the removal of a node: %s", m.Data)
	}
}
