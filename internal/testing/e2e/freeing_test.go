package e2e

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// writeNotes sets the value /notes of the session s.
func writeNotes(t *testing.T, node, value string, headers ...string) {
	t.Helper()
	e2etest.Call(t, "PATCH", node+e2etest.Sessions+"/s/context?brief=true", map[string]any{"notes": value}, http.StatusOK, nil, headers...)
}

func filesAt(t *testing.T, node, path string) int {
	t.Helper()
	var list struct{ Files []struct{ ID string } }
	e2etest.Call(t, "GET", node+path+"/files", nil, http.StatusOK, &list)
	return len(list.Files)
}

// A retry replaces a large value, and then the first try arrives from an edge that was cut off. The value counts again,
// although only the other edge ever had its file. Meanwhile a space without those edges is freed.
func TestReplacedValueWaitsForItsEdges(t *testing.T) {
	e2etest.Virtual(t, testReplacedValueWaitsForItsEdges)
}

func testReplacedValueWaitsForItsEdges(t *testing.T) {
	c := e2etest.NewCluster(t, 0)
	own := func(cfg *edge.Config) { cfg.Spaces = []string{"default"} }
	first, second := c.AddSiteWith("edge-1", own), c.AddSiteWith("edge-2", own)
	e2etest.Call(t, "POST", first.URL+e2etest.Sessions, map[string]any{"id": "s"}, http.StatusCreated, nil)
	c.Converge("default", c.URLs()...)
	e2etest.Await(t, "both edges to report", func() bool {
		var st struct{ Edges []struct{ Node string } }
		e2etest.Call(t, "GET", c.CoreURL+"/v1/cluster", nil, http.StatusOK, &st)
		return len(st.Edges) == 2
	})
	first.Cut(false)
	second.Cut(false)
	writeNotes(t, first.URL, "A", "Idempotency-Key", "k")
	time.Sleep(time.Second) // the stamps decide which write was first
	writeNotes(t, second.URL, e2etest.LargePage())
	writeNotes(t, second.URL, "A", "Idempotency-Key", "k")
	e2etest.Await(t, "the replaced value to leave the queue", func() bool { return e2etest.Stocks(t, second.URL)["files"].Unsent == 0 })
	second.Cut(true)
	c.Converge("default", c.CoreURL, second.URL)

	const other = "/v1/spaces/other/sessions"
	e2etest.Call(t, "POST", c.CoreURL+other, map[string]any{"id": "s", "context": map[string]any{"notes": e2etest.LargePage()}}, http.StatusCreated, nil)
	e2etest.Call(t, "PATCH", c.CoreURL+other+"/s/context", map[string]any{"notes": "short"}, http.StatusOK, nil)
	e2etest.Await(t, "the other space to be freed", func() bool { return filesAt(t, c.CoreURL, other+"/s") == 0 })

	first.Cut(true)
	for _, node := range c.URLs() {
		e2etest.Await(t, "the large value at "+node, func() bool {
			var doc struct{ Context struct{ Notes string } }
			e2etest.Call(t, "GET", node+e2etest.Sessions+"/s?missing=mark", nil, http.StatusOK, &doc)
			return doc.Context.Notes == e2etest.LargePage()
		})
	}
	writeNotes(t, first.URL, "C")
	for _, node := range c.URLs() {
		e2etest.Await(t, "its file to go at "+node, func() bool { return filesAt(t, node, e2etest.Sessions+"/s") == 0 })
	}
}

// The core is restored to a time before messages that the edge has dropped. They are lost, and the conversation goes on.
func TestLostHistoryHoldsUpNothing(t *testing.T) {
	e2etest.Virtual(t, testLostHistoryHoldsUpNothing)
}

func testLostHistoryHoldsUpNothing(t *testing.T) {
	c := e2etest.NewFounded(t, 0)
	s := c.AddSiteWith("edge-1", shortHistory)
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": "s"}, http.StatusCreated, nil)
	e2etest.Say(t, s.URL, "s", "user", "before")
	c.Converge("default", c.URLs()...)
	older := t.TempDir() + "/older"
	c.Core.End(t)
	e2etest.CopyTo(t, older, c.CoreConfig.Data)
	for range 150 {
		e2etest.Say(t, s.URL, "s", "user", strings.Repeat("x", 200))
	}
	c.StartCore()
	awaitHistoryAway(t, s.URL)
	c.Core.End(t)
	e2etest.Remove(t, c.CoreConfig.Data)
	e2etest.CopyTo(t, c.CoreConfig.Data, older)
	e2etest.Say(t, s.URL, "s", "user", "after")
	c.StartCore()
	e2etest.Await(t, "the edge to be stuck", func() bool { return e2etest.StatusOf(t, s.URL).InMode("history_needed") })
	e2etest.Await(t, "the loss to be reported", func() bool { return e2etest.StatusOf(t, s.URL).InMode("op_lost") })
	e2etest.Await(t, "the later write to sync", func() bool { return e2etest.VersionOf(t, s.URL) == e2etest.VersionOf(t, c.CoreURL) })
	time.Sleep(sweep.CauseWait)
	for _, node := range c.URLs() {
		e2etest.Await(t, "the rest of the conversation at "+node, func() bool {
			var page struct{ Messages []struct{ Content string } }
			e2etest.Do(t, "GET", node+e2etest.Sessions+"/s/messages", nil, &page)
			return fmt.Sprint(page.Messages) == "[{before} {after}]"
		})
	}
	e2etest.Say(t, s.URL, "s", "user", "and on")
	c.Converge("default", c.URLs()...)
}
