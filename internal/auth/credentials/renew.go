package credentials

import (
	"crypto/x509"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// holding is a certificate of the node with what it says.
type holding struct {
	who   trust.Identity
	chain []*x509.Certificate
}

// now gives the certificate that the node shows.
func (s *Set) now() holding {
	if h := s.renewed.Load(); h != nil {
		return *h
	}
	return holding{s.Who, s.Chain}
}

// Rights are those of the certificate that the node has by now. [Set.Who] has those of the start.
func (s *Set) Rights() trust.Identity { return s.now().who }

// Certificate is the one that the node shows.
func (s *Set) Certificate() *x509.Certificate { return s.now().chain[0] }

// ErrOther says that a certificate is for another node, or for another key.
var ErrOther = errors.New("the certificate is not for this node")

// Renew has the node show another certificate for its key from now on, and writes it down in
// the data directory.
func (s *Set) Renew(data string, certificate, issuer []byte) error {
	var chain []*x509.Certificate
	for _, der := range [][]byte{certificate, issuer} {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return fmt.Errorf("new certificate: %w", err)
		}
		chain = append(chain, c)
	}
	who, err := trust.Verify(s.Root, chain)
	if err != nil {
		return fmt.Errorf("new certificate: %w", err)
	}
	if who.Name != s.Who.Name || who.Role != s.Who.Role || string(chain[0].RawSubjectPublicKeyInfo) != string(s.Chain[0].RawSubjectPublicKeyInfo) {
		return fmt.Errorf("new certificate of %s: %w", who.Name, ErrOther)
	}
	if was := s.Rights(); !s.Map().MayRenew(who.Region, was.Region, was.Named()) {
		return fmt.Errorf("new certificate from region %s: %w", who.Region, ErrOther)
	}
	if err := WriteFile(filepath.Join(data, Dir), nodeFile, encodeCertificates(chain...)); err != nil {
		return fmt.Errorf("new certificate: %w", err)
	}
	s.renewed.Store(&holding{who, chain})
	return nil
}
