package regions

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/service"
)

// This file tells other regions what has changed about the edges of this region.

const (
	relistEvery = time.Second // the edges are listed at most so often, however many pages are asked for
	countsEvery = time.Minute // between two records of an edge that differ only in counts or details
	pageItems   = 1024        // edges with their rollouts, models and modes

	// cursorMark begins each cursor, and alone it asks for the whole list.
	cursorMark = "#"
)

// edgeRecord is one edge on the wire.
type edgeRecord struct {
	Node   string               `json:"node"`
	Core   string               `json:"core,omitempty"`
	Heard  time.Time            `json:"heard"`
	Uses   []service.RolloutUse `json:"uses"`
	Status *service.EdgeStatus  `json:"status,omitempty"` // nil if the edge is gone
	Gone   bool                 `json:"gone,omitempty"`   // the edge was revoked or forgotten
}

// edgesTold is one page. The question is a cursor.
type edgesTold struct {
	Edges     []edgeRecord `json:"edges,omitempty"`
	Next      string       `json:"next,omitempty"`      // the question for the next page; empty: this is the last page
	Cursor    string       `json:"cursor,omitempty"`    // the question for later changes
	Continues bool         `json:"continues,omitempty"` // false: the asker's cursor is unknown here, so a whole list begins
}

// edgeLog has the last change of each edge of this region. It keeps nothing about the askers, so a question can be repeated.
type edgeLog struct {
	mu       sync.Mutex           // guards what follows
	name     string               // begins each cursor of this log
	placed   *region.Map          // another map may show other rollouts to a region, so it begins another log
	listed   []service.EdgeStatus // by name
	listedAt time.Time
	latest   map[string]*edgeChange // by name
	changes  []*edgeChange          // the values of latest, by number
	last     uint64                 // the highest number
}

type edgeChange struct {
	number   uint64
	edge     service.EdgeStatus
	gone     bool
	compared time.Time // when all fields were last compared
}

// answerEdgesPage answers a question of another region with one page.
func (s *Service) answerEdgesPage(to, ask string, now time.Time) edgesTold {
	l := &s.edges
	l.mu.Lock()
	defer l.mu.Unlock()
	placed := s.cfg.Own.Map()
	if l.latest == nil || l.placed != placed {
		l.name, l.placed = fmt.Sprintf("%s%016x.", cursorMark, rand.Uint64()), placed
		l.latest, l.changes, l.listed, l.listedAt = map[string]*edgeChange{}, nil, nil, time.Time{}
	}
	if now.Sub(l.listedAt) >= relistEvery {
		l.update(s.cfg.Edges(), now)
	}
	return l.changesAfter(ask, to, placed.Guards(s.region, to))
}

// update logs how a list of all edges differs from the log; l.mu is held.
func (l *edgeLog) update(edges []service.EdgeStatus, now time.Time) {
	before, stayed := l.listed, 0
	l.listed, l.listedAt = edges, now
	add := func(c *edgeChange) {
		l.last++
		c.number, c.compared = l.last, now
		l.latest[c.edge.Node] = c
		l.changes = append(l.changes, c)
	}
	for i := range edges {
		e := &edges[i]
		e.Past, e.Attached = nil, false
		c := l.latest[e.Node]
		known := c != nil && !c.gone
		if known {
			stayed++
		}
		if !known || !sameState(&c.edge, e) {
			add(&edgeChange{edge: *e})
		} else if now.Sub(c.compared) >= countsEvery {
			c.compared = now
			if !sameReport(c.edge, *e) {
				add(&edgeChange{edge: *e})
			}
		}
	}
	for i := 0; i < len(before) && stayed < len(before); i++ {
		if _, listed := findEdge(edges, before[i].Node); !listed {
			add(&edgeChange{edge: service.EdgeStatus{Node: before[i].Node}, gone: true})
		}
	}
	if len(l.changes) > len(l.latest) {
		l.changes = slices.DeleteFunc(l.changes, func(c *edgeChange) bool { return l.latest[c.edge.Node] != c })
	}
}

