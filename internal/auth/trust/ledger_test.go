package trust_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

func (f founded) record(t testing.TB, name string, body any) trust.Record {
	t.Helper()
	data, err := json.Marshal(body)
	if err != nil {
		t.Fatal(err)
	}
	r, err := trust.Sign(rand.Reader, f.issuer, name, data)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// A decoder reuses the memory of the record that it fills. That memory must not be the signer's certificate.
func TestRecordSharesNoMemoryWithItsSigner(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	clear(acme.record(t, "first", 1).Issuer)
	addAll(t, acme.ledger(t), acme.record(t, "second", 2))
}

// TestLedgerOrder adds the same records in all kinds of order: what they come to is the same.
func TestLedgerOrder(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	var records []trust.Record
	var last []byte
	now := day
	for turn := 1; turn <= 3; turn++ { // the clock goes back each time
		now = now.AddDate(-1, 0, 0)
		c := acme.chain(t, now, till("acme"))[0]
		last = c.Raw
		records = append(records, acme.record(t, fmt.Sprintf("use.a.%d", turn), trust.Joined{Node: c.Raw, Turn: turn, At: now}))
	}
	core := acme.chain(t, day, trust.Identity{Cluster: "acme", Role: peers.Core, Name: "core-1"})
	for turn, addr := range []string{"10.0.0.1:7201", "10.0.0.2:7201"} {
		c := trust.Coring{Issuer: core[1].Raw, Node: core[0].Raw, Cores: []string{addr}, Turn: turn + 1}
		records = append(records, acme.record(t, trust.CoreRecord("core-1", c), c))
	}
	random := mathrand.New(mathrand.NewPCG(1, 2))
	for range 30 {
		random.Shuffle(len(records), func(i, j int) { records[i], records[j] = records[j], records[i] })
		l := trust.NewLedger(acme.root.Certificate)
		for _, r := range append(records, records[0]) {
			if _, err := l.Add(r); err != nil {
				t.Fatal(err)
			}
		}
		nodes := l.Nodes()
		cores, issuers := l.Cores()
		if len(nodes) != 2 || string(nodes[1].Certificate.Raw) != string(last) || len(issuers) != 1 || !reflect.DeepEqual(cores, []string{"10.0.0.2:7201"}) {
			t.Fatalf("got %+v, core nodes at %v, %d issuers", nodes, cores, len(issuers))
		}
		for _, n := range nodes {
			if err := l.InForce(n.Identity, n.Certificate); err != nil {
				t.Fatal(err)
			}
		}
		if l.Turn("till-7") != 4 {
			t.Fatalf("the next turn is %d", l.Turn("till-7"))
		}
	}
}

func TestLedgerRefuses(t *testing.T) {
	t.Parallel()
	acme, other := found(t, "acme"), found(t, "acme")
	l := trust.NewLedger(acme.root.Certificate)
	revoked := trust.Revoked{Node: "till-7", At: day}
	changed := acme.record(t, "revoked.x", revoked)
	changed.Name = "revoked.y"
	byEdge := acme.record(t, "revoked.x", revoked)
	byEdge.Issuer = acme.chain(t, day, till("acme"))[0].Raw
	for name, r := range map[string]trust.Record{
		"by another root of the same name":     other.record(t, "revoked.x", revoked),
		"under another name":                   changed,
		"by an edge":                           byEdge,
		"of a core node by another one":        acme.record(t, "core.core-2.1", trust.Coring{Turn: 1}),
		"with something else than its content": acme.record(t, "invitation.x", "hello"),
		"of nobody":                            {Name: "revoked.x"},
	} {
		if added, err := l.Add(r); added || !errors.Is(err, trust.ErrRecord) {
			t.Errorf("a record %s: added %v, %v", name, added, err)
		}
	}
	if _, err := l.Add(acme.record(t, "later.x", "what a later version writes")); err != nil || len(l.Records()) != 1 {
		t.Errorf("a record of a later version: %v", err)
	}
}

// TestNews has an edge catch up with a thousand records, and then ask again.
func TestNews(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	all, edge := trust.NewLedger(acme.root.Certificate), trust.NewLedger(acme.root.Certificate)
	secret := trust.Invited{Node: "till-9", Role: peers.Edge, Uses: 1, Until: day, Secret: []byte("secret")}
	add := func(l *trust.Ledger, r trust.Record) {
		t.Helper()
		if _, err := l.Add(r); err != nil {
			t.Fatal(err)
		}
	}
	add(all, acme.record(t, "invitation.x", secret))
	const revoked = 1000
	for i := range revoked {
		add(all, acme.record(t, fmt.Sprintf("revoked.%d", i), trust.Revoked{Node: "till-7", At: day}))
	}
	ask, answers := edge.Ask(), 0
	for more := true; more; answers++ {
		told := all.News(1, ask)
		for _, r := range told.Records {
			add(edge, r)
		}
		more = told.More
		ask = edge.Ask()
	}
	if len(edge.Records()) != revoked || answers < 2 {
		t.Errorf("%d records after %d answers", len(edge.Records()), answers)
	}
	if told := all.News(1, trust.NewsAsk{Sum: edge.Sum()}); len(told.Records) != 0 || told.More {
		t.Errorf("who knows everything is told %d records", len(told.Records))
	}
}

// TestJoinWithoutSecret has somebody ask who knows the id of an invitation, and nothing else.
func TestJoinWithoutSecret(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	l := trust.NewLedger(acme.root.Certificate)
	i := trust.Invited{Node: "till-7", Role: peers.Edge, Spaces: till("acme").Spaces, Uses: 1, Until: day, Secret: []byte("0123456789abcdef")}
	record, err := i.Invite("0123456789abcdef")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.Add(acme.record(t, record, i)); err != nil {
		t.Fatal(err)
	}
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	request, err := trust.RequestKey(rand.Reader, key)
	if err != nil {
		t.Fatal(err)
	}
	ask := trust.JoinAsk{Key: request}
	ask.Proof = ask.Prove([]byte("another secret"))
	if _, _, _, err := l.Join(day, "0123456789abcdef", ask); !errors.Is(err, trust.ErrUnknownInvitation) {
		t.Errorf("with another secret: %v", err)
	}
	ask.Proof = ask.Prove(i.Secret)
	who, _, have, err := l.Join(day, "0123456789abcdef", ask)
	if err != nil || have != nil || !reflect.DeepEqual(who, till("acme")) {
		t.Errorf("got %+v, %v", who, err)
	}
	if _, _, _, err := l.Join(day.Add(time.Second), "0123456789abcdef", ask); !errors.Is(err, trust.ErrExpired) {
		t.Errorf("a second late: %v", err)
	}
}

// TestGrant: a key may have several certificates, of which the last one says what it may do. A
// node that has joined again with another key keeps the old one out, also if that got a right at
// the same time.
func TestGrant(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	old := acme.chain(t, day, till("acme"))[0]
	l := trust.NewLedger(acme.root.Certificate)
	add := func(record string, c *x509.Certificate, turn int) {
		t.Helper()
		if _, err := l.Add(acme.record(t, record, trust.Joined{Node: c.Raw, Turn: turn, At: day})); err != nil {
			t.Fatal(err)
		}
	}
	add("use.a.1", old, 1)
	add("use.c.1", acme.chain(t, day, trust.Identity{Cluster: "acme", Role: peers.Core, Name: "core-1"})[0], 1)
	more := trust.Granting{Node: "till-7", Spaces: []trust.Grant{{Space: "store-43", Write: true}}}
	who, record, have, err := l.Grant(more)
	if err != nil || record != "grant.till-7.2" || !have.Equal(old) || !who.Writes("store-43") || !who.Writes("store-42") {
		t.Fatalf("grant: %+v under %q, %v", who, record, err)
	}
	wide, err := trust.NewNode(rand.Reader, day, acme.issuer, who, old.PublicKey)
	if err != nil {
		t.Fatal(err)
	}
	add(record, wide, 2)
	if err := l.InForce(who, old); err != nil {
		t.Errorf("the node still shows its old certificate: %v", err)
	}
	if newest, issuer := l.Newest(who, old); string(newest) != string(wide.Raw) || string(issuer) != string(acme.issuer.Certificate.Raw) {
		t.Error("the node is not told its new certificate")
	}
	if newest, _ := l.Newest(who, wide); newest != nil || !l.Rights(till("acme"), old).Writes("store-43") {
		t.Errorf("rights by the old certificate: %+v", l.Rights(till("acme"), old))
	}
	if _, record, _, err := l.Grant(more); record != "" || err != nil {
		t.Errorf("the same again: %q, %v", record, err)
	}
	for name, g := range map[string]struct {
		trust.Granting
		want error
	}{
		"nobody":       {trust.Granting{Node: "x"}, trust.ErrUnknownNode},
		"a bad space":  {trust.Granting{Node: "till-7", Spaces: []trust.Grant{{Space: "a b"}}}, trust.ErrInvalid},
		"a core node":  {trust.Granting{Node: "core-1"}, trust.ErrInvalid},
		"a space less": {trust.Granting{Node: "till-7", Spaces: []trust.Grant{{Space: "store-42"}}}, nil},
	} {
		if who, record, _, err := l.Grant(g.Granting); !errors.Is(err, g.want) || record != "" || g.want == nil && !who.Writes("store-42") {
			t.Errorf("grant to %s: %+v, %q, %v", name, who, record, err)
		}
	}
	again := acme.chain(t, day, till("acme"))[0] // with another key
	wider, err := trust.NewNode(rand.Reader, day, acme.issuer, who, old.PublicKey)
	if err != nil {
		t.Fatal(err)
	}
	add("use.b.1", again, 3)
	add("grant.till-7.3", wider, 3)
	if err := l.InForce(who, again); err != nil {
		t.Errorf("who joined last: %v", err)
	}
	for _, c := range []*x509.Certificate{old, wide, wider} {
		if err := l.InForce(who, c); !errors.Is(err, trust.ErrRevoked) {
			t.Errorf("who was replaced: %v", err)
		}
	}
	out, err := l.Revocations("till-7")
	if err != nil || len(out) != 4 {
		t.Fatalf("revocations %q, %v", out, err)
	}
	for _, name := range out {
		if _, err := l.Add(acme.record(t, name, trust.Revoked{Node: "till-7", At: day})); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, _, err := l.Grant(more); !errors.Is(err, trust.ErrRevoked) {
		t.Errorf("grant to a node that was revoked: %v", err)
	}
}
