package reports

import (
	"log/slog"

	"github.com/causeway-sync/causeway/protocol"
)

// clusterIsNew reports whether this node knows of no node of its cluster that has run a release before 0.8.0.
func (r *Reports) clusterIsNew() bool { return r.cfg.Mark != nil && !r.cfg.Mark.Upgraded() }

// markUpgradedUnlessNew marks the cluster as upgraded, unless another node has said that the cluster is new.
func (r *Reports) markUpgradedUnlessNew(isNew bool) {
	if !isNew && r.cfg.Mark != nil {
		r.cfg.Mark.MarkUpgraded()
	}
}

// exchangeUpgradeMark lets this node and one of its edges both know that the cluster is upgraded, if either does.
func (r *Reports) exchangeUpgradeMark(report protocol.NodeReport) {
	r.markUpgradedUnlessNew(report.NewCluster)
	if !report.NewCluster || r.clusterIsNew() || report.Core != r.cfg.Node {
		return
	}
	data, err := protocol.AppendMessage(nil, protocol.NodeReport{Node: report.Node, Core: r.cfg.Node, Upgraded: true})
	if err == nil {
		err = r.cfg.Bus.Publish(protocol.DeliverSubject(report.Node), data)
	}
	if err != nil { // the edge's next report is answered again
		r.cfg.Log.Debug("edge not told that the cluster is upgraded", slog.String("edge", report.Node), slog.Any("error", err))
	}
}

// PeerHeard reports whether another core node has sent its roster since the start, or the region has no other.
func (r *Reports) PeerHeard() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.cfg.Cores <= 1 || len(r.rosters) > 0
}
