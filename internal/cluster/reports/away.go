package reports

import (
	"cmp"
	"hash/fnv"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
)

// This file tells each edge which other writers of its spaces are away, so that an edge can say so without asking.

const (
	maxAwayNames   = 200      // in one list: those that left last. docs/reference/sessions.md states this limit
	awayRoundBytes = 64 << 10 // of all lists in one round. The order of a map varies, so each edge gets its turn
)

// AbroadEdge is an edge that was last heard in another region. The zero value is one whose writes reach this region.
type AbroadEdge struct {
	Away    bool
	Contact time.Time
	Writes  string // the spaces that its certificate lets it write, as in [protocol.NodeReport.Spaces]
}

// JudgeAbroad decides whether the region here must count an edge as away that was last heard in another region. known
// is false if the edge is connected there but holds writes back. The edge's last report in the region here then still
// counts.
func JudgeAbroad(placed *region.Map, here string, who *trust.Node, e *service.EdgeStatus) (_ AbroadEdge, known bool) {
	writes := slices.DeleteFunc(who.Named(), func(space string) bool { return !who.Writes(space) || !placed.Admits(here, who.Region, space) })
	anywhere := who.Writes(trust.Every)
	if e.State == service.EdgeConnected {
		usual, _ := placed.Usual(who.Region, who.Named())
		holdsBack := slices.ContainsFunc(writes, func(space string) bool { return !placed.Admits(e.Region, who.Region, space) })
		return AbroadEdge{}, !holdsBack && (!anywhere || usual == e.Region)
	}
	away := AbroadEdge{Away: !who.Revoked && (anywhere || len(writes) > 0), Contact: e.Contact}
	if !anywhere {
		away.Writes = strings.Join(writes, ",")
	}
	return away, true
}

// IsAway reports whether an edge was away at the last round.
func (r *Reports) IsAway(edge string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.away[edge]
}

// sendAwayLists sends the current list of away edges to each attached edge whose report shows an outdated list.
func (r *Reports) sendAwayLists() {
	lists, err := r.outdatedAwayLists(r.cfg.Attached(), time.Now())
	if err != nil {
		r.cfg.Log.Warn("edges are not told which other edges are away", slog.Any("error", err))
	}
	for _, list := range lists {
		r.ask(list)
	}
}

// outdatedAwayLists returns the messages of one round.
func (r *Reports) outdatedAwayLists(attached map[string]bool, now time.Time) (lists []protocol.NodeReport, _ error) {
	away, here := r.splitEdges(attached, now)
	var abroad map[string]AbroadEdge
	if r.cfg.Abroad != nil {
		abroad = r.cfg.Abroad(away)
	}
	index := newAwayIndex(away, abroad)
	r.noteAway(index.names)
	writersOf := func(space string) ([]string, error) { return r.writersOf(space, now) }
	room := awayRoundBytes
	for i := 0; i < len(here) && room > 0; i++ {
		names, err := index.writersToSpaces(here[i].Spaces, writersOf)
		if err != nil {
			return nil, err
		}
		list := strings.Join(names, ",")
		if hash := hashAwayList(list); hash != cmp.Or(here[i].AwayHash, hashAwayList("")) {
			lists = append(lists, protocol.NodeReport{Node: here[i].Node, Core: r.cfg.Node, Away: list, AwayHash: hash})
			room -= len(list)
		}
	}
	return lists, nil
}

// splitEdges returns the reports of the edges that are away by name, and those of the attached edges.
func (r *Reports) splitEdges(attached map[string]bool, now time.Time) (away map[string]health.Heard, here []health.Heard) {
	r.mu.Lock()
	defer r.mu.Unlock()
	away = map[string]health.Heard{}
	for name, h := range r.heard {
		state, _ := r.state(name, attached[name], now)
		if state == service.EdgeAway {
			away[name] = h
		} else if attached[name] {
			here = append(here, h)
		}
	}
	return away, here
}

func (r *Reports) noteAway(names []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.away = make(map[string]bool, len(names))
	for _, name := range names {
		r.away[name] = true
	}
}

// hashAwayList is [protocol.NodeReport.AwayHash]. It is never zero.
func hashAwayList(list string) uint64 {
	hash := fnv.New64a()
	hash.Write([]byte(list))
	return hash.Sum64() | 1
}

// awayIndex finds the edges that are away by space. Its numbers are places in names.
type awayIndex struct {
	names    []string              // the edge that left last comes first
	abroad   map[string]AbroadEdge // these may write to all the spaces that they are listed under
	anywhere []int                 // edges whose reports name no spaces
	carriers map[string][]int      // by space
	writers  map[string][]int      // those carriers that may write; filled on demand, because all edges read some spaces
}

// newAwayIndex indexes the edges that are away. What another region says about an edge replaces this region's older
// report.
func newAwayIndex(own map[string]health.Heard, abroad map[string]AbroadEdge) *awayIndex {
	var away []health.Heard
	for name, h := range own {
		if _, moved := abroad[name]; !moved {
			away = append(away, h)
		}
	}
	for name, e := range abroad {
		if e.Away {
			away = append(away, health.Heard{Node: name, Spaces: e.Writes, At: uint64(e.Contact.UnixMilli())})
		}
	}
	slices.SortFunc(away, func(a, b health.Heard) int { return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(a.Node, b.Node)) })
	x := &awayIndex{abroad: abroad, carriers: map[string][]int{}, writers: map[string][]int{}}
	for i := range away {
		x.names = append(x.names, away[i].Node)
		if away[i].Spaces == "" {
			x.anywhere = append(x.anywhere, i)
			continue
		}
		for space := range strings.SplitSeq(away[i].Spaces, ",") {
			x.carriers[space] = append(x.carriers[space], i)
		}
	}
	return x
}

// writersToSpaces returns the edges that may write to some spaces, which are given as in [protocol.NodeReport.Spaces].
func (x *awayIndex) writersToSpaces(spaces string, writersOf func(space string) ([]string, error)) (names []string, _ error) {
	if spaces == "" {
		return limitAwayList(x.names), nil
	}
	found := slices.Clone(limitAwayList(x.anywhere))
	for space := range strings.SplitSeq(spaces, ",") {
		if _, known := x.writers[space]; !known && len(x.carriers[space]) > 0 {
			writers, err := writersOf(space)
			if err != nil {
				return nil, err
			}
			x.writers[space] = slices.DeleteFunc(x.carriers[space], func(i int) bool {
				return !x.abroad[x.names[i]].Away && !slices.Contains(writers, x.names[i])
			})
		}
		found = append(found, limitAwayList(x.writers[space])...)
	}
	slices.Sort(found)
	for _, i := range limitAwayList(slices.Compact(found)) {
		names = append(names, x.names[i])
	}
	return names, nil
}

func limitAwayList[T any](list []T) []T { return list[:min(len(list), maxAwayNames)] }
