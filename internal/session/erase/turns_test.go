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
	if _, err := r.Keyed("s", session.InferredKey+name, session.InferredLabels(labels)); err != nil {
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

// The shop has seen no second asker, so it writes no name with her turns.
func TestLateTurnOfTheFirstAskerGoes(t *testing.T) {
	t.Parallel()
	for _, receiptLast := range []bool{false, true} {
		shop, office, core := enginetest.Indexed(t)
		office.Do("s", session.OpenSession{})
		askFirst(office, "di", "di-hash")
		shop.PullAll(office)
		askLater(office, "cy")
		for range 600 {
			shop.Do("s", question("di"))
		}
		eraseUser(office, "di-hash")
		askLater(office, "di") // she has come back
		if receiptLast {
			core.PullAll(shop)
			judge(core)
			core.PullAll(office)
		} else {
			core.PullAll(office)
			judge(core)
			core.PullAll(shop)
		}
		wantUnerased(core, "di-hash", true)
		judge(core)
		wantSaid(core, "map[cy:1 di:1]")
		wantUnerased(core, "di-hash", false)

		askLater(core, "di")
		if notes := core.KeysBelow(string(append(session.DuePrefix(enginetest.Space), session.DueTurns))); len(notes) > 0 {
			t.Errorf("a new turn has the log read again: %q", notes)
		}
		eraseUser(core, "di")
		judge(core)
		wantSaid(core, "map[cy:1]")
	}
}

func wantUnerased(r *enginetest.Replica, name string, want bool) {
	r.TB.Helper()
	if got, err := session.Unerased(r.Tx, enginetest.Space, session.LabelHash("user="+name)); got != want || err != nil {
		r.TB.Errorf("Unerased(%s) = %v, %v, want %v", name, got, err, want)
	}
}

// Her first turn is at a cut-off shop. She comes back at a site that knows of the request, and has never seen her ask.
func TestLateTurnGoesAfterItsAskerHasComeBack(t *testing.T) {
	t.Parallel()
	shop, _, core := enginetest.Indexed(t)
	core.Do("s", session.OpenSession{})
	askFirst(core, "bob")
	shop.PullAll(core)
	askLater(shop, "ann")
	core.Wall += 1000
	eraseUser(core, "ann")
	core.Wall += 1000
	askLater(core, "ann")
	askLater(core, "ann")
	core.PullAll(shop)
	judge(core)
	wantSaid(core, "map[ann:2 bob:1]")
	eraseUser(core, "ann")
	wantSaid(core, "map[bob:1]")
}

// She asks at a cut-off shop before the request, and twice an hour after it. Trusted clocks tell the visits apart.
func TestAskerComesBackAtACutOffSite(t *testing.T) {
	t.Parallel()
	for _, first := range []bool{false, true} {
		shop, _, core := enginetest.Indexed(t)
		core.Do("s", session.OpenSession{})
		ask := func() { askLater(shop, "ann") }
		if first {
			askFirst(core, "ann", "ann-hash")
			shop.PullAll(core)
			askLater(core, "bob")
			ask = func() { shop.Do("s", question("ann")) }
		} else {
			askFirst(core, "bob")
			shop.PullAll(core)
		}
		ask()
		eraseUser(core, "ann")
		shop.Wall += uint64(time.Hour.Milliseconds())
		ask()
		ask()
		core.Wall += uint64(2 * time.Hour.Milliseconds())
		core.PullAll(shop)
		judge(core)
		wantSaid(core, "map[ann:2 bob:1]")
		eraseUser(core, map[bool]string{false: "ann", true: "ann-hash"}[first])
		wantSaid(core, "map[bob:1]")
	}
}

func TestHeldTurnsGoWhateverTheirClockSaid(t *testing.T) {
	t.Parallel()
	shop, _, core := enginetest.Indexed(t)
	core.Do("s", session.OpenSession{})
	askFirst(core, "ann")
	shop.PullAll(core)
	askLater(core, "bob")
	shop.Wall += uint64(9 * time.Hour.Milliseconds())
	shop.Do("s", question("ann"))
	core.PullAll(shop)
	eraseUser(core, "ann")
	wantSaid(core, "map[bob:1]")
}

func TestQueuedLabelIsJudged(t *testing.T) {
	t.Parallel()
	r, _, _ := enginetest.Indexed(t)
	r.Do("s", session.OpenSession{})
	r.Wall += 60_000
	eraseUser(r, "ann")
	r.Wall += 60_000
	for _, c := range []struct {
		age  time.Duration
		want error
	}{{90 * time.Second, session.ErrSessionErased}, {30 * time.Second, nil}} {
		queued := session.Command{Session: "s", Do: session.AddingLabels(enginetest.User("ann"))}
		queued.Waited.Age = c.age
		if _, err := r.Try(queued); !errors.Is(err, c.want) {
			t.Errorf("a label that has waited for %v gets %v, want %v", c.age, err, c.want)
		}
	}
}

// Both requests have found a session without a name, and write their names one after the other.
func TestSecondFirstAskerReplacesNoName(t *testing.T) {
	t.Parallel()
	for erased, want := range map[string]string{"ann": "map[bob:1]", "bob-hash": "map[ann:1]"} {
		_, _, core := enginetest.Indexed(t)
		core.Do("s", session.OpenSession{})
		askFirst(core, "ann")
		askFirst(core, "bob", "bob-hash")
		eraseUser(core, erased)
		wantSaid(core, want)
	}
}
