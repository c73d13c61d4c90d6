package sim

import (
	"errors"
	"math"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/filesync"
	"github.com/causeway-sync/causeway/protocol"
)

// prefetchHost implements [filesync.PrefetchHost] for one run of an edge. The disk has room for all files, and evicts none.
type prefetchHost struct {
	n    *node
	wake int // counts up
}

// startPrefetch has an edge fetch large values before anybody reads them, if the plan has any.
func (n *node) startPrefetch() {
	if !n.w.values.used {
		return
	}
	p := &filesync.Prefetch{Host: &prefetchHost{n: n}, Fetches: true, History: n.w.plan.History}
	n.files.prefetch = p
	p.Wake()
	var look func()
	look = func() {
		p.Reach(n.half.loop.AttachedTo())
		n.later(time.Second, look)
	}
	look()
	n.watchStatus()
}

// sessionsChanged is called after a commit has changed sessions.
func (n *node) sessionsChanged(space string, ids ...string) {
	n.idle.Changed(n.instant(), space, ids...)
	if n.files.prefetch == nil {
		return
	}
	for _, id := range ids {
		n.files.prefetch.Changed(space, id)
	}
}

func (h *prefetchHost) Now() protocol.Instant { return h.n.instant() }

func (h *prefetchHost) Wall() uint64 { return h.n.wall() }

func (h *prefetchHost) Wake(after time.Duration) {
	h.wake++
	this := h.wake
	h.n.later(after, func() {
		if this == h.wake {
			h.n.files.prefetch.Wake()
		}
	})
}

func (h *prefetchHost) View(read func(session.Reader) error) error { return h.n.view(read) }

func (h *prefetchHost) Update(do func(session.Tx) error, then func(error)) {
	h.n.update(bulk, do, then)
}

func (h *prefetchHost) Indexed() bool { return true }

func (h *prefetchHost) Carries(space string) bool { return h.n.carries(space) }

func (h *prefetchHost) Behind(space string) bool { return h.n.half.loop.Availability.Behind(space) }

func (h *prefetchHost) Holds(f protocol.File) bool { return h.n.holdsFile(f) }

func (h *prefetchHost) Evicted(protocol.File) bool { return false }

func (h *prefetchHost) Read(f protocol.File, at int64, most int) ([]byte, error) {
	return h.n.readFile(f, at, most)
}

func (h *prefetchHost) Room() (free, used int64) { return math.MaxInt64, 0 }

func (h *prefetchHost) MakeRoom(_ int64, _ uint64, then func(evictable int64)) { then(0) }

func (h *prefetchHost) Fetch(core string, fetch filesync.Download, _ uint64, then func(error)) {
	fetch.Host = fetchHost{h.n, func() string { return core }}
	fetch.Do(then)
}

// Failed is an oracle: only a fault of the disk stops the search for missing files.
func (h *prefetchHost) Failed(err error) {
	if !errors.Is(err, session.ErrCorrupt) && !errors.Is(err, memstore.ErrFull) && !errors.Is(err, memstore.ErrFailed) {
		h.n.w.problem("no step fails", h.n.lane, "look for missing files: %v", err)
	}
}
