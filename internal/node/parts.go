package node

import (
	"context"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/vclock"
)

// partHost is the node as the packages below this one see it. It implements [filekeeper.Node] and [rollouts.Node].
type partHost struct{ *Node }

func (h partHost) Show(ctx context.Context, read func(session.Reader) error) error {
	return h.show(ctx, read)
}

func (h partHost) StoredSpaces() ([]string, error) { return h.storedSpaces() }

func (h partHost) Carried(space string) error { return h.carried(space) }

func (h partHost) Notify(space, id string) { h.hub.Notify(space, id) }

func (h partHost) Writable(space string) error { return h.writable(space) }

func (h partHost) Filling() bool { return h.Unread() }

func (h partHost) Seen(err error) error { return h.seen(err) }

// CoreHolds reports whether enough core stores are known to hold an op, or there is no core.
func (n *Node) CoreHolds(space string, d vclock.Dot) bool {
	return n.role.Alone() || sweepHost{Node: n}.Holds(space, d)
}

func (h partHost) Settled(ctx context.Context, space string, op vclock.Dot) bool {
	core, ok := h.role.(CoreRole)
	return !ok || core.EdgesSettled(space, op) && core.Level(ctx)
}

func (h partHost) Knows(space string, ago time.Duration) bool {
	core, ok := h.role.(CoreRole)
	return sweep.KnowsEnoughToFree(h.wholeness(space), ago, ok, func() bool { return core.EdgesHeard(space, time.Now().Add(-ago)) })
}

func (h partHost) FileLinks() filekeeper.Links { return h.role.FileLinks() }

func (h partHost) IsCore() bool { return isCore(h.role) }

func (h partHost) RolloutReports() []service.RolloutReport {
	if core, ok := h.role.(CoreRole); ok {
		return core.RolloutReports()
	}
	return nil
}

func (h partHost) Readable(ctx context.Context, space, id string) error {
	_, err := h.Session(service.WithBrief(ctx), space, id)
	return err
}

func (h partHost) AwaitSession(ctx context.Context, space, id string, left time.Duration) {
	if id == "" || left <= 0 {
		return
	}
	woken := lifecycle.NewBell()
	defer h.hub.Watch(space, id, woken.Ring)()
	timer := time.NewTimer(left)
	defer timer.Stop()
	for {
		if at, err := h.Held(space, id); err != nil || !at.IsEmpty() {
			return // whoever reads the session reports a fault
		}
		select {
		case <-woken:
		case <-timer.C:
			return
		case <-ctx.Done():
			return
		}
	}
}

func (n *Node) openFiles() *filekeeper.Keeper {
	c := &n.cfg
	return filekeeper.New(filekeeper.Config{
		Node: c.Name, Dir: filepath.Join(c.Store.Dir, "files"), Edge: !isCore(n.role), Alone: n.role.Alone(), Cores: coreCount(n.role),
		Largest: int64(c.Limits.FileBytes), Cache: uint64(c.Sync.FileCache), Reserve: c.Store.ReserveBytes,
		ReadOnly: n.readOnly, History: c.Sync.History, EraseWithin: c.EraseWithin,
		Keys: c.Store.Keys, Volume: n.store, Modes: n.modes, Log: c.Log,
	}, partHost{n})
}

func (n *Node) openClock() (*clock.Clock, error) {
	c := &n.cfg
	opts := clock.Options{Config: c.Clock, Node: c.Name, Read: c.Read, Sources: c.Sources, Dropped: n.MessageDropped, Modes: n.modes, Log: c.Log}
	if isLinkedEdge(n.role) {
		opts.Core = n.role.Request
	}
	return clock.Open(opts)
}
