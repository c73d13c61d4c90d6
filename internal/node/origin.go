package node

import (
	"context"
	"crypto/rand"
	"encoding/base32"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/loop"
	"github.com/causeway-sync/causeway/session"
)

// ErrWrongNode says that the data directory belongs to another node or cluster.
var ErrWrongNode = loop.ErrWrongNode

// OtherNodeError says which node a data directory belongs to.
type OtherNodeError = loop.OtherNodeError

// identity is who the node is, for new origins.
func (n *Node) identity() loop.Identity {
	return loop.Identity{Node: n.cfg.Name, Cluster: n.cfg.Cluster, Epoch: newEpoch}
}

// newEpoch gives the random part of a new origin.
func newEpoch() (string, error) {
	var b [5]byte
	if _, err := rand.Read(b[:]); err != nil {
		return "", err
	}
	return strings.ToLower(base32.StdEncoding.EncodeToString(b[:])), nil
}

// NewInstance names this start of the process, so that clones are told apart.
func NewInstance() (string, error) {
	var b [8]byte
	if _, err := rand.Read(b[:]); err != nil {
		return "", fmt.Errorf("name this start of the process: %w", err)
	}
	return hex.EncodeToString(b[:]), nil
}

// reanchor makes the node write under a new origin with a new hybrid clock.
// Stamps of one origin never go back; those of the new one begin at the
// corrected time.
func (n *Node) reanchor(ctx context.Context) error {
	var done loop.Reanchored
	err := n.store.Update(ctx, store.Sync, func(tx session.Tx) (err error) {
		done, err = loop.Reanchor(tx, n.replica, n.clock.Now(), n.identity())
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
