package reports

import (
	"log/slog"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
)

const (
	// askEach is the pause between two requests for an edge's report, for each edge of the space. So a large fleet is not asked
	// at all: its edges report by themselves within [health.ReportAnyway].
	askEach = 5 * time.Second
	// An edge that has held something up for lagWarnAfter is logged, once in lagWarnEvery.
	lagWarnAfter = 2 * health.ReportAnyway
	lagWarnEvery = time.Hour
)

// HeardSince reports whether each edge of a space has said, since a moment, that it has caught up and has sent all that it had
// written until then. A connection proves nothing, because a core node notices a silent cut only minutes later.
// An edge that [Config.Writers] names, and of which this node has no report, has not said so.
func (r *Reports) HeardSince(space string, since time.Time) bool {
	edges, err := r.Awaited(space, since)
	if err != nil {
		r.cfg.Log.Warn("not known which edges write to a space", slog.String("space", space), slog.Any("error", err))
	}
	return err == nil && len(edges) == 0
}

// Awaited lists by name the edges that fail [Reports.HeardSince].
func (r *Reports) Awaited(space string, since time.Time) ([]string, error) {
	now := time.Now()
	writers, err := r.writersOf(space, now)
	if err != nil {
		return nil, err
	}
	unreported := r.writersWithoutReport(space, writers, now) // first, so that a report that arrives between the two looks is examined
	lagging, ask := r.lagging(space, since, now)
	r.askForReports(ask)
	edges := append(unreported, lagging...)
	slices.Sort(edges)
	return slices.Compact(edges), nil
}

// MaySend is [sweep.FreeingWait.MaySend] for a node. A revoked node sends nothing.
func (r *Reports) MaySend(node string, wait sweep.FreeingWait) bool {
	if r.cfg.Revoked()[node] {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	h, reported := r.heard[node]
	return wait.MaySend(h, reported, time.Now())
}

func (r *Reports) askForReports(edges []string) {
	for _, name := range edges {
		r.ask(protocol.NodeReport{Node: name, Core: r.cfg.Node})
	}
}

// ask sends a request for a report to the edge that it names.
func (r *Reports) ask(request protocol.NodeReport) {
	data, err := protocol.AppendMessage(nil, request)
	if err == nil {
		err = r.cfg.Bus.Publish(protocol.DeliverSubject(request.Node), data)
	}
	if err != nil {
		r.cfg.Log.Debug("edge not asked for a report", slog.String("edge", request.Node), slog.Any("error", err))
	}
}

// lagging lists the edges whose reports fail [Reports.HeardSince], and those of them to ask for a report now.
func (r *Reports) lagging(space string, since, now time.Time) (lagging, ask []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var pause time.Duration
	for name, h := range r.heard {
		if !sweep.EdgeWritesTo(h, space) {
			continue
		}
		pause += askEach
		if sweep.EdgeLags(h, since) {
			lagging = append(lagging, name)
		}
	}
	for _, name := range lagging {
		r.warnOfLag(name, space, now.Sub(since), now)
		if h := r.heard[name]; h.Core != "" && !moment(h.At).After(since) && pause < health.ReportAnyway && now.Sub(r.asked[name]) > pause {
			r.asked[name], ask = now, append(ask, name)
		}
	}
	return lagging, ask
}

// warnOfLag logs an edge that has held something up for long; r.mu is held.
func (r *Reports) warnOfLag(name, space string, lag time.Duration, now time.Time) {
	if lag > lagWarnAfter && now.Sub(r.warned[name]) > lagWarnEvery {
		r.warned[name] = now
		r.cfg.Log.Warn("replaced values are kept for an edge that lags", slog.String("edge", name), slog.String("space", space))
	}
}

// SilentSince reports whether any known edge has not been heard since a moment.
func (r *Reports) SilentSince(since time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, h := range r.heard {
		if moment(h.At).Before(since) {
			return true
		}
	}
	return false
}
