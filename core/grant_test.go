package core

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
)

func (f *founded) grant(t *testing.T, node, spaces string) {
	t.Helper()
	grants, err := trust.ParseGrants(spaces)
	if err != nil {
		t.Fatal(err)
	}
	told, err := link.Administer(t.Context(), f.data, trust.AdminAsk{Grant: &trust.Granting{Node: node, Spaces: grants}})
	if err != nil || told.Known != (trust.Known{By: 1, Of: 1}) {
		t.Fatalf("grant %s to %s: %+v, %v", spaces, node, told, err)
	}
}

// TestGrant: a node that is attached uses a new space without a restart, and one that was away
// when it is back. What was there before goes on.
func TestGrant(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	ctx := t.Context()
	atCore, err := client.New("http://" + f.Addr())
	if err != nil {
		t.Fatal(err)
	}
	data, _ := f.join(t, "till-7")
	e, stop := startEdge(t, data, "till-7")
	at, err := client.New("http://" + e.Addr())
	if err != nil {
		t.Fatal(err)
	}
	open := func(at *client.Client, space, id string) error {
		_, err := at.Session(space, id).Open(ctx, client.Opening{})
		return err
	}
	reaches := func(at *client.Client, space, id string) {
		t.Helper()
		await(t, "session "+id+" is there", func() bool { _, err := at.Session(space, id).Document(ctx); return err == nil })
	}
	if err := open(at, "store-43", "early"); err == nil {
		t.Fatal("the node writes into a space that it was not given")
	}
	if err := open(atCore, "store-43", "old"); err != nil {
		t.Fatal(err)
	}
	f.grant(t, "till-7", "store-43,customers-eu")
	await(t, "the node may write", func() bool { return open(at, "store-43", "new") == nil })
	reaches(atCore, "store-43", "new")
	reaches(at, "store-43", "old")
	if err := open(at, "customers-eu", "written"); err != nil {
		t.Errorf("a space that it could only read: %v", err)
	}
	reaches(atCore, "customers-eu", "written")
	if err := open(at, "store-42", "before"); err != nil {
		t.Errorf("a space that it had: %v", err)
	}
	reaches(atCore, "store-42", "before")
	stop()

	f.grant(t, "till-7", "store-44") // while it is away
	e, _ = startEdge(t, data, "till-7")
	if at, err = client.New("http://" + e.Addr()); err != nil {
		t.Fatal(err)
	}
	await(t, "the node may write what it got while it was away", func() bool { return open(at, "store-44", "away") == nil })
	reaches(atCore, "store-44", "away")
	own, err := credentials.Load(data)
	if err != nil || trust.FormatGrants(own.Who.Spaces) != "customers-eu,store-42,store-43,store-44" {
		t.Errorf("on the disk is %v, %v", own.Who.Spaces, err)
	}
	if _, err := link.Administer(ctx, f.data, trust.AdminAsk{Revoke: "till-7"}); err != nil {
		t.Fatal(err)
	}
	if nc, err := dial(f.addr, own.ToCore()); err == nil {
		nc.Close()
		t.Error("the node is revoked, and comes with its last certificate")
	}
}

// TestRenewRefuses: a node takes no certificate that is not its own.
func TestRenewRefuses(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	data, own := f.join(t, "till-7")
	_, other := f.join(t, "till-8")
	if err := own.Renew(data, other.Chain[0].Raw, other.Chain[1].Raw); !errors.Is(err, credentials.ErrOther) {
		t.Errorf("the certificate of another node: %v", err)
	}
	strange, err := credentials.Found(t.TempDir(), "acme", "core-1", credentials.Settings{})
	if err != nil {
		t.Fatal(err)
	}
	if err := own.Renew(data, strange.Chain[0].Raw, strange.Chain[1].Raw); !errors.Is(err, trust.ErrStranger) {
		t.Errorf("the certificate of another cluster: %v", err)
	}
}
