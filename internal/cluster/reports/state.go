package reports

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/fleetview"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
)

// tooOldFor is how long after a refusal an edge counts as too old. Such an edge tries again about once a minute.
const tooOldFor = 10 * time.Minute

// contact is what this node has learnt about an edge's link since its own start.
type contact struct {
	core      string    // where the edge is attached; empty: nowhere
	at        time.Time // of the edge's last word
	confirmed time.Time // when the edge or that core node last said that it is attached
	closed    bool      // the connection has ended, but the attachment has not timed out yet
	current   bool      // this node has the edge's latest report
}

// Contact notes that this node has heard from an edge.
func (r *Reports) Contact(edge string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if c, known := r.contacts[edge]; known {
		c.at, c.closed = time.Now(), false
		r.contacts[edge] = c
	}
}

// Edges lists the edges by name. Every view of an edge's state is made from this list.
func (r *Reports) Edges() []service.EdgeStatus {
	attached, now := r.cfg.Attached(), time.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	names := slices.Collect(maps.Keys(r.heard))
	names = slices.AppendSeq(names, maps.Keys(r.stalled))
	names = slices.AppendSeq(names, maps.Keys(r.refused))
	slices.Sort(names)
	list := make([]service.EdgeStatus, 0, len(r.heard))
	for _, name := range slices.Compact(names) {
		list = append(list, r.edge(name, attached[name], now))
	}
	return list
}

// Using returns those of some edges that may write to one of the spaces. An edge's last report says that. Without a report,
// as for an edge of another region, the edge's rights do.
func (r *Reports) Using(edges []service.EdgeStatus, spaces []string) []service.EdgeStatus {
	excluded := map[string]map[string]bool{} // by space
	return slices.DeleteFunc(edges, func(e service.EdgeStatus) bool {
		r.mu.Lock()
		h, reported := r.heard[e.Node]
		r.mu.Unlock()
		return !slices.ContainsFunc(spaces, func(space string) bool {
			if reported {
				return sweep.EdgeWritesTo(h, space)
			}
			if excluded[space] == nil {
				excluded[space] = r.cfg.Excluded(space)
			}
			return !excluded[space][e.Node]
		})
	})
}

// HasNoCopy reports whether the last report of an edge says that the edge lacks a space.
func (r *Reports) HasNoCopy(edge, space string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	h, reported := r.heard[edge]
	return reported && !sweep.EdgeWritesTo(h, space)
}

// state decides how an edge is, and to which core node it is attached; r.mu is held.
func (r *Reports) state(name string, attachedHere bool, now time.Time) (state, core string) {
	c, met := r.contacts[name]
	elsewhere := c.core != "" && c.core != r.cfg.Node
	roster, sendsRosters := r.rosters[c.core]
	patience := rosterLost
	if !sendsRosters { // reports are all that this node has to go by
		patience = health.ReportAnyway + time.Minute
	}
	switch stalled := moment(r.stalled[name].At); {
	case now.Sub(r.refused[name]) < tooOldFor && !attachedHere:
		return service.EdgeTooOld, ""
	case now.Sub(stalled) < service.EdgeFreshFor:
		return service.EdgeStalled, ""
	case c.closed:
		return service.EdgeAway, ""
	case elsewhere && now.Sub(c.confirmed) < patience:
		return service.EdgeConnected, c.core
	case attachedHere:
		return service.EdgeConnected, r.cfg.Node
	case now.Sub(c.at) < health.ReportEvery && slices.ContainsFunc(r.heard[name].Degraded, pausesIngest):
		return service.EdgeStalled, "" // such an edge attaches for a moment, again and again
	case elsewhere && now.Sub(roster) >= rosterLost:
		return service.EdgeUnknown, "" // its core node is silent too
	case !met && len(r.rosters) < r.cfg.Cores-1 && now.Sub(r.started) < patience:
		return service.EdgeUnknown, "" // it may be at a core node that has not spoken yet
	}
	return service.EdgeAway, ""
}

func pausesIngest(m protocol.Mode) bool { return m.Name == uplink.IngestPaused }

// latest returns an edge's last report of either kind; r.mu is held.
func (r *Reports) latest(name string) (h health.Heard, known bool) {
	h, known = r.stalled[name]
	if !known {
		h, known = r.heard[name]
	}
	return h, known
}

// edge describes a known edge; r.mu is held.
func (r *Reports) edge(name string, attachedHere bool, now time.Time) service.EdgeStatus {
	h, _ := r.latest(name)
	c := r.contacts[name]
	e := service.EdgeStatus{Node: name, Site: h.Site, Version: h.Version, Heard: moment(cmp.Or(r.heard[name].At, h.At)), Attached: attachedHere,
		Contact: later(c.at, moment(h.At)).UTC(), Backlog: h.Backlog, Files: h.Files, Sessions: h.Sessions, BytesFree: h.BytesFree,
		Degraded: []service.EdgeMode{}, Rollouts: r.heard[name].Rollouts}
	e.State, e.Core = r.state(name, attachedHere, now)
	e.Stale = e.State != service.EdgeStalled && (e.State != service.EdgeConnected || !c.current || now.Sub(e.Contact) >= service.EdgeFreshFor)
	e.Contact = later(e.Contact, r.refused[name]).UTC()
	if attachedHere {
		e.Heard = now.UTC()
	} else if h.At == 0 { // the edge has never reported
		e.Heard = e.Contact
	}
	if p, ok := r.past[name]; ok {
		e.Past = &p
	}
	if h.BacklogSince > 0 {
		e.BacklogSince = new(moment(h.BacklogSince))
	}
	for _, d := range h.Degraded {
		e.Degraded = append(e.Degraded, service.EdgeMode{Name: d.Name, Since: moment(d.Since), Detail: d.Detail})
	}
	for _, m := range h.Models {
		e.Models = append(e.Models, service.EdgeModel(m))
	}
	if a := new(service.Absence); len(h.Absence) > 0 && json.Unmarshal(h.Absence, a) == nil && a.Why != "" { // else the edge told none
		a.Since, a.Until = plausible(a.Since), plausible(a.Until)
		e.Absence = a
	}
	e.Sync, e.BehindSince = r.delays[name].Sync(&e, r.measured(&e, now))
	e.Condition = fleetview.Condition(&e, now)
	return e
}

// plausible keeps a time of an edge within what JSON can encode, so that one edge cannot break the list of all.
func plausible(t time.Time) time.Time {
	t = t.UTC()
	if t.Year() < 0 || t.Year() > 9999 {
		return time.Time{}
	}
	return t
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
