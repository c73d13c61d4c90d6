package uplink

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
)

// storedCheckpoints implements [protocol.Checkpoints].
type storedCheckpoints struct {
	around func(doing string, read func(session.Reader) (damage, err error))
	cache  feedheads.CheckpointCache

	// The machine looks up many feeds of a space in a row.
	lastSpace string
	last      protocol.Checkpoint
}

func (k *storedCheckpoints) Latest(space string, ops uint64) (ids []session.CheckpointID) {
	k.around("list checkpoints", func(r session.Reader) (damage, err error) {
		ids, err = session.CheckpointsOf(r, space).Latest(ops)
		return storeread.SplitDamage(err)
	})
	return ids
}

func (k *storedCheckpoints) Read(space string, id session.CheckpointID) protocol.Checkpoint {
	if space != k.lastSpace || id != k.last.ID {
		k.lastSpace, k.last = space, protocol.Checkpoint{}
		k.around("read a checkpoint", func(r session.Reader) (damage, err error) {
			k.last, damage, err = k.cache.First(r, space, id)
			return damage, err
		})
	}
	return k.last
}

// queueStartInputs queues what the machine has to know of a space at the start. feeds has the feeds that differ from the
// baseline or have work, by origin.
func (u *Uplink) queueStartInputs(space string, baseline session.CheckpointID, feeds []protocol.Persisted) {
	idle := protocol.Idle{Space: space, Baseline: baseline}
	for _, p := range feeds {
		if p.Seq > 0 && u.hasWork(p) {
			u.inputs = append(u.inputs, p)
		} else {
			idle.Heads = append(idle.Heads, protocol.OriginHead{Origin: p.Origin, Head: p.Head})
		}
	}
	if len(idle.Heads) > 0 || baseline != (session.CheckpointID{}) {
		u.inputs = append(u.inputs, idle)
	}
}

// hasWork reports whether a stored feed is still written here, or waits for a receipt or a confirmation.
func (u *Uplink) hasWork(p protocol.Persisted) bool {
	needsCore := u.atEdge() || p.Origin.Node() == u.cfg.Machine.Node
	return p.Origin == u.origin || needsCore && p.Released < p.Seq
}

// reloadIncompleteSpaces tells the machine again of the spaces whose baselines it could not read. A space with a damaged head
// is left for a later call.
func (u *Uplink) reloadIncompleteSpaces() {
	for _, space := range u.machine.Incomplete() {
		u.around("read the heads of a space", func(r session.Reader) (damage, err error) {
			feeds, err := feedheads.SpaceStartOf(r, space, u.cfg.Machine.Node)
			if err == nil && u.atEdge() {
				_, err = readAcks(r, feeds, u.cfg.Machine.Node, u.cfg.Machine.Near)
			}
			if err != nil {
				return storeread.SplitDamage(err)
			}
			for _, p := range feeds {
				if p.Origin != u.host.Origin() { // that feed is loaded, or follows its NewOrigin
					u.inputs = append(u.inputs, p)
				}
			}
			u.inputs = append(u.inputs, protocol.Idle{Space: space})
			return nil, nil
		})
	}
}

// InMemory is [protocol.Edge.InMemory].
func (u *Uplink) InMemory() (loaded, listed int) { return u.machine.InMemory() }
