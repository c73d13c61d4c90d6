package trust_test

import (
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

func TestOut(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	first, second := acme.chain(t, day, till("acme"))[0], acme.chain(t, day, till("acme"))[0]
	l := trust.NewLedger(acme.root.Certificate)
	for _, step := range []struct {
		record        trust.Record
		first, second bool
	}{
		{acme.record(t, "use.a.0", trust.Joined{Node: first.Raw, Turn: 1, At: day}), false, false}, // the second is not known
		{acme.record(t, "use.b.0", trust.Joined{Node: second.Raw, Turn: 2, At: day}), true, false},
		{acme.record(t, "revoked."+trust.DismissalID(second), trust.Revoked{At: day}), true, true},
	} {
		if _, err := l.Add(step.record); err != nil {
			t.Fatal(err)
		}
		if a, b := l.Out(trust.DismissalID(first)), l.Out(trust.DismissalID(second)); a != step.first || b != step.second {
			t.Errorf("after %s the certificates are out: %v, %v; want %v, %v", step.record.Name, a, b, step.first, step.second)
		}
	}
}

// An order to erase follows a revocation, and counts until its signer is revoked.
func TestOrderToErase(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	edge, core := acme.chain(t, day, till("acme"))[0], acme.newIssuer(t, "core-2")
	l, id := trust.NewLedger(acme.root.Certificate), trust.DismissalID(edge)
	add := func(name string, body any, want string) {
		t.Helper()
		if _, err := l.Add(acme.record(t, name, body)); err != nil || l.Erasure(id) != want {
			t.Fatalf("after %s the order is %q, want %q; %v", name, l.Erasure(id), want, err)
		}
	}
	add("use.a.0", trust.Joined{Node: edge.Raw, Turn: 1}, "")
	add("use.b.0", trust.Joined{Node: core.Certificate.Raw, Turn: 1}, "")
	add("revoked."+id, trust.Revoked{At: day}, "")
	if _, _, err := l.RevokeAndErase("core-2", day, false); !errors.Is(err, trust.ErrInvalid) {
		t.Errorf("a core node: %v", err)
	}
	records, order, err := l.RevokeAndErase(l.NameOf(id), day, false)
	if err != nil {
		t.Fatal(err)
	}
	add(records[0], order, trust.EraseOrdered)
	add(trust.DeliveredRecord(id), trust.Revoked{}, trust.EraseDelivered)
	add("revoked."+trust.DismissalID(acme.issuer.Certificate), trust.Revoked{Node: "core-1"}, trust.EraseDelivered)
	if l.MustErase(id) || len(l.LapsedOrders()) > 0 {
		t.Errorf("a delivered order of a revoked signer: MustErase is %v, and %v have lapsed", l.MustErase(id), l.LapsedOrders())
	}
}

// An order that is not delivered is named before its signer is revoked, and afterwards until it is given again.
func TestOrderToEraseLapsesOpenly(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	edge, core := acme.chain(t, day, till("acme"))[0], acme.newIssuer(t, "core-2")
	l, id := trust.NewLedger(acme.root.Certificate), trust.DismissalID(edge)
	add := func(by founded, name string, body any) {
		t.Helper()
		if _, err := l.Add(by.record(t, name, body)); err != nil {
			t.Fatal(err)
		}
	}
	order := func(by founded, at time.Time) {
		t.Helper()
		records, body, err := l.RevokeAndErase(l.NameOf(id), at, false)
		if err != nil {
			t.Fatal(err)
		}
		add(by, records[0], body)
	}
	second := acme
	second.issuer = core
	add(acme, "use.a.0", trust.Joined{Node: edge.Raw, Turn: 1})
	add(second, "core.core-2.1", trust.Coring{Node: core.Certificate.Raw, Issuer: core.Certificate.Raw, Turn: 1})
	order(second, day)
	want := []trust.Device{{Node: l.NameOf(id), Key: trust.KeyID(edge)}}
	if now, other, own := l.LapsedOrders(), l.LapsedOrders("core-1"), l.LapsedOrders("core-2"); len(now)+len(other) > 0 || !slices.Equal(own, want) {
		t.Errorf("lapsed: %v now, %v without core-1, %v without core-2", now, other, own)
	}
	add(acme, "revoked."+trust.DismissalID(core.Certificate), trust.Revoked{Node: "core-2"})
	if l.MustErase(id) || l.Erasure(id) != trust.EraseLapsed || !slices.Equal(l.LapsedOrders(), want) {
		t.Errorf("after the signer's revocation the order is %q, and %v have lapsed", l.Erasure(id), l.LapsedOrders())
	}
	order(acme, day.Add(time.Hour))
	if !l.MustErase(id) || l.Erasure(id) != trust.EraseOrdered || len(l.LapsedOrders()) > 0 {
		t.Errorf("given again, the order is %q, and %v have lapsed", l.Erasure(id), l.LapsedOrders())
	}
}

// An order to erase a stolen device must not destroy the unsent writes of its replacement.
func TestOrderToEraseNamesOneDevice(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	stolen, replacement := acme.chain(t, day, till("acme"))[0], acme.chain(t, day.Add(time.Hour), till("acme"))[0]
	l := trust.NewLedger(acme.root.Certificate)
	add := func(name string, body any) {
		t.Helper()
		if _, err := l.Add(acme.record(t, name, body)); err != nil {
			t.Fatal(err)
		}
	}
	add("use.a.0", trust.Joined{Node: stolen.Raw, Turn: 1, At: day})
	add("use.b.0", trust.Joined{Node: replacement.Raw, Turn: 2, At: day})
	name, now := l.NameOf(trust.DismissalID(stolen)), day.Add(2*time.Hour)

	_, _, err := l.RevokeAndErase(name, now, false)
	if !errors.Is(err, trust.ErrInvalid) || !strings.Contains(err.Error(), trust.KeyID(stolen)) || !strings.Contains(err.Error(), trust.KeyID(replacement)) {
		t.Errorf("an order by name gives %v, want a refusal with both keys", err)
	}
	records, order, err := l.RevokeDevice(trust.Device{Node: name, Key: trust.KeyID(stolen)}, now, true)
	if err != nil {
		t.Fatal(err)
	}
	add(records[0], order)
	if a, b := l.Erasure(trust.DismissalID(stolen)), l.Erasure(trust.DismissalID(replacement)); a != trust.EraseOrdered || b != "" {
		t.Errorf("after an order by key, the stolen device has the order %q, and its replacement %q", a, b)
	}
}

func TestForgedDismissals(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	mine, other := acme.chain(t, day, till("acme"))[0], acme.chain(t, day, till("acme"))[0]
	stolen := acme.newIssuer(t, "core-2")
	l := trust.NewLedger(acme.root.Certificate)
	if _, err := l.Add(acme.record(t, "revoked."+trust.DismissalID(stolen.Certificate), trust.Revoked{Node: "core-2", At: day})); err != nil {
		t.Fatal(err)
	}
	sign := func(by trust.Signer, id string) trust.Record {
		r, err := trust.SignDismissal(rand.Reader, by, id, day, false)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	id := trust.DismissalID(mine)
	genuine, renamed := sign(acme.issuer, id), sign(acme.issuer, trust.DismissalID(other))
	if err := l.CheckDismissal(genuine, mine); err != nil {
		t.Errorf("a genuine dismissal: %v", err)
	}
	renamed.Name = genuine.Name
	for name, r := range map[string]trust.Record{
		"empty":                  {},
		"of another certificate": sign(acme.issuer, trust.DismissalID(other)),
		"renamed":                renamed,
		"by another cluster":     sign(found(t, "acme").issuer, id),
		"by a revoked core node": sign(stolen, id),
	} {
		if err := l.CheckDismissal(r, mine); !errors.Is(err, trust.ErrRecord) {
			t.Errorf("%s: %v, want ErrRecord", name, err)
		}
	}
}
