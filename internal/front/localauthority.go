package front

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"regexp"
	"slices"
	"time"
)

// This file makes a certificate authority that can vouch for one local name, such as shop.local. Browsers trust
// it in place of the cluster's root, whose keys can vouch for any site.
//
// The root signs one issuer, and its key is never stored. Both certificates carry the same name constraints. RFC 5280
// lets a client ignore the constraints of a root, but not those of an issuer. So the only key that can be stolen is
// limited to the name, whatever the client does with roots.
//
// This file reads no file and no clock. The caller stores the authority, and dates the certificates.

// maxLocalName is the length of the longest name, which must fit a certificate's common name.
const maxLocalName = 64

var localNamePattern = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]*[a-z0-9])?\.)+(local|internal|home\.arpa)$`)

// validLocalName reports whether a name is in lower case, and in a domain that is reserved for private networks.
func validLocalName(name string) bool {
	return len(name) <= maxLocalName && localNamePattern.MatchString(name)
}

// nameAuthority issues certificates for one name.
type nameAuthority struct {
	name   string
	issuer tls.Certificate // its chain ends with the root
}

// createLocalAuthority makes an authority for a valid name, and returns it as PEM for [parseLocalAuthority]. The text holds a private key.
func createLocalAuthority(name string) ([]byte, error) {
	id := rand.Text()[:8] // browsers confuse authorities that have the same subject
	root, rootKey, err := makeCertificate(authorityTemplate(name, "causeway root "+id, 1), nil, nil)
	if err != nil {
		return nil, err
	}
	issuer, key, err := makeCertificate(authorityTemplate(name, "causeway issuer "+id, 0), root, rootKey)
	if err != nil {
		return nil, err
	}
	return encodeChainAndKey(key, issuer, root)
}

// parseLocalAuthority reads what [createLocalAuthority] made for the same name.
func parseLocalAuthority(name string, text []byte) (*nameAuthority, error) {
	issuer, err := tls.X509KeyPair(text, text)
	if err != nil {
		return nil, err
	}
	if len(issuer.Certificate) != 2 || !slices.Equal(issuer.Leaf.PermittedDNSDomains, []string{name}) {
		return nil, fmt.Errorf("it is not an authority for %s", name)
	}
	return &nameAuthority{name: name, issuer: issuer}, nil
}

// Root returns the certificate that browsers must trust, as PEM.
func (a *nameAuthority) Root() []byte { return certificatePEM(a.issuer.Certificate[1]) }

// Issue makes a server's certificate, and returns it as PEM with its issuer and its new private key.
func (a *nameAuthority) Issue(from, until time.Time) ([]byte, error) {
	leaf, key, err := makeCertificate(&x509.Certificate{
		Subject: pkix.Name{CommonName: a.name}, DNSNames: []string{a.name}, NotBefore: from, NotAfter: until,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}, BasicConstraintsValid: true,
	}, a.issuer.Leaf, a.issuer.PrivateKey)
	if err != nil {
		return nil, err
	}
	return encodeChainAndKey(key, leaf, a.issuer.Leaf)
}

// authorityTemplate describes an authority for servers of one name, which may have depth further authorities below it.
func authorityTemplate(name, title string, depth int) *x509.Certificate {
	return &x509.Certificate{
		Subject:   pkix.Name{Organization: []string{name}, CommonName: title},
		NotBefore: time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC), NotAfter: time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC),
		IsCA: true, BasicConstraintsValid: true, MaxPathLen: depth, MaxPathLenZero: depth == 0,
		KeyUsage: x509.KeyUsageCertSign, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		// Critical, so that a client which does not know name constraints refuses the chain.
		PermittedDNSDomainsCritical: true, PermittedDNSDomains: []string{name},
		// A constraint on names does not limit addresses.
		ExcludedIPRanges: []*net.IPNet{{IP: net.IPv4zero.To4(), Mask: net.CIDRMask(0, 32)}, {IP: net.IPv6zero, Mask: net.CIDRMask(0, 128)}},
	}
}

// makeCertificate makes a key and its certificate. Without a parent, the certificate is self-signed.
func makeCertificate(template, parent *x509.Certificate, parentKey crypto.PrivateKey) (*x509.Certificate, *ecdsa.PrivateKey, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, fmt.Errorf("make a key: %w", err)
	}
	if parent == nil {
		parent, parentKey = template, key
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), parentKey)
	if err != nil {
		return nil, nil, fmt.Errorf("make certificate %s: %w", template.Subject.CommonName, err)
	}
	made, err := x509.ParseCertificate(der)
	return made, key, err
}

func encodeChainAndKey(key *ecdsa.PrivateKey, own, parent *x509.Certificate) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("encode a key: %w", err)
	}
	return slices.Concat(certificatePEM(own.Raw), certificatePEM(parent.Raw), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})), nil
}

func certificatePEM(der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}
