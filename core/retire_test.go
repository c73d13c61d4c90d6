package core

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// TestRetire: what was written at a node while the core was away comes first; then the node is out.
func TestRetire(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	coreData := filepath.Join(t.TempDir(), "core")
	if _, err := credentials.Found(coreData, "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	f, stop := startCore(t, coreData, porttest.Address(t)) // it starts again there
	addr := f.addr
	data, own := f.join(t, "till-7")
	stop()
	e, _ := startEdge(t, data, "till-7")
	at, err := client.New("http://" + e.Addr())
	if err != nil {
		t.Fatal(err)
	}
	at.Tries = 1
	s := at.Session("store-42", "s")
	if _, err := s.Open(ctx, client.Opening{}); err != nil {
		t.Fatal(err)
	}
	const said = 300
	for range said {
		if _, err := s.Append(ctx, client.Draft{Role: "user", Text: "hello"}); err != nil {
			t.Fatal(err)
		}
	}
	f, _ = startCore(t, coreData, addr)
	told, err := link.Administer(ctx, f.data, trust.AdminAsk{Retire: "till-7"})
	if err != nil || told.Known.By != 1 {
		t.Fatalf("retire: %+v, %v", told, err)
	}
	await(t, "the node is out", func() bool { return f.nodeNamed(t, "till-7", trust.AdminAsk{}).State == "revoked" })
	if nc, err := dial(f.addr, own.ToCore()); err == nil {
		nc.Close()
		t.Error("the node comes back")
	}
	atCore, err := client.New("http://" + f.Addr())
	if err != nil {
		t.Fatal(err)
	}
	if m, err := atCore.Session("store-42", "s").Tail(ctx, 2*said); err != nil || len(m) != said {
		t.Errorf("the core has %d of %d messages, %v", len(m), said, err)
	}
	_, err = s.Append(ctx, client.Draft{Role: "user", Text: "too late"})
	if p, ok := errors.AsType[*client.Problem](err); !ok || p.Code != "read_only" {
		t.Errorf("write at the retired node: %v", err)
	}
	if _, err := link.Administer(ctx, f.data, trust.AdminAsk{Retire: "core-1"}); err == nil || !strings.Contains(err.Error(), "this node") {
		t.Errorf("retire the core node: %v", err)
	}
}

// TestInviteBeforeTheDrain: an invitation takes a space from a retired edge only when the edge has sent its writes.
func TestInviteBeforeTheDrain(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	data, _ := f.join(t, "till-7")
	if _, err := link.Administer(t.Context(), f.data, trust.AdminAsk{Retire: "till-7"}); err != nil {
		t.Fatal(err)
	}
	fewer := trust.Invited{Node: "till-7", Role: peers.Edge, Uses: 1, Until: time.Now().Add(time.Hour), Spaces: tillSpaces[:1]}
	if _, err := link.Administer(t.Context(), f.data, trust.AdminAsk{Invite: &fewer}); err == nil || !strings.Contains(err.Error(), "writes to store-42") {
		t.Errorf("an invitation without the space: %v", err)
	}
	if _, err := link.Administer(t.Context(), f.data, trust.AdminAsk{Invite: &fewer, Force: true}); err != nil {
		t.Errorf("the same with force: %v", err)
	}
	f.invite(t, trust.Invited{Node: "till-7", Spaces: tillSpaces[1:]}) // it only reads the space that it loses
	startEdge(t, data, "till-7")
	await(t, "the node is out", func() bool { return f.nodeNamed(t, "till-7", trust.AdminAsk{}).State == "revoked" })
	f.invite(t, fewer)
}
