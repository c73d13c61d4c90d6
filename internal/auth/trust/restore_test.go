package trust_test

import (
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

func (f founded) ledger(t testing.TB, records ...trust.Record) *trust.Ledger {
	t.Helper()
	l := trust.NewLedger(f.root.Certificate)
	addAll(t, l, records...)
	return l
}

func addAll(t testing.TB, l *trust.Ledger, records ...trust.Record) {
	t.Helper()
	for _, r := range records {
		if _, err := l.Add(r); err != nil {
			t.Fatal(err)
		}
	}
}

// shown is the record that a core node writes when an edge connects with a chain that has none.
func (f founded) shown(t testing.TB, chain []*x509.Certificate) trust.Record {
	t.Helper()
	name, body := f.ledger(t).Unrecorded(chain)
	return f.record(t, name, body)
}

func (f founded) revoke(t testing.TB, l *trust.Ledger, name string, now time.Time, unknown bool) {
	t.Helper()
	names, body, err := l.Revoke(name, now, unknown)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		addAll(t, l, f.record(t, name, body))
	}
}

// TestEdgeReturnsRecords: both sides have more records than fit into a message, and each lacks some of the other's.
func TestEdgeReturnsRecords(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	edge, core := acme.ledger(t), acme.ledger(t)
	const each = 600
	for i := range each {
		addAll(t, edge, acme.record(t, fmt.Sprintf("revoked.%de", i), trust.Revoked{}))
		addAll(t, core, acme.record(t, fmt.Sprintf("revoked.%dc", i), trust.Revoked{}))
	}
	if sent := exchange(t, edge, core).returned; sent != each || edge.Revoked() != 2*each || core.Revoked() != 2*each {
		t.Errorf("the edge sent %d records and has %d, the core has %d", sent, edge.Revoked(), core.Revoked())
	}
	sum := core.Sum()
	addAll(t, edge, acme.record(t, trust.SecuredRecord, struct{}{}))
	if sent := exchange(t, edge, core).returned; sent != 1 || !core.Has(trust.SecuredRecord) {
		t.Errorf("the edge sent %d records, want that the cluster is secured", sent)
	}
	if told := core.News(1, trust.NewsAsk{Sum: sum}); len(told.Records) > 0 || told.Secured == nil {
		t.Errorf("an edge that lacks only the secured record gets %d records", len(told.Records))
	}
	if told := core.News(1, edge.Ask()); told.Wants || len(told.All()) > 0 {
		t.Errorf("both have the same, and the core says %+v", told)
	}
}

func TestReturnedRefuses(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	stolen := founded{root: acme.root, issuer: acme.newIssuer(t, "core-2")}
	first := acme.record(t, "revoked."+trust.DismissalID(stolen.issuer.Certificate), trust.Revoked{Node: "core-2"})
	l := acme.ledger(t, first)
	renamed := acme.record(t, "revoked.x", trust.Revoked{})
	renamed.Name = "revoked.y"
	chain := acme.chain(t, day, till("acme"))
	for name, r := range map[string]trust.Record{
		"of another cluster":     found(t, "acme").record(t, "revoked.x", trust.Revoked{}),
		"under another name":     renamed,
		"of a revoked core node": stolen.record(t, "revoked.x", trust.Revoked{}),
		"of an invitation":       acme.record(t, "invitation.x", trust.Invited{}),
		"of a join":              acme.record(t, "use.x.0", trust.Joined{Node: chain[0].Raw, Turn: 9}),
		"of a shown certificate": acme.shown(t, chain),
		"without a signature":    {Name: trust.SecuredRecord},
	} {
		if good, err := l.Returned([]trust.Record{r}); len(good) > 0 || !errors.Is(err, trust.ErrRecord) {
			t.Errorf("a record %s: %d taken, %v", name, len(good), err)
		}
	}
	mixed := []trust.Record{acme.record(t, first.Name, "other content"), stolen.record(t, "revoked.a", trust.Revoked{}),
		acme.record(t, "revoked.b", trust.Revoked{})}
	if good, _ := l.Returned(mixed); len(good) != 1 || good[0].Name != "revoked.b" {
		t.Errorf("got %d records, want only the new one of the core node that is in force", len(good))
	}
}

