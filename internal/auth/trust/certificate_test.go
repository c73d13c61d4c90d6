package trust_test

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// founded is a cluster with one core node.
type founded struct {
	root, issuer trust.Signer
}

var day = time.Date(2026, 12, 20, 0, 0, 0, 0, time.UTC)

func newKey(t testing.TB) crypto.Signer {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func found(t testing.TB, cluster string) founded {
	t.Helper()
	f := founded{root: trust.Signer{Key: newKey(t)}}
	var err error
	if f.root.Certificate, err = trust.NewRoot(rand.Reader, day, cluster, f.root.Key); err != nil {
		t.Fatal(err)
	}
	f.issuer = f.newIssuer(t, "core-1")
	return f
}

func (f founded) newIssuer(t testing.TB, core string) trust.Signer {
	t.Helper()
	key := newKey(t)
	c, err := trust.NewIssuer(rand.Reader, day, f.root, core, "", key.Public())
	if err != nil {
		t.Fatal(err)
	}
	return trust.Signer{Certificate: c, Key: key}
}

// chain makes a node's certificate and gives it with its issuer's.
func (f founded) chain(t testing.TB, now time.Time, who trust.Identity) []*x509.Certificate {
	t.Helper()
	public, _, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	c, err := trust.NewNode(rand.Reader, now, f.issuer, who, public)
	if err != nil {
		t.Fatal(err)
	}
	return []*x509.Certificate{c, f.issuer.Certificate}
}

func till(cluster string) trust.Identity {
	return trust.Identity{Cluster: cluster, Role: peers.Edge, Name: "till-7",
		Spaces: []trust.Grant{{Space: "customers-eu"}, {Space: "store-42", Write: true}}}
}

func TestVerify(t *testing.T) {
	t.Parallel()
	acme, other := found(t, "acme"), found(t, "acme")
	core := trust.Identity{Cluster: "acme", Role: peers.Core, Name: "core-1"}
	for name, who := range map[string]trust.Identity{"edge": till("acme"), "core": core} {
		// The clock of the issuer may have been wrong, or be put back.
		for _, now := range []time.Time{day, day.AddDate(-50, 0, 0), day.AddDate(70, 0, 0)} {
			chain := acme.chain(t, now, who)
			got, err := trust.Verify(acme.root.Certificate, chain)
			if who.Region = "main"; err != nil || !reflect.DeepEqual(got, who) {
				t.Errorf("%s of %v: got %+v, %v, want %+v", name, now, got, err, who)
			}
			if n := len(chain[0].Raw); n > 500 {
				t.Errorf("%s: a certificate takes %d bytes", name, n)
			}
		}
	}
	edge := acme.chain(t, day, till("acme"))
	forged := other.chain(t, day, till("acme"))
	for name, c := range map[string]struct {
		chain []*x509.Certificate
		want  error
	}{
		"nothing":                          {nil, trust.ErrCertificate},
		"no issuer":                        {edge[:1], trust.ErrCertificate},
		"another root of the same name":    {forged, trust.ErrStranger},
		"issuer of another root":           {[]*x509.Certificate{edge[0], forged[1]}, trust.ErrStranger},
		"made by another issuer":           {[]*x509.Certificate{edge[0], acme.newIssuer(t, "core-2").Certificate}, trust.ErrStranger},
		"an issuer as a node":              {[]*x509.Certificate{acme.issuer.Certificate, acme.root.Certificate}, trust.ErrCertificate},
		"a node as an issuer":              {[]*x509.Certificate{edge[0], edge[0]}, trust.ErrStranger},
		"a core node by another's issuer":  {acme.chain(t, day, trust.Identity{Cluster: "acme", Role: peers.Core, Name: "core-2"}), trust.ErrCertificate},
		"a node of a cluster of that name": {acme.chain(t, day, till("acme-2")), trust.ErrCertificate},
	} {
		if who, err := trust.Verify(acme.root.Certificate, c.chain); !errors.Is(err, c.want) {
			t.Errorf("%s: got %+v, %v, want %v", name, who, err, c.want)
		}
	}
}

func TestRights(t *testing.T) {
	t.Parallel()
	who := till("acme")
	all := trust.Identity{Cluster: "acme", Role: peers.Edge, Name: "till-8", Spaces: []trust.Grant{{Space: trust.Every}}}
	for _, c := range []struct {
		who           trust.Identity
		space         string
		reads, writes bool
	}{
		{who, "store-42", true, true}, {who, "customers-eu", true, false}, {who, "store-4", false, false},
		{who, "store-421", false, false}, {who, "default", false, false}, {who, trust.Every, false, false},
		{all, "store-42", true, false}, {trust.Identity{Role: peers.Core}, "store-42", true, true},
	} {
		if r, w := c.who.Reads(c.space), c.who.Writes(c.space); r != c.reads || w != c.writes {
			t.Errorf("%s in %s: reads %v, writes %v", c.who.Name, c.space, r, w)
		}
	}
}

func TestReadableKeys(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	root, key := trust.RootID(acme.root.Certificate), trust.KeyID(acme.issuer.Certificate)
	if len(strings.Split(root, "-")) != 4 || len(strings.Split(key, "-")) != 2 || len(root) != 19 || len(key) != 9 {
		t.Errorf("got root %s and key %s", root, key)
	}
}

func FuzzGrants(f *testing.F) {
	for _, text := range []string{"store-42,customers-eu:read", "*", "*:read", "a:read:write", "a:write", "a,a:read", "", "a b", ":read"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		grants, err := trust.ParseGrants(text)
		if err != nil {
			if !errors.Is(err, trust.ErrInvalid) {
				t.Fatal(err)
			}
			return
		}
		again, err := trust.ParseGrants(trust.FormatGrants(grants))
		if err != nil || !reflect.DeepEqual(again, grants) {
			t.Fatalf("%q: %+v came back as %+v, %v", text, grants, again, err)
		}
	})
}

