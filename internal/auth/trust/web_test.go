package trust_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"net"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// TestWebCertificate: programs that trust the root take it for this machine and its private
// addresses, and for nobody else's.
func TestWebCertificate(t *testing.T) {
	t.Parallel()
	key := func() *ecdsa.PrivateKey {
		k, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		return k
	}
	now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	root, issuer := trust.Signer{Key: key()}, trust.Signer{Key: key()}
	var err error
	if root.Certificate, err = trust.NewRoot(rand.Reader, now, "acme", root.Key); err != nil {
		t.Fatal(err)
	}
	if issuer.Certificate, err = trust.NewIssuer(rand.Reader, now, root, "core-1", "", issuer.Key.Public()); err != nil {
		t.Fatal(err)
	}
	web, err := trust.NewWeb(rand.Reader, now, issuer, "till-7",
		[][]byte{net.ParseIP("192.168.1.7"), net.ParseIP("93.184.216.34"), net.ParseIP("fe80::1")}, key().Public())
	if err != nil {
		t.Fatal(err)
	}
	opts := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool()}
	opts.Roots.AddCert(root.Certificate)
	opts.Intermediates.AddCert(issuer.Certificate)
	for _, c := range []struct {
		name string
		at   time.Time
		ok   bool
	}{
		{"till-7", now, true}, {"till-7.local", now, true}, {"localhost", now, true}, {"127.0.0.1", now, true}, {"::1", now, true},
		{"192.168.1.7", now, true}, {"fe80::1", now, true}, {"93.184.216.34", now, false}, {"bank.example", now, false},
		{"till-8", now, false}, {"till-7", now.AddDate(2, 0, 0), true}, {"till-7", now.AddDate(3, 0, 0), false},
	} {
		opts.DNSName, opts.CurrentTime = c.name, c.at
		if _, err := web.Verify(opts); (err == nil) != c.ok {
			t.Errorf("Verify for %s at %s = %v, want it taken: %v", c.name, c.at.Format(time.DateOnly), err, c.ok)
		}
	}
	if _, err := trust.Verify(root.Certificate, []*x509.Certificate{web, issuer.Certificate}); err == nil {
		t.Errorf("a web certificate counts as one of a node")
	}
}
