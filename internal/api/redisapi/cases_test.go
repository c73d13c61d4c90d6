package redisapi

import (
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// TestCases runs the cases of resp-compatibility about the commands that are served, each in an
// empty store. They and their license are in testdata/resp-compatibility.
func TestCases(t *testing.T) {
	t.Parallel()
	b, err := os.ReadFile("testdata/resp-compatibility/cases.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases []struct {
		Name    string
		Command []string
		Result  []any
		Sort    bool `json:"sort_result"`
	}
	if err := json.Unmarshal(b, &cases); err != nil || len(cases) == 0 {
		t.Fatalf("%d cases: %v", len(cases), err)
	}
	for _, one := range cases {
		t.Run(one.Name, func(t *testing.T) {
			address, stop := serve(t, newMemory(t))
			defer stop()
			c := dial(t, address)
			defer c.nc.Close()
			for i, line := range one.Command {
				got, want := plain(c.ask(strings.Fields(line)...)), one.Result[i]
				if one.Sort {
					sorted(got)
					sorted(want)
				}
				if !reflect.DeepEqual(got, want) {
					t.Fatalf("%s gives %v, want %v", line, got, want)
				}
			}
		})
	}
}

// plain is a reply as JSON has it.
func plain(v any) any {
	switch v := v.(type) {
	case []byte:
		return string(v)
	case int64:
		return float64(v)
	case []any:
		list := make([]any, len(v))
		for i := range v {
			list[i] = plain(v[i])
		}
		return list
	}
	return v
}

func sorted(v any) {
	if list, ok := v.([]any); ok {
		slices.SortFunc(list, func(a, b any) int { return strings.Compare(a.(string), b.(string)) })
	}
}
