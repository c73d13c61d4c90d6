package releases

import (
	"net/http"
	"net/url"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// A released edge works beside today's nodes, also while those already have certificates and the edge has none.
func TestBesideReleasedEdge(t *testing.T) {
	t.Parallel()
	need.Full(t)
	for name, start := range map[string]func(testing.TB, int) *e2etest.Cluster{"plain": e2etest.NewCluster, "moving over": e2etest.NewFounded} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			Each(t, All, func(t *testing.T, r Release) {
				binary, c := r.Binary(t), start(t, 1)
				old := NewEdge(t, "edge-old", c.NATS).Start(binary)
				e2etest.AwaitClearing(t, r.atLeast(inPlaceSince), c.URLs()...) // an older edge brings legacy clearing back
				besideReleased(t, c.Sites[0].URL, old.URL, c.CoreURL)
			})
		})
	}
}

func TestBesideReleasedCore(t *testing.T) {
	t.Parallel()
	need.Full(t)
	Each(t, All, func(t *testing.T, r Release) {
		old := NewCore(t, "core-1").Start(r.Binary(t))
		besideReleased(t, NewEdge(t, "edge-1", old.NATS).Start(today(t)).URL, old.URL)
	})
}

// besideReleased writes at node what the released version does not know, and has old and
// the others take it.
func besideReleased(t *testing.T, node, old string, others ...string) {
	t.Helper()
	const name = "+49 151/00@example"
	session := e2etest.Sessions + "/" + url.PathEscape(name)
	for _, text := range []string{"first", "again"} {
		e2etest.Call(t, http.MethodPost, node+e2etest.Sessions, map[string]any{"id": name}, http.StatusCreated, nil)
		e2etest.Call(t, http.MethodPost, node+session+"/messages", map[string]any{"role": "user", "content": text},
			http.StatusCreated, nil)
		if text == "first" {
			e2etest.Call(t, http.MethodDelete, node+session, nil, http.StatusOK, nil)
		}
	}
	e2etest.Call(t, http.MethodPost, old+e2etest.Sessions, map[string]any{"id": "old"}, http.StatusCreated, nil)
	e2etest.Say(t, old, "old", "user", "from the released version")
	importCopied(t, node)

	all := append([]string{node, old}, others...)
	e2etest.Converge(t, "default", all...)
	for _, n := range all {
		if n == old {
			continue
		}
		have := e2etest.Texts(e2etest.Messages(t, n, "default", url.PathEscape(name)))
		if !slices.Equal(have, []string{`"again"`}) {
			t.Errorf("%s shows %q, want what was said again", n, have)
		}
	}
	if have := e2etest.Texts(e2etest.Messages(t, node, "default", "old")); len(have) != 1 {
		t.Errorf("%s shows %q of what the released version wrote", node, have)
	}
	var s struct {
		Dropped int `json:"dropped_messages"`
	}
	e2etest.Call(t, http.MethodGet, old+"/v1/status", nil, http.StatusOK, &s)
	if s.Dropped != 0 {
		t.Errorf("the released version refused %d messages", s.Dropped)
	}
}
