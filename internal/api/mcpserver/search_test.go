package mcpserver_test

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
)

func TestSearchMessages(t *testing.T) {
	t.Parallel()
	c := connect(t)
	call[said](t, c, "append_message", map[string]any{"session": "ann", "role": "user", "text": "My kettle leaks."})
	call[said](t, c, "append_message", map[string]any{"session": "bob", "text": "Your kettle has come."})
	for _, one := range []struct {
		field string
		value any
		want  string
	}{
		{"space", "default", "ann bob"}, {"order", "recent", "bob ann"}, {"match", "all", ""}, {"session", "bob", "bob"},
		{"roles", []string{"user"}, "ann"}, {"label", "user=cem", ""}, {"from", "2200-01-01T00:00:00Z", ""},
	} {
		out, refused := call[client.SearchPage](t, c, "search_messages", map[string]any{"query": "Whose kettle leaks?", one.field: one.value})
		var got []string
		for _, hit := range out.Hits {
			got = append(got, hit.Session)
		}
		if strings.Join(got, " ") != one.want || !out.Complete {
			t.Errorf("%v finds %+v %s", one, out, refused)
		}
	}
	_, refused := call[client.SearchPage](t, c, "search_messages", map[string]any{"query": "kettle", "around": 6})
	if !strings.HasPrefix(refused, "invalid_body") || !strings.Contains(refused, "at most 5") {
		t.Errorf("too many neighbours: %q", refused)
	}
}
