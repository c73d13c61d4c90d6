package credentials_test

import (
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// memberOf makes the credentials of an edge of a cluster.
func memberOf(t *testing.T, core *credentials.Set, name string) *credentials.Set {
	t.Helper()
	j, err := credentials.NewJoining(t.TempDir(), trust.Invitation{Cores: []string{"core.acme.example:7201"}})
	if err != nil {
		t.Fatal(err)
	}
	j.Root = core.Root
	ask, err := j.Ask(name)
	if err != nil {
		t.Fatal(err)
	}
	key, err := trust.RequestedKey(ask.Key)
	if err != nil {
		t.Fatal(err)
	}
	who := trust.Identity{Cluster: "acme", Role: peers.Edge, Name: name, Spaces: []trust.Grant{{Space: "store-42", Write: true}}}
	c, err := trust.NewNode(rand.Reader, time.Now(), core.Issuer, who, key)
	if err != nil {
		t.Fatal(err)
	}
	own, err := j.Take(trust.JoinTold{Certificate: c.Raw, Issuer: core.Issuer.Certificate.Raw, Name: name})
	if err != nil {
		t.Fatal(err)
	}
	return own
}

// TestPlaces has nodes meet at the ports of others: each takes only those who belong there.
func TestPlaces(t *testing.T) {
	t.Parallel()
	core, err := credentials.Found(t.TempDir(), "acme", "core-1", credentials.Settings{})
	if err != nil {
		t.Fatal(err)
	}
	strange, err := credentials.Found(t.TempDir(), "acme", "core-1", credentials.Settings{})
	if err != nil {
		t.Fatal(err)
	}
	till, other := memberOf(t, core, "till-7"), memberOf(t, core, "till-8")
	// blind takes whoever answers: what is looked at is whether the one who is asked does.
	blind := func(c *tls.Config) *tls.Config { c.VerifyConnection = nil; return c }
	for _, c := range []struct {
		what           string
		server, client *tls.Config
		ok             bool
	}{
		{"core node at the port of core nodes", core.AmongCores(), core.AmongCores(), true},
		{"edge at the port of core nodes", core.AmongCores(), blind(till.ToCore()), false},
		{"core node of another root at the port of core nodes", core.AmongCores(), blind(strange.AmongCores()), false},
		{"nobody at the port of core nodes", core.AmongCores(), &tls.Config{InsecureSkipVerify: true}, false},
		{"edge at a core node", core.ForEdges(), till.ToCore(), true},
		{"edge at an edge in the place of a core node", other.ForEdges(), till.ToCore(), false},
		{"core node at an edge in the place of a core node", till.AmongCores(), core.AmongCores(), false},
		{"edge at a core node of another root", strange.ForEdges(), till.ToCore(), false},
		{"edge at its neighbour", other.ForEdges(), till.ToNeighbour(), true},
		{"edge at a core node in the place of a neighbour", core.ForEdges(), till.ToNeighbour(), false},
		{"edge at a neighbour of another root", strange.ForEdges(), till.ToNeighbour(), false},
	} {
		if err := meet(t, c.server, c.client); (err == nil) != c.ok || err != nil && !errors.Is(err, credentials.ErrImpostor) && c.client.VerifyConnection != nil {
			t.Errorf("%s: %v, want it taken: %v", c.what, err, c.ok)
		}
	}
	if n := till.Impostors(); n != 4 {
		t.Errorf("an edge that met 4 impostors counts %d", n)
	}
}

// meet shakes hands, and gives what either side has against the other.
func meet(t *testing.T, server, client *tls.Config) error {
	t.Helper()
	here, there := net.Pipe()
	done := make(chan error, 1)
	go func() {
		s := tls.Server(there, server)
		err := s.Handshake()
		if err == nil {
			_, err = s.Write([]byte("x"))
		}
		done <- errors.Join(err, there.Close())
	}()
	c := tls.Client(here, client)
	_, err := c.Read(make([]byte, 1)) // of TLS 1.3 the client learns here whether it was taken
	_ = here.Close()
	return errors.Join(err, <-done)
}

// TestIssuersOfRevoked: what a core node signed for clients holds no more once it was revoked,
// also where its issuer was known from the start.
func TestIssuersOfRevoked(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	own, err := credentials.Found(data, "acme", "core-1", credentials.Settings{})
	if err != nil {
		t.Fatal(err)
	}
	records, err := own.OpenRecords(data, func(err error) { t.Error(err) })
	if err != nil {
		t.Fatal(err)
	}
	note := func(name string, body any) {
		t.Helper()
		text, err := json.Marshal(body)
		if err != nil {
			t.Fatal(err)
		}
		r, err := trust.Sign(rand.Reader, own.Issuer, name, text)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := records.Add(r); err != nil {
			t.Fatal(err)
		}
	}
	c := trust.Coring{Issuer: own.Issuer.Certificate.Raw, Node: own.Chain[0].Raw, Turn: 1}
	note(trust.CoreRecord("core-1", c), c)
	if n := len(own.Issuers()); n != 1 {
		t.Fatalf("%d issuers before", n)
	}
	var names []string
	records.Read(func(b *trust.Ledger) { names, err = b.Revocations("core-1") })
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		note(name, trust.Revoked{Node: "core-1", At: time.Now()})
	}
	if n := len(own.Issuers()); n != 0 {
		t.Errorf("%d issuers after the revocation", n)
	}
}
