package trust

import (
	"crypto"
	"crypto/x509"
	"crypto/x509/pkix"
	"io"
	"time"
)

const (
	// WebLife is how long a web certificate holds. Browsers take no more than 825 days, and a
	// node may be away for long.
	WebLife = 800 * 24 * time.Hour
	// webSlack is how late the clocks of clients may be.
	webSlack = 24 * time.Hour
)

// NewWeb makes a certificate for HTTPS, which browsers and other programs take that trust the
// root. It names the node, the machine itself and those of addrs (4 or 16 bytes each) that are
// private: who trusts the root must not be led to a node that calls itself his bank.
func NewWeb(rand io.Reader, now time.Time, issuer Signer, node string, addrs [][]byte, key crypto.PublicKey) (
	*x509.Certificate, error,
) {
	t := &x509.Certificate{
		Subject: pkix.Name{CommonName: node}, NotBefore: now.Add(-webSlack), NotAfter: now.Add(WebLife),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		BasicConstraintsValid: true, DNSNames: []string{node, node + ".local", "localhost"},
	}
	for _, a := range append([][]byte{{127, 0, 0, 1}, {15: 1}}, addrs...) {
		t.IPAddresses = append(t.IPAddresses, a)
	}
	near := t.IPAddresses[:0]
	for _, ip := range t.IPAddresses {
		if WebNames(ip) {
			near = append(near, ip)
		}
	}
	t.IPAddresses = near
	return create(rand, t, issuer.Certificate, key, issuer.Key)
}

// IP is what [WebNames] needs of a net.IP, which this package may not import.
type IP interface {
	IsLoopback() bool
	IsPrivate() bool
	IsLinkLocalUnicast() bool
}

// WebNames reports whether [NewWeb] puts an address into a certificate.
func WebNames(ip IP) bool { return ip.IsLoopback() || ip.IsPrivate() || ip.IsLinkLocalUnicast() }
