package reports

import (
	"maps"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/health"
)

func TestEdgesHearOfAbsentWritersOfTheirSpaces(t *testing.T) {
	t.Parallel()
	writers := map[string][]string{"ward": {"clinic-a", "clinic-b"}, "fleet": {"office"}}
	r := Reports{heard: map[string]health.Heard{}, cfg: Config{Node: "core-1", Cores: 1}}
	r.cfg.Writers = func(space string) ([]string, error) { return writers[space], nil }
	for name, spaces := range map[string]string{"clinic-a": "fleet,ward", "clinic-b": "fleet,ward", "shop": "fleet,shop", "office": ""} {
		r.heard[name] = health.Heard{Node: name, Spaces: spaces}
	}
	attached := map[string]bool{"clinic-a": true, "clinic-b": true, "shop": true, "office": true}
	for _, step := range []struct {
		what         string
		aIsHere, ack bool
		want         map[string]string
	}{
		{what: "all are here", aIsHere: true},
		{what: "one leaves", want: map[string]string{"clinic-b": "clinic-a", "office": "clinic-a"}},
		{what: "the lists were lost", ack: true, want: map[string]string{"clinic-b": "clinic-a", "office": "clinic-a"}},
		{what: "the edges have the lists"},
		{what: "it is back", aIsHere: true, ack: true, want: map[string]string{"clinic-b": "", "office": ""}},
		{what: "all is known", aIsHere: true},
	} {
		attached["clinic-a"] = step.aIsHere
		lists, err := r.outdatedAwayLists(attached, time.Now())
		got := map[string]string{}
		for _, list := range lists {
			got[list.Node] = list.Away
			if step.ack {
				h := r.heard[list.Node]
				h.AwayHash = list.AwayHash
				r.heard[list.Node] = h
			}
		}
		if err != nil || !maps.Equal(got, step.want) || r.IsAway("clinic-a") == step.aIsHere {
			t.Errorf("%s: sent %v, %v; want %v", step.what, got, err, step.want)
		}
	}
}

func TestEdgesHearOfAbsentWritersInOtherRegions(t *testing.T) {
	t.Parallel()
	placed := &region.Map{Regions: []string{"eu", "us"}, Rules: []region.Rule{
		{Pattern: "*", Regions: []string{"eu", "us"}}, {Pattern: "east", Regions: []string{"eu"}}, {Pattern: "west", Regions: []string{"us"}},
	}}
	for _, c := range []struct {
		what, grants, state string
		wasHere, want       bool
	}{
		{"a writer is away", "ward", service.EdgeAway, false, true},
		{"a writer of all spaces is away", "*", service.EdgeAway, false, true},
		{"a reader is away", "ward:read,west", service.EdgeAway, false, false},
		{"a writer syncs in the other region", "ward", service.EdgeConnected, true, false},
		{"it holds writes back there", "east,ward", service.EdgeConnected, true, true},
	} {
		grants, err := trust.ParseGrants(c.grants)
		if err != nil {
			t.Fatal(err)
		}
		r := Reports{heard: map[string]health.Heard{}, cfg: Config{Node: "core-1", Cores: 1}}
		r.heard["clinic-a"] = health.Heard{Node: "clinic-a", Spaces: "ward"}
		writers := []string{"clinic-a"}
		if c.wasHere {
			r.heard["clinic-b"] = health.Heard{Node: "clinic-b", Spaces: "ward"}
			writers = append(writers, "clinic-b")
		}
		r.cfg.Writers = func(string) ([]string, error) { return writers, nil }
		r.cfg.Abroad = func(map[string]health.Heard) map[string]AbroadEdge {
			who := trust.Node{Name: "clinic-b", Region: "us", Spaces: grants}
			if verdict, known := JudgeAbroad(placed, "eu", &who, &service.EdgeStatus{Region: "us", State: c.state}); known {
				return map[string]AbroadEdge{"clinic-b": verdict}
			}
			return nil
		}
		lists, err := r.outdatedAwayLists(map[string]bool{"clinic-a": true}, time.Now())
		told := len(lists) == 1 && lists[0].Away == "clinic-b"
		if err != nil || told != c.want || r.IsAway("clinic-b") != c.want {
			t.Errorf("%s: sent %v, %v; want it to be named: %v", c.what, lists, err, c.want)
		}
	}
}
