package core

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

func openTill(t *testing.T, data string) (*edge.Edge, error) {
	cfg := edge.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API, cfg.Reserve = "till-7", data, "127.0.0.1:0", 0
	return edge.Open(t.Context(), cfg, "test", nodetest.Log(t, cfg.Node))
}

func namesIn(t *testing.T, dir string) (names []string) {
	found, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range found {
		names = append(names, e.Name())
	}
	return names
}

// An edge that knows of its revocation still hears a later order to erase. The device can then join again.
func TestRevokedEdgeErases(t *testing.T) {
	t.Parallel()
	ctx, f := t.Context(), startFounded(t)
	data, _ := f.join(t, "till-7")
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	erasure := func() string {
		told, err := link.Administer(ctx, f.data, trust.AdminAsk{})
		must(told, err)
		return told.Nodes[1].Erase
	}
	must(nil, os.WriteFile(filepath.Join(data, "notes.txt"), nil, 0o600))
	e, err := openTill(t, data)
	must(e, err)
	ended := make(chan error, 1)
	go func() { ended <- e.Run(ctx) }()
	c, err := client.New("http://" + e.Addr())
	must(c, err)
	s := c.Session("store-42", "s")
	must(s.Open(ctx, client.Opening{}))
	must(s.PutFile(ctx, strings.NewReader("photo")))
	must(link.Administer(ctx, f.data, trust.AdminAsk{Revoke: "till-7"}))
	await(t, "the edge refuses writes", func() bool {
		_, err := s.Append(ctx, client.Draft{Role: "user", Text: "hello"})
		return client.IsCode(err, "node_revoked")
	})

	must(link.Administer(ctx, f.data, trust.AdminAsk{Revoke: "till-7", Erase: true}))
	await(t, "the edge ends", func() bool { return len(ended) > 0 })
	if err, left := <-ended, namesIn(t, data); !errors.Is(err, inventory.ErrOrdered) || !slices.Equal(left, []string{"erased", "notes.txt"}) {
		t.Errorf("left are %q: %v", left, err)
	}
	if _, err := openTill(t, data); !errors.Is(err, inventory.ErrOrdered) || erasure() != trust.EraseDelivered {
		t.Fatalf("the order is %q; the next start: %v", erasure(), err)
	}

	must(nil, os.Remove(filepath.Join(data, inventory.OrderFile)))
	must(link.Join(ctx, data, f.invite(t, trust.Invited{Node: "till-7", Spaces: tillSpaces}), ""))
	if startEdge(t, data, "till-7"); erasure() != "" {
		t.Error("the order holds for the new key")
	}
}

// A start after a crash carries out a genuine order, and no other.
func TestKeptOrderToErase(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	data, till := f.join(t, "till-7")
	_, other := f.join(t, "till-8")
	_, stop := startEdge(t, data, "till-7")
	stop()
	own, err := credentials.Load(f.data)
	foreign, notFounded := credentials.Found(filepath.Join(t.TempDir(), "core"), "acme", "core-1", credentials.Settings{})
	if err := errors.Join(err, notFounded); err != nil {
		t.Fatal(err)
	}
	sign := func(by, of *credentials.Set, erase bool) trust.Record {
		r, err := trust.SignDismissal(rand.Reader, by.Issuer, trust.DismissalID(of.Certificate()), time.Now(), erase)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	start := func(order trust.Record) error {
		text, err := json.Marshal(order)
		if err := errors.Join(err, os.WriteFile(filepath.Join(data, inventory.OrderFile), text, 0o600)); err != nil {
			t.Fatal(err)
		}
		_, err = openTill(t, data)
		return err
	}
	genuine, changed, before := sign(own, till, true), sign(own, till, false), len(namesIn(t, data))
	changed.Body = genuine.Body
	for what, order := range map[string]trust.Record{
		"unsigned": {Name: genuine.Name, Body: genuine.Body}, "changed": changed, "only a revocation": sign(own, till, false),
		"for another edge": sign(own, other, true), "of another cluster": sign(foreign, till, true),
	} {
		if err := start(order); err == nil || len(namesIn(t, data)) != before+1 {
			t.Fatalf("%s: left are %q: %v", what, namesIn(t, data), err)
		}
	}
	if err := start(genuine); !errors.Is(err, inventory.ErrOrdered) || len(namesIn(t, data)) != 1 {
		t.Errorf("left are %q: %v", namesIn(t, data), err)
	}
}
