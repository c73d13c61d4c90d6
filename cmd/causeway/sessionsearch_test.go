package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
)

func TestSessionSearch(t *testing.T) {
	t.Parallel()
	_, url := fakeNode(t)
	ok(t, "session", "create", "ann", "--label", "user=ann", "--node", url)
	for range 101 {
		say(t, "POST", url+"/v1/spaces/default/sessions/ann/messages", "Ben", `{"role": "assistant", "content": "kettle\u0007"}`)
	}
	ok(t, "session", "append", "ann", "user", "\x1b[2JMy Kettle\nleaks\u009b", "--node", url)
	for _, c := range []struct {
		args        string
		code, lines int
		out, errs   string
	}{
		{"kettle --limit 0 --json", 0, 102, `leaks\u009b`, ""},
		{"kettle --limit 101 --json", 0, 101, `"session":"ann"`, "there may be more"},
		{"kettle --limit 0 --json --order relevance", 0, 100, "", "--order recent"},
		{"kettle leaks --role user --around 1", 0, 3, "  assistant: kettle�\n> user: �[2JMy Kettle␊leaks�\n", ""},
		{"kettle --label user=bob", 0, 0, "", "no hits"},
		{"kettle --from 2200-01-01T00:00:00Z", 0, 0, "", "no hits"},
		{"kettle --from today", 2, 0, "", "want a time"},
		{"kettle --limit -1", 2, 0, "", "0 or more"},
		{"kettle --match some", 1, 0, "", "all or any"},
	} {
		code, out, errs := cli(t, "", strings.Fields("session search --node "+url+" "+c.args)...)
		if code != c.code || strings.Count(out, "\n") != c.lines || !strings.Contains(out, c.out) ||
			!strings.Contains(errs, c.errs) || c.errs == "" && errs != "" {
			t.Errorf("%s: exit %d\n%q\n%s", c.args, code, out, errs)
		}
	}
}

// The reasons of all pages count, except for a budget that the next page makes up for.
func TestSessionSearchIncomplete(t *testing.T) {
	t.Parallel()
	pages := map[string]client.SearchPage{
		"":  {Next: "2", Omitted: []string{"budget", "history_away"}},
		"2": {Next: "3", Omitted: []string{"history_away"}},
		"3": {Complete: true, Hits: []client.SearchHit{{Snippet: "kettle"}}},
	}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var q client.SearchQuery
		if err := json.NewDecoder(r.Body).Decode(&q); err != nil {
			t.Error(err)
		}
		w.Header().Set("Content-Type", "application/json")
		if err := json.NewEncoder(w).Encode(pages[q.After]); err != nil {
			t.Error(err)
		}
	}))
	defer node.Close()
	code, out, errs := cli(t, "", "session", "search", "kettle", "--node", node.URL)
	if code != 0 || !strings.Contains(out, "kettle") || !strings.HasPrefix(errs, "incomplete (history_away)") || strings.Count(errs, "\n") != 1 {
		t.Errorf("exit %d\n%s%s", code, out, errs)
	}
}
