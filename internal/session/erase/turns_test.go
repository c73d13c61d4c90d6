package erase_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// askFirst labels the session "s" as the OpenAI endpoint does for its first asker, and stores her question.
func askFirst(r *enginetest.Replica, name string, aliases ...string) {
	r.TB.Helper()
	labels := enginetest.User(name)
	for i, alias := range aliases {
		labels[session.AliasKey(session.UserLabel, i+1)] = alias
	}
	if _, err := r.Keyed("s", session.InferredKey+name, session.PatchLabels{Set: labels}); err != nil {
		r.TB.Fatal(err)
	}
	r.Do("s", question(name))
}

// askLater stores a question in a shared session, and then its asker's name.
func askLater(r *enginetest.Replica, name string) {
	r.Do("s", question(name))
	r.Do("s", naming(name))
}

func naming(name string) session.PatchLabels {
	return session.PatchLabels{Set: map[string]string{session.AskerKey(session.AskerTag(name), name): name}}
}

func question(name string) session.Append {
	mark := json.RawMessage(fmt.Sprintf(`{%q:%q}`, session.AskerMember, session.AskerTag(name)))
	return session.Append{Messages: []session.Draft{{Role: "user", Content: json.RawMessage(`"` + name + `"`), Metadata: mark}}}
}

// wantSaid checks how many questions of each person the session shows.
func wantSaid(r *enginetest.Replica, want string) {
	r.TB.Helper()
	msgs, _, err := views.Messages(r.Tx, enginetest.Space, "s", session.Query{Tree: true})
	if err != nil {
		r.TB.Fatal(err)
	}
	said := map[string]int{}
	for i := range msgs {
		if !msgs[i].Redacted {
			said[strings.Trim(string(msgs[i].Content), `"`)]++
		}
	}
	if got := fmt.Sprint(said); got != want {
		r.TB.Errorf("%s shows %s, want %s", r.Origin, got, want)
	}
}

func eraseUser(r *enginetest.Replica, name string) session.Written {
	return r.Do(session.ErasureSession, session.EraseLabel{Label: "user=" + name})
}

func TestTurnsOfALongSessionGoInBatches(t *testing.T) {
	t.Parallel()
	for _, repaired := range []bool{false, true} {
		r, _, _ := enginetest.Indexed(t)
		r.Do("s", session.OpenSession{})
		askFirst(r, "bob")
		const turns = 600
		for range turns {
			askLater(r, "ann")
			r.Do("s", question("bob"))
		}
		if first := len(eraseUser(r, "ann").Ops); first > turns/2 {
			t.Errorf("the first commit has %d ops", first)
		}
		if repaired {
			if err := merge.Rebuild(r.Tx, enginetest.Space, "s"); err != nil {
				t.Fatal(err)
			}
		}
		askLater(r, "bob") // others go on meanwhile
		if _, err := r.Try(session.Command{Session: "s", Do: naming("ann")}); !errors.Is(err, session.ErrSessionErased) {
			t.Errorf("she renews her name during her erasure: %v", err)
		}
		before := len(r.Feeds[r.Origin])
		judge(r)
		wantSaid(r, "map[bob:602]")
		if written := len(r.Feeds[r.Origin]) - before; written > turns {
			t.Errorf("the later commits have %d ops, so some message was redacted twice", written)
		}
		if left, err := session.Unerased(r.Tx, enginetest.Space, session.LabelHash("user=ann")); left || err != nil {
			t.Errorf("the request is not carried out: %v", err)
		}
	}
}

func TestLateTurnOfAnErasedAskerGoes(t *testing.T) {
	t.Parallel()
	shop, _, core := enginetest.Indexed(t)
	shop.Do("s", session.OpenSession{})
	askFirst(shop, "bob")
	askLater(shop, "ann")
	core.PullAll(shop)
	eraseUser(core, "ann")
	askLater(shop, "ann")
	askLater(shop, "bob")
	enginetest.SyncAll(shop, core)
	judge(core)
	shop.PullAll(core)
	wantSaid(shop, "map[bob:2]")

	askLater(shop, "ann") // she has come back
	core.PullAll(shop)
	judge(core)
	wantSaid(core, "map[ann:1 bob:2]")
}

// The other first asker's names lie under the same keys. They stay, and so does the force of an erasure that is on its way.
func TestFirstAskersOfTwoSites(t *testing.T) {
	t.Parallel()
	shop, office, core := enginetest.Indexed(t)
	shop.Do("s", session.OpenSession{})
	office.PullAll(shop)
	askFirst(shop, "ann", "ann-hash")
	askFirst(office, "bob", "bob-hash")
	enginetest.SyncAll(shop, office, core)
	askLater(core, "cy")
	office.Wall += 1000
	office.Do(session.ErasureSession, session.EraseLabel{Label: "user=bob-hash", Later: true})
	core.Wall += uint64(time.Hour.Milliseconds())
	eraseUser(core, "ann-hash")
	wantSaid(core, "map[bob:1 cy:1]")
	core.PullAll(office)
	judge(core)
	wantSaid(core, "map[cy:1]")
}

func TestQueuedWriteOfAnotherAskerOutlastsAnErasure(t *testing.T) {
	t.Parallel()
	r, _, _ := enginetest.Indexed(t)
	r.Do("s", session.OpenSession{})
	askFirst(r, "bob")
	askLater(r, "ann")
	r.Do(session.ErasureSession, session.EraseLabel{Label: "user=ann", Later: true})
	r.Wall += 1000
	queued := session.Command{Session: "s", Do: question("bob")}
	queued.Waited.Age = time.Hour
	if _, err := r.Try(queued); err != nil {
		t.Fatal(err)
	}
	judge(r)
	wantSaid(r, "map[bob:2]")
}

// Release 0.6.0 has stored the name and the request, and has not connected the two.
func TestUpgradeCarriesOutTheErasureOfAnAsker(t *testing.T) {
	t.Parallel()
	r, _, _ := enginetest.Indexed(t)
	r.Do("s", session.OpenSession{})
	askFirst(r, "bob")
	askLater(r, "ann")
	if err := r.Tx.Delete(session.LabelKey(enginetest.Space, session.LabelHash("user=ann"), "s")); err != nil {
		t.Fatal(err)
	}
	eraseUser(r, "ann")
	judge(r)
	wantSaid(r, "map[ann:1 bob:1]")
	if _, err := merge.IndexAskers(r.Tx, enginetest.Space, "s"); err != nil {
		t.Fatal(err)
	}
	judge(r)
	wantSaid(r, "map[bob:1]")
}
