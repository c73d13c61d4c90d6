package changefeed_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

func TestFeedCountsUntilItHasPassedOrIsRemovedOrSilent(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	asFeed := session.OpenSession{Labels: map[string]string{"kind": "feed"}}
	crm, lake := session.SessionOf("feed crm", 0), session.SessionOf("feed lake", 0)
	r.Do(crm, asFeed)
	r.Do(lake, asFeed)
	r.Do(session.SessionOf("feed the cat", 0), session.OpenSession{})
	r.Do(session.SessionOf("no feed", 0), asFeed)
	r.Do("s", session.OpenSession{})
	version := r.Do("s", session.ExpireSession{}).Version
	now := r.View(lake).UpdatedAt
	expect := func(when string, now time.Time, want ...string) {
		t.Helper()
		feeds, err := changefeed.Live(r.Tx, enginetest.Space, now)
		if got := feeds.Behind(version); err != nil || !slices.Equal(got, want) || feeds.Passed(version) != (len(want) == 0) {
			t.Errorf("%s: Behind = %q, %v, want %q", when, got, err, want)
		}
	}
	expect("without positions", now, "crm", "lake")
	r.Do(crm, enginetest.Patch(fmt.Sprintf(`{"since":%q}`, version)))
	r.Do(lake, enginetest.Patch(`{"since":7}`))
	expect("with one position that is unreadable", now, "lake")
	expect("after 89 days", now.Add(89*24*time.Hour), "lake")
	expect("after 91 days", now.Add(91*24*time.Hour))
	r.Do(lake, session.EraseSession{})
	expect("after the removal", now)
	r.Do(session.NextSession(lake), asFeed)
	expect("when the name is used again", now, "lake")
}

func TestAwaitedValueHoldsOnlyItsSession(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	crm := session.SessionOf("feed crm", 0)
	r.Do(crm, session.OpenSession{Labels: map[string]string{"kind": "feed"}})
	op := r.Do("s", session.OpenSession{}).Ops[0].Dot
	version, now := r.Do("other", session.OpenSession{}).Version, r.View(crm).UpdatedAt
	r.Do(crm, enginetest.Patch(fmt.Sprintf(`{"since":%q,"awaited":[{"session":"s","op":%q,"at":%q}]}`, version, op, now.Format(time.RFC3339))))
	feeds, err := changefeed.Live(r.Tx, enginetest.Space, now)
	if err != nil || len(feeds) != 1 {
		t.Fatalf("Live = %v, %v", feeds, err)
	}
	got := []bool{
		feeds[0].Owes(op), feeds.AwaitLargeValue("s", version, now),
		feeds[0].Owes(session.DotsOf(version)[0]), feeds.AwaitLargeValue("other", version, now), feeds.AwaitLargeValue("s", version, now.Add(changefeed.MaxSilence)),
	}
	if want := []bool{true, true, false, false, false}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestIDsOfPositionsStayAsReleased(t *testing.T) {
	t.Parallel()
	home, name := changefeed.ID{Name: "crm", AllSpaces: true}.PositionIn("default")
	if want := "feed crm 37a8eec1ce19687d132fe29051dca629"; home != "causeway~feeds" || name != want {
		t.Errorf("PositionIn = %q, %q, want %q", home, name, want)
	}
}
