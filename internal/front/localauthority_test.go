package front

import (
	"bytes"
	"crypto/x509"
	"net"
	"testing"
	"time"
)

// The stored key vouches only for servers of its name, also to a client that ignores the constraints of a root.
func TestStoredKeyIsLimited(t *testing.T) {
	t.Parallel()
	text, err := createLocalAuthority("shop.local")
	if err != nil || bytes.Count(text, []byte("BEGIN PRIVATE KEY")) != 1 {
		t.Fatalf("Create: %v, want a text with one key", err)
	}
	if _, err := parseLocalAuthority("other.local", text); err == nil {
		t.Error("Parse takes the authority of another name")
	}
	a, err := parseLocalAuthority("shop.local", text)
	if err != nil {
		t.Fatal(err)
	}
	root, err := x509.ParseCertificate(a.issuer.Certificate[1])
	if err != nil {
		t.Fatal(err)
	}
	root.PermittedDNSDomains, root.ExcludedIPRanges, root.ExtKeyUsage = nil, nil, nil
	opts := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool()}
	opts.Roots.AddCert(root)
	opts.Intermediates.AddCert(a.issuer.Leaf)
	for _, name := range []string{"shop.local", "bank.example", "myshop.local", "localhost", "192.168.1.1", "192.0.2.1", "2001:db8::1"} {
		for _, usage := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageCodeSigning, x509.ExtKeyUsageEmailProtection} {
			opts.DNSName, opts.KeyUsages = name, []x509.ExtKeyUsage{usage}
			template := &x509.Certificate{DNSNames: []string{name}, NotAfter: time.Now().Add(time.Hour), ExtKeyUsage: opts.KeyUsages}
			if ip := net.ParseIP(name); ip != nil {
				template.DNSNames, template.IPAddresses = nil, []net.IP{ip}
			}
			leaf, _, err := makeCertificate(template, a.issuer.Leaf, a.issuer.PrivateKey)
			if err != nil {
				t.Fatal(err)
			}
			want := name == "shop.local" && usage == x509.ExtKeyUsageServerAuth
			if _, err := leaf.Verify(opts); (err == nil) != want {
				t.Errorf("Verify for %s and %v = %v, want it accepted: %t", name, usage, err, want)
			}
		}
	}
}
