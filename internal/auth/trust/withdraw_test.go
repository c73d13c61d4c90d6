package trust_test

import (
	"crypto/rand"
	"crypto/x509"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// A grant cancels a withdrawal, and a restored core learns from the edge that a withdrawal has ended.
func TestWithdrawalCancelledOrRestored(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	who := trust.Identity{Cluster: "acme", Role: peers.Edge, Name: "till-7", Spaces: []trust.Grant{{Space: "a"}, {Space: "b", Write: true}}}
	first := acme.chain(t, day, who)
	certify := func(who trust.Identity) *x509.Certificate {
		c, err := trust.NewNode(rand.Reader, day, acme.issuer, who, first[0].PublicKey)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	for _, joined := range []trust.Record{acme.record(t, "use.a.0", trust.Joined{Node: first[0].Raw, Turn: 1}), acme.shown(t, first)} {
		l := acme.ledger(t, joined)
		r, err := l.Withdraw(trust.Withdrawing{Node: who.Name, Spaces: []string{"b"}})
		if err != nil {
			t.Fatal(err)
		}
		narrow := certify(r.Who)
		addAll(t, l, acme.record(t, r.Record, trust.Joined{Node: narrow.Raw, Turn: 2, Supersedes: r.Supersedes}))
		offered, _ := l.Narrower(who, first[0])
		out := l.GivenUp(who.Name, narrow)
		if !slices.Equal(offered, narrow.Raw) || !l.Rights(who, first[0]).Writes("b") || len(l.GivenUp(who.Name, first[0])) > 0 || len(out) != 1 {
			t.Fatalf("%s: the edge is not offered the certificate, or loses its right too early; to revoke: %q", joined.Name, out)
		}
		if l.Barred(who.Name, "b") || !slices.Equal(l.Writers("b"), []string{who.Name}) || l.Writers("a") != nil {
			t.Errorf("%s: the writers of b are %q before the edge has given it up", joined.Name, l.Writers("b"))
		}
		addAll(t, l, acme.record(t, "grant.till-7.3", trust.Joined{Node: certify(who).Raw, Turn: 3}))
		if offered, _ := l.Narrower(who, first[0]); offered != nil || len(l.Nodes()[0].Leaving) > 0 {
			t.Errorf("%s: the withdrawal goes on after a grant", joined.Name)
		}
		l = acme.ledger(t, joined, acme.shown(t, []*x509.Certificate{narrow, first[1]}), acme.record(t, out[0], trust.Revoked{Node: who.Name}))
		if n := l.Nodes()[0]; n.Revoked || n.Reads("b") || !l.Barred(who.Name, "b") || l.Writers("b") != nil {
			t.Errorf("%s: the restored core lists %v, revoked: %t", joined.Name, n.Spaces, n.Revoked)
		}
	}
}

func TestLastStatementCountsAndIsInTheBackup(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	l := acme.ledger(t)
	for _, d := range []trust.Deciding{{Space: "a", Turn: 9, Statement: []byte("9")}, {Space: "a", Turn: 8, Statement: []byte("8")}} {
		addAll(t, l, acme.record(t, d.Record(), d))
	}
	if restored := acme.ledger(t, l.ForBackup()...); string(restored.Stated("a")) != "9" || restored.Stated("b") != nil {
		t.Errorf("the restored core has the statements %q and %q, want 9 and none", restored.Stated("a"), restored.Stated("b"))
	}
}
