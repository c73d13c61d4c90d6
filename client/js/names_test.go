package js

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

// TestNames: the adapters name sessions as those for Python do.
func TestNames(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/names.mjs", "names.js", "../testdata/names.json")
}

// TestNamesFitNodes: a node takes each name that adapters give, the last name of an id can be used again and again, no two
// ids share a session, and an id that a node takes as a name stays the name.
func TestNamesFitNodes(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../testdata/names.json")
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		Cases []struct {
			ID    json.RawMessage
			Names []string
		}
	}
	if err := json.Unmarshal(text, &file); err != nil || len(file.Cases) == 0 {
		t.Fatalf("%d cases, %v", len(file.Cases), err)
	}
	taken := map[string]bool{}
	for _, c := range file.Cases {
		var id string
		if err := json.Unmarshal(c.ID, &id); err != nil {
			t.Fatal(err)
		}
		whole := !strings.ContainsRune(id, '\ufffd') || strings.Contains(string(c.ID), `\ufffd`) // Go reads half a character so
		if whole && session.CheckSessionName(id) == nil && !session.IsExact(id) && !taken[id] && c.Names[0] != id {
			t.Errorf("id %s has the names %q, want itself", c.ID, c.Names)
		}
		for _, name := range c.Names {
			if err := session.CheckSessionName(name); err != nil || session.IsExact(name) || taken[name] {
				t.Errorf("name %q of id %s is refused (%v), or is the session of another id", name, c.ID, err)
			}
			taken[name] = true
		}
		if last := c.Names[len(c.Names)-1]; len(session.SessionOf(last, 1<<32)) > session.MaxNameBytes {
			t.Errorf("name %q of id %s cannot be used again", last, c.ID)
		}
	}
}
