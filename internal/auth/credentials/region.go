package credentials

import (
	"crypto/tls"
	"fmt"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
)

// Map returns the newest placement that the node knows; nil if there is none, or s is nil. It does not wait.
func (s *Set) Map() *region.Map {
	if s == nil || s.records == nil {
		return nil
	}
	return s.records.placed.Load()
}

// Elsewhere returns the error that sends a client from the region here to the regions of a space.
func (s *Set) Elsewhere(here, space string) error {
	e := &region.ElsewhereError{Space: space, Here: here}
	s.records.Read(func(b *trust.Ledger) {
		for _, name := range b.Map().Rule(space).Regions {
			a := region.Address{Region: name, URLs: []string{}}
			for _, c := range b.CoresIn(name) {
				if c.API != "" {
					a.URLs = append(a.URLs, c.API)
				}
			}
			e.Regions = append(e.Regions, a)
		}
	})
	return e
}

// ToRegion is [Set.ToCore] for the core nodes of some regions. takes gets the region of the other end at each handshake.
func (s *Set) ToRegion(takes func(region string) error) *tls.Config {
	c := s.ToCore()
	c.VerifyConnection = func(state tls.ConnectionState) error {
		if err := s.isCore(state); err != nil {
			return err
		}
		return takes(trust.RegionOf(state.PeerCertificates[1]))
	}
	return c
}

// InRegion returns the argument of [Set.ToRegion] that takes one region.
func InRegion(wanted string) func(region string) error {
	return func(is string) error {
		if is != wanted {
			return fmt.Errorf("this core node is of region %s, not of %s", is, wanted)
		}
		return nil
	}
}
