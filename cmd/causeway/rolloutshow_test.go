package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/service"
)

func TestRolloutStatusOfALargeFleet(t *testing.T) {
	t.Parallel()
	plan := rollout.Plan{Steps: []rollout.Step{{Share: 100, Hold: "1m"}}}
	versions := []rollout.Version{{ID: "v1", Plan: plan, Begun: 2, Below: 1 << 32}, {ID: "v2", Plan: plan, Begun: 2, Below: 1 << 32}}
	var edges []rollout.Edge
	for i := range 2000 {
		e := rollout.Edge{Node: fmt.Sprintf("shop-%04d", i), Here: true, Version: "v2", Good: true}
		switch {
		case i < 25:
			e.Version, e.Here = "v1", false
		case i == 1000:
			e.Version, e.Good, e.Why = "", false, "v2 waits: no answer"
		case i == 1999:
			e.Version, e.Refused, e.Why = "v1", "v2", "no such model"
		}
		edges = append(edges, e)
	}
	state := service.RolloutOf("fleet", rollout.Models, versions, edges, true, 3)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if err := json.NewEncoder(w).Encode(state); err != nil {
			t.Error(err)
		}
	}))
	defer node.Close()
	for _, c := range []struct {
		flags string
		lines int
		has   []string
	}{
		{"", 19, []string{"v2  complete at 100 %; 2000 edges: 1973 good, 1 refused, 25 away; not in use at shop-0000,",
			"in use at 1973: 1973 good, 0 away", "in use at 26: 26 good, 25 away",
			"1 refused the newest version, 1 wait, 25 more lack the complete version\n  shop-1999", "v2 waits: no answer",
			"and 17 more", "--all lists all 2000", "do not follow this rollout: 3"}},
		{"--all", 2003, []string{"shop-0500"}},
		{"--using v1", 29, []string{"shop-0024", "refused v2: no such model"}},
		{"--using none", 4, []string{"shop-1000"}},
		{"--using v9", 4, []string{"no edge uses v9"}},
	} {
		code, out, errs := cli(t, "", append([]string{"rollout", "status", rollout.Models, "--node", node.URL}, strings.Fields(c.flags)...)...)
		if lines := strings.Count(out, "\n"); code != 0 || lines != c.lines {
			t.Errorf("%q: status %d and %d lines, want 0 and %d: %s%.2000s", c.flags, code, lines, c.lines, errs, out)
		}
		for _, want := range c.has {
			if !strings.Contains(out, want) {
				t.Errorf("%q: the output lacks %q: %.2000s", c.flags, want, out)
			}
		}
	}
}

// A key in a version must not leave the operator's machine.
func TestRolloutStartSendsNoKey(t *testing.T) {
	t.Parallel()
	node := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the version was sent") }))
	defer node.Close()
	code, _, errs := cli(t, "", "rollout", "start", rollout.Models, write(t, "models: {assistant: [{key: sk-1}]}"), "--node", node.URL)
	if code != 2 || !strings.Contains(errs, "models.assistant[0].key: a rollout may not set this") {
		t.Errorf("status %d, %q; want 2, and a message that names the key", code, errs)
	}
}
