package core

import (
	"bytes"
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// TestThreeWithIdentities founds a core of three as the documentation says: an edge joins at one
// of them, what it writes is at all, and who is revoked at one is out at all.
func TestThreeWithIdentities(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), t.TempDir()
	addrs := freeAddresses(t, 3)
	cores := make([]*founded, 3)
	start := func(i int) {
		cfg := DefaultConfig()
		cfg.Node = []string{"core-1", "core-2", "core-3"}[i]
		cfg.Data, cfg.API, cfg.NATS, cfg.Reserve = filepath.Join(dir, cfg.Node), "127.0.0.1:0", "127.0.0.1:0", 0
		cfg.Cluster, cfg.Peers = addrs[i], addrs
		c, err := Open(ctx, cfg, "test", nodetest.Log(t, cfg.Node))
		if err != nil {
			t.Fatal(err)
		}
		nodetest.Run(t, c.Run)
		cores[i] = &founded{Core: c, data: cfg.Data, addr: c.NATS()[len("nats://"):]}
	}
	if _, err := credentials.Found(filepath.Join(dir, "core-1"), "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	start(0)
	await(t, "the first core node can be administered", func() bool { _, err := credentials.AddressOf(cores[0].data); return err == nil })
	for i, name := range []string{"core-2", "core-3"} {
		line := cores[0].invite(t, trust.Invited{Node: name, Role: peers.Core, Uses: 1})
		if _, err := link.Join(ctx, filepath.Join(dir, name), line, ""); err != nil {
			t.Fatal(err)
		}
		start(i + 1)
	}
	for _, c := range cores {
		await(t, c.cfg.Node+" is ready", func() bool { return c.admits("") })
		await(t, c.cfg.Node+" can be administered", func() bool { _, err := credentials.AddressOf(c.data); return err == nil })
	}

	await(t, "an invitation leads to all core nodes, first to the one that made it", func() bool {
		i, err := trust.DecodeInvitation(cores[1].inviteAt(t, "till-6"))
		return err == nil && slices.Equal(i.Cores, []string{cores[1].addr, cores[0].addr, cores[2].addr})
	})
	data, till := cores[1].join(t, "till-7")
	if cores[2].backedUpLedger(t).Turn("till-7") <= 1 {
		t.Error("a backup lacks the edge that has just joined at another core node")
	}
	for _, c := range cores {
		await(t, c.cfg.Node+" awaits the first report of the edge", func() bool { return !c.reports.HeardSince("store-42", time.Time{}) })
		if !c.reports.HeardSince("store-43", time.Time{}) {
			t.Errorf("at %s the edge holds up a space that it may not write", c.cfg.Node)
		}
	}
	e, _ := startEdge(t, data, "till-7")
	at, err := client.New("http://" + e.Addr())
	if err != nil {
		t.Fatal(err)
	}
	said := at.Session("store-42", "s")
	if _, err := said.Open(ctx, client.Opening{}); err != nil {
		t.Fatal(err)
	}
	if _, err := said.Append(ctx, client.Draft{Role: "user", Text: "Is my parcel here?"}); err != nil {
		t.Fatal(err)
	}
	for _, c := range cores {
		here, err := client.New("http://" + c.Addr())
		if err != nil {
			t.Fatal(err)
		}
		await(t, c.cfg.Node+" has the message", func() bool {
			m, err := here.Session("store-42", "s").Tail(ctx, 9)
			return err == nil && len(m) == 1
		})
		await(t, c.cfg.Node+" has heard the edge", func() bool { return c.reports.HeardSince("store-42", time.Time{}) })
	}

	await(t, "core-3 knows the edge", func() bool {
		known := false
		cores[2].ledger.Read(func(b *trust.Ledger) { known = b.Turn("till-7") > 1 })
		return known
	})
	granting := trust.Granting{Node: "till-7", Spaces: []trust.Grant{{Space: "store-43", Write: true}}}
	if _, err := link.Administer(ctx, cores[2].data, trust.AdminAsk{Grant: &granting}); err != nil {
		t.Fatal(err)
	}
	await(t, "the edge uses what another core node gave it", func() bool {
		_, err := at.Session("store-43", "s").Open(ctx, client.Opening{})
		return err == nil
	})
	line, joining := cores[0].invite(t, trust.Invited{Node: "till-8", Spaces: tillSpaces, Approve: true}), t.TempDir()
	_, err = link.Join(ctx, joining, line, "")
	asked, ok := errors.AsType[*credentials.WaitingError](err)
	if !ok {
		t.Fatalf("join before the approval: %v", err)
	}
	await(t, "the key is approved at another core node", func() bool {
		_, err := link.Administer(ctx, cores[1].data, trust.AdminAsk{Approve: &trust.Approving{Node: "till-8", Key: asked.Key}})
		return err == nil
	})
	await(t, "the approved node joins", func() bool { _, err := link.Join(ctx, joining, line, ""); return err == nil })

	told, err := link.Administer(ctx, cores[2].data, trust.AdminAsk{Revoke: "till-7"})
	if err != nil || told.Known != (trust.Known{By: 3, Of: 3}) {
		t.Errorf("revoke: %+v, %v; want 3 of 3 core nodes to know", told.Known, err)
	}
	for _, c := range cores {
		if nc, err := dial(c.addr, till.ToCore()); err == nil {
			nc.Close()
			t.Errorf("%s lets the revoked node in", c.cfg.Node)
		}
	}

	told, err = link.Administer(ctx, cores[0].data, trust.AdminAsk{Revoke: "core-3"})
	if err != nil || told.Known.By == 0 {
		t.Errorf("revoke a core node: %+v, %v", told.Known, err)
	}
	for _, c := range cores[:2] {
		await(t, c.cfg.Node+" cuts the revoked core node", func() bool { return !c.connectedTo(t, "core-3") })
	}
	await(t, "the others go on", func() bool { return cores[0].connectedTo(t, "core-2") && cores[0].admits("") })
	if cores[0].connectedTo(t, "core-3") || cores[1].connectedTo(t, "core-3") {
		t.Error("the revoked core node is back")
	}
}

func (c *founded) connectedTo(t *testing.T, name string) bool {
	t.Helper()
	list, err := c.bus.Server().Routez(&server.RoutezOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return slices.ContainsFunc(list.Routes, func(r *server.RouteInfo) bool { return r.RemoteName == name })
}

// backedUpLedger makes a backup of the node, and returns the trust records in it.
func (c *founded) backedUpLedger(t *testing.T) *trust.Ledger {
	t.Helper()
	var saved bytes.Buffer
	if err := c.node.Backup(t.Context(), &saved, true); err != nil {
		t.Fatal(err)
	}
	dir, ledger := t.TempDir(), trust.NewLedger(c.own.Root)
	if _, _, err := backup.Restore(&saved, dir, false); err != nil {
		t.Fatal(err)
	}
	err := credentials.TakeRestored(dir, credentials.RestoredRecords, func(lines [][]byte) error {
		for _, line := range lines {
			var r trust.Record
			if err := json.Unmarshal(line, &r); err != nil {
				return err
			}
			if _, err := ledger.Add(r); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return ledger
}
