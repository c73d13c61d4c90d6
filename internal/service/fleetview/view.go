package fleetview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/service"
)

// Many is the most edges that a first screen lists one by one.
const Many = 20

// shownWorst is how many edges the first screen of a larger fleet names.
const shownWorst = 10

// Query selects edges. An empty field selects all.
type Query struct {
	Condition string
	Release   string
	Model     string // as [View.Models] names it
	Mode      string
	Core      string
	Region    string
	Search    string // a part of the name or of the site, in any case
	Offset    int
	Limit     int // zero: all
}

// View is the counts of a whole fleet, and some of its edges.
type View struct {
	Total      int     `json:"total" doc:"edges of which this core node has a report, in all regions"`
	Large      bool    `json:"large" doc:"there are too many edges to list them all on a first screen"`
	Troubled   int     `json:"troubled" doc:"edges whose condition is not well"`
	Summary    string  `json:"summary" doc:"total and troubled, in words"`
	Conditions []Count `json:"conditions" doc:"the worst first"`
	Releases   []Count `json:"releases" doc:"the most frequent first, as in the following lists"`
	Models     []Count `json:"models" doc:"the models that get new turns; none: all servers of a model are down; unknown: the report is stale"`
	Modes      []Count `json:"modes" doc:"degraded modes in the last reports"`
	Cores      []Count `json:"cores" doc:"the core nodes that edges are attached to"`
	Regions    []Count `json:"regions,omitempty" doc:"absent if the cluster has one region"`

	Matching int                  `json:"matching" doc:"edges that are selected, on all pages"`
	Edges    []service.EdgeStatus `json:"edges" doc:"the worst first"`
}

// Count is how many edges have something in common. A [Query] with its name selects exactly these.
type Count struct {
	Name  string `json:"name"`
	Edges int    `json:"edges"`
}

// aspect returns the names under which an edge is counted, each once.
type aspect func(*service.EdgeStatus) []string

func condition(e *service.EdgeStatus) []string { return []string{e.Condition} }

func release(e *service.EdgeStatus) []string { return []string{cmp.Or(e.Version, Unknown)} }

func core(e *service.EdgeStatus) []string {
	if e.Core == "" {
		return nil
	}
	return []string{e.Core}
}

func region(e *service.EdgeStatus) []string {
	if e.Region == "" {
		return nil
	}
	return []string{e.Region}
}

func modes(e *service.EdgeStatus) (names []string) {
	for _, d := range e.Degraded {
		names = append(names, d.Name)
	}
	return distinct(names)
}

func models(e *service.EdgeStatus) (names []string) {
	if e.Stale && len(e.Models) > 0 {
		return []string{Unknown}
	}
	for _, servers := range Answering(e) {
		names = append(names, servers...)
	}
	return distinct(names)
}

func distinct(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}

// Answering returns, for each model that clients ask for, the servers that got new turns at an edge's last report.
// If all servers of a model were down, its list is "none".
func Answering(e *service.EdgeStatus) map[string][]string {
	answering := map[string][]string{}
	for _, s := range e.Models {
		switch s.State {
		case service.ModelAnswering:
			answering[s.Model] = append(answering[s.Model], s.Serves)
		case service.ModelFallback:
			answering[s.Model] = append(answering[s.Model], s.Serves+" as a fallback")
		}
	}
	for _, s := range e.Models {
		if answering[s.Model] == nil {
			answering[s.Model] = []string{"none"}
		}
	}
	return answering
}

// FirstScreen returns all edges of a small fleet. Of a large one it returns the worst of those that are not well.
func FirstScreen(edges []service.EdgeStatus) View {
	v := Select(edges, Query{Limit: Many})
	if v.Large {
		v.Matching, v.Edges = v.Troubled, v.Edges[:min(v.Troubled, shownWorst)]
	}
	return v
}

// Select counts all edges, and returns a page of those that q selects. It does not change edges.
func Select(edges []service.EdgeStatus, q Query) View {
	v := View{Total: len(edges), Large: len(edges) > Many, Conditions: CountConditions(edges), Releases: count(edges, release),
		Models: count(edges, models), Modes: count(edges, modes), Cores: count(edges, core), Regions: count(edges, region),
		Edges: []service.EdgeStatus{}}
	var selected []*service.EdgeStatus
	for i := range edges {
		e := &edges[i]
		if e.Condition != Well {
			v.Troubled++
		}
		if q.selects(e) {
			selected = append(selected, e)
		}
	}
	v.Summary = summary(v.Troubled, v.Total)
	slices.SortFunc(selected, worstFirst)
	v.Matching = len(selected)
	selected = selected[min(q.Offset, len(selected)):]
	if q.Limit > 0 {
		selected = selected[:min(q.Limit, len(selected))]
	}
	for _, e := range selected {
		v.Edges = append(v.Edges, *e)
	}
	return v
}

// summary says whether the edges are well. The command and the console both show it.
func summary(troubled, total int) string {
	switch {
	case total == 0:
		return "none has reported yet"
	case troubled == 1:
		return fmt.Sprintf("1 of %d needs a look", total)
	case troubled > 1:
		return fmt.Sprintf("%d of %d need a look", troubled, total)
	case total == 1:
		return "the only one is well"
	}
	return fmt.Sprintf("all %d are well", total)
}

func (q *Query) selects(e *service.EdgeStatus) bool {
	is := func(want string, names aspect) bool { return want == "" || slices.Contains(names(e), want) }
	has := func(text string) bool { return strings.Contains(strings.ToLower(text), strings.ToLower(q.Search)) }
	return is(q.Condition, condition) && is(q.Release, release) && is(q.Model, models) && is(q.Mode, modes) && is(q.Core, core) &&
		is(q.Region, region) && (has(e.Node) || has(e.Site))
}

// CountConditions is [View.Conditions]. It leaves out those that no edge is in.
func CountConditions(edges []service.EdgeStatus) []Count {
	counts := count(edges, condition)
	slices.SortStableFunc(counts, func(a, b Count) int {
		return cmp.Compare(slices.Index(Conditions, a.Name), slices.Index(Conditions, b.Name))
	})
	return counts
}

func count(edges []service.EdgeStatus, names aspect) []Count {
	byName := map[string]int{}
	for i := range edges {
		for _, name := range names(&edges[i]) {
			byName[name]++
		}
	}
	counts := make([]Count, 0, len(byName))
	for name, n := range byName {
		counts = append(counts, Count{name, n})
	}
	slices.SortFunc(counts, func(a, b Count) int { return cmp.Or(cmp.Compare(b.Edges, a.Edges), strings.Compare(a.Name, b.Name)) })
	return counts
}
