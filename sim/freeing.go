package sim

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/filesync"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// freeingRule implements [sweep.FreeingRule]. It gathers the facts for package sweep.
type freeingRule struct{ n *node }

func (f freeingRule) MayFree(space, id string, ago time.Duration) bool {
	n := f.n
	search := n.files.prefetch
	if search == nil {
		search = &filesync.Prefetch{Host: &prefetchHost{n: n}}
	}
	may, err := sweep.FreeingSession{
		Known: sweep.KnowsEnoughToFree(sweepHost{n}.Wholeness(space), ago, n.core != nil, func() bool { return n.edgesHeard(space, ago) }),
		Owes: func() bool {
			return slices.ContainsFunc(n.files.disk, func(s *storedFile) bool { return s.Space == space && s.Session == id && n.unsentFile(s.File) })
		},
		Lacking: func() ([]protocol.File, error) {
			return storeread.Value(n.view, func(r session.Reader) ([]protocol.File, error) { return filesync.Lacking(search, r, space, id, false) })
		},
	}.MayFree()
	if err != nil {
		search.Host.Failed(err)
	}
	if !may {
		n.w.facts["freeing_put_off"]++
	}
	return may
}

// CoreFrees asks a core node of each other region that serves the space. The question takes no time.
func (f freeingRule) CoreFrees(space, id string, ago time.Duration) bool {
	n := f.n
	agrees := func(c *node) bool { return c.listens() && n.w.net.open(n, c) && freeingRule{c}.MayFree(space, id, ago) }
	return !slices.ContainsFunc(n.w.cores, func(other *node) bool {
		return other.area != n.area && !other.gone && other.serves(space) && !slices.ContainsFunc(other.area.cores, agrees)
	})
}

// FreesPruned must not be called, because no simulated client prunes.
func (f freeingRule) FreesPruned(space, id string, _ time.Duration, _ vclock.Dot) bool {
	f.n.w.problem("no step fails", f.n.lane, "it wants to free checkpoints of %s/%s, which nobody has pruned", space, id)
	return false
}

// freesUnneeded implements [sweep.Sweep.FreesUnneeded] for a new cluster. Once the run has lasted for the grace, it tells the
// checkers that content may go.
func (n *node) freesUnneeded() bool {
	where := n.half.freeing
	if n.core != nil {
		where = n.settings().Freeing()
	}
	frees := where.Allows(true)
	if grace := n.sweep.Grace; frees && n.w.now >= grace-grace/100 { // clocks drift
		n.w.history.Grace = grace
	}
	return frees
}

// edgesHeard reports whether the edges of a space have told a core node that they have sent their writes until some time ago.
// Without a report, an edge of the region counts if the store has its writes. An operator has removed the edges that are gone.
func (n *node) edgesHeard(space string, ago time.Duration) bool {
	moment := time.UnixMilli((n.w.now - ago).Milliseconds())
	return !slices.ContainsFunc(n.w.nodes, func(edge *node) bool {
		h, known := n.reports[edge.lane]
		if !known {
			wrote := func(head protocol.FeedHead) bool { return head.Origin.Node() == edge.name }
			return edge.core == nil && !edge.gone && edge.area == n.area && slices.ContainsFunc(n.headsIn(space), wrote)
		}
		return !edge.gone && sweep.EdgeWritesTo(h, space) && sweep.EdgeLags(h, moment)
	})
}

// report gives the report of an attached edge to the core nodes that it can reach. It takes no time, and has the true time.
func (n *node) report() {
	w, server := n.w, n.link.server
	if n.core != nil || n.half.loop == nil || n.half.loop.AttachedTo() == "" || !n.link.up || !w.net.open(n, server) {
		return
	}
	h := health.Heard{At: uint64(w.now.Milliseconds())}
	h.Core, h.Behind, h.BacklogSince = server.name, n.half.loop.Availability.BehindAnywhere(), h.At
	for _, head := range w.ownHeads(n) {
		sent := min(n.outOfBacklog(head.Feed), head.Seq)
		h.Backlog += uint64(head.Seq - sent)
		if oldest := w.ledger.OpsAt(head.Space, vclock.Dot{Origin: head.Origin, Seq: sent + 1}); sent < head.Seq && len(oldest) > 0 {
			h.BacklogSince = min(h.BacklogSince, uint64(oldest[0].Write.At.Milliseconds()))
		}
	}
	for _, c := range server.area.cores {
		if c.listens() && w.net.open(server, c) {
			c.reports[n.lane] = h
		}
	}
}
