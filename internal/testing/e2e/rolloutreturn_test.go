package e2e

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// An edge that goes back still knows, also after a restart, that its application approved the version. When the edge
// leaves the complete version, both the edge and the core say so.
func TestEdgeReturnsToApprovedVersion(t *testing.T) {
	e2etest.Virtual(t, testEdgeReturnsToApprovedVersion)
}

func testEdgeReturnsToApprovedVersion(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	s := c.Sites[0]
	state := func(node string) (r service.Rollout) {
		e2etest.Call(t, "GET", node+prompts, nil, 200, &r)
		return r
	}
	likes := func(content string) bool { return content != "three" }
	for _, content := range []string{"one", "two", "three"} {
		e2etest.Call(t, "PUT", c.CoreURL+prompts, map[string]any{"content": content, "steps": []any{map[string]any{"share": 100, "hold": "1h"}}}, 200, nil)
		e2etest.Await(t, "the edge to use "+content, func() bool { return used(t, s.URL, likes) == content })
	}
	e2etest.Await(t, "three to be taken back", func() bool { return state(s.URL).Versions[0].State == "back" })
	s.Run.End(t)
	c.StartSite(s)
	var got struct{ Version, Content string }
	e2etest.Call(t, "GET", s.URL+prompts+"/version", nil, 200, &got)
	if r := state(s.URL); got.Content != "two" || len(r.Edges) != 1 || !r.Edges[0].OK || r.Versions[1].Behind != nil {
		t.Fatalf("the edge uses %q, want two as approved: %+v", got.Content, r)
	}
	e2etest.Call(t, "POST", s.URL+prompts+"/health", map[string]any{"version": got.Version, "ok": false}, 200, nil)
	for _, node := range []string{s.URL, c.CoreURL} {
		e2etest.Await(t, node+" to name the edge", func() bool { return slices.Equal(state(node).Versions[1].Behind, []string{s.Config.Node}) })
	}
}