// TestLatestKeyCounts: of three keys of one edge, one has a record and two are only shown. The latest one counts, whichever that is.
func TestLatestKeyCounts(t *testing.T) {
	t.Parallel()
	acme, who := found(t, "acme"), till("acme")
	var keys [][]*x509.Certificate
	for i := range 3 {
		keys = append(keys, acme.chain(t, day.Add(time.Duration(i)*time.Hour), who))
	}
	random := mathrand.New(mathrand.NewPCG(1, 2))
	for round := range 18 {
		records := []trust.Record{acme.record(t, "use.a.0", trust.Joined{Node: keys[round%3][0].Raw, Turn: 1})}
		for _, chain := range keys {
			records = append(records, acme.shown(t, chain))
		}
		random.Shuffle(len(records), func(i, j int) { records[i], records[j] = records[j], records[i] })
		l := acme.ledger(t, records...)
		for i, chain := range keys {
			if err := l.Shown(who, chain, true); (err == nil) != (i == 2) || l.Out(trust.DismissalID(chain[0])) == (i == 2) {
				t.Fatalf("key %d has the record; key %d: %v", round%3, i, err)
			}
		}
		// The next key counts, although the clock is a year behind.
		next := acme.chain(t, l.NotBefore(who.Name, day.AddDate(-1, 0, 0)), who)
		addAll(t, l, acme.record(t, "use.b.0", trust.Joined{Node: next[0].Raw, Turn: l.Turn(who.Name)}))
		if l.Shown(who, next, true) != nil || l.Shown(who, keys[2], true) == nil {
			t.Fatal("the key that joined after the restore does not replace the others")
		}
	}
}

// TestRevokeReachesLostCertificates: a revocation also takes out the certificates of which the core has no record.
func TestRevokeReachesLostCertificates(t *testing.T) {
	t.Parallel()
	acme, who := found(t, "acme"), till("acme")
	old, lost := acme.chain(t, day, who), acme.chain(t, day.Add(time.Hour), who)
	joined := acme.record(t, "use.a.0", trust.Joined{Node: old[0].Raw, Turn: 1})
	revokedEarlier := acme.ledger(t, joined)
	acme.revoke(t, revokedEarlier, who.Name, day.Add(time.Minute), false)
	if _, _, err := acme.ledger(t).Revoke(who.Name, day, false); !errors.Is(err, trust.ErrUnknownNode) {
		t.Errorf("a name without a record: %v", err)
	}
	now := day.Add(2 * time.Hour)
	for name, l := range map[string]*trust.Ledger{
		"no record": acme.ledger(t), "a record of its old key": acme.ledger(t, joined), "a revoked old key": revokedEarlier,
	} {
		if err := l.Shown(who, lost, true); err != nil {
			t.Errorf("%s, before the revocation: %v", name, err)
		}
		acme.revoke(t, l, who.Name, now, name == "no record")
		neighbour := acme.ledger(t)
		exchange(t, neighbour, l)
		if l.Shown(who, lost, true) == nil || neighbour.Shown(who, lost, false) == nil || l.Revoked() != 1 {
			t.Errorf("%s: the lost certificate is in force, or %d revocations are counted", name, l.Revoked())
		}
		again := acme.chain(t, l.NotBefore(who.Name, now), who)
		if err := errors.Join(l.Shown(who, again, true), neighbour.Shown(who, again, false)); err != nil {
			t.Errorf("%s, invited again: %v", name, err)
		}
	}
	l := acme.ledger(t, joined)
	names, body, err := l.Retire(who.Name, now)
	if err != nil {
		t.Fatal(err)
	}
	addAll(t, l, acme.record(t, names[0], body))
	if !l.Retired(lost[0]) {
		t.Error("the lost certificate is not retired")
	}
}

// TestLostGrant: an edge keeps the space that it got after the backup, also when the restored core has granted another one.
func TestLostGrant(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	with := func(spaces ...string) trust.Identity {
		who := trust.Identity{Cluster: "acme", Role: peers.Edge, Name: "till-7"}
		for _, s := range spaces {
			who.Spaces = append(who.Spaces, trust.Grant{Space: s, Write: true})
		}
		return who
	}
	first := acme.chain(t, day, with("a"))
	certify := func(who trust.Identity) []*x509.Certificate {
		c, err := trust.NewNode(rand.Reader, day, acme.issuer, who, first[0].PublicKey)
		if err != nil {
			t.Fatal(err)
		}
		return []*x509.Certificate{c, first[1]}
	}
	lost := certify(with("a", "b"))
	l := acme.ledger(t, acme.record(t, "use.a.0", trust.Joined{Node: first[0].Raw, Turn: 1}), acme.shown(t, lost))
	if got := l.Nodes()[0].Spaces; !slices.Equal(got, with("a", "b").Spaces) {
		t.Errorf("the edge is listed with %v", got)
	}
	addAll(t, l, acme.record(t, "grant.till-7.2", trust.Joined{Node: certify(with("a", "c"))[0].Raw, Turn: 2}))
	if newest, _ := l.Newest(with("a", "b"), lost[0]); newest != nil {
		t.Error("the edge is sent a certificate that lacks one of its spaces")
	}
	who, record, _, err := l.Grant(trust.Granting{Node: "till-7", Spaces: with("c").Spaces})
	if err != nil || record != "grant.till-7.3" || !slices.Equal(who.Spaces, with("a", "b", "c").Spaces) {
		t.Errorf("the repeated grant gives %v in %q, %v", who.Spaces, record, err)
	}
}

