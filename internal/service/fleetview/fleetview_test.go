package fleetview

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/purity"
)

func TestPure(t *testing.T) { purity.Check(t) }

var noon = time.Date(2030, 1, 31, 12, 0, 0, 0, time.UTC)

func second(n int) time.Time { return noon.Add(time.Duration(n) * time.Second) }

func TestDelay(t *testing.T) {
	t.Parallel()
	type look struct {
		at, owed int // seconds
		says     bool
	}
	const level = -1
	for name, c := range map[string]struct {
		looks []look
		since int
	}{
		"a steady flow, each op a second late":  {[]look{{0, 1, false}, {60, 1, false}, {120, 1, false}}, level},
		"a report from the moment of an attach": {[]look{{0, 0, true}, {15, 0, true}}, level},
		"a thin line":                           {[]look{{5, 5, false}, {10, 10, false}, {60, 20, false}}, 0},
		"caught up":                             {[]look{{20, 20, false}, {25, 0, false}}, level},
		"behind a second time":                  {[]look{{20, 20, false}, {25, 0, false}, {50, 10, false}}, 40},
		"a link that flaps":                     {[]look{{20, 20, false}, {25, 2, true}, {90, 3, true}}, 0},
		"only the edge knows":                   {[]look{{0, 0, true}, {30, 0, true}}, 0},
	} {
		var d Delay
		for _, l := range c.looks {
			d = d.Next(time.Duration(l.owed)*time.Second, l.says, second(l.at))
		}
		sync, since := d.Sync(&service.EdgeStatus{State: service.EdgeConnected}, true)
		if c.since == level && (sync != service.SyncLevel || since != nil) {
			t.Errorf("%s: got %s since %v, want in_sync", name, sync, since)
		}
		if c.since != level && (sync != service.SyncBehind || !since.Equal(second(c.since))) {
			t.Errorf("%s: got %s since %v, want behind since %v", name, sync, since, second(c.since))
		}
	}
}

func TestUnknownIsNeverInSync(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		edge      service.EdgeStatus
		measured  bool
		condition string
	}{
		{service.EdgeStatus{State: service.EdgeConnected}, false, Unknown},
		{service.EdgeStatus{State: service.EdgeConnected, Stale: true}, true, Unknown},
		{service.EdgeStatus{State: service.EdgeUnknown, Stale: true}, true, Unknown},
		{service.EdgeStatus{State: service.EdgeAway, Stale: true}, true, Away},
		{service.EdgeStatus{State: service.EdgeStalled}, true, Stalled},
	} {
		e := c.edge
		e.Sync, _ = Delay{}.Sync(&e, c.measured)
		if got := Condition(&e, noon); e.Sync != service.SyncUnknown || got != c.condition {
			t.Errorf("%+v: got %s and %s, want unknown and %s", c, e.Sync, got, c.condition)
		}
	}
}

// chain returns so many shops, of which the last seven are in trouble.
func chain(shops int) []service.EdgeStatus {
	edges := make([]service.EdgeStatus, shops)
	for i := range edges {
		edges[i] = service.EdgeStatus{Node: fmt.Sprint("till-", i+1), Site: fmt.Sprint("Town ", i%3), Version: fmt.Sprint("v", i%2),
			State: service.EdgeConnected, Sync: service.SyncLevel, Core: "core-1", Backlog: 1, BacklogSince: new(second(-20)),
			Models: []service.EdgeModel{{Model: "chat", Serves: "large", State: service.ModelAnswering}, {Model: "chat", Serves: "small"},
				{Model: "help", Serves: "large", State: service.ModelAnswering}}}
	}
	ill := edges[shops-7:]
	ill[0].Sync = service.SyncUnknown
	ill[1].Degraded = []service.EdgeMode{{Name: "model_server_down"}}
	ill[1].Models = []service.EdgeModel{{Model: "chat", Serves: "small", State: service.ModelFallback}, {Model: "help", State: service.ModelDown}}
	ill[2].BacklogSince = new(second(-60))
	ill[3].Sync, ill[3].BehindSince = service.SyncBehind, new(second(-20))
	ill[4].Sync, ill[4].BehindSince = service.SyncBehind, new(second(-90))
	ill[5].State, ill[5].Stale, ill[5].Core = service.EdgeAway, true, ""
	ill[6].State, ill[6].Core = service.EdgeStalled, ""
	for i := range edges {
		edges[i].Condition = Condition(&edges[i], noon)
	}
	return edges
}

func names(v View) (list []string) {
	for _, e := range v.Edges {
		list = append(list, e.Node)
	}
	return list
}

func TestFirstScreen(t *testing.T) {
	t.Parallel()
	if v := FirstScreen(chain(Many)); v.Large || len(v.Edges) != Many {
		t.Errorf("a small fleet shows %v, want all", names(v))
	}
	v := FirstScreen(chain(107))
	const want = "[till-107 till-106 till-105 till-104 till-103 till-102 till-101] " +
		"[{stalled 1} {away 1} {behind 2} {lagging 1} {degraded 1} {unknown 1} {well 100}] " +
		"[{large 105} {none 1} {small as a fallback 1} {unknown 1}]"
	if got := fmt.Sprint(names(v), v.Conditions, v.Models); got != want || !v.Large || v.Matching != 7 {
		t.Errorf("got %s of %d, want %s of 7", got, v.Matching, want)
	}
}

func TestEachCountLeadsToItsList(t *testing.T) {
	t.Parallel()
	edges := chain(107)
	v := FirstScreen(edges)
	for _, c := range []struct {
		counts []Count
		query  func(name string) Query
	}{
		{v.Conditions, func(name string) Query { return Query{Condition: name} }},
		{v.Releases, func(name string) Query { return Query{Release: name} }},
		{v.Models, func(name string) Query { return Query{Model: name} }},
		{v.Modes, func(name string) Query { return Query{Mode: name} }},
		{v.Cores, func(name string) Query { return Query{Core: name} }},
		{[]Count{{"TILL-10", 9}, {"town 2", 35}, {"nowhere", 0}}, func(name string) Query { return Query{Search: name} }},
	} {
		if len(c.counts) == 0 {
			t.Errorf("nothing is counted for %+v", c.query("x"))
		}
		for _, count := range c.counts {
			if got := Select(edges, c.query(count.Name)); got.Matching != count.Edges || len(got.Edges) != count.Edges {
				t.Errorf("%+v selects %v, want %d", c.query(count.Name), names(got), count.Edges)
			}
		}
	}
}

func TestPagesHaveEachEdgeOnce(t *testing.T) {
	t.Parallel()
	edges := chain(107)
	var paged []string
	for offset := 0; offset < 200; offset += 25 {
		paged = append(paged, names(Select(edges, Query{Offset: offset, Limit: 25}))...)
	}
	if all := names(Select(edges, Query{})); len(all) != 107 || !slices.Equal(paged, all) || all[8] != "till-2" {
		t.Errorf("the pages have %v, want %v with till-2 before till-10", paged, all)
	}
}
