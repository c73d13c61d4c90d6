package node

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
	"github.com/causeway-sync/causeway/vclock"
)

// newIdentity returns who the node is, for new origins.
func (n *Node) newIdentity() origins.Identity {
	epoch := func() (string, error) { return newEpoch(rand.Reader, &n.resumes.clocks) }
	return origins.Identity{Node: n.cfg.Name, Cluster: n.cfg.Cluster, Epoch: epoch}
}

// newEpoch returns the random part of a new origin.
func newEpoch(random io.Reader, clocks origins.MachineClocks) (string, error) {
	seed := make([]byte, 16)
	if _, err := io.ReadFull(random, seed); err != nil {
		return "", err
	}
	// Two resumes of one snapshot can read the same random bytes, even in a process that starts after the resume. The
	// hardware clock tells them apart. Within one second, or without that clock, the nanoseconds of the uptime do.
	seconds, _ := clocks.Hardware()
	sum := sha256.Sum256(fmt.Appendf(seed, "%d %d", seconds, clocks.Uptime()))
	return strings.ToLower(base32.StdEncoding.EncodeToString(sum[:5])), nil
}

// newSalt returns the salt of a new op.
func newSalt() (salt session.Salt) {
	rand.Read(salt[:]) // never fails
	return salt
}

// NewInstance names this start of the process, so that clones are told apart.
func NewInstance() string {
	var b [8]byte
	rand.Read(b[:]) // never fails
	return hex.EncodeToString(b[:])
}

// reanchor makes the node write under a new origin with a new hybrid clock.
// Stamps of one origin never go back; those of the new one begin at the
// corrected time.
func (n *Node) reanchor(ctx context.Context) error {
	var done timesync.Reanchored
	err := n.store.Update(ctx, store.Sync, func(tx session.Tx) (err error) {
		done, err = timesync.Reanchor(tx, n.replica, n.clock.Now(), n.identity)
		return err
	})
	if err != nil {
		return fmt.Errorf("put the hybrid clock back: %w", err)
	}
	n.clock.SetAhead(false)
	if done.Origin == "" {
		return nil
	}
	n.renewed(done.Origin, fmt.Sprintf("stamps were %v ahead of the time that the sources agree on",
		done.Ahead.Round(time.Second)))
	return nil
}

// Origin is the origin under which the node writes now.
func (n *Node) Origin() vclock.Origin { return n.origin.get() }

// currentOrigin is the replica's origin for goroutines other than the committer.
type currentOrigin struct{ value atomic.Value }

func (c *currentOrigin) get() vclock.Origin {
	origin, _ := c.value.Load().(vclock.Origin) // empty until the start has settled it
	return origin
}

func (c *currentOrigin) set(origin vclock.Origin) { c.value.Store(origin) }

// change reports false, and does nothing, if the node has already left the change's first origin.
func (c *currentOrigin) change(o origins.OriginChange) bool {
	return c.value.CompareAndSwap(o.From, o.To)
}
