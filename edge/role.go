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

// standaloneRole is the [node.Role] of an edge without a core.
type standaloneRole struct {
	node.Standalone
	*basics
}

func (r standaloneRole) Report(st *service.Status) { r.access.Report(st) }

// The following methods make [coreLink] the [node.Role] of an edge with a core.

func (*coreLink) Alone() bool { return false }

func (l *coreLink) Regions() node.Regions {
	if l.identity == nil {
		return node.OneRegion{}
	}
	return l.identity.regions
}

func (l *coreLink) Request(ctx context.Context, subject string, data []byte) ([]byte, error) {
	return l.conn.Request(ctx, subject, data)
}

func (l *coreLink) Signals() service.Wire {
	if l.identity == nil {
		return l.signals
	}
	return certifiedWire{l.signals, l.identity.own.Rights}
}

func (l *coreLink) FileLinks() filekeeper.Links {
	links := filekeeper.Links{Way: new(l.fileWay()), Cores: l.attachedCores}
	if l.near != nil {
		links.Near = l.near
	}
	return links
}

// Report adds the link to the node's status.
func (l *coreLink) Report(st *service.Status) {
	l.access.Report(st)
	state := l.currentState()
	if rtt := l.conn.Trip(); rtt > 0 && state.State != "down" {
		state.RTT = rtt.Round(10 * time.Microsecond).String()
	}
	if state.State == "down" {
		state.Failure = l.conn.Failure()
	}
	st.Link = &state
	if l.identity != nil {
		l.identity.regions.report(st)
	}
	l.shared.Report(st, time.Now())
	if l.ring != nil {
		membership.ReportMembers(st, l.ring, l.pilot.Trips())
	}
	if l.near != nil {
		l.near.report(st)
	}
	paused := slices.ContainsFunc(st.Degraded, func(d service.Degradation) bool { return d.Name == uplink.IngestPaused })
	if state.State != "attached" && !paused {
		detail := "the core is not reachable; writes are kept here and sent when it is"
		if l.ring != nil {
			if why := l.ring.Failure(); why != "" {
				detail += "; gossip fails: " + why
			}
		}
		if why := l.conn.Failure(); why != "" {
			detail += "; tried last " + why
		}
		if state.Refused != "" {
			detail = "the core refuses this node: " + state.Refused
		}
		st.Degraded = append(st.Degraded, service.Degradation{Name: "link_down", Since: state.Since, Detail: detail})
		if l.identity != nil && l.conn.NotLetIn() && !l.node.Revoked() { // the node itself reports a revocation that is proven
			st.Degraded = append(st.Degraded, service.Degradation{Name: "revoked", Since: state.Since,
				Detail: "the core does not let this node in: it was revoked, or joined again elsewhere. What it has not sent stays here; export it"})
		}
	}
}
