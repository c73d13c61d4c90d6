package e2e

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func openFor(t *testing.T, node, id, user string) {
	t.Helper()
	e2etest.Call(t, http.MethodPost, node+e2etest.Sessions, map[string]any{"id": id, "labels": map[string]string{"user": user}}, http.StatusCreated, nil)
}

func signInAnn(t *testing.T, node, id string) {
	t.Helper()
	c, err := client.New(node)
	if err != nil {
		t.Fatal(err)
	}
	if d, err := c.Session("default", id).Label(e2etest.Context(t), map[string]string{"user": "ann"}); err != nil || d.Labels["user"] != "ann" {
		t.Fatalf("Label gives %v, %v", d.Labels, err)
	}
}

func eraseAnn(t *testing.T, node string, want int) {
	t.Helper()
	c, err := client.New(node)
	if err != nil {
		t.Fatal(err)
	}
	if done, err := c.EraseLabel(e2etest.Context(t), "default", "user=ann"); err != nil || done.Sessions != want || done.ID == "" {
		t.Fatalf("EraseLabel gives %+v, %v, want %d sessions", done, err, want)
	}
}

func awaitOnly(t *testing.T, node string, ids ...string) {
	t.Helper()
	e2etest.Await(t, fmt.Sprint(node, " has only ", ids), func() bool {
		return slices.Equal(slices.Sorted(slices.Values(e2etest.SessionIDs(t, node))), ids)
	})
}

// TestEraseByLabel: the core erases what a cut-off edge sends later, and a person who comes back keeps the new sessions.
func TestEraseByLabel(t *testing.T) { e2etest.Virtual(t, testEraseByLabel) }

func testEraseByLabel(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	asked, away := c.Sites[0], c.Sites[1]
	away.Cut(false)
	const many = 300 // more than one commit erases
	for i := range many {
		openFor(t, asked.URL, fmt.Sprint("s", i), "ann")
	}
	openFor(t, away.URL, "away-1", "ann")
	openFor(t, away.URL, "away-2", "guest")
	openFor(t, away.URL, "bob", "bob")
	signInAnn(t, away.URL, "away-2")
	eraseAnn(t, asked.URL, many)
	if left := e2etest.SessionIDs(t, asked.URL); len(left) > 0 {
		t.Errorf("the answer came before %v were erased", left)
	}
	openFor(t, asked.URL, "back", "ann")
	away.Cut(true)
	awaitOnly(t, away.URL, "back", "bob")
	c.Converge("default", c.URLs()...)

	var page struct {
		Changes []struct{ Type, Session, Origin string }
	}
	e2etest.Call(t, http.MethodGet, away.URL+"/v1/spaces/default/changes?limit=1000", nil, http.StatusOK, &page)
	var by []string
	for _, change := range page.Changes {
		if change.Type == "erase" && strings.HasPrefix(change.Session, "away") {
			by = append(by, strings.Split(change.Origin, "~")[0])
		}
	}
	if !slices.Equal(by, []string{"core-1", "core-1"}) {
		t.Errorf("the two late sessions were erased by %v", by)
	}
}
