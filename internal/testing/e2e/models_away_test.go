package e2e

import (
	"net/http"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// A patient moves on while her first clinic is cut off. The second clinic says so, also after she has written there.
func TestAnswersNameASiteThatIsAway(t *testing.T) {
	e2etest.Virtual(t, testAnswersNameASiteThatIsAway)
}

func testAnswersNameASiteThatIsAway(t *testing.T) {
	c := e2etest.NewFounded(t, 0)
	north, south := c.AddSite("north"), c.AddSiteWith("south", e2etest.NewModelServer(t).Follow)
	for _, id := range []string{"visit", "other"} {
		e2etest.Call(t, http.MethodPost, south.URL+e2etest.Sessions, map[string]string{"id": id}, http.StatusCreated, nil)
	}
	c.Converge("default", c.URLs()...)
	e2etest.Say(t, north.URL, "visit", "user", "I have a cough.")
	c.Converge("default", c.URLs()...)
	e2etest.Await(t, "the core to have a report of each edge", func() bool {
		var status struct{ Edges []struct{ State string } }
		e2etest.Call(t, http.MethodGet, c.CoreURL+"/v1/cluster", nil, http.StatusOK, &status)
		return len(status.Edges) == 2 && status.Edges[0].State == "connected" && status.Edges[1].State == "connected"
	})
	away := func(node, id string) string {
		return e2etest.Call(t, http.MethodGet, node+e2etest.Sessions+"/"+id, nil, http.StatusOK, nil).Get("Causeway-Away")
	}

	north.Cut(false)
	e2etest.Await(t, "both nodes to name the site", func() bool { return away(south.URL, "visit") == "north" && away(c.CoreURL, "visit") == "north" })
	if got := away(south.URL, "other"); got != "" {
		t.Errorf("a session that the site has not written names %q", got)
	}
	question := map[string]any{"model": "assistant", "input": "What was I given today?", "conversation": "visit"}
	header := e2etest.Call(t, http.MethodPost, south.URL+"/v1/spaces/default/openai/responses", question, http.StatusOK, nil)
	var status struct{ Away []string }
	e2etest.Call(t, http.MethodGet, south.URL+e2etest.Sessions+"/visit/status", nil, http.StatusOK, &status)
	if got := header.Get("Causeway-Away"); got != "north" || !slices.Equal(status.Away, []string{"north"}) {
		t.Errorf("the model's answer names %q and the status %q, want north", got, status.Away)
	}

	north.Cut(true)
	e2etest.Await(t, "the site to be back", func() bool { return away(south.URL, "visit") == "" })
}
