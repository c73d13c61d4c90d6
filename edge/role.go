package edge

import (
	"context"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/membership"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
)

func (e *Edge) role() node.Role {
	if e.cfg.hasCore() {
		return linkedRole{e}
	}
	return standaloneRole{e: e}
}

// standaloneRole is the [node.Role] of an edge without a core.
type standaloneRole struct {
	node.Standalone
	e *Edge
}

func (r standaloneRole) Report(st *service.Status) { r.e.access.Report(st) }

// linkedRole is the [node.Role] of an edge with a core.
type linkedRole struct{ *Edge }

func (linkedRole) Alone() bool { return false }

func (e linkedRole) Regions() node.Regions {
	if e.regions == nil {
		return node.OneRegion{}
	}
	return e.regions
}

func (e linkedRole) Request(ctx context.Context, subject string, data []byte) ([]byte, error) {
	return e.link.Request(ctx, subject, data)
}

func (e linkedRole) Signals() service.Wire { return e.signals }

func (e linkedRole) FileLinks() filekeeper.Links {
	links := filekeeper.Links{Way: new(e.fileWay()), Cores: e.attachedCores}
	if e.near != nil {
		links.Near = e.near
	}
	return links
}

// Report adds the link to the node's status.
func (e linkedRole) Report(st *service.Status) {
	e.access.Report(st)
	e.mu.Lock()
	state := e.state
	e.mu.Unlock()
	if rtt := e.link.Trip(); rtt > 0 && state.State != "down" {
		state.RTT = rtt.Round(10 * time.Microsecond).String()
	}
	if state.State == "down" {
		state.Failure = e.link.Failure()
	}
	st.Link = &state
	if e.regions != nil {
		e.regions.report(st)
	}
	e.shared.Report(st, time.Now())
	if e.ring != nil {
		membership.ReportMembers(st, e.ring, e.pilot.Trips())
	}
	if e.near != nil {
		e.near.report(st)
	}
	paused := slices.ContainsFunc(st.Degraded, func(d service.Degradation) bool { return d.Name == uplink.IngestPaused })
	if state.State != "attached" && !paused {
		detail := "the core is not reachable; writes are kept here and sent when it is"
		if e.ring != nil {
			if why := e.ring.Failure(); why != "" {
				detail += "; gossip fails: " + why
			}
		}
		if why := e.link.Failure(); why != "" {
			detail += "; tried last " + why
		}
		if state.Refused != "" {
			detail = "the core refuses this node: " + state.Refused
		}
		st.Degraded = append(st.Degraded, service.Degradation{Name: "link_down", Since: state.Since, Detail: detail})
		if e.own != nil && e.link.NotLetIn() && !e.node.Revoked() { // the node itself reports a revocation that is proven
			st.Degraded = append(st.Degraded, service.Degradation{Name: "revoked", Since: state.Since,
				Detail: "the core does not let this node in: it was revoked, or joined again elsewhere. What it has not sent stays here; export it"})
		}
	}
}
