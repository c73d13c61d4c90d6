package author_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// Each message is "ID PARENT ROLE ACTOR", and perhaps its asker. The client compacts what a model is shown.
func TestCompactionTakesNothingOfAnotherAuthor(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ messages, shown, left string }{
		"two guests reply":       {"ann q user ann, bob q user bob", "q ann bob", ""},
		"through one backend":    {"ann q user app ann, bob q user app bob", "q ann bob", ""},
		"an edit at a next till": {"old q user till-1 ann, new q user till-2 ann", "q new", ""},
		"an edit":                {"old q user ann, olda old assistant bot, new q user ann, a new assistant bot", "q new a", ""},
		"a reply below an edit":  {"old q user ann, bob old user bob, new q user ann", "q new", "bob"},
		"staff below an edit":    {"old q user ann, kim old assistant kim, new q user ann, a new assistant bot", "q new a", "kim"},
		"a regeneration":         {"u q user ann, old u assistant bot, more old user ann, new u assistant bot", "q u new", ""},
		"a guest below that":     {"u q user ann, old u assistant bot, bob old user bob, new u assistant bot", "q u new", "bob"},
		"an answer of staff":     {"u q user ann, kim u assistant kim, new u assistant bot", "q u new", "kim"},
		"an unknown asker":       {"ann q user app ann, new q user app", "q new", "ann"},
	} {
		r := enginetest.NewReplica(t, "a")
		r.Do("s", session.OpenSession{})
		reply(r, "", "assistant", "q")
		for message := range strings.SplitSeq(c.messages, ", ") {
			words := strings.Fields(message)
			draft := session.Draft{ID: words[0], Parent: &words[1], Role: words[2], Content: []byte(`"` + words[0] + `"`)}
			if len(words) > 4 {
				draft.Metadata = fmt.Appendf(nil, `{%q:%q}`, session.AskerMember, session.AskerTag(words[4]))
			}
			if _, err := r.Try(session.Command{Session: "s", Actor: words[3], Do: session.Append{Messages: []session.Draft{draft}}}); err != nil {
				t.Fatal(err)
			}
		}
		shown := r.Messages("s", session.Query{Model: true})
		if got := enginetest.Contents(shown); got != c.shown {
			t.Errorf("%s: a model is shown %q, want %q", name, got, c.shown)
		}
		rw := &session.Rewrite{Compacts: true, Replaces: enginetest.IDsOf(shown)}
		if err := r.Rewrite("s", "", rw, session.Draft{Role: "system", Content: []byte(`"summary"`)}); err != nil {
			t.Fatal(err)
		}
		if got, want := enginetest.Contents(r.Messages("s", session.Query{})), strings.TrimSpace("summary "+c.left); got != want {
			t.Errorf("%s: the session has %q, want %q", name, got, want)
		}
	}
}
