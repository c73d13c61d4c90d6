package reports

import (
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// presentAfterCut is how long after a cut an edge still counts as here, so that neither a short cut nor a core node's
// restart calls for a substitute.
const presentAfterCut = 5 * time.Minute

// Known is what a core node knows of the edges of all regions.
type Known struct {
	Edges   []service.EdgeStatus
	Members []trust.Node // empty without certificates
	Unheard []string     // the edges that have not reported since a restore
	Placed  *region.Map
}

// ForRollouts describes the edges that are neither retired nor revoked.
//
// This node may lack the report of an edge that joined before the node's start: after a restore or a refill, or until another
// region has answered. Such an edge may use each rollout that it can read.
func (r *Reports) ForRollouts(known Known, now time.Time) []service.RolloutReport {
	members := make(map[string]*trust.Node, len(known.Members))
	for i := range known.Members {
		members[known.Members[i].Name] = &known.Members[i]
	}
	unheard := make(map[string]bool, len(known.Unheard))
	for _, name := range known.Unheard {
		unheard[name] = true
	}
	reads := func(m *trust.Node) func(string) bool {
		return func(space string) bool { return m.Reads(space) && known.Placed.Entitles(m.Region, space) }
	}
	list := make([]service.RolloutReport, 0, len(known.Edges))
	for i := range known.Edges {
		e := &known.Edges[i]
		m := members[e.Node]
		delete(members, e.Node)
		if m != nil && (m.Revoked || m.Retired) {
			continue
		}
		report := service.RolloutReport{Node: e.Node, Uses: e.Rollouts}
		report.Here = e.Core != "" || now.Sub(e.Heard) < presentAfterCut
		report.Gone = !report.Here && r.absence(e.Heard, now) >= rollout.LongAbsence
		if m != nil && unheard[e.Node] && e.Core == "" {
			report.MayUse = reads(m)
		}
		list = append(list, report)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range known.Members {
		m := &known.Members[i]
		if members[m.Name] == nil || m.Role != peers.Edge || m.Revoked || m.Retired || m.Waiting || m.Certificate.NotBefore.After(r.started) {
			continue
		}
		since, awaited := r.awaited[m.Name]
		if !awaited {
			since = r.started
		}
		list = append(list, service.RolloutReport{Node: m.Name, Gone: now.Sub(since) >= rollout.LongAbsence, MayUse: reads(m)})
	}
	return list
}

// absence returns for how long an edge has been away. It leaves out the time between this node's last stored report and its
// start, in which the node was off or has lost what it heard.
func (r *Reports) absence(heard, now time.Time) time.Duration {
	if r.lastStored.IsZero() || heard.After(r.lastStored) {
		return now.Sub(heard)
	}
	return r.lastStored.Sub(heard) + now.Sub(r.started)
}
