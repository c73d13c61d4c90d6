package trust

import (
	"crypto"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/base32"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Errors of certificates.
var (
	// ErrStranger says that a certificate does not come from the cluster's root.
	ErrStranger = errors.New("certificate of another cluster")
	// ErrCertificate says that a certificate is not what it is shown for.
	ErrCertificate = errors.New("not a certificate of a node")
)

// never is the end of certificates that do not expire, as IEEE 802.1AR has it.
var never = time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC)

// Names of certificates that belong to no node, behind the cluster's name.
const (
	rootName   = "/root"
	issuerName = "/issuer/"
)

// Signer is a certificate with its key.
type Signer struct {
	Certificate *x509.Certificate
	Key         crypto.Signer
}

// NewRoot makes the certificate of a cluster, signed by its own key.
func NewRoot(rand io.Reader, now time.Time, cluster string, key crypto.Signer) (*x509.Certificate, error) {
	if _, err := (Identity{Cluster: cluster, Role: peers.Core, Name: "root"}).names(); err != nil {
		return nil, err
	}
	t := authority(now, cluster, scheme+cluster+rootName)
	t.MaxPathLen = 1
	return create(rand, t, t, key.Public(), key)
}

// NewIssuer lets the core node of this name, in a region, make certificates with its issuer key. An empty region is [region.Main].
func NewIssuer(rand io.Reader, now time.Time, root Signer, core, in string, key crypto.PublicKey) (*x509.Certificate, error) {
	cluster, err := ClusterOf(root.Certificate)
	if err != nil {
		return nil, err
	}
	if _, err := (Identity{Cluster: cluster, Role: peers.Core, Name: core}).names(); err != nil {
		return nil, err
	}
	t := authority(now, cluster, scheme+cluster+issuerName+core)
	t.MaxPathLenZero = true
	if in != "" && in != region.Main {
		if err := region.CheckName(in); err != nil {
			return nil, fmt.Errorf("%w: %w", err, ErrInvalid)
		}
		t.Subject.OrganizationalUnit = []string{in}
	}
	return create(rand, t, root.Certificate, key, root.Key)
}

// NewNode makes the certificate of a node. A core node's is made by its own issuer.
func NewNode(rand io.Reader, now time.Time, issuer Signer, who Identity, key crypto.PublicKey) (*x509.Certificate, error) {
	names, err := who.names()
	if err != nil {
		return nil, err
	}
	t := &x509.Certificate{
		Subject: pkix.Name{CommonName: who.Name}, NotBefore: now, NotAfter: never, KeyUsage: x509.KeyUsageDigitalSignature,
	}
	if err := setNames(t, names); err != nil {
		return nil, err
	}
	return create(rand, t, issuer.Certificate, key, issuer.Key)
}

func authority(now time.Time, cluster, name string) *x509.Certificate {
	t := &x509.Certificate{
		Subject: pkix.Name{CommonName: strings.TrimPrefix(name, scheme)}, NotBefore: now, NotAfter: never,
		KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature, IsCA: true, BasicConstraintsValid: true,
	}
	if err := setNames(t, []string{name}); err != nil {
		panic(fmt.Sprintf("trust: name of cluster %s: %v", cluster, err)) // one text can always be encoded
	}
	return t
}

// setNames puts URIs into a certificate.
func setNames(t *x509.Certificate, names []string) error {
	const uri = 6 // uniformResourceIdentifier of GeneralName, RFC 5280
	values := make([]asn1.RawValue, len(names))
	for i, name := range names {
		values[i] = asn1.RawValue{Class: asn1.ClassContextSpecific, Tag: uri, Bytes: []byte(name)}
	}
	der, err := asn1.Marshal(values)
	t.ExtraExtensions = []pkix.Extension{{Id: asn1.ObjectIdentifier{2, 5, 29, 17}, Value: der}}
	return err
}

func create(rand io.Reader, t, parent *x509.Certificate, key crypto.PublicKey, by crypto.Signer) (*x509.Certificate, error) {
	der, err := x509.CreateCertificate(rand, t, parent, key, by)
	if err != nil {
		return nil, fmt.Errorf("make certificate %s: %w", t.Subject.CommonName, err)
	}
	return x509.ParseCertificate(der)
}

