package erase_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/vclock"
)

var eraseAnn = session.EraseLabel{Label: "user=ann"}

const yearMillis = 365 * 24 * 3600 * 1000

// judge settles all notes, as a core node does.
func judge(r *enginetest.Replica) {
	r.TB.Helper()
	for len(r.KeysBelow(session.DuePrefixAll)) > 0 {
		r.Do(session.ErasureSession, session.EraseDue{Arrived: true})
	}
}

// unerased lists the sessions that no client has erased.
func unerased(r *enginetest.Replica) []string {
	r.TB.Helper()
	ids, err := session.SessionNames(r.Tx, enginetest.Space, "", 0)
	if err != nil {
		r.TB.Fatal(err)
	}
	return slices.DeleteFunc(ids, func(id string) bool {
		m, err := session.HeadAt(r.Tx, enginetest.Space, id)
		if err != nil {
			r.TB.Fatal(err)
		}
		return id == session.ErasureSession || m.Erased && !m.Forgotten
	})
}

func wantLeft(r *enginetest.Replica, want ...string) {
	r.TB.Helper()
	if got := unerased(r); !slices.Equal(got, want) {
		r.TB.Errorf("%s has not erased %q, want %q", r.Origin, got, want)
	}
}

// With any clocks and any order of arrival, exactly those sessions stay whose author knew of all requests.
func TestErasureGoesByWhatAuthorsKnew(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		a, b, core := enginetest.Indexed(t)
		rs := []*enginetest.Replica{a, b, core}
		node, requests, knew := rapid.SampledFrom(rs), uint64(0), map[string]uint64{}
		for i := range 30 {
			r, id := node.Draw(rt, "at"), fmt.Sprint("s", i)
			r.Wall, r.Trust = uint64(rapid.IntRange(1, 80).Draw(rt, "year"))*yearMillis, clocksync.Holdover
			switch step := rapid.IntRange(0, 9).Draw(rt, "step"); {
			case step == 0 && i < 15:
				r.Do(session.ErasureSession, eraseAnn)
				requests++
			case step == 1 || step == 2:
				r.Do(id, session.OpenSession{Labels: enginetest.User([]string{"ann", "guest"}[step-1])})
				if step == 2 {
					r.Do(id, session.PatchLabels{Set: enginetest.User("ann")})
				}
				knew[id] = 0
				for _, err := range erase.LabelErasures(r.Tx, enginetest.Space) {
					knew[id]++
					if err != nil {
						rt.Fatal(err)
					}
				}
			default:
				r.Pull(node.Draw(rt, "from"), node.Draw(rt, "feed").Origin, step)
				judge(core)
			}
		}
		enginetest.SyncAll(rs...)
		maps.DeleteFunc(knew, func(_ string, n uint64) bool { return n < requests })
		for _, rebuilt := range append(session.SortedKeys(knew), session.ErasureSession, "") {
			judge(core)
			if !slices.Equal(unerased(core), session.SortedKeys(knew)) {
				rt.Fatalf("%q stay, want %q", unerased(core), session.SortedKeys(knew))
			}
			if err := merge.Rebuild(core.Tx, enginetest.Space, rebuilt); err != nil {
				rt.Fatal(err)
			}
		}
	})
}

func TestWhatAnErasureByLabelFinds(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	for _, id := range []string{"expired", "removed", "cleared"} {
		a.Do(id, session.OpenSession{Labels: enginetest.User("ann")})
	}
	for _, id := range []string{"kiosk", "lost", "forgotten"} {
		a.Do(id, session.OpenSession{Labels: enginetest.User("bob")})
	}
	a.Do("expired", session.ExpireSession{})
	a.Do("removed", session.PatchLabels{Remove: []string{"user"}})
	enginetest.ClearTheOldWay(a)
	a.Do("cleared", session.ClearSession{})
	a.Do("kiosk", session.ExpireSession{})
	a.Do("kiosk", session.OpenSession{Labels: enginetest.User("ann"), Renew: true})
	a.Do("forgotten", session.EraseSession{Forget: true})
	b.Wall = a.Wall
	b.Do("lost", session.OpenSession{Labels: enginetest.User("ann")})
	b.Do("forgotten", session.OpenSession{Labels: enginetest.User("ann")})
	enginetest.SyncAll(a, b)
	a.PurgeAll("forgotten")
	a.WantLabels("lost", enginetest.User("bob"))

	ops := a.Do(session.ErasureSession, eraseAnn).Ops
	wantLeft(a, "kiosk", "removed")
	request, found, err := erase.LabelErasureAt(a.Tx, enginetest.Space, ops[0].Dot)
	if !found || err != nil || request.Body.(session.LabelErasure).Sessions != 5 || bytes.Contains(enginetest.Encode(t, &request), []byte("ann")) {
		t.Errorf("the request is %+v, %v", request, err)
	}
	for _, op := range ops[1:] {
		if op.Body != (session.Erase{Cause: request.Dot}) || op.Actor != request.Actor {
			t.Errorf("an erasure is %+v", op)
		}
	}
}

func TestWhereClocksDecideAnErasure(t *testing.T) {
	t.Parallel()
	core, old, fresh := enginetest.Indexed(t)
	openAsReleased := func(id string, wall uint64) {
		op := session.Op{Dot: old.Env().Next(), Space: enginetest.Space, Session: id, Stamp: clocksync.Stamp{Wall: wall},
			Body: session.Open{Labels: enginetest.User("ann")}}
		if err := old.Env().Emit(op); err != nil {
			t.Fatal(err)
		}
	}
	openAsReleased("held", core.Wall+yearMillis)
	enginetest.SyncAll(core, old)
	openAsReleased("before", core.Wall)
	core.Do(session.ErasureSession, eraseAnn)
	openAsReleased("after", core.Wall+1)
	fresh.Wall += 1000
	fresh.Do("concurrent", session.OpenSession{Labels: enginetest.User("ann")})
	fresh.Wall += yearMillis
	fresh.Do("next-year", session.OpenSession{Labels: enginetest.User("ann")})
	enginetest.SyncAll(core, old, fresh)
	if _, err := fresh.Try(session.Command{Session: "concurrent", Do: session.PatchLabels{Set: enginetest.User("ann")}}); !errors.Is(err,
		session.ErrSessionErased) {
		t.Errorf("labelling a session that is due: %v", err)
	}
	for _, want := range []bool{true, false} {
		if got, err := session.Unerased(core.Tx, enginetest.Space, session.LabelHash("user=ann")); got != want || err != nil {
			t.Errorf("Unerased = %v, %v, want %v", got, err, want)
		}
		judge(core)
	}
	wantLeft(core, "after", "next-year")
}

// Three requests follow each other, and the core has given up waiting for the second one. The first one then looks as if it were
// in force. It spares a session whose author knew the third one. Other sessions are erased, and so is that one by a new request.
func TestErasureBeforeALostOneSparesWhoCameBack(t *testing.T) {
	t.Parallel()
	first, lost, last := enginetest.Indexed(t)
	core, unaware, _ := enginetest.Indexed(t)
	core.Origin, unaware.Origin = "core~aaaaaaaa", "unaware~aaaaaaaa"
	first.Do(session.ErasureSession, eraseAnn)
	lost.PullAll(first)
	lost.Do(session.ErasureSession, eraseAnn)
	last.PullAll(lost)
	third := last.Do(session.ErasureSession, eraseAnn).Ops[0].Dot
	last.Do("came-back", session.OpenSession{Labels: enginetest.User("ann")})
	unaware.Do("concurrent", session.OpenSession{Labels: enginetest.User("ann")})

	for _, r := range []*enginetest.Replica{first, last, unaware} {
		core.Pull(r, r.Origin, -1)
	}
	if err := merge.Release(core.Tx, enginetest.Space, session.ErasureSession, []vclock.Dot{third}); err != nil {
		t.Fatal(err)
	}
	core.Waiting = nil
	judge(core)
	wantLeft(core, "came-back")

	first.Wall += 1000
	first.Do(session.ErasureSession, eraseAnn) // its node has neither the session nor the third request
	core.PullAll(first)
	judge(core)
	wantLeft(core)
}

func TestRetriedErasureSparesWhoCameBack(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	first := a.Retry(session.ErasureSession, "k", eraseAnn)
	a.Do("back", session.OpenSession{Labels: enginetest.User("ann")})
	if again := a.Retry(session.ErasureSession, "k", eraseAnn); !again.Replayed || again.Ops[0].Dot != first.Ops[0].Dot {
		t.Errorf("the retry gives %+v", again)
	}
	b.Retry(session.ErasureSession, "k", eraseAnn)
	enginetest.SyncAll(a, b)
	judge(b)
	wantLeft(b, "back")
}

func TestErasureGoesOnInBatches(t *testing.T) {
	t.Parallel()
	a, _, _ := enginetest.Indexed(t)
	for i := range erase.ErasureBatch + 1 {
		a.Do(fmt.Sprintf("s%03d", i), session.OpenSession{Labels: enginetest.User("ann")})
	}
	a.Do(session.ErasureSession, eraseAnn)
	a.Do("z", session.OpenSession{Labels: enginetest.User("ann")})
	wantLeft(a, fmt.Sprint("s", erase.ErasureBatch), "z")
	if _, err := erase.SkipArrived(a.Tx, enginetest.Space); err != nil {
		t.Fatal(err)
	}
	for _, want := range [][]erase.DueErasure{{{Space: enginetest.Space, Asked: true}}, nil} {
		if due, err := erase.DueErasures(a.Tx); !slices.Equal(due, want) || err != nil {
			t.Errorf("DueErasures = %v, %v, want %v", due, err, want)
		}
		a.Do(session.ErasureSession, session.EraseDue{})
	}
	wantLeft(a, "z")
}

func TestPastErasuresCostNothing(t *testing.T) {
	t.Parallel()
	a, _, _ := enginetest.Indexed(t)
	var reads []int
	for i := range 40 {
		before := a.Tx.Gets
		a.Do(fmt.Sprint("s", i), session.OpenSession{Labels: enginetest.User("ann")})
		a.Do(session.ErasureSession, eraseAnn)
		a.Do(session.ErasureSession, session.EraseLabel{Label: fmt.Sprint("user=", i)})
		judge(a)
		a.Do(session.SessionOf("kiosk", uint64(i)), session.OpenSession{})
		a.Do(session.SessionOf("kiosk", uint64(i)), session.EraseSession{Earlier: true})
		reads = append(reads, a.Tx.Gets-before)
	}
	if reads[39] != reads[3] {
		t.Errorf("the reads of each round are %v", reads)
	}
}

func TestErasingANameErasesEarlierSessions(t *testing.T) {
	t.Parallel()
	a, b, c := enginetest.Indexed(t)
	enginetest.ClearTheOldWay(a)
	a.Do("ann", session.OpenSession{})
	a.Do("ann", session.ClearSession{})
	a.Do(session.SessionOf("ann", 1), session.PatchLabels{Set: enginetest.User("ann")}) // so an opening without it begins a next session
	a.Do(session.SessionOf("ann", 1), session.ExpireSession{})
	a.Do("anna", session.OpenSession{})
	enginetest.SyncAll(a, b)
	b.Do("ann", session.OpenSession{Renew: true})
	c.Pull(b, b.Origin, -1) // the newest session alone
	last := session.Command{Session: session.SessionOf("ann", 2), Do: session.EraseSession{Earlier: true}}
	c.Do(last.Session, last.Do)
	c.Pull(a, a.Origin, -1)
	wantLeft(c, "anna")

	b.Do(last.Session, session.EraseSession{}) // as an earlier release does
	wantLeft(b, "ann", "anna", session.SessionOf("ann", 1))
	b.Do(last.Session, last.Do)
	wantLeft(b, "anna")
	if _, err := b.Try(last); !errors.Is(err, session.ErrSessionErased) {
		t.Errorf("with nothing left to erase: %v", err)
	}
	enginetest.SyncAll(a, b, c)
	wantLeft(a, "anna")
	if a.Digest("ann") != c.Digest("ann") {
		t.Error("the digests differ")
	}

	a.Do(session.SessionOf("anna", 5), session.OpenSession{})
	a.Do(session.SessionOf("anna", session.MaxGeneration), session.OpenSession{})
	a.Do(session.SessionOf("anna", session.MaxGeneration), last.Do)
	wantLeft(a)
}

func TestClearingDoesNotEscapeAnErasure(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	b.Do("s", session.OpenSession{Labels: enginetest.User("ann")})
	a.Do(session.ErasureSession, eraseAnn)
	enginetest.SyncAll(a, b)
	if _, err := b.Try(session.Command{Session: "s", Do: session.ClearSession{}}); !errors.Is(err, session.ErrSessionErased) {
		t.Errorf("clearing a session that is due: %v", err)
	}
}

func TestReplacedLateLabelsDoNotCount(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	for id, patch := range map[string]session.PatchLabels{"replaced": {Set: enginetest.User("bob")}, "removed": {Remove: []string{"user"}},
		"kept": {Remove: []string{"shop"}}} {
		a.Do(id, session.OpenSession{})
		a.Do(id, session.EraseSession{Forget: true})
		b.Do(id, session.OpenSession{Labels: enginetest.User("ann")})
		b.Do(id, patch)
		enginetest.SyncAll(a, b)
		a.PurgeAll(id)
	}
	a.Do(session.ErasureSession, eraseAnn)
	wantLeft(a, "removed", "replaced")
}

// An earlier release does not say whether it knew of an erasure by a safety_identifier, so the time decides.
func TestErasureByAFurtherName(t *testing.T) {
	t.Parallel()
	core, edge, _ := enginetest.Indexed(t)
	edge.Trust = clocksync.Holdover
	edge.Do("before", session.OpenSession{Labels: map[string]string{"user": "Ann L.", "safety_identifier": "ann"}})
	core.Wall = edge.Wall + 1000
	core.Do(session.ErasureSession, eraseAnn)
	edge.Wall += 2000
	edge.Do("after", session.OpenSession{Labels: map[string]string{"user": "Ann L.", "safety_identifier": "ann"}})
	edge.Do("alias", session.OpenSession{Labels: map[string]string{"user": "Ann L.", "user.alias.1": "ann"}})
	edge.Do("other", session.OpenSession{Labels: map[string]string{"user": "bob", "friend": "ann"}})
	core.PullAll(edge)
	judge(core)
	wantLeft(core, "after", "other")
}
