package mcpserver_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
)

// An old conversation is found at once by its id or label. Others are found by going on with next.
func TestFindOldConversations(t *testing.T) {
	t.Parallel()
	svc := &httpapitest.Service{}
	api := httpapi.Handler(svc, nil)
	open := func(body string) {
		w := httptest.NewRecorder()
		api.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "http://localhost/v1/spaces/default/sessions", strings.NewReader(body)))
		if w.Code != http.StatusCreated {
			t.Fatalf("open %s: %d %s", body, w.Code, w.Body)
		}
	}
	open(`{"id":"ann","labels":{"user":"7"}}`)
	open(`{"id":"joanna"}`)
	for i := range 120 {
		open(fmt.Sprintf(`{"id":"s%d","labels":{"user":"9"}}`, i))
	}
	c := connectTo(t, svc)
	find := func(in map[string]any, want ...string) (next string) {
		t.Helper()
		out, refused := call[struct {
			Sessions []struct{ Session string }
			Next     string
		}](t, c, "find_sessions", in)
		var got []string
		for _, one := range out.Sessions {
			got = append(got, one.Session)
		}
		if refused != "" || !slices.Equal(got, want) {
			t.Errorf("%v finds %q, want %q; %s", in, got, want, refused)
		}
		return out.Next
	}
	find(map[string]any{"words": "user=7"}, "ann")
	find(map[string]any{"words": "ann", "state": "ended"})
	find(map[string]any{"words": "ann", "label": "user=8"})
	if out, _ := call[struct{ Sessions []any }](t, c, "find_sessions", map[string]any{"words": "user=9", "limit": 500}); len(out.Sessions) != 120 {
		t.Errorf("a label of 120 sessions finds %d", len(out.Sessions))
	}
	next := find(map[string]any{"words": "ann"}, "ann")
	next = find(map[string]any{"words": "ann", "after": next}, "joanna")
	if next != "" {
		t.Errorf("next is %q at the end", next)
	}
}

func TestEmptyFiltersAreRefused(t *testing.T) {
	t.Parallel()
	c := connect(t)
	for tool, filters := range map[string]map[string]any{
		"find_sessions":   {"label": "", "state": "", "words": ""},
		"search_messages": {"label": "", "session": "", "roles": []string{}},
	} {
		for name, empty := range filters {
			in := map[string]any{name: empty}
			if tool == "search_messages" {
				in["query"] = "kettle"
			}
			if _, refused := call[map[string]any](t, c, tool, in); !strings.Contains(refused, name+" is empty") {
				t.Errorf("%s(%v) is refused with %q, want that %s is empty", tool, in, refused, name)
			}
		}
	}
}
