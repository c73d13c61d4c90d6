package ahead_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/sync/changelog"
	"github.com/causeway-sync/causeway/vclock"
)

// tells reports whether the changes of the space hold a text.
func (p *peer) tells(text string) (yes bool) {
	p.t.Helper()
	p.stored(func(r session.Reader) error {
		list, _, _, err := changelog.SpaceChanges(r, space, vclock.Vector{}, session.Bounds{Count: 100, Bytes: 1 << 20}, p.set.Changes(r, p.name))
		if err != nil {
			return err
		}
		all, err := json.Marshal(list)
		yes = strings.Contains(string(all), text)
		return err
	})
	return yes
}

// The changes and the list of a space hide what a session ahead of it has erased or redacted, although the store has
// not applied that. What the edge removed itself stays hidden after a restart.
func TestSpaceHidesWhatIsRemovedAhead(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		core, edge := newPeer(t, "core"), newPeer(t, "edge")
		must := func(p *peer, id string, do session.Action) {
			if err := p.write(session.Command{Session: id, Do: do}); err != nil {
				t.Fatalf("%T at %s: %v", do, p.name, err)
			}
		}
		say := func(id, text string) {
			must(core, id, session.Append{Messages: []session.Draft{{ID: text, Role: "user", Content: []byte(`"said ` + text + `"`)}}})
		}
		must(core, "s1", session.OpenSession{})
		must(core, "s2", session.OpenSession{})
		say("s1", "secret")
		say("s1", "beside")
		say("s2", "elsewhere")
		edge.pull(core, 100)
		for _, p := range []*peer{core, edge} { // the list shows the contents of this conflict
			must(p, "s1", session.EditMessage{ID: "secret", Content: []byte(`"said secret at ` + p.name + `"`)})
		}
		edge.pull(core, 100)
		core.pull(edge, 100)
		say("s1", "later")

		var removal session.Action = session.RedactMessage{ID: "secret"}
		erases := rapid.Bool().Draw(t, "erases")
		here := erases || rapid.Bool().Draw(t, "here") // a session that is erased at the core does not come ahead
		if erases {
			removal = session.EraseSession{}
		}
		if !here {
			must(core, "s1", removal)
		}
		edge.fetch(core, "s1")
		if here {
			must(edge, "s1", removal)
		}
		if here && rapid.Bool().Draw(t, "restarts") {
			edge.start()
		}
		edge.stored(func(r session.Reader) error {
			docs, _, err := edge.set.List(r, edge.name, space, listing.ListQuery{Limit: 1})
			if want := map[bool]string{false: "s1", true: "s2"}[erases]; err == nil && (len(docs) != 1 || docs[0].ID != want) {
				t.Errorf("the first page is %v, want %s", docs, want)
			}
			page, bad := json.Marshal(docs)
			if strings.Contains(string(page), "said secret") {
				t.Errorf("the list shows what was removed: %s", page)
			}
			return errors.Join(err, bad)
		})
		for text, want := range map[string]bool{"said secret": false, "said beside": !erases, "said elsewhere": true} {
			if got := edge.tells(text); got != want {
				t.Errorf("the changes hold %q: %v, want %v", text, got, want)
			}
		}
	})
}

// The list leaves out a session that has expired ahead of its space, although the index of the store still has it.
func TestListLeavesOutWhatExpiredAhead(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		core, edge := newPeer(t, "core"), newPeer(t, "edge")
		write := func(p *peer, id string, do session.Action) error {
			return p.write(session.Command{Session: id, Do: do})
		}
		err := errors.Join(write(core, "s1", session.OpenSession{}), write(core, "s2", session.OpenSession{}))
		edge.pull(core, 100)
		err = errors.Join(err, write(core, "s1", session.PatchContext{Patch: []byte(`{"k":1}`)}))
		edge.fetch(core, "s1")
		if err := errors.Join(err, write(edge, "s1", session.ExpireSession{})); err != nil {
			t.Fatal(err)
		}
		edge.stored(func(r session.Reader) error {
			docs, _, err := edge.set.List(r, edge.name, space, listing.ListQuery{ByName: rapid.Bool().Draw(t, "by name")})
			if err == nil && (len(docs) != 1 || docs[0].ID != "s2") {
				t.Errorf("the list is %v, want s2", docs)
			}
			return err
		})
	})
}
