package core

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
	"github.com/causeway-sync/causeway/protocol/peers"
)

func tryInviteAt(ctx context.Context, data, name string, at ...string) (trust.AdminTold, error) {
	i := trust.Invited{Node: name, Role: peers.Edge, Uses: 1, Spaces: tillSpaces, Until: time.Now().Add(time.Hour)}
	return link.Administer(ctx, data, trust.AdminAsk{Invite: &i, At: at})
}

func (f *founded) inviteAt(t *testing.T, name string, at ...string) string {
	t.Helper()
	told, err := tryInviteAt(t.Context(), f.data, name, at...)
	if err != nil {
		t.Fatal(err)
	}
	return told.Invitations[0]
}

// wayTo is another address of the core node, which can be cut.
func (f *founded) wayTo(t *testing.T) *linkproxy.Proxy {
	t.Helper()
	p := linkproxy.New("127.0.0.1:0", f.addr, 1)
	if err := p.Listen(t.Context()); err != nil {
		t.Fatal(err)
	}
	p.Set(linkproxy.State{Up: true})
	nodetest.Run(t, p.Run)
	return p
}

// addCoreAt lets a second core node join, and stores the record in which it says that edges reach
// it at addr. The node does not run.
func (f *founded) addCoreAt(t *testing.T, addr string) {
	t.Helper()
	i := trust.Invited{Node: "core-2", Role: peers.Core, Uses: 1, Until: time.Now().Add(time.Hour)}
	told, err := link.Administer(t.Context(), f.data, trust.AdminAsk{Invite: &i, At: []string{f.addr}})
	if err != nil {
		t.Fatal(err)
	}
	own, err := link.Join(t.Context(), t.TempDir(), told.Invitations[0], "")
	if err != nil {
		t.Fatal(err)
	}
	me := trust.Coring{Issuer: own.Issuer.Certificate.Raw, Node: own.Chain[0].Raw, Cores: []string{addr}}
	f.ledger.Read(func(b *trust.Ledger) { me.Turn = b.Turn("core-2") })
	body, err := json.Marshal(me)
	if err != nil {
		t.Fatal(err)
	}
	record, err := trust.Sign(rand.Reader, own.Issuer, trust.CoreRecord("core-2", me), body)
	if err != nil {
		t.Fatal(err)
	}
	data, err := json.Marshal(record)
	if err != nil {
		t.Fatal(err)
	}
	await(t, "the trust stream takes the record", func() bool {
		_, err := f.bus.PutTrustRecord(t.Context(), record.Name, data)
		return err == nil
	})
}

// TestRunningEdgeUsesNewAddresses: it goes to an address that it heard of after its start, and
// back to that of its invitation.
func TestRunningEdgeUsesNewAddresses(t *testing.T) {
	t.Parallel()
	ctx, data, coreData := t.Context(), t.TempDir(), t.TempDir()
	if _, err := credentials.Found(coreData, "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	// Nothing listens at the address that this node tells of, so only the two ways lead to it.
	f, _ := startCore(t, coreData, porttest.Address(t), func(c *Config) { c.Advertise = "127.0.0.2" })
	first, later := f.wayTo(t), f.wayTo(t)
	if _, err := link.Join(ctx, data, f.inviteAt(t, "till-7", first.Addr()), ""); err != nil {
		t.Fatal(err)
	}
	e, _ := startEdge(t, data, "till-7")
	here, there := sessionAt(t, e.Addr()), sessionAt(t, f.Addr())
	if _, err := here.Open(ctx, client.Opening{}); err != nil {
		t.Fatal(err)
	}
	await(t, "the edge is attached", func() bool { _, err := there.Document(ctx); return err == nil })
	f.addCoreAt(t, later.Addr())
	await(t, "the edge has heard of the new address", func() bool {
		own, err := credentials.Load(data)
		if err != nil {
			t.Fatal(err)
		}
		records, err := own.OpenRecords(data, func(error) {}) // the last line may be half written
		if err != nil {
			t.Fatal(err)
		}
		var told []string
		records.Read(func(b *trust.Ledger) { told, _ = b.Cores() })
		return slices.Contains(told, later.Addr())
	})
	for i, way := range [][2]*linkproxy.Proxy{{first, later}, {later, first}} {
		way[0].Set(linkproxy.State{})
		way[1].Set(linkproxy.State{Up: true})
		if _, err := here.Append(ctx, client.Draft{Role: "user", Text: "hello"}); err != nil {
			t.Fatal(err)
		}
		await(t, "the message arrives by the other address", func() bool { m, err := there.Tail(ctx, 9); return err == nil && len(m) == i+1 })
	}
}

// TestJoinPassesOverCoreNodes: those that are down, that say nothing, and that have not heard of the invitation.
func TestJoinPassesOverCoreNodes(t *testing.T) {
	t.Parallel()
	data, twin := filepath.Join(t.TempDir(), "core"), filepath.Join(t.TempDir(), "twin")
	if _, err := credentials.Found(data, "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(twin, os.DirFS(data)); err != nil {
		t.Fatal(err)
	}
	f, _ := startCore(t, data, porttest.Address(t))
	unaware, _ := startCore(t, twin, porttest.Address(t))
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	line := f.inviteAt(t, "till-7", unaware.addr, porttest.Address(t), silent.Addr().String(), f.addr)
	if _, err := link.Join(t.Context(), t.TempDir(), line, ""); err != nil {
		t.Error(err)
	}
	if _, err := tryInviteAt(t.Context(), data, "till-8", "https://core.example"); err == nil {
		t.Error("an invitation with an address that no edge can dial")
	}
}