// namesOf gives the URIs of a certificate.
func namesOf(c *x509.Certificate) []string {
	names := make([]string, len(c.URIs))
	for i, u := range c.URIs {
		names[i] = u.String()
	}
	return names
}

// ClusterOf gives the name of the cluster whose root a certificate is.
func ClusterOf(root *x509.Certificate) (string, error) {
	names := namesOf(root)
	if len(names) == 1 && root.IsCA {
		if cluster, ok := strings.CutSuffix(strings.TrimPrefix(names[0], scheme), rootName); ok && validLabel(cluster) {
			return cluster, nil
		}
	}
	return "", fmt.Errorf("%.80q is no root of a cluster: %w", root.Subject.CommonName, ErrCertificate)
}

// IssuerOf gives the core node to which an issuer belongs that root has signed.
func IssuerOf(root, issuer *x509.Certificate) (core string, err error) {
	cluster, err := ClusterOf(root)
	if err != nil {
		return "", err
	}
	if err := verify(root, issuer, nil); err != nil {
		return "", err
	}
	names := namesOf(issuer)
	if len(names) == 1 && issuer.IsCA {
		if core, ok := strings.CutPrefix(names[0], scheme+cluster+issuerName); ok && validLabel(core) {
			return core, nil
		}
	}
	return "", fmt.Errorf("%.80q is no issuer: %w", issuer.Subject.CommonName, ErrCertificate)
}

// Verify says whose certificate the first one of a chain is; the second one is its issuer,
// and more are ignored. It returns [ErrStranger] if root did not sign the issuer, and
// [ErrCertificate] if it is none of a node.
func Verify(root *x509.Certificate, chain []*x509.Certificate) (Identity, error) {
	if len(chain) < 2 {
		return Identity{}, fmt.Errorf("%d certificates, want that of a node and its issuer's: %w", len(chain), ErrCertificate)
	}
	leaf, issuer := chain[0], chain[1]
	core, err := IssuerOf(root, issuer)
	if err != nil {
		return Identity{}, err
	}
	if err := verify(root, leaf, issuer); err != nil {
		return Identity{}, err
	}
	who, err := parseNames(namesOf(leaf))
	cluster, _ := ClusterOf(root) // IssuerOf has seen that it is one
	switch {
	case err != nil:
		return Identity{}, fmt.Errorf("%w: %w", ErrCertificate, err)
	case leaf.IsCA || who.Cluster != cluster, who.Role == peers.Core && who.Name != core: // an issuer makes no other core nodes
		return Identity{}, fmt.Errorf("%.80q by the issuer of %s: %w", leaf.Subject.CommonName, core, ErrCertificate)
	}
	who.Region = RegionOf(issuer)
	return who, nil
}

// verify checks the signatures between a certificate and root, whatever time it is.
func verify(root, c, between *x509.Certificate) error {
	opts := x509.VerifyOptions{
		Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), CurrentTime: c.NotBefore,
		KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny},
	}
	opts.Roots.AddCert(root)
	for _, by := range []*x509.Certificate{root, between} {
		if by != nil && by.NotBefore.After(opts.CurrentTime) { // the clock stepped back in between
			opts.CurrentTime = by.NotBefore
		}
	}
	if between != nil {
		opts.Intermediates.AddCert(between)
	}
	if _, err := c.Verify(opts); err != nil {
		return fmt.Errorf("%.80q: %w: %w", c.Subject.CommonName, ErrStranger, err)
	}
	return nil
}

// Fingerprint is the hash by which a certificate of a root is known.
func Fingerprint(c *x509.Certificate) [sha256.Size]byte { return sha256.Sum256(c.Raw) }

// KeyID names a public key for people: eight letters and digits that are told apart well.
func KeyID(c *x509.Certificate) string { return keyID(c.RawSubjectPublicKeyInfo) }

func keyID(public []byte) string {
	sum := sha256.Sum256(public)
	return readable(sum[:5])
}

// RootID names a cluster's root for people.
func RootID(root *x509.Certificate) string {
	sum := Fingerprint(root)
	return readable(sum[:10])
}

// readable writes bytes, five at a time, in the alphabet of Crockford's base 32.
func readable(b []byte) string {
	const digits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
	var groups []string
	for group := range slices.Chunk(base32.NewEncoding(digits).AppendEncode(nil, b), 4) {
		groups = append(groups, string(group))
	}
	return strings.Join(groups, "-")
}