// FuzzCertificateNames puts drawn names into certificates: what comes back is what went in.
func FuzzCertificateNames(f *testing.F) {
	f.Add("acme", "edge", "till-7", "store-42", true)
	f.Add("acme-", "core", "core-1", "", false)
	f.Add("a", "edge", "b/space/x?write", "x?write", false)
	f.Add("0", "edge", "0", "a:b~._-", true)
	acme := found(f, "acme")
	public, _, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, cluster, role, name, space string, write bool) {
		who := trust.Identity{Cluster: cluster, Role: role, Name: name}
		if space != "" {
			who.Spaces = []trust.Grant{{Space: space, Write: write}}
		}
		c, err := trust.NewNode(rand.Reader, day, acme.issuer, who, public)
		if err != nil {
			if !errors.Is(err, trust.ErrInvalid) {
				t.Fatalf("%+v: %v", who, err)
			}
			return
		}
		if config.CheckNode("name", name) != nil || config.CheckNode("cluster", cluster) != nil || space != "" && space != "*" && !session.ValidName(space) {
			t.Fatalf("%+v stands in a certificate", who)
		}
		got, err := trust.Verify(acme.root.Certificate, []*x509.Certificate{c, acme.issuer.Certificate})
		who.Region = "main"
		foreign := cluster != "acme" || role == peers.Core && name != "core-1"
		if foreign != errors.Is(err, trust.ErrCertificate) || !foreign && (err != nil || !reflect.DeepEqual(got, who)) {
			t.Fatalf("%+v came back as %+v, %v", who, got, err)
		}
	})
}

func invitation() trust.Invitation {
	i := trust.Invitation{Cores: []string{"core.acme.example:7201"}}
	copy(i.Root[:], "0123456789abcdef")
	copy(i.ID[:], "01234567")
	copy(i.Secret[:], "fedcba9876543210")
	return i
}

func TestInvitation(t *testing.T) {
	t.Parallel()
	line, err := invitation().Encode()
	if err != nil || len(line) > 120 {
		t.Fatalf("got %q of %d characters, %v", line, len(line), err)
	}
	// Terminals break long lines, and people copy what they see.
	got, err := trust.DecodeInvitation(" " + line[:40] + "\r\n  " + line[40:] + "\n")
	if err != nil || !reflect.DeepEqual(got, invitation()) {
		t.Fatalf("got %+v, %v", got, err)
	}
	const letters = "Aa0_-"
	for i := 4; i < len(line); i++ { // one character that is not the right one
		for _, c := range []byte(letters) {
			if line[i] == c {
				continue
			}
			if _, err := trust.DecodeInvitation(line[:i] + string(c) + line[i+1:]); !errors.Is(err, trust.ErrMistyped) {
				t.Fatalf("%c in the place of character %d: got %v", c, i, err)
			}
		}
		if _, err := trust.DecodeInvitation(line[:i]); !errors.Is(err, trust.ErrMistyped) {
			t.Fatalf("%d characters: got %v", i, err)
		}
	}
	for _, other := range []string{"", "cwi", "eyJhbGciOiJFZERTQSIs", "https://core.acme.example"} {
		if _, err := trust.DecodeInvitation(other); !errors.Is(err, trust.ErrNoInvitation) {
			t.Errorf("%q: got %v", other, err)
		}
	}
}

func FuzzInvitation(f *testing.F) {
	line, err := invitation().Encode()
	if err != nil {
		f.Fatal(err)
	}
	f.Add([]byte(line))
	f.Add([]byte("cwi_AAAAAA"))
	f.Fuzz(func(t *testing.T, text []byte) {
		i, err := trust.DecodeInvitation(string(text))
		if err != nil {
			return
		}
		again, err := i.Encode()
		if err != nil || again != strings.Join(strings.Fields(string(text)), "") {
			t.Fatalf("%q came back as %q, %v", text, again, err)
		}
	})
}

func TestInvitationKnowsItsCluster(t *testing.T) {
	t.Parallel()
	acme, other := found(t, "acme"), found(t, "acme")
	i := invitation()
	i.Of(trust.Fingerprint(acme.root.Certificate))
	if !i.By(trust.Fingerprint(acme.root.Certificate)) || i.By(trust.Fingerprint(other.root.Certificate)) {
		t.Error("an invitation belongs to the cluster that made it, and to no other one")
	}
}

// Backups name their root by this id, and people compare the ids that nodes of different releases show.
func TestIDsStayTheSame(t *testing.T) {
	t.Parallel()
	c := &x509.Certificate{Raw: []byte("root"), RawSubjectPublicKeyInfo: []byte("key")}
	if got, want := trust.RootID(c)+" "+trust.KeyID(c), "909M-JK8K-FRB3-3EX3 5HRE-2AVT"; got != want {
		t.Errorf("the ids are %s, want %s", got, want)
	}
}
