package front

import (
	"crypto/x509"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

const (
	// maxFormer is how many addresses a new certificate takes over from the one before. A machine that moves among a
	// few networks then needs no new certificate, and no core, when it comes back to one.
	maxFormer = 16
	// A machine whose addresses never settle gets renewBurst certificates at once, and then one each renewGap.
	renewBurst, renewGap = 10, 30 * time.Second
)

// addresses decides which addresses of the machine the cluster's certificate names, and when a new one is needed.
type addresses struct {
	bound   net.IP          // the API listens at this address only; nil: at all
	machine func() []net.IP // gives the addresses that the machine has now

	mu    sync.Mutex // guards what follows
	spent time.Time  // each certificate moves it on by renewGap; it may be renewBurst gaps ahead of now
}

func newAddresses(api string) *addresses {
	a := &addresses{machine: machineAddresses}
	if host, _, err := net.SplitHostPort(api); err == nil && !net.ParseIP(host).IsUnspecified() {
		a.bound = net.ParseIP(host)
	}
	return a
}

// machineAddresses gives the addresses of all interfaces.
func machineAddresses() (list []net.IP) {
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return nil // the names in the certificate are still good
	}
	for _, a := range addrs {
		if n, ok := a.(*net.IPNet); ok {
			list = append(list, n.IP)
		}
	}
	return list
}

// worthRenewal reports whether clients may call an address that a certificate can name. Link-local IPv6 addresses
// do not count: one comes and goes with each container, and browsers cannot call them.
func worthRenewal(ip net.IP) bool {
	return trust.WebNames(ip) && (ip.To4() != nil || !ip.IsLinkLocalUnicast())
}

// missing gives the addresses at which clients can reach the API, and which a certificate lacks.
func (a *addresses) missing(c *x509.Certificate) (lacks []net.IP) {
	reached := []net.IP{a.bound}
	if a.bound == nil {
		reached = a.machine()
	}
	for _, ip := range reached {
		if worthRenewal(ip) && !slices.ContainsFunc(c.IPAddresses, ip.Equal) {
			lacks = append(lacks, ip)
		}
	}
	return lacks
}

// due reports whether a certificate is to be replaced now because of an address.
func (a *addresses) due(c *x509.Certificate) bool {
	a.mu.Lock()
	allowed := time.Until(a.spent) <= (renewBurst-1)*renewGap
	a.mu.Unlock()
	return allowed && len(a.missing(c)) > 0
}

// count notes that a certificate is made.
func (a *addresses) count() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if now := time.Now(); a.spent.Before(now) {
		a.spent = now
	}
	if time.Until(a.spent) < renewBurst*renewGap { // an edge without any certificate asks whatever the rate is
		a.spent = a.spent.Add(renewGap)
	}
}

// next gives the addresses for the certificate that follows old, which may be nil. The present addresses come first,
// so that the ones that have been gone longest are the first to be left out.
func (a *addresses) next(old *x509.Certificate) (list [][]byte) {
	a.count()
	ips := a.machine()
	if a.bound != nil && !slices.ContainsFunc(ips, a.bound.Equal) { // the node waits for that address
		ips = append(ips, a.bound)
	}
	if old != nil {
		most := len(ips) + maxFormer
		for _, ip := range old.IPAddresses {
			if len(ips) < most && worthRenewal(ip) && !ip.IsLoopback() && !slices.ContainsFunc(ips, ip.Equal) {
				ips = append(ips, ip)
			}
		}
	}
	for _, ip := range ips {
		list = append(list, ip)
	}
	return list
}
