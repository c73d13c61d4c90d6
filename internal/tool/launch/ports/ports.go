// Package ports reserves ports for servers that must know each other's address before they start, or that restart.
// A port from ":0" is not enough, because any process may get that port once it is closed.
//
// A reservation is a listener on a second port, the guard. So it holds among all processes that use this package, also
// while the server is down, and it ends with the process that made it.
package ports

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"sync"

	"github.com/causeway-sync/causeway/internal/run/process"
)

// Loopback is the usual host of reserved ports.
const Loopback = "127.0.0.1"

// Ports and guards lie below the range from which systems serve ":0" and outgoing connections.
const (
	firstPort    = 12300 // so no guard takes port 22201, which the stored clusters of earlier releases need
	endPort      = 20000
	guardStep    = 10000 // from a port to its guard
	maxPortTries = 1000
)

// ErrReserved says that another set holds the port.
var ErrReserved = errors.New("the port is reserved")

// Set holds reservations. The zero value is empty and ready for concurrent use.
type Set struct {
	mu     sync.Mutex
	guards []net.Listener
}

// Address reserves a port that is free on host, and returns HOST:PORT.
func (s *Set) Address(host string) (string, error) {
	port, err := s.Base(host)
	if err != nil {
		return "", err
	}
	return joinHostPort(host, port), nil
}

// Base reserves a port and the ports at the given offsets from it, and returns the first.
func (s *Set) Base(host string, offsets ...int) (base int, err error) {
	offsets = slices.Compact(slices.Sorted(slices.Values(append([]int{0}, offsets...))))
	for range maxPortTries {
		base = firstPort + rand.N(endPort-firstPort-slices.Max(offsets))
		if err = s.Reserve(host, base, offsets); err == nil {
			return base, nil
		}
	}
	return 0, fmt.Errorf("find a free port on %s: %w", host, err)
}

// Reserve takes the ports at the offsets from a given base: all of them, or none.
func (s *Set) Reserve(host string, base int, offsets []int) error {
	var taken Set
	for _, offset := range offsets {
		guard, err := net.Listen("tcp", joinHostPort(Loopback, base+offset+guardStep))
		if err != nil {
			return errors.Join(ErrReserved, err, taken.Release())
		}
		taken.guards = append(taken.guards, guard)
		if err := process.CheckPortFree(context.Background(), joinHostPort(host, base+offset)); err != nil {
			return errors.Join(err, taken.Release())
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.guards = append(s.guards, taken.guards...)
	return nil
}

// Release ends all reservations of the set.
func (s *Set) Release() (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, guard := range s.guards {
		err = errors.Join(err, guard.Close())
	}
	s.guards = nil
	return err
}

func joinHostPort(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }
