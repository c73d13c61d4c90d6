package erase_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/erase"
)

// keepTurns does what the sweep does before it purges the session "s".
func keepTurns(r *enginetest.Replica, isCore bool) {
	for r.Tx.Values[string(session.OtherTurnsKey(enginetest.Space, "s"))] != nil {
		r.Do("s", session.CarryLate{AllNodes: isCore})
	}
}

// wantNext checks the messages, the names and the context of the second session called "s". "" stands for no session.
func wantNext(r *enginetest.Replica, want string) {
	r.TB.Helper()
	next, got := session.NextSession("s"), ""
	if m, err := session.HeadAt(r.Tx, enginetest.Space, next); err != nil {
		r.TB.Fatal(err)
	} else if m != nil && m.Visible() {
		doc := r.View(next)
		said := enginetest.Contents(r.Messages(next, session.Query{}))
		got = fmt.Sprintf("%s %v %s", said, slices.Sorted(maps.Values(doc.Labels)), doc.Context)
		if len(doc.Conflicts) > 0 {
			r.TB.Errorf("%s shows the conflicts %+v", r.Origin, doc.Conflicts)
		}
	}
	if got != want {
		r.TB.Errorf("%s shows the next session as %q, want %q", r.Origin, got, want)
	}
}

// annAtCutOffShop returns three nodes that all have a session in which only Ann has asked.
func annAtCutOffShop(t *testing.T) (shop, office, core *enginetest.Replica) {
	shop, office, core = enginetest.Indexed(t)
	core.Do("s", session.OpenSession{Labels: map[string]string{"ward": "3"}, Context: []byte(`{"address":"Mill Lane"}`)})
	askFirst(core, "ann", "ann-hash")
	enginetest.SyncAll(shop, office, core)
	return shop, office, core
}

func TestOnlyTheOtherAskersTurnsOutlastTheErasure(t *testing.T) {
	t.Parallel()
	shop, _, core := annAtCutOffShop(t)
	shop.Do("s", question("ann"))
	shop.Do("s", session.PatchContext{Patch: []byte(`{"illness":"hepatitis"}`)})
	shop.Do("s", session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`"nameless"`)}}})
	for range 300 {
		askLater(shop, "bob")
	}
	askLater(shop, "ann")
	eraseUser(core, "ann-hash")
	if !headOf(core).ErasedOnRequest() {
		t.Fatal("her own session is not erased whole")
	}
	shop.PullAll(core)
	keepTurns(shop, false)
	core.PullAll(shop)
	judge(core)
	wantNext(core, strings.Repeat("bob ", 300)+"[bob] {}")

	eraseUser(core, "bob")
	wantNext(core, "")
}

func TestNothingIsKeptWithoutAnotherAsker(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]func(shop, core *enginetest.Replica){
		"only she has asked": func(shop, _ *enginetest.Replica) { shop.Do("s", question("ann")) },
		"the application has named her the owner": func(shop, core *enginetest.Replica) {
			core.Do("s", session.PatchLabels{Remove: []string{session.UserLabel}})
			core.Do("s", session.PatchLabels{Set: enginetest.User("ann")})
			askLater(shop, "bob")
		},
		"he is erased too": func(shop, core *enginetest.Replica) {
			askLater(shop, "bob")
			eraseUser(core, "bob")
		},
		"the shop has cleared the session": func(shop, _ *enginetest.Replica) {
			askLater(shop, "bob")
			shop.Do("s", session.ClearSession{})
		},
		"the shop has erased the session by name": func(shop, _ *enginetest.Replica) {
			askLater(shop, "bob")
			shop.Do("s", session.EraseSession{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			shop, _, core := annAtCutOffShop(t)
			before(shop, core)
			eraseUser(core, "ann")
			shop.PullAll(core)
			keepTurns(shop, false)
			wantNext(shop, "")
		})
	}
}

// An office that is cut off erases Ann. The core has Bob's turn by then, and need not wait for his shop.
func TestCoreAndAuthorKeepOneTurn(t *testing.T) {
	t.Parallel()
	shop, office, core := annAtCutOffShop(t)
	askLater(shop, "bob")
	core.PullAll(shop)
	eraseUser(office, "ann")
	core.PullAll(office)
	keepTurns(core, true)
	wantNext(core, "bob [bob] {}")
	shop.PullAll(office)
	keepTurns(shop, false)
	enginetest.SyncAll(shop, core)
	wantNext(shop, "bob [bob] {}")
}

// The shop copies Bob's turns before it hears that the office has redacted one of them.
func TestRedactionAtAThirdSiteTakesAKeptTurn(t *testing.T) {
	t.Parallel()
	shop, office, core := annAtCutOffShop(t)
	for range 3 {
		askLater(shop, "bob")
	}
	office.PullAll(shop)
	office.Do("s", session.RedactMessage{ID: office.Messages("s", session.Query{})[2].ID})
	eraseUser(core, "ann")
	for _, site := range []*enginetest.Replica{shop, office} {
		site.PullAll(core)
		keepTurns(site, false)
	}
	enginetest.SyncAll(shop, office, core)
	var redacted []bool
	for _, m := range shop.Messages(session.NextSession("s"), session.Query{}) {
		redacted = append(redacted, m.Redacted)
	}
	if want := []bool{false, true, false}; !slices.Equal(redacted, want) {
		t.Errorf("the kept turns are redacted: %v, want %v", redacted, want)
	}
}

func TestErasureOnItsWayTakesAKeptTurn(t *testing.T) {
	t.Parallel()
	shop, office, core := annAtCutOffShop(t)
	askLater(shop, "bob")
	office.Wall = shop.Wall + 1000
	eraseUser(office, "bob")
	eraseUser(core, "ann")
	shop.Wall += uint64(time.Hour.Milliseconds())
	shop.PullAll(core)
	keepTurns(shop, false)
	wantNext(shop, "bob [bob] {}")
	enginetest.SyncAll(shop, office, core)
	judge(core)
	wantNext(core, "")
}

func TestOtherAskerOfAForgottenSessionIsKept(t *testing.T) {
	t.Parallel()
	shop, _, core := annAtCutOffShop(t)
	core.Do("s", session.ExpireSession{})
	core.Do("s", session.EraseSession{Forget: true})
	askLater(shop, "bob")
	askLater(shop, "ann")
	core.PullAll(shop)
	core.PurgeAll("s")
	eraseUser(core, "ann")
	keepTurns(core, true)
	wantNext(core, "bob [bob] {}")
}

func TestExpiredSharedSessionLosesOnlyOneAsker(t *testing.T) {
	t.Parallel()
	shop, _, core := annAtCutOffShop(t)
	askLater(core, "bob")
	shop.PullAll(core)
	core.Do("s", session.ExpireSession{})
	eraseUser(core, "ann")
	if m := headOf(core); m.Gone() || m.Visible() {
		t.Fatalf("erased: %v, visible: %v", m.Gone(), m.Visible())
	}
	askLater(shop, "bob")
	core.PullAll(shop)
	judge(core)
	wantSaid(core, "map[bob:2]")
}

func TestReportNamesWhatOnlyDatesSpare(t *testing.T) {
	t.Parallel()
	shop, _, core := enginetest.Indexed(t)
	core.Do("s", session.OpenSession{})
	askFirst(core, "bob")
	shop.PullAll(core)
	shop.Do("early", session.OpenSession{Labels: enginetest.User("ann")})
	askLater(shop, "ann")
	core.Wall = shop.Wall + 1000
	eraseUser(core, "ann")
	core.Do("returned", session.OpenSession{Labels: enginetest.User("ann")})
	shop.Wall += uint64(time.Hour.Milliseconds())
	shop.Do("misdated", session.OpenSession{Labels: enginetest.User("ann")})
	askLater(shop, "ann")
	core.Wall += uint64(2 * time.Hour.Milliseconds())
	core.PullAll(shop)
	wantSpared := func(want ...string) {
		t.Helper()
		judge(core)
		if got, err := erase.SparedByDates(core.Tx, enginetest.Space, session.LabelHash("user=ann")); !slices.Equal(got, want) || err != nil {
			t.Errorf("SparedByDates = %q, %v, want %q", got, err, want)
		}
	}
	wantSpared("misdated", "s")
	eraseUser(core, "ann")
	askLater(core, "ann") // she has come back
	wantSpared()
}
