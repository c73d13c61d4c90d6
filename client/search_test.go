package client

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
)

func TestSearchFailsOverAndPages(t *testing.T) {
	t.Parallel()
	node := fake(&httpapitest.Service{})
	writer, _ := dial(t, node)
	s := opened(t, writer)
	for _, text := range []string{`"Which café?"`, `"🙂 This Café."`} {
		if _, err := s.Append(t.Context(), Draft{Role: "user", Content: json.RawMessage(text)}); err != nil {
			t.Fatal(err)
		}
	}
	away := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }
	c, _ := dial(t, http.HandlerFunc(away), node)
	q := SearchQuery{Query: "cafe", Roles: []string{"user"}, From: time.Unix(0, 0), Around: 1, Limit: 1}
	for _, want := range []string{"Café", "café"} {
		page, err := c.Search(t.Context(), "default", q)
		if err != nil || len(page.Hits) != 1 || !page.Complete {
			t.Fatalf("%+v, %v", page, err)
		}
		hit := page.Hits[0]
		if r := hit.Ranges[0]; string([]rune(hit.Snippet)[r[0]:r[1]]) != want || len(hit.Before)+len(hit.After) != 1 {
			t.Errorf("%+v, want %s with one neighbour", hit, want)
		}
		q.After = page.Next
	}
	if _, err := c.Search(t.Context(), "default", SearchQuery{}); !IsCode(err, "invalid_body") {
		t.Errorf("an empty query: %v", err)
	}
}
