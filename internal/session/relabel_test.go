package session_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/transfer"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// Labels and their index follow from the set of ops, with concurrent openings, retries and rebuilds.
func TestLabelsConverge(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		a, b, c := enginetest.Indexed(t)
		rs := []*enginetest.Replica{a, b, c}
		node, keys := rapid.SampledFrom(rs), rapid.SampledFrom([]string{"x", "y"})
		labels := rapid.MapOf(keys, rapid.SampledFrom([]string{"1", "2", "3"}))
		requests := []session.Action{session.OpenSession{Labels: labels.Draw(rt, "labels")}, session.OpenSession{Labels: labels.Draw(rt, "labels")}}
		for range 6 {
			remove := rapid.SliceOfDistinct(keys, rapid.ID).Draw(rt, "remove")
			requests = append(requests, session.PatchLabels{Set: session.WithoutKeys(labels.Draw(rt, "set"), remove), Remove: remove})
		}
		a.Retry("s", "0", requests[0])
		for range 40 {
			r := node.Draw(rt, "at")
			r.Wall += uint64(rapid.IntRange(0, 50).Draw(rt, "wait"))
			if i := rapid.IntRange(0, len(requests)+5).Draw(rt, "step"); i >= len(requests) {
				r.Pull(node.Draw(rt, "from"), node.Draw(rt, "feed").Origin, 2)
			} else if _, err := r.Keyed("s", fmt.Sprint(i), requests[i]); err != nil && !errors.Is(err, session.ErrNoSession) &&
				!errors.Is(err, session.ErrSessionExists) {
				rt.Fatal(err)
			}
		}
		enginetest.SyncAll(rs...)
		if err := merge.Rebuild(c.Tx, enginetest.Space, "s"); err != nil {
			rt.Fatal(err)
		}
		for _, r := range rs[1:] {
			if r.Digest("s") != a.Digest("s") || r.Dump("s") != a.Dump("s") || !slices.Equal(r.KeysBelow(labelPrefixAll), a.KeysBelow(labelPrefixAll)) {
				rt.Fatalf("%s differs from a:\n%s\n%s", r.Origin, r.Dump("s"), a.Dump("s"))
			}
		}
		for _, value := range []string{"1", "2", "3"} {
			if listed := enginetest.AllListed(rt, a.Tx, listing.ListQuery{Label: "x=" + value}); (len(listed) == 1) != (a.View("s").Labels["x"] == value) {
				rt.Fatalf("x=%s lists %v, and the labels are %v", value, listed, a.View("s").Labels)
			}
		}
		a.Do("s", session.PatchLabels{Remove: []string{"x", "y"}})
		conflicts := string(session.LabelKey(enginetest.Space, session.ConflictsHash(), "s")) // the openings may differ
		left := slices.DeleteFunc(a.KeysBelow(labelPrefixAll), func(key string) bool { return key == conflicts })
		if len(left)+len(a.View("s").Labels) > 0 {
			rt.Fatalf("after the removal the index has %q, and the session %v", left, a.View("s").Labels)
		}
	})
}

func TestRemovedLabelStaysAwayAfterARetry(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	for i, retried := range []session.Action{session.OpenSession{Labels: enginetest.User("ann")}, session.PatchLabels{Set: enginetest.User("ann")}} {
		a.Retry("s", fmt.Sprint(i), retried)
		b.Retry("s", fmt.Sprint(i), retried)
		b.Do("s", session.PatchLabels{Remove: []string{"user"}})
		enginetest.SyncAll(a, b)
		a.WantLabels("s", nil)
		b.WantLabels("s", nil)
	}
}

func TestOpeningTellsItsCurrentLabels(t *testing.T) {
	t.Parallel()
	a, _, _ := enginetest.Indexed(t)
	opening := a.Do("s", session.OpenSession{Labels: map[string]string{"guest": "7", "shop": "3", "user": "ann"}}).Ops[0]
	for _, step := range []struct {
		do   session.Action
		want string
	}{
		{session.PatchLabels{Set: map[string]string{"later": "yes"}}, `{"guest":"7","shop":"3","user":"ann"}`},
		{session.PatchLabels{Set: enginetest.User("bob"), Remove: []string{"guest"}}, `{"shop":"3"}`},
		{session.EraseSession{}, ""},
	} {
		a.Do("s", step.do)
		if c, err := views.ChangeIn(a.Tx, &opening); err != nil || string(c.Labels) != step.want {
			t.Errorf("after %+v followers get %s, %v; want %s", step.do, c.Labels, err, step.want)
		}
	}
}

func TestChangedLabelsGoOn(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	enginetest.ClearTheOldWay(a)
	a.Do("s", session.OpenSession{Labels: map[string]string{"guest": "7"}})
	w := a.Do("s", session.PatchLabels{Set: enginetest.User("ann"), Remove: []string{"guest"}})
	if c := session.ChangeOf(&w.Ops[0]); c.Type != "labels" || string(c.Labels) != `{"guest":null,"user":"ann"}` {
		t.Errorf("followers get %s %s", c.Type, c.Labels)
	}
	if part, err := transfer.CopyOf(a.Tx, enginetest.Space, "s", "", 10); err != nil || !maps.Equal(part.Session.Labels, enginetest.User("ann")) {
		t.Errorf("the copy is %+v, %v", part.Session, err)
	}
	enginetest.SyncAll(a, b)
	a.Do("s", session.ClearSession{})
	b.Do("s", session.PatchLabels{Set: map[string]string{"shop": "1"}})
	enginetest.SyncAll(a, b)
	b.PurgeAll("s")
	b.Do("s", session.CarryLate{})
	b.WantLabels(session.SessionOf("s", 1), map[string]string{"user": "ann", "shop": "1"})
}

func TestTooManyLabels(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	enginetest.ClearTheOldWay(b)
	a.Do("s", session.OpenSession{})
	enginetest.SyncAll(a, b)
	for _, r := range []*enginetest.Replica{a, b} {
		full := map[string]string{}
		for i := range session.MaxLabels {
			full[fmt.Sprint(r.Origin, i)] = ""
		}
		r.Do("s", session.PatchLabels{Set: full})
	}
	if _, err := a.Try(session.Command{Session: "s", Do: session.PatchLabels{Set: enginetest.User("ann")}}); !errors.Is(err, session.ErrTooBig) {
		t.Errorf("one label too many: %v", err)
	}
	want := a.View("s").Labels
	enginetest.SyncAll(a, b)
	b.Do("s", session.ClearSession{})
	b.WantLabels(session.SessionOf("s", 1), want)
}

func TestLateLabelsLeaveNewerOnesAlone(t *testing.T) {
	t.Parallel()
	for _, last := range []uint64{1, 2} {
		a, b, _ := enginetest.Indexed(t)
		enginetest.ClearTheOldWay(a)
		a.Do("s", session.OpenSession{})
		enginetest.SyncAll(a, b)
		b.Do("s", session.PatchLabels{Set: map[string]string{"user": "ann", "shop": "1"}})
		b.Do("s", session.PatchLabels{Remove: []string{"user"}})
		a.Do("s", session.ClearSession{})
		a.Do(session.SessionOf("s", 1), session.PatchLabels{Set: enginetest.User("bob")})
		if last == 2 {
			a.Do(session.SessionOf("s", 1), session.ClearSession{})
		}
		enginetest.SyncAll(a, b)
		b.PurgeAll("s")
		b.Do("s", session.CarryLate{})
		b.WantLabels(session.SessionOf("s", last), map[string]string{"user": "bob", "shop": "1"})
	}
}
