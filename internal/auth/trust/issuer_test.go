package trust_test

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// TestStolenIssuer: who has the keys of a revoked core node makes nobody a member with them. The
// edges that it let in before stay.
func TestStolenIssuer(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	stolen := founded{root: acme.root, issuer: acme.newIssuer(t, "core-2")}
	core := trust.Identity{Cluster: "acme", Role: peers.Core, Name: "core-2"}
	was, honest := stolen.chain(t, day, core), stolen.chain(t, day, till("acme"))
	l := trust.NewLedger(acme.root.Certificate)
	add := func(r trust.Record) {
		t.Helper()
		if _, err := l.Add(r); err != nil {
			t.Fatal(err)
		}
	}
	c := trust.Coring{Issuer: stolen.issuer.Certificate.Raw, Node: was[0].Raw, Cores: []string{"10.0.0.2:7201"}, Turn: 1}
	add(stolen.record(t, trust.CoreRecord("core-2", c), c))
	add(stolen.record(t, "use.a.0", trust.Joined{Node: honest[0].Raw, Turn: 1, At: day}))
	if err := l.Shown(core, was, true); err != nil || l.IssuerOut(stolen.issuer.Certificate) {
		t.Fatalf("before: %v", err)
	}
	out, err := l.Revocations("core-2")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range out {
		add(acme.record(t, name, trust.Revoked{Node: "core-2", At: day}))
	}
	if !l.IssuerOut(stolen.issuer.Certificate) || l.IssuerOut(acme.issuer.Certificate) {
		t.Error("the issuer of the revoked core node counts, or that of another does not")
	}
	other := trust.Identity{Cluster: "acme", Role: peers.Edge, Name: "till-9", Spaces: []trust.Grant{{Space: trust.Every, Write: true}}}
	again := acme.newIssuer(t, "core-2") // it was invited again
	for name, c := range map[string]struct {
		who  trust.Identity
		by   founded
		all  bool
		want error
	}{
		"new core node":                     {core, stolen, false, trust.ErrRevoked},
		"new edge":                          {other, stolen, true, trust.ErrRevoked},
		"new edge, where edges are unknown": {other, stolen, false, nil},
		"new edge by another core node":     {other, acme, true, nil},
		"core node that was invited again":  {core, founded{root: acme.root, issuer: again}, true, nil},
	} {
		if err := l.Shown(c.who, c.by.chain(t, day, c.who), c.all); !errors.Is(err, c.want) || c.want == nil && err != nil {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
	if err := l.Shown(till("acme"), honest, true); err != nil {
		t.Errorf("edge that joined before: %v", err)
	}
}
