package session

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/clocksync"
)

var eraseAnn = EraseLabel{Label: "user=ann"}

const yearMillis = 365 * 24 * 3600 * 1000

// judge settles all notes, as a core node does.
func (r *replica) judge() {
	r.tb.Helper()
	for len(r.keysBelow(duePrefixAll)) > 0 {
		r.do(ErasureSession, EraseDue{Arrived: true})
	}
}

// unerased lists the sessions that no client has erased.
func (r *replica) unerased() []string {
	r.tb.Helper()
	ids, err := SessionNames(r.tx, space, "", 0)
	if err != nil {
		r.tb.Fatal(err)
	}
	return slices.DeleteFunc(ids, func(id string) bool {
		m, err := metaAt(r.tx, space, id)
		if err != nil {
			r.tb.Fatal(err)
		}
		return id == ErasureSession || m.erased && !m.forgotten
	})
}

func (r *replica) wantLeft(want ...string) {
	r.tb.Helper()
	if got := r.unerased(); !slices.Equal(got, want) {
		r.tb.Errorf("%s has not erased %q, want %q", r.origin, got, want)
	}
}

// With any clocks and any order of arrival, exactly those sessions stay whose author knew of all requests.
func TestErasureGoesByWhatAuthorsKnew(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		a, b, core := indexed(t)
		rs := []*replica{a, b, core}
		node, requests, knew := rapid.SampledFrom(rs), uint64(0), map[string]uint64{}
		for i := range 30 {
			r, id := node.Draw(rt, "at"), fmt.Sprint("s", i)
			r.wall, r.trust = uint64(rapid.IntRange(1, 80).Draw(rt, "year"))*yearMillis, clocksync.Holdover
			switch step := rapid.IntRange(0, 9).Draw(rt, "step"); {
			case step == 0 && i < 15:
				r.do(ErasureSession, eraseAnn)
				requests++
			case step == 1 || step == 2:
				if r.do(id, OpenSession{Labels: user([]string{"ann", "guest"}[step-1])}); step == 2 {
					r.do(id, PatchLabels{Set: user("ann")})
				}
				knew[id] = 0
				for _, err := range LabelErasures(r.tx, space) {
					if knew[id]++; err != nil {
						rt.Fatal(err)
					}
				}
			default:
				r.pull(node.Draw(rt, "from"), node.Draw(rt, "feed").origin, step)
				core.judge()
			}
		}
		syncAll(rs...)
		maps.DeleteFunc(knew, func(_ string, n uint64) bool { return n < requests })
		for _, rebuilt := range append(sortedKeys(knew), ErasureSession, "") {
			if core.judge(); !slices.Equal(core.unerased(), sortedKeys(knew)) {
				rt.Fatalf("%q stay, want %q", core.unerased(), sortedKeys(knew))
			}
			if err := Rebuild(core.tx, space, rebuilt); err != nil {
				rt.Fatal(err)
			}
		}
	})
}

func TestWhatAnErasureByLabelFinds(t *testing.T) {
	t.Parallel()
	a, b, _ := indexed(t)
	for _, id := range []string{"expired", "removed", "cleared"} {
		a.do(id, OpenSession{Labels: user("ann")})
	}
	for _, id := range []string{"kiosk", "lost", "forgotten"} {
		a.do(id, OpenSession{Labels: user("bob")})
	}
	a.do("expired", ExpireSession{})
	a.do("removed", PatchLabels{Remove: []string{"user"}})
	a.do("cleared", ClearSession{})
	a.do("kiosk", ExpireSession{})
	a.do("kiosk", OpenSession{Labels: user("ann"), Renew: true})
	a.do("forgotten", EraseSession{Forget: true})
	b.wall = a.wall
	b.do("lost", OpenSession{Labels: user("ann")})
	b.do("forgotten", OpenSession{Labels: user("ann")})
	syncAll(a, b)
	a.purgeAll("forgotten")
	a.wantLabels("lost", user("bob"))

	ops := a.do(ErasureSession, eraseAnn).Ops
	a.wantLeft("kiosk", "removed")
	request, found, err := LabelErasureAt(a.tx, space, ops[0].Dot)
	if !found || err != nil || request.Body.(LabelErasure).Sessions != 5 || bytes.Contains(encode(t, &request), []byte("ann")) {
		t.Errorf("the request is %+v, %v", request, err)
	}
	for _, op := range ops[1:] {
		if op.Body != (Erase{Cause: request.Dot}) || op.Actor != request.Actor {
			t.Errorf("an erasure is %+v", op)
		}
	}
}

func TestWhereClocksDecideAnErasure(t *testing.T) {
	t.Parallel()
	core, old, fresh := indexed(t)
	openAsReleased := func(id string, wall uint64) {
		op := Op{Dot: old.env().Next(), Space: space, Session: id, Stamp: clocksync.Stamp{Wall: wall}, Body: Open{Labels: user("ann")}}
		if err := old.env().Emit(op); err != nil {
			t.Fatal(err)
		}
	}
	openAsReleased("held", core.wall+yearMillis)
	syncAll(core, old)
	openAsReleased("before", core.wall)
	core.do(ErasureSession, eraseAnn)
	openAsReleased("after", core.wall+1)
	fresh.wall += 1000
	fresh.do("concurrent", OpenSession{Labels: user("ann")})
	fresh.wall += yearMillis
	fresh.do("next-year", OpenSession{Labels: user("ann")})
	syncAll(core, old, fresh)
	if _, err := fresh.try(Command{Session: "concurrent", Do: PatchLabels{Set: user("ann")}}); !errors.Is(err, ErrSessionErased) {
		t.Errorf("labelling a session that is due: %v", err)
	}
	for _, want := range []bool{true, false} {
		if got, err := Unerased(core.tx, space, LabelHash("user=ann")); got != want || err != nil {
			t.Errorf("Unerased = %v, %v, want %v", got, err, want)
		}
		core.judge()
	}
	core.wantLeft("after", "next-year")
}

