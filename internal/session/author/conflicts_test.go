package author_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// describeConflicts gives each conflict as its path and its values, the shown one first.
func describeConflicts(doc session.Document) string {
	var conflicts []string
	for _, c := range doc.Conflicts {
		words := []string{strings.TrimSpace(c.Path + " " + c.Part)}
		for _, v := range append([]session.Variant{c.Shown}, c.Others...) {
			if v.Deleted {
				v.Value = []byte("nothing")
			}
			words = append(words, string(v.Value))
			if len(v.With) > 0 {
				words = append(words, fmt.Sprint(v.With))
			}
		}
		conflicts = append(conflicts, strings.Join(words, " "))
	}
	return strings.Join(conflicts, "; ")
}

// afterCut returns a replica that has the opening, and then writes that were made at sites that were apart, the earliest first.
func afterCut(t *testing.T, open session.OpenSession, writes ...session.Action) *enginetest.Replica {
	t.Helper()
	hub := enginetest.NewReplica(t, "hub")
	hub.Do("s", open)
	var sites []*enginetest.Replica
	for i, write := range writes {
		site := enginetest.NewReplica(t, fmt.Sprint("site", i))
		site.PullAll(hub)
		site.Wall += uint64(i+1) * 1000
		site.Do("s", write)
		sites = append(sites, site)
	}
	for _, site := range sites {
		hub.PullAll(site)
	}
	hub.Wall += 10_000
	return hub
}

func TestConflictsOfferWhatWasWritten(t *testing.T) {
	t.Parallel()
	const address = `{"to":{"city":"York","street":"Mill"}}`
	for name, c := range map[string]struct {
		before       string
		writes       []string
		want         string
		choice, then string // a patch, and the context after it
	}{
		"a word wins against an object": {
			`{}`, []string{address, `{"to":"pickup"}`}, `/to "pickup" {"city":"York","street":"Mill"}`, address, address,
		},
		"a new object does not bring back the members that a word hid": {
			`{}`, []string{address, `{"to":"pickup"}`}, `/to "pickup" {"city":"York","street":"Mill"}`, `{"to":{"box":1}}`, `{"to":{"box":1}}`,
		},
		"an object that replaced a word is no deletion": {
			`{"to":"post"}`, []string{`{"to":"pickup"}`, address}, `/to {"city":"York","street":"Mill"} "pickup"`, address, address,
		},
		"a word replaces an object that is changed": {
			address, []string{`{"to":{"city":"Leeds"}}`, `{"to":"pickup"}`}, `/to "pickup" {"city":"Leeds"}`, `{"to":"pickup"}`, `{"to":"pickup"}`,
		},
		"an object is deleted and changed": {
			address, []string{`{"to":null}`, `{"to":{"city":"Leeds"}}`}, `/to {"city":"Leeds"} nothing`, `{"to":null}`, `{}`,
		},
		"a member is deleted and changed": {
			address, []string{`{"to":{"city":"Leeds"}}`, `{"to":{"city":null}}`}, `/to/city nothing "Leeds"`, `{"to":{"city":null}}`, `{"to":{"street":"Mill"}}`,
		},
		"the last member is deleted and changed": {
			`{"to":{"city":"York"}}`, []string{`{"to":{"city":"Leeds"}}`, `{"to":{"city":null}}`}, `/to/city nothing "Leeds"`, `{"to":{"city":null}}`, `{"to":{}}`,
		},
		"one object has a further member": {
			`{}`, []string{`{"to":{"city":"Leeds","flat":"2a","street":"High"}}`, address}, `/to/city "York" "Leeds" [/to/flat]; /to/street "Mill" "High"`,
			`{"to":{"city":"York","flat":null,"street":"Mill"}}`, address,
		},
		"different members merge": {
			`{}`, []string{`{"to":{"city":"York"}}`, `{"to":{"street":"Mill"}}`}, ``, `{}`, address,
		},
		"an object names the members that it lacks": {
			`{"to":"post"}`, []string{`{"to":{}}`, `{"to":{"city":"York"}}`}, `/to {"city":"York"} {"city":null}`, `{"to":{"city":null}}`, `{"to":{}}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var writes []session.Action
			for _, patch := range c.writes {
				writes = append(writes, enginetest.Patch(patch))
			}
			r := afterCut(t, session.OpenSession{Context: []byte(c.before)}, writes...)
			if got := describeConflicts(r.View("s")); got != c.want {
				t.Errorf("the conflicts are %s, want %s", got, c.want)
			}
			r.Do("s", enginetest.Patch(c.choice))
			if doc := r.View("s"); string(doc.Context) != c.then || len(doc.Conflicts) > 0 {
				t.Errorf("%s gives %s with the conflicts %q, want %s", c.choice, doc.Context, describeConflicts(doc), c.then)
			}
		})
	}
}

func TestOnlyDifferentLabelsConflict(t *testing.T) {
	t.Parallel()
	set := func(desk string) session.Action {
		return session.PatchLabels{Set: map[string]string{"desk": desk, "waiting.handoff": "yes"}}
	}
	r := afterCut(t, session.OpenSession{}, set("returns"), set("billing"), set("billing"))
	if got, want := describeConflicts(r.View("s")), `desk "billing" "returns"`; got != want {
		t.Errorf("the conflicts are %s, want %s", got, want)
	}
	r = afterCut(t, session.OpenSession{}, set("billing"), set("billing"))
	if listed := r.KeysBelow(string(session.LabelPrefix(enginetest.Space, session.ConflictsHash()))); len(listed) > 0 {
		t.Errorf("equal labels put the session into the index of conflicts: %q", listed)
	}
}

func TestConflictOfAMessageNamesItsPart(t *testing.T) {
	t.Parallel()
	put := func(text string) session.Action {
		return session.Append{Messages: []session.Draft{{ID: "m", Role: "user", Content: []byte(text)}}}
	}
	a, b := afterCut(t, session.OpenSession{}, put(`"x"`), put(`"y"`)), enginetest.NewReplica(t, "b")
	b.PullAll(a)
	a.Do("s", session.EditMessage{ID: "m", Content: []byte(`"a"`), Metadata: []byte(`{"by":"a"}`)})
	b.Wall = a.Wall + 1000
	b.Do("s", session.EditMessage{ID: "m", Content: []byte(`"b"`), Metadata: []byte(`{"by":"b"}`)})
	a.PullAll(b)
	want := `m "b" "a"; m metadata {"by":"b"} {"by":"a"}; m whole {"role":"user","content":"x"} {"role":"user","content":"y"}`
	if got := describeConflicts(a.View("s")); got != want {
		t.Errorf("the conflicts are %s, want %s", got, want)
	}
}
