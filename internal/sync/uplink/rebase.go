package uplink

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/protocol"
)

// rebasing lists the spaces that may have got a checkpoint beyond their baseline; see [replica.Rebase].
type rebasing struct {
	queue      []string
	queued     map[string]bool
	committing bool
}

// rebaseSpacesPerTurn is how many spaces one turn looks at.
const rebaseSpacesPerTurn = 1024

func (b *rebasing) add(space string) {
	if b.queued[space] {
		return
	}
	if b.queued == nil {
		b.queued = map[string]bool{}
	}
	b.queued[space] = true
	b.queue = append(b.queue, space)
}

func (b *rebasing) take() string {
	space := b.queue[0]
	b.queue = b.queue[1:]
	delete(b.queued, space)
	return space
}

// rebaseSpaces makes the latest checkpoint of each listed space its baseline, in one commit after the other.
func (u *Uplink) rebaseSpaces() {
	b := &u.rebasing
	for range min(len(b.queue), rebaseSpacesPerTurn) {
		if b.committing || len(b.queue) == 0 {
			return
		}
		space := b.take()
		var c protocol.Checkpoint
		u.around("read a checkpoint", func(r session.Reader) (damage, err error) {
			c, damage, err = feedheads.NextBaseline(r, space)
			return damage, err
		})
		if c.ID != (session.CheckpointID{}) {
			u.rebase(space, c)
		}
	}
}

// rebase commits a baseline. After a failure the old one stays until the space gets another op.
func (u *Uplink) rebase(space string, c protocol.Checkpoint) {
	node, near, more := u.cfg.Machine.Node, u.cfg.Machine.Near, false
	u.rebasing.committing = true
	u.host.KeepThen("the baseline of a space", func(tx session.Tx) (err error) {
		more, err = feedheads.Rebase(tx, space, c, node, near)
		return err
	}, func(err error) {
		u.rebasing.committing = false
		switch {
		case err != nil || u.is(stateEnded):
		case more:
			u.rebase(space, c)
		default:
			u.host.ForgetHeads(space, c.Heads)
			u.rebaseSpaces()
		}
	})
}
