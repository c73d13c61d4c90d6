package reports

import (
	"maps"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
)

func TestEdgesHearOfAbsentWritersOfTheirSpaces(t *testing.T) {
	t.Parallel()
	writers := map[string][]string{"ward": {"clinic-a", "clinic-b"}, "fleet": {"office"}}
	r := Reports{heard: map[string]health.Heard{}, cfg: Config{Node: "core-1", Cores: 1}}
	r.cfg.Writers = func(space string) ([]string, error) { return writers[space], nil }
	for name, spaces := range map[string]string{"clinic-a": "fleet,ward", "clinic-b": "fleet,ward", "shop": "fleet,shop", "office": ""} {
		r.heard[name] = health.Heard{NodeReport: protocol.NodeReport{Node: name, Spaces: spaces, StatesOps: true}}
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
