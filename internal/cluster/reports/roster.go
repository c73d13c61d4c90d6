package reports

import (
	"encoding/json"
	"log/slog"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/health"
)

const (
	rosterSubject = "cw.cores.edges" // edges have no right to it
	rosterEvery   = 5 * time.Second
	rosterLost    = 4 * rosterEvery // after which what a roster said is no longer known
	rosterPage    = 1024            // edges in one message
	maxAsked      = 128             // edges of one page that are asked for a report
)

// roster tells the other core nodes which edges are attached to one of them. So a node that has missed reports, because it
// was down or cut off, finds that out. It has ages and no times, because clocks differ.
type roster struct {
	Core  string        `json:"core"`
	Edges []rosterEntry `json:"edges"`
	// NewCluster is as in [protocol.NodeReport].
	NewCluster bool `json:"new_cluster,omitempty"`
	// TooOld names an edge that the core node has just refused because of its release.
	TooOld string `json:"too_old,omitempty"`
}

type rosterEntry struct {
	Node     string `json:"node"`
	SilentMS int64  `json:"silent"` // since its last word
	ReportMS int64  `json:"report"` // since its last report
	Closed   bool   `json:"closed,omitempty"`
	OwedMS   int64  `json:"owed,omitempty"` // the age of the oldest op that it has not confirmed
}

// ownEdges lists the edges that are attached here, and notes their delays and whose connections have ended.
func (r *Reports) ownEdges(now time.Time) (edges []rosterEntry) {
	attached, owed := r.cfg.Attached(), r.cfg.Owed()
	connected := attached
	if r.cfg.Connected != nil {
		connected = r.cfg.Connected()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for name := range attached {
		if c := r.contacts[name]; c.core == r.cfg.Node {
			_, open := connected[name]
			c.closed = !open && c.at.Before(now)
			r.contacts[name] = c
			r.noteOwed(name, owed[name], now)
			edges = append(edges, rosterEntry{Node: name, SilentMS: now.Sub(c.at).Milliseconds(),
				ReportMS: now.Sub(moment(r.heard[name].At)).Milliseconds(), Closed: c.closed, OwedMS: owed[name].Milliseconds()})
		}
	}
	return edges
}

// misplaced returns the edges to ask for a report because they are attached here, but noted as attached nowhere. If an edge
// attaches again at once, its report can overtake the news that it has left. Its next report may be minutes away.
func (r *Reports) misplaced(now time.Time) (ask []string) {
	attached := r.cfg.Attached()
	r.mu.Lock()
	defer r.mu.Unlock()
	for name := range attached {
		_, known := r.heard[name]
		if known && r.contacts[name].core == "" && len(ask) < maxAsked && now.Sub(r.asked[name]) > health.ReportEvery {
			r.asked[name], ask = now, append(ask, name)
		}
	}
	return ask
}

func (r *Reports) tellRoster() {
	r.askForReports(r.misplaced(time.Now()))
	pages := slices.Collect(slices.Chunk(r.ownEdges(time.Now()), rosterPage))
	if r.cfg.Cores <= 1 {
		return
	}
	if len(pages) == 0 {
		pages = append(pages, nil)
	}
	for _, page := range pages {
		r.publishRoster(roster{Edges: page})
	}
}

func (r *Reports) publishRoster(told roster) {
	told.Core = r.cfg.Node
	told.NewCluster = r.clusterIsNew()
	data, err := json.Marshal(told)
	if err == nil {
		err = r.cfg.Bus.Publish(rosterSubject, data)
	}
	if err != nil {
		r.cfg.Log.Debug("other core nodes are not told which edges are here", slog.Any("error", err))
	}
}

// TellTooOld notes that this node has refused an edge because of its release, and tells the other core nodes.
func (r *Reports) TellTooOld(edge string) {
	r.mu.Lock()
	r.noteTooOld(edge, time.Now())
	r.mu.Unlock()
	r.publishRoster(roster{TooOld: edge})
}

// noteTooOld notes the refusal of an edge; r.mu is held.
func (r *Reports) noteTooOld(edge string, now time.Time) {
	if _, known := r.refused[edge]; known || len(r.refused) < MaxEdges {
		r.refused[edge] = now
	}
}

func (r *Reports) takeRoster(_, _ string, data []byte) {
	var told roster
	if err := json.Unmarshal(data, &told); err != nil {
		r.cfg.Dropped()
	} else if told.Core != r.cfg.Node {
		r.markUpgradedUnlessNew(told.NewCluster)
		r.askForReports(r.learn(told, time.Now()))
	}
}

// learn takes another node's roster, and returns the edges whose latest report this node lacks.
func (r *Reports) learn(told roster, now time.Time) (ask []string) {
	ago := func(millis int64) time.Time { return now.Add(-time.Duration(millis) * time.Millisecond) }
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rosters[told.Core] = now
	if told.TooOld != "" {
		r.noteTooOld(told.TooOld, now)
	}
	for _, e := range told.Edges {
		h, known := r.heard[e.Node]
		c, at := r.contacts[e.Node], ago(e.SilentMS)
		if c.core != told.Core && c.at.After(at) || !known && len(r.heard) >= MaxEdges { // it has moved on, or there is no room
			continue
		}
		current := h.Core == told.Core && ago(e.ReportMS).Sub(moment(h.At)) < rosterEvery
		if known {
			r.contacts[e.Node] = contact{core: told.Core, at: later(c.at, at), confirmed: now, closed: e.Closed, current: current}
			r.noteOwed(e.Node, time.Duration(e.OwedMS)*time.Millisecond, now)
		}
		if !current && !e.Closed && len(ask) < maxAsked && now.Sub(r.asked[e.Node]) > health.ReportEvery {
			r.asked[e.Node], ask = now, append(ask, e.Node)
		}
	}
	return ask
}
