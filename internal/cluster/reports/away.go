package reports

import (
	"cmp"
	"hash/fnv"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
)

// This file tells each edge which other writers of its spaces are away, so that an edge can say so without asking.

const (
	maxAwayNames   = 200      // in one list: those that left last. docs/reference/sessions.md states this limit
	awayRoundBytes = 64 << 10 // of all lists in one round. The order of a map varies, so each edge gets its turn
)

// IsAway reports whether an edge was away at the last round.
func (r *Reports) IsAway(edge string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.away[edge]
}

// tellAway sends its list to each attached edge whose report shows another list.
func (r *Reports) tellAway() {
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
	away, here := r.noteAway(attached, now)
	index := newAwayIndex(away)
	writersOf := func(space string) ([]string, error) { return r.writersOf(space, now) }
	room := awayRoundBytes
	for i := 0; i < len(here) && room > 0; i++ {
		names, err := index.sharing(here[i].Spaces, writersOf)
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

// noteAway returns the reports of the edges that are away, and of the attached edges that can take a list.
func (r *Reports) noteAway(attached map[string]bool, now time.Time) (away, here []health.Heard) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.away = map[string]bool{}
	for name, h := range r.heard {
		state, _ := r.state(name, attached[name], now)
		if state == service.EdgeAway {
			r.away[name] = true
			away = append(away, h)
		} else if attached[name] && h.StatesOps {
			here = append(here, h)
		}
	}
	return away, here
}

// hashAwayList is [protocol.NodeReport.AwayHash]. It is never zero.
func hashAwayList(list string) uint64 {
	hash := fnv.New64a()
	hash.Write([]byte(list))
	return hash.Sum64() | 1
}

// awayIndex finds the edges that are away by space. Its numbers are places in names.
type awayIndex struct {
	names    []string         // the edge that left last comes first
	anywhere []int            // edges whose reports name no spaces
	carriers map[string][]int // by space
	writers  map[string][]int // those carriers that may write; filled on demand, because all edges read some spaces
}

func newAwayIndex(away []health.Heard) *awayIndex {
	slices.SortFunc(away, func(a, b health.Heard) int { return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(a.Node, b.Node)) })
	x := &awayIndex{carriers: map[string][]int{}, writers: map[string][]int{}}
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

// sharing returns the edges that may write to some spaces, which are given as in [protocol.NodeReport.Spaces].
func (x *awayIndex) sharing(spaces string, writersOf func(space string) ([]string, error)) (names []string, _ error) {
	if spaces == "" {
		return latest(x.names), nil
	}
	found := slices.Clone(latest(x.anywhere))
	for space := range strings.SplitSeq(spaces, ",") {
		if _, known := x.writers[space]; !known && len(x.carriers[space]) > 0 {
			writers, err := writersOf(space)
			if err != nil {
				return nil, err
			}
			x.writers[space] = slices.DeleteFunc(x.carriers[space], func(i int) bool { return !slices.Contains(writers, x.names[i]) })
		}
		found = append(found, latest(x.writers[space])...)
	}
	slices.Sort(found)
	for _, i := range latest(slices.Compact(found)) {
		names = append(names, x.names[i])
	}
	return names, nil
}

func latest[T any](list []T) []T { return list[:min(len(list), maxAwayNames)] }
