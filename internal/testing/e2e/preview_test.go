package e2e

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// TestPreviewsFetchNothing: with and without the core, a list shows the last messages that an edge holds, and says
// why it lacks the others.
func TestPreviewsFetchNothing(t *testing.T) { e2etest.Virtual(t, testPreviewsFetchNothing) }

func testPreviewsFetchNothing(t *testing.T) {
	c := e2etest.NewFounded(t, 0)
	whole := c.AddSiteWith("edge-1", func(cfg *edge.Config) { cfg.Sync.FileCache = 1 }) // so that it fetches nothing ahead
	short := c.AddSiteWith("edge-2", shortHistory)
	old := strings.Repeat("x", 2000) // short messages are not left out
	for id, texts := range map[string][]string{"large": {strings.Repeat(old, 200)}, "old": {old}, "short": {old, "Thanks"}} {
		e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions, map[string]any{"id": id}, http.StatusCreated, nil)
		for _, text := range texts {
			e2etest.Say(t, c.CoreURL, id, "user", text)
		}
	}
	previews := func(node string) string {
		var page struct {
			Previews []struct{ Session, Text, Omitted string }
		}
		e2etest.Call(t, "GET", node+e2etest.Sessions+"?preview=true&sort=name", nil, http.StatusOK, &page)
		return fmt.Sprint(page.Previews)
	}
	want := map[string]string{
		whole.URL: "[{large  large} {old " + old[:200] + "… } {short Thanks }]",
		short.URL: "[{large  history_away} {old  history_away} {short Thanks }]", // the reference to the file is left out too
	}
	for node, want := range want {
		e2etest.Await(t, "an edge to show "+want, func() bool { return previews(node) == want })
	}
	cutAll(t, c)
	for node, want := range want {
		if got := previews(node); got != want {
			t.Errorf("a cut-off edge shows %s, want %s", got, want)
		}
	}
	if files := e2etest.FilesAt(t, whole.URL, "large"); len(files) != 0 {
		t.Errorf("the edge has fetched %v", files)
	}
}
