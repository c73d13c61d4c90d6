package regions

import (
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/regionlink"
)

// behindAfter is the lag from which a region is reported as behind.
const behindAfter = time.Minute

// view is what the node knew at its last tick.
type view struct {
	standings regionlink.Standings
	counts    regionlink.Counts
}

func (s *Service) lastView() view {
	if v := s.view.Load(); v != nil {
		return *v
	}
	first := regionlink.Standings{{Region: s.region, Unfilled: s.cfg.Unfilled}}
	for _, name := range s.cfg.Own.Map().Others(s.region) {
		first = append(first, regionlink.Standing{Region: name, Away: true})
	}
	return view{standings: first}
}

func (s *Service) standing(name string) regionlink.Standing { return s.lastView().standings.Of(name) }

// Standings returns what the node knew of the regions a moment ago.
func (s *Service) Standings() regionlink.Standings { return s.lastView().standings }

// Status describes the regions, in the order of the map. It is empty in a cluster without a map.
func (s *Service) Status() (list []region.Status) {
	known := s.lastView().standings
	for _, name := range s.cfg.Own.Map().Others("") {
		of := known.Of(name)
		r := region.Status{Name: name, Own: name == s.region, Spaces: of.Report.Spaces, Leaving: of.Report.Leaving, Placement: of.Report.Map}
		if !r.Own {
			r.Away, r.Silent = of.Away, seconds(of.Silent)
			r.Behind, r.Ahead = shown(known.Of(s.region).Report.Lags[name]), shown(of.Report.Lags[s.region])
		}
		s.cfg.Ledger.Read(func(b *trust.Ledger) { r.Nodes = len(b.CoreNodes(name)) })
		list = append(list, r)
	}
	return list
}

func shown(l regionlink.Lag) region.Lag {
	return region.Lag{Ops: l.Ops, Seconds: seconds(l.Age), Current: l.Counting, Unknown: !l.Counted}
}

func seconds(d time.Duration) float64 { return float64(d.Milliseconds()) / 1000 }

// Report adds the regions to the node's status.
func (s *Service) Report(st *service.Status) {
	if s.cfg.Own.Map() == nil {
		return
	}
	counts := s.lastView().counts
	st.Region, st.Regions = s.region, s.Status()
	st.Crossed = &service.CrossedStatus{Received: counts.Received, Twice: counts.Twice, Overruled: counts.Overruled}
	st.EdgeGaps = slices.DeleteFunc(s.edgeGaps(), func(gap service.EdgeGap) bool {
		return slices.ContainsFunc(st.Regions, func(r region.Status) bool { return r.Name == gap.Region && r.Nodes == 0 })
	})
	if s.Out() {
		return
	}
	if s.Partners("").Unfilled {
		degrade(st, "region_filling", time.Since(s.born).Seconds(), "the node began with an empty disk, and fetches its spaces from the other regions")
	}
	if conflict := s.cfg.Own.Map().Conflict; conflict != "" {
		degrade(st, "placement_conflict", time.Since(s.born).Seconds(), conflict+"; check causeway cluster regions, and place any rule again")
	}
	for _, r := range st.Regions {
		switch {
		case r.Away && r.Nodes > 0 && r.Silent >= regionlink.AwayAfter.Seconds():
			detail := fmt.Sprintf("region %s does not answer, or is not ready", r.Name)
			if p := s.peer(r.Name); p != nil && p.link.Failure() != "" {
				detail += "; tried last " + p.link.Failure()
			}
			degrade(st, "region_away", r.Silent, detail)
		case !r.Away && r.Behind.Seconds >= behindAfter.Seconds():
			degrade(st, "region_behind", r.Behind.Seconds, fmt.Sprintf("region %s lacks %d ops of this region", r.Name, r.Behind.Ops))
		}
	}
}

// degrade adds a mode that began so many seconds ago. A mode is listed once, however many regions it concerns.
func degrade(st *service.Status, mode string, ago float64, detail string) {
	for i := range st.Degraded {
		if st.Degraded[i].Name == mode {
			st.Degraded[i].Detail += "; " + detail
			return
		}
	}
	since := time.Now().Add(-time.Duration(ago * float64(time.Second))).Truncate(time.Second).UTC()
	st.Degraded = append(st.Degraded, service.Degradation{Name: mode, Since: since, Detail: detail})
}
