package e2e

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

type latePage struct {
	Writes []struct{ Message e2etest.Message }
}

// A session that ended is forgotten everywhere when its time has come, and one that
// goes on is not. What an edge that was away for longer had written to it is kept
// and told, until somebody erases the session.
func TestSessionsAreForgotten(t *testing.T) { e2etest.Virtual(t, testSessionsAreForgotten) }

func testSessionsAreForgotten(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	c.Core.End(t)
	c.CoreConfig.Retention = config.Duration(time.Second)
	c.StartCore()
	near, away := c.Sites[0], c.Sites[1]
	for _, id := range []string{"over", "live"} {
		e2etest.Call(t, "POST", near.URL+e2etest.Sessions, map[string]any{"id": id}, 201, nil)
		e2etest.Say(t, near.URL, id, "user", "hello")
	}
	c.Converge("default", c.URLs()...)
	away.Cut(false)
	e2etest.Say(t, away.URL, "over", "user", "too late")
	e2etest.Call(t, "POST", near.URL+e2etest.Sessions+"/over/transitions", map[string]any{"to": "ended"}, 200, nil)
	e2etest.Await(t, "the session to be forgotten",
		func() bool { return e2etest.StatusOf(t, c.CoreURL).Retention.Forgotten == 1 })
	away.Cut(true)
	c.Converge("default", c.URLs()...)
	for _, node := range []string{c.CoreURL, away.URL} {
		e2etest.Await(t, "the late write at "+node, func() bool { return e2etest.StatusOf(t, node).Retention.Late == 1 })
		var late latePage
		e2etest.Call(t, "GET", node+e2etest.Sessions+"/over/late", nil, 200, &late)
		if len(late.Writes) != 1 || string(late.Writes[0].Message.Content) != `"too late"` {
			t.Errorf("late writes at %s: %+v", node, late)
		}
		if !e2etest.StatusOf(t, node).InMode("late_writes") {
			t.Errorf("%s does not say that there are late writes", node)
		}
	}
	for _, node := range c.URLs() {
		e2etest.Call(t, "GET", node+e2etest.Sessions+"/over", nil, 410, nil)
		if got := e2etest.Messages(t, node, "default", "live"); len(got) != 1 {
			t.Errorf("%s: %d messages in the session that goes on, want 1", node, len(got))
		}
	}
	e2etest.Await(t, "the ops to be folded at the core", func() bool { return forgottenOps(t, c.CoreURL) > 0 })
	fresh := c.AddSite("new-shop") // which never held any of it
	c.Converge("default", c.URLs()...)
	e2etest.Call(t, "GET", fresh.URL+e2etest.Sessions+"/over", nil, 410, nil)
	if got := e2etest.Messages(t, fresh.URL, "default", "live"); len(got) != 1 || forgottenOps(t, fresh.URL) == 0 {
		t.Errorf("a new edge has %d messages in the session that goes on, want 1, and was told that %d ops were forgotten",
			len(got), forgottenOps(t, fresh.URL))
	}
	e2etest.Call(t, "DELETE", away.URL+e2etest.Sessions+"/over/late", nil, 200, nil)
	for _, node := range []string{c.CoreURL, away.URL} {
		e2etest.Await(t, "the late write to be gone at "+node,
			func() bool { return e2etest.StatusOf(t, node).Retention.Late == 0 })
	}
}

// forgottenOps counts the ops of a space that a node holds no more.
func forgottenOps(t testing.TB, node string) (ops int) {
	t.Helper()
	var page struct {
		Changes []struct {
			Type string
			Ops  int
		}
	}
	e2etest.Call(t, "GET", node+"/v1/spaces/default/changes?limit=1000", nil, 200, &page)
	for _, c := range page.Changes {
		if c.Type == "forgotten" {
			ops += c.Ops
		}
	}
	return ops
}

// A retry replaces a value, and its edge frees that value. The first try is older than the value, and comes late. The core
// has kept the value meanwhile, so all nodes show it again.
func TestLateFirstTryBringsAFreedValueBack(t *testing.T) {
	e2etest.Virtual(t, testLateFirstTryBringsAFreedValueBack)
}

func testLateFirstTryBringsAFreedValueBack(t *testing.T) {
	const path = e2etest.Sessions + "/s"
	c := e2etest.NewCluster(t, 0)
	c.Core.End(t)
	c.CoreConfig.Retention = config.Duration(time.Second)
	c.StartCore()
	near, away := c.AddSite("near"), c.AddSite("away")
	set := func(node, v string) {
		e2etest.Call(t, "PATCH", node+path+"/context", map[string]any{"v": v}, 200, nil, "Idempotency-Key", v)
	}
	connected := func() (count int) {
		var status struct{ Edges []struct{ Core string } }
		e2etest.Call(t, "GET", c.CoreURL+"/v1/cluster", nil, 200, &status)
		for _, e := range status.Edges {
			count += min(len(e.Core), 1)
		}
		return count
	}
	e2etest.Call(t, "POST", near.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	c.Converge("default", c.URLs()...)
	e2etest.Await(t, "the reports of both edges", func() bool { return connected() == 2 })
	away.Cut(false)
	set(away.URL, "retried")
	e2etest.Await(t, "the core to miss the edge", func() bool { return connected() == 1 })
	set(near.URL, "between")
	set(near.URL, "retried")
	e2etest.Await(t, "the edge to free the value", func() bool {
		var page struct{ Changes []struct{ Type string } }
		e2etest.Call(t, "GET", near.URL+path+"/changes", nil, 200, &page)
		return page.Changes[1].Type == "replaced"
	})
	away.Cut(true)
	c.Converge("default", c.URLs()...)
	var s struct{ Context struct{ V string } }
	if e2etest.Call(t, "GET", near.URL+path, nil, 200, &s); s.Context.V != "between" {
		t.Errorf("the value is %q, want the one that was written after the first try", s.Context.V)
	}
}
