package node

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
)

// upgradeMark says whether the node's cluster has run a release before 0.8.0; see [sweep.MarkUpgraded]. The mark decides
// whether the sweep may free expired content.
type upgradeMark struct {
	role    Role
	freeing protocol.Freeing // as configured at this node
	update  func(context.Context, func(session.Tx) error) error

	beganAlone  bool          // see [sweep.AloneKey]
	coreFreeing atomic.Uint32 // the protocol.Freeing that an edge's core has told
	known       atomic.Bool
	stored      bool // belongs to the sweep, once the node is open
}

// load reads the marks from the store, and brings that of [sweep.AloneKey] up to date by prepare.
func (m *upgradeMark) load(reads *storeReads, prepare func(func(session.Tx) error) error) error {
	var markedAlone bool
	err := reads.View(func(r session.Reader) (err error) {
		m.stored, err = sweep.Upgraded(r)
		if err != nil {
			return err
		}
		m.beganAlone, markedAlone, err = sweep.BeganAlone(r, m.role.Alone())
		return err
	})
	m.known.Store(m.stored)
	if err != nil || markedAlone == m.beganAlone {
		return err
	}
	return prepare(func(tx session.Tx) error { return sweep.MarkAlone(tx, m.beganAlone) })
}

// Upgraded reports whether the node knows that its cluster has run a release before 0.8.0.
func (m *upgradeMark) Upgraded() bool { return m.known.Load() }

// MarkUpgraded takes another node's word that the cluster has run such a release. The next sweep stores the mark.
func (m *upgradeMark) MarkUpgraded() { m.known.Store(true) }

// save writes the mark to the store, if the node has newly learned of it. The sweep calls it.
func (m *upgradeMark) save(ctx context.Context) error {
	if m.stored || !m.Upgraded() {
		return nil
	}
	if err := m.update(ctx, sweep.MarkUpgraded); err != nil {
		return fmt.Errorf("mark the store as upgraded: %w", err)
	}
	m.stored = true
	return nil
}

// freesUnneeded is [sweep.Sweep.FreesUnneeded]. A core node with an empty store cannot tell by itself whether its cluster is new.
func (m *upgradeMark) freesUnneeded() bool {
	if core, ok := m.role.(CoreRole); ok {
		return m.freeing.Allows(core.PeerHeard() && !m.Upgraded())
	}
	if m.role.Alone() {
		return m.freeing.Allows(m.beganAlone)
	}
	return protocol.Freeing(m.coreFreeing.Load()).Allows(!m.Upgraded())
}

// keepsUntilAgreed tells the operator of an upgraded core, or of an older edge without a core, why expired content stays. It is
// empty at all other nodes.
func (m *upgradeMark) keepsUntilAgreed() string {
	if m.freeing != protocol.FreeInNewCluster {
		return ""
	}
	if m.role.Alone() && !m.beganAlone {
		return "expired sessions and replaced values stay on disk, because the store has had a core or a release before 0.9.0; " +
			"to delete them, set `free_expired: always`, and to keep them, `free_expired: never`"
	}
	if !isCore(m.role) || !m.Upgraded() {
		return ""
	}
	return "expired sessions and replaced values stay on disk, because the cluster has run a release before 0.8.0; " +
		"to delete them, set `free_expired: always` at all core nodes, and to keep them, `free_expired: never`"
}
