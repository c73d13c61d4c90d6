package credentials

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// ErrImpostor says that somebody else answers where a core node of the cluster should.
var ErrImpostor = errors.New("this is no core node of the cluster")

// certificate is what the node shows, with those that follow. Each takes memory at the other
// end for as long as the connection lasts.
func (s *Set) certificate(more ...*x509.Certificate) tls.Certificate {
	chain := s.now().chain
	c := tls.Certificate{PrivateKey: s.Key, Leaf: chain[0]}
	for _, part := range append(chain[:2:2], more...) {
		c.Certificate = append(c.Certificate, part.Raw)
	}
	return c
}

// show gives a server the certificate that the node has when it connects.
func (s *Set) show(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
	c := s.certificate()
	return &c, nil
}

// ToCore is for connections to core nodes. Their certificates are checked against the
// root, and no host name is: nodes have none.
func (s *Set) ToCore() *tls.Config {
	return &tls.Config{
		Certificates: []tls.Certificate{s.certificate()}, GetClientCertificate: s.show, MinVersion: tls.VersionTLS13,
		InsecureSkipVerify: true, VerifyConnection: s.isCore, //nolint:gosec // VerifyConnection does it
	}
}

func (s *Set) isCore(state tls.ConnectionState) error {
	who, err := trust.Verify(s.Root, state.PeerCertificates)
	if err == nil && who.Role != peers.Core {
		err = fmt.Errorf("%s is an edge", who.Name)
	}
	if err == nil {
		err = s.inForce(who, state.PeerCertificates)
	}
	if err != nil {
		return s.impostor(err)
	}
	return nil
}

func (s *Set) impostor(err error) error {
	s.impostors.Add(1)
	return fmt.Errorf("%w: %w", ErrImpostor, err)
}

// Impostors counts the connections whose other end could not prove that it is the node that
// it should be.
func (s *Set) Impostors() uint64 { return s.impostors.Load() }

// Protocol is offered to the API's listener by nodes, beside HTTP: they get a certificate of a
// node, and are asked for theirs.
const Protocol = "causeway"

// ToNeighbour is for connections to the API of other edges.
func (s *Set) ToNeighbour() *tls.Config {
	return &tls.Config{
		GetClientCertificate: s.show, MinVersion: tls.VersionTLS13, NextProtos: []string{Protocol, "http/1.1"},
		InsecureSkipVerify: true, VerifyConnection: func(state tls.ConnectionState) error { //nolint:gosec // VerifyConnection does it
			_, err := s.Neighbour(&state)
			return err
		},
	}
}

// Neighbour says which edge is at the other end of a connection.
func (s *Set) Neighbour(state *tls.ConnectionState) (trust.Identity, error) {
	if state == nil {
		return trust.Identity{}, fmt.Errorf("a connection without TLS: %w", ErrImpostor)
	}
	who, err := trust.Verify(s.Root, state.PeerCertificates)
	if err == nil && who.Role != peers.Edge {
		err = fmt.Errorf("%s is no edge", who.Name)
	}
	if own := s.Rights().Region; err == nil && who.Region != own {
		err = fmt.Errorf("%s was invited by region %s, this edge by %s", who.Name, who.Region, own)
	}
	if err == nil {
		err = s.inForce(who, state.PeerCertificates)
	}
	if err != nil {
		return who, s.impostor(err)
	}
	return who, nil
}

// ForEdges is for the listener to which edges connect. A client is asked for a
// certificate; the caller judges it, because a node that wants to join has none, and is
// shown the root.
func (s *Set) ForEdges() *tls.Config {
	return &tls.Config{
		Certificates: []tls.Certificate{s.certificate(s.Root)}, MinVersion: tls.VersionTLS13, ClientAuth: tls.RequestClientCert,
	}
}

// AmongCores is for connections between the core nodes of a region, at both ends.
func (s *Set) AmongCores() *tls.Config {
	c := s.ToRegion(InRegion(s.Who.Region))
	c.ClientAuth = tls.RequireAnyClientCert
	return c
}

// ToJoin is for the connection of a node that has an invitation and nothing else. It
// gives the root that the core node has shown to got.
func ToJoin(i trust.Invitation, got func(root *x509.Certificate)) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, InsecureSkipVerify: true, //nolint:gosec // VerifyConnection does it
		VerifyConnection: func(state tls.ConnectionState) error {
			chain := state.PeerCertificates
			if len(chain) < 3 || !i.By(trust.Fingerprint(chain[2])) {
				return fmt.Errorf("%w: the invitation is of another one", ErrImpostor)
			}
			if err := (&Set{Root: chain[2]}).isCore(state); err != nil {
				return err
			}
			got(chain[2])
			return nil
		},
	}
}