func TestRetriedErasureSparesWhoCameBack(t *testing.T) {
	t.Parallel()
	a, b, _ := indexed(t)
	first := a.retry(ErasureSession, "k", eraseAnn)
	a.do("back", OpenSession{Labels: user("ann")})
	if again := a.retry(ErasureSession, "k", eraseAnn); !again.Replayed || again.Ops[0].Dot != first.Ops[0].Dot {
		t.Errorf("the retry gives %+v", again)
	}
	b.retry(ErasureSession, "k", eraseAnn)
	syncAll(a, b)
	b.judge()
	b.wantLeft("back")
}

func TestErasureGoesOnInBatches(t *testing.T) {
	t.Parallel()
	a, _, _ := indexed(t)
	for i := range erasureBatch + 1 {
		a.do(fmt.Sprintf("s%03d", i), OpenSession{Labels: user("ann")})
	}
	a.do(ErasureSession, eraseAnn)
	a.do("z", OpenSession{Labels: user("ann")})
	a.wantLeft(fmt.Sprint("s", erasureBatch), "z")
	if _, err := SkipArrived(a.tx, space); err != nil {
		t.Fatal(err)
	}
	for _, want := range [][]DueErasure{{{Space: space, Asked: true}}, nil} {
		if due, err := DueErasures(a.tx); !slices.Equal(due, want) || err != nil {
			t.Errorf("DueErasures = %v, %v, want %v", due, err, want)
		}
		a.do(ErasureSession, EraseDue{})
	}
	a.wantLeft("z")
}

func TestPastErasuresCostNothing(t *testing.T) {
	t.Parallel()
	a, _, _ := indexed(t)
	var reads []int
	for i := range 40 {
		before := a.tx.gets
		a.do(fmt.Sprint("s", i), OpenSession{Labels: user("ann")})
		a.do(ErasureSession, eraseAnn)
		a.do(ErasureSession, EraseLabel{Label: fmt.Sprint("user=", i)})
		a.judge()
		a.do(SessionOf("kiosk", uint64(i)), OpenSession{})
		a.do(SessionOf("kiosk", uint64(i)), EraseSession{Earlier: true})
		reads = append(reads, a.tx.gets-before)
	}
	if reads[39] != reads[3] {
		t.Errorf("the reads of each round are %v", reads)
	}
}

func TestErasingANameErasesEarlierSessions(t *testing.T) {
	t.Parallel()
	a, b, c := indexed(t)
	a.do("ann", OpenSession{})
	a.do("ann", ClearSession{})
	a.do(SessionOf("ann", 1), ExpireSession{})
	a.do("anna", OpenSession{})
	syncAll(a, b)
	b.do("ann", OpenSession{Renew: true})
	c.pull(b, b.origin, -1) // the newest session alone
	last := Command{Session: SessionOf("ann", 2), Do: EraseSession{Earlier: true}}
	c.do(last.Session, last.Do)
	c.pull(a, a.origin, -1)
	c.wantLeft("anna")

	b.do(last.Session, EraseSession{}) // as an earlier release does
	b.wantLeft("ann", "anna", SessionOf("ann", 1))
	b.do(last.Session, last.Do)
	b.wantLeft("anna")
	if _, err := b.try(last); !errors.Is(err, ErrSessionErased) {
		t.Errorf("with nothing left to erase: %v", err)
	}
	syncAll(a, b, c)
	if a.wantLeft("anna"); a.digest("ann") != c.digest("ann") {
		t.Error("the digests differ")
	}

	a.do(SessionOf("anna", 5), OpenSession{})
	a.do(SessionOf("anna", maxGeneration), OpenSession{})
	a.do(SessionOf("anna", maxGeneration), last.Do)
	a.wantLeft()
}

func TestClearingDoesNotEscapeAnErasure(t *testing.T) {
	t.Parallel()
	a, b, _ := indexed(t)
	b.do("s", OpenSession{Labels: user("ann")})
	a.do(ErasureSession, eraseAnn)
	syncAll(a, b)
	if _, err := b.try(Command{Session: "s", Do: ClearSession{}}); !errors.Is(err, ErrSessionErased) {
		t.Errorf("clearing a session that is due: %v", err)
	}
}

func TestReplacedLateLabelsDoNotCount(t *testing.T) {
	t.Parallel()
	a, b, _ := indexed(t)
	for id, patch := range map[string]PatchLabels{"replaced": {Set: user("bob")}, "removed": {Remove: []string{"user"}}, "kept": {Remove: []string{"shop"}}} {
		a.do(id, OpenSession{})
		a.do(id, EraseSession{Forget: true})
		b.do(id, OpenSession{Labels: user("ann")})
		b.do(id, patch)
		syncAll(a, b)
		a.purgeAll(id)
	}
	a.do(ErasureSession, eraseAnn)
	a.wantLeft("removed", "replaced")
}
