package core

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// TestCoreLearnsFromEdges: a core node comes back with nothing but the keys that it had on its first day.
func TestCoreLearnsFromEdges(t *testing.T) {
	t.Parallel()
	ctx, addr := t.Context(), porttest.Address(t)
	data, restored := filepath.Join(t.TempDir(), "core"), filepath.Join(t.TempDir(), "core")
	if _, err := credentials.Found(data, "acme", "core-1", credentials.Settings{ClusterName: "acme", Plain: true}); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(restored, os.DirFS(data)); err != nil {
		t.Fatal(err)
	}
	f, stop := startCore(t, data, addr)
	administer := func(ask trust.AdminAsk) {
		t.Helper()
		if _, err := link.Administer(ctx, f.data, ask); err != nil {
			t.Fatal(err)
		}
	}
	refused := func(own *credentials.Set) bool {
		nc, err := dial(addr, own.ToCore())
		nc.Close()
		return err != nil
	}
	honest, own := f.join(t, "till-1")
	_, stolen := f.join(t, "till-2")
	_, retired := f.join(t, "till-3")
	_, away := f.join(t, "till-4")
	_, stopEdge := startEdge(t, honest, "till-1")
	edgeKnows := func(what string, is func(*trust.Ledger) bool) {
		t.Helper()
		await(t, "the edge knows "+what, func() (yes bool) {
			records, err := own.OpenRecords(honest, func(error) {}) // the edge may be writing the last line
			if err != nil {
				t.Fatal(err)
			}
			records.Read(func(b *trust.Ledger) { yes = is(b) })
			return yes
		})
	}
	administer(trust.AdminAsk{Grant: &trust.Granting{Node: "till-1", Spaces: []trust.Grant{{Space: "store-43"}}}})
	administer(trust.AdminAsk{Revoke: "till-2"})
	administer(trust.AdminAsk{Retire: "till-3"})
	administer(trust.AdminAsk{Secure: true})
	if err := f.ledger.ShareRevocation(ctx, token.Revocation{ID: "t-1"}); err != nil {
		t.Fatal(err)
	}
	everything := func(b *trust.Ledger) bool {
		return b.Revoked() == 1 && b.Retired(retired.Chain[0]) && b.Has(trust.SecuredRecord) && len(b.RevokedTokens()) == 1
	}
	edgeKnows("everything", everything)
	await(t, "the edge has its new space", func() bool { now, err := credentials.Load(honest); return err == nil && now.Who.Reads("store-43") })
	stop()

	f, _ = startCore(t, restored, addr)
	await(t, "the core knows everything again", func() (yes bool) {
		f.ledger.Read(func(b *trust.Ledger) { yes = everything(b) })
		return yes
	})
	if !refused(stolen) {
		t.Error("the revoked edge is let in")
	}
	if n := f.nodeNamed(t, "till-2", trust.AdminAsk{}); n == nil || n.State != "revoked" {
		t.Errorf("the revoked edge is listed as %+v", n)
	}
	if n := f.nodeNamed(t, "till-1", trust.AdminAsk{}); n == nil || n.Spaces != "customers-eu:read,store-42,store-43:read" {
		t.Errorf("the edge that came back is listed as %+v", n)
	}
	if _, err := link.Administer(ctx, f.data, trust.AdminAsk{Revoke: "till-4"}); err == nil {
		t.Error("a name without a record is revoked unasked")
	}
	administer(trust.AdminAsk{Revoke: "till-4", Unknown: true})
	if !refused(away) {
		t.Error("the edge that was revoked by its name is let in")
	}
	edgeKnows("what the restored core has revoked", func(b *trust.Ledger) bool { return b.InForce(away.Who, away.Chain[0]) != nil })
	stopEdge()
	administer(trust.AdminAsk{Revoke: "till-1"})
	if !refused(own) {
		t.Error("the edge is let in with the certificate that it had before the grant")
	}
}
