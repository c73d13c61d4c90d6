package e2e

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

const prompts = "/v1/spaces/default/rollouts/prompt"

// used asks like an application which version a node uses, and says what it thinks of it.
func used(t *testing.T, node string, likes func(content string) bool) string {
	t.Helper()
	var got struct{ Version, Content string }
	if status, _ := e2etest.Do(t, "GET", node+prompts+"/version", nil, &got); status != 200 {
		return ""
	}
	e2etest.Call(t, "POST", node+prompts+"/health", map[string]any{"version": got.Version, "ok": likes(got.Content), "why": "worse"}, 200, nil)
	return got.Content
}

// A bad prompt comes to one edge of four, whose link is cut then. The edge goes back by itself, and remembers that over a
// restart; when the link is back, the core takes the prompt back everywhere. An edge that was away for the next one uses it when it is back.
func TestBadPromptGoesBack(t *testing.T) { e2etest.Virtual(t, testBadPromptGoesBack) }

func testBadPromptGoesBack(t *testing.T) {
	c := e2etest.NewCluster(t, 4)
	likes := func(content string) bool { return content != "rude" }
	start := func(content string, steps ...map[string]any) {
		t.Helper()
		e2etest.Call(t, "PUT", c.CoreURL+prompts, map[string]any{"content": content, "steps": steps}, 200, nil)
	}
	all := func(content string, sites ...*e2etest.Site) {
		t.Helper()
		e2etest.Await(t, "all to use "+content, func() bool {
			use := map[string]int{}
			for _, s := range sites {
				use[used(t, s.URL, likes)]++
			}
			return maps.Equal(use, map[string]int{content: len(sites)})
		})
	}
	state := func() string {
		var r struct{ Versions []struct{ State string } }
		e2etest.Call(t, "GET", c.CoreURL+prompts, nil, 200, &r)
		return r.Versions[0].State
	}
	whole := map[string]any{"share": 100, "hold": "6s"}
	start("kind", whole)
	all("kind", c.Sites...)
	e2etest.Await(t, "the first version to be complete", func() bool { all("kind", c.Sites...); return state() == "complete" })

	place := func(s *e2etest.Site) uint64 { return rollout.Place("default/"+rollout.Prefix+"prompt", s.Config.Node) }
	first := slices.MinFunc(c.Sites, func(a, b *e2etest.Site) int { return cmp.Compare(place(a), place(b)) })
	others := slices.DeleteFunc(slices.Clone(c.Sites), func(s *e2etest.Site) bool { return s == first })
	start("rude", map[string]any{"share": 25, "hold": "1m"}, whole)
	e2etest.Await(t, "the bad prompt to come to one edge", func() bool {
		var got struct{ Content string }
		e2etest.Call(t, "GET", first.URL+prompts+"/version", nil, 200, &got)
		return got.Content == "rude"
	})
	first.Cut(false)
	if got := used(t, first.URL, likes); got != "rude" {
		t.Fatalf("the edge uses %q, want the bad prompt until its application has said no", got)
	}
	all("kind", c.Sites...)
	first.Run.End(t)
	c.StartSite(first)
	if got := used(t, first.URL, likes); got != "kind" || state() != "running" {
		t.Errorf("after a restart without a link the edge uses %q, and the core says %s", got, state())
	}
	first.Cut(true)
	e2etest.Await(t, "the core to take the prompt back", func() bool { all("kind", c.Sites...); return state() == "back" })

	first.Cut(false)
	start("brief", whole)
	all("brief", others...)
	all("kind", first)
	first.Cut(true)
	all("brief", c.Sites...)

	e2etest.Call(t, "DELETE", c.CoreURL+e2etest.Sessions+"/rollout:prompt", nil, 200, nil)
	start("anew", whole)
	all("anew", c.Sites...)
}

// An edge takes its settings from a rollout, and refuses those that it cannot read: the ones before stay.
func TestSettingsAreRolledOut(t *testing.T) { e2etest.Virtual(t, testSettingsAreRolledOut) }

func testSettingsAreRolledOut(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	s := c.AddSiteWith("edge-set", func(cfg *edge.Config) { cfg.Settings = "default" })
	const settings = "/v1/spaces/default/rollouts/settings"
	start := func(text string) {
		t.Helper()
		e2etest.Call(t, "PUT", c.CoreURL+settings, map[string]any{"content": text, "steps": []any{map[string]any{"share": 100, "hold": "12s"}}}, 200, nil)
	}
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	durability := func() string { return e2etest.Say(t, s.URL, "s", "assistant", "x").Durability }
	if got := durability(); got != "local" {
		t.Fatalf("before: %s", got)
	}
	start("durability: [default/assistant=core]\n")
	e2etest.Await(t, "answers to be firm", func() bool { return durability() == "core" })
	newest := func(state, why string) func() bool {
		return func() bool {
			var r struct{ Versions []struct{ State, Why string } }
			e2etest.Call(t, "GET", c.CoreURL+settings, nil, 200, &r)
			return r.Versions[0].State == state && strings.Contains(r.Versions[0].Why, why)
		}
	}
	e2etest.Await(t, "the settings to be complete", newest("complete", ""))
	steer := func(body map[string]any) { t.Helper(); e2etest.Call(t, "PATCH", c.CoreURL+settings, body, 200, nil) }
	start("durability: [nonsense]\n")
	e2etest.Await(t, "the bad settings to go back", newest("back", "SPACE/ROLE=LEVEL"))
	if got := durability(); got != "core" {
		t.Errorf("after bad settings: %s, want those before", got)
	}
	start("durability: [default/assistant=core]\n")
	steer(map[string]any{"back": "not this one"})
	e2etest.Call(t, "DELETE", c.CoreURL+e2etest.Sessions+"/rollout:settings", nil, 200, nil)
	e2etest.Await(t, "the configuration to hold again", func() bool { return durability() == "local" })
	start("durability: [default/assistant=core]\n")
	e2etest.Await(t, "the edge to follow the rollout that was started anew", func() bool { return durability() == "core" })
}

// However many versions are started and never come to all edges, the others use the last one that did. A version may have
// the content of an earlier one, as after a revert.
func TestManyVersions(t *testing.T) { e2etest.Virtual(t, testManyVersions) }

func testManyVersions(t *testing.T) {
	c := e2etest.NewCluster(t, 3)
	whole, part := map[string]any{"share": 100, "hold": "6s"}, map[string]any{"share": 10, "hold": "1h"}
	start := func(content string, steps ...map[string]any) {
		t.Helper()
		e2etest.Call(t, "PUT", c.CoreURL+prompts, map[string]any{"content": content, "steps": steps}, 200, nil)
	}
	likes := func(string) bool { return true }
	all := func(content string, least int) {
		t.Helper()
		e2etest.Await(t, "edges to use "+content, func() bool {
			n := 0
			for _, s := range c.Sites {
				if used(t, s.URL, likes) == content {
					n++
				}
			}
			return n >= least
		})
	}
	start("a", whole)
	all("a", 3)
	for i := range 80 {
		start(fmt.Sprint("part ", i), part, whole)
	}
	e2etest.Await(t, "the newest to be the only other one", func() bool {
		use := map[string]int{}
		for _, s := range c.Sites {
			use[used(t, s.URL, likes)]++
		}
		return maps.Equal(use, map[string]int{"a": 2, "part 79": 1})
	})
	start("b", whole)
	all("b", 3)
	start("a", whole)
	all("a", 3)
}