// TestShownByRevokedCore: a certificate that was only shown may have been made with stolen keys. When its core node is revoked, it
// stops counting until an administrator approves the key.
func TestShownByRevokedCore(t *testing.T) {
	t.Parallel()
	acme, who := found(t, "acme"), till("acme")
	lost := founded{root: acme.root, issuer: acme.newIssuer(t, "core-2")}
	replaced, shown := acme.chain(t, day, who), lost.chain(t, day.Add(time.Hour), who)
	l := acme.ledger(t, acme.record(t, "use.a.0", trust.Joined{Node: replaced[0].Raw, Turn: 1}), acme.shown(t, shown),
		acme.record(t, "revoked."+trust.DismissalID(lost.issuer.Certificate), trust.Revoked{Node: "core-2"}))
	if l.Shown(who, shown, true) == nil || l.Out(trust.DismissalID(shown[0])) || !l.Nodes()[0].Waiting {
		t.Error("want that the edge is refused, is not dismissed, and is listed as waiting")
	}
	if l.Shown(who, replaced, true) == nil {
		t.Error("the key that was replaced counts again")
	}
	if record, _ := l.Unrecorded(lost.chain(t, day, who)); record != "" {
		t.Errorf("a further certificate gets the record %s", record)
	}
	if _, _, _, err := l.Grant(trust.Granting{Node: who.Name, Key: trust.KeyID(replaced[0])}); !errors.Is(err, trust.ErrWaiting) {
		t.Errorf("approval of another key: %v", err)
	}
	rights, record, have, err := l.Grant(trust.Granting{Node: who.Name, Key: trust.KeyID(shown[0])})
	if err != nil {
		t.Fatal(err)
	}
	made, err := trust.NewNode(rand.Reader, have.NotBefore, acme.issuer, rights, have.PublicKey)
	if err != nil {
		t.Fatal(err)
	}
	addAll(t, l, acme.record(t, record, trust.Joined{Node: made.Raw, Turn: l.Turn(who.Name)}))
	if newest, _ := l.Newest(who, shown[0]); l.Shown(who, shown, true) != nil || !slices.Equal(newest, made.Raw) {
		t.Error("after the approval the edge is refused, or does not get its new certificate")
	}
}

// TestRestoredCoreUsesATurnAgain: an edge that knows a core node's turn with the old address still gets the new address.
func TestRestoredCoreUsesATurnAgain(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	chain := acme.chain(t, day, trust.Identity{Cluster: "acme", Role: peers.Core, Name: "core-1"})
	at := func(addr string, turn int) trust.Coring {
		return trust.Coring{Issuer: chain[1].Raw, Node: chain[0].Raw, Cores: []string{addr}, Turn: turn}
	}
	record := func(c trust.Coring) trust.Record { return acme.record(t, trust.CoreRecord("core-1", c), c) }
	edge, core := acme.ledger(t, record(at("old:1", 2))), acme.ledger(t, record(at("new:1", 2)))
	exchange(t, edge, core)
	if core.Introduced("core-1", at("new:1", 0)) {
		t.Fatal("the core node does not see that its old address may count")
	}
	addAll(t, core, record(at("new:1", core.Turn("core-1"))))
	exchange(t, edge, core)
	if addrs, _ := edge.Cores(); !slices.Equal(addrs, []string{"new:1"}) || !core.Introduced("core-1", at("new:1", 0)) {
		t.Errorf("the edge has %v", addrs)
	}
}

// TestIntroductionOfUpgradedCore: a new region learns the address of a core node whose record has no hash in its name.
func TestIntroductionOfUpgradedCore(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	chain := acme.chain(t, day, trust.Identity{Cluster: "acme", Role: peers.Core, Name: "core-1"})
	l := acme.ledger(t, acme.record(t, "core.core-1.1", trust.Coring{Issuer: chain[1].Raw, Node: chain[0].Raw, Cores: []string{"old:1"}, Turn: 1}))
	if got := acme.ledger(t, l.Introduction("core-1")...).Addresses("main"); !slices.Equal(got, []string{"old:1"}) {
		t.Errorf("the new region has the addresses %q", got)
	}
}
