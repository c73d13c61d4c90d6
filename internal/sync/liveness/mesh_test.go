package liveness

import (
	"slices"
	"testing"
)

func TestMesh(t *testing.T) {
	t.Parallel()
	type answers map[string][]string
	whole := answers{"a": {"b", "c"}, "b": {"a", "c"}, "c": {"a", "b"}}
	for name, c := range map[string]struct {
		answers answers
		want    []Pair
	}{
		"all are connected":          {whole, nil},
		"a node is down":             {answers{"a": {"b"}, "b": {"a"}}, nil},
		"this node is cut off":       {answers{"a": nil}, nil},
		"seen from the node between": {answers{"a": {"b", "c"}, "b": {"a"}, "c": {"a"}}, []Pair{{"b", "c"}}},
		"seen from one of the pair":  {answers{"a": {"b", "c"}, "c": {"a"}}, []Pair{{"b", "c"}}},
	} {
		var m Mesh
		survey := func(all answers, want []Pair) {
			t.Helper()
			for node, peers := range all {
				m.Answered(node, peers)
			}
			if got := m.EndSurvey(); !slices.Equal(got, want) {
				t.Errorf("%s: got %v, want %v", name, got, want)
			}
		}
		for range 2 {
			for range splitSurveys - 1 {
				survey(c.answers, nil)
			}
			survey(c.answers, c.want)
			survey(whole, nil)
		}
	}
}