// findEdge is a binary search in a list that is sorted by name.
func findEdge(edges []service.EdgeStatus, name string) (int, bool) {
	return slices.BinarySearchFunc(edges, name, func(e service.EdgeStatus, name string) int { return cmp.Compare(e.Node, name) })
}

// sameState compares what other regions must learn at once.
func sameState(a, b *service.EdgeStatus) bool {
	return a.State == b.State && a.Core == b.Core && a.Stale == b.Stale && a.Sync == b.Sync && a.Condition == b.Condition &&
		a.Version == b.Version && slices.Equal(a.Rollouts, b.Rollouts) &&
		slices.EqualFunc(a.Degraded, b.Degraded, func(a, b service.EdgeMode) bool { return a.Name == b.Name }) &&
		slices.EqualFunc(a.Models, b.Models, func(a, b service.EdgeModel) bool { return a.Serves == b.Serves && a.State == b.State })
}

// sameReport compares everything except the times at which a live edge was heard, which the asker works out.
func sameReport(a, b service.EdgeStatus) bool {
	if isLive(&a) {
		a.Heard, a.Contact = b.Heard, b.Contact
	}
	return reflect.DeepEqual(a, b)
}

// isLive reports whether an edge is attached, and has spoken within [service.EdgeFreshFor].
func isLive(e *service.EdgeStatus) bool { return e.State == service.EdgeConnected && !e.Stale }

// changesAfter returns the changes after a cursor; l.mu is held. guarded is [region.Map.Guards] for the asker.
func (l *edgeLog) changesAfter(cursor, to string, guarded bool) edgesTold {
	var seen uint64
	_, err := fmt.Sscanf(cursor, l.name+"%d", &seen)
	told := edgesTold{Cursor: fmt.Sprint(l.name, l.last), Continues: err == nil}
	first, _ := slices.BinarySearchFunc(l.changes, seen+1, func(c *edgeChange, number uint64) int { return cmp.Compare(c.number, number) })
	items := 0
	for _, c := range l.changes[first:] {
		record := l.record(&c.edge, to)
		switch {
		case c.gone:
			record.Gone = true
		case guarded:
			record.Status = restrictedStatus(&c.edge)
		default:
			record.Status = &c.edge
		}
		told.Edges = append(told.Edges, record)
		items += 1 + len(record.Uses) + len(c.edge.Models) + len(c.edge.Degraded)
		if items >= pageItems {
			told.Cursor = fmt.Sprint(l.name, c.number)
			told.Next = told.Cursor
			break
		}
	}
	return told
}

// restrictedStatus returns the part of an edge's status that a region gets if that region's tokens may not read the status
// here.
func restrictedStatus(e *service.EdgeStatus) *service.EdgeStatus {
	return &service.EdgeStatus{Node: e.Node, Version: e.Version, Heard: e.Heard, Core: e.Core, State: e.State, Contact: e.Contact, Stale: e.Stale,
		Sync: e.Sync, BehindSince: e.BehindSince, Condition: e.Condition, Degraded: []service.EdgeMode{}, Withheld: true}
}

// record returns the wire form of an edge, with only the rollouts in spaces that the asking region holds; l.mu is held.
func (l *edgeLog) record(e *service.EdgeStatus, to string) edgeRecord {
	return edgeRecord{Node: e.Node, Core: e.Core, Heard: e.Heard, Uses: usesHeldBy(l.placed, to, e.Rollouts)}
}

// usesHeldBy returns the uses of rollouts in spaces that a region holds. It does not change uses, and may return it.
func usesHeldBy(placed *region.Map, holder string, uses []service.RolloutUse) []service.RolloutUse {
	elsewhere := func(u service.RolloutUse) bool { return !placed.Holds(holder, u.Space) }
	if !slices.ContainsFunc(uses, elsewhere) {
		return uses
	}
	return slices.DeleteFunc(slices.Clone(uses), elsewhere)
}
