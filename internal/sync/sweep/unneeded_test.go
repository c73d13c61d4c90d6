package sweep

import (
	"fmt"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/vclock"
)

// edgesRule lets go what was over before the edges last reported.
type edgesRule struct {
	host     *sweeper
	reported time.Duration
}

func (r *edgesRule) MayFree(_, _ string, ago time.Duration) bool              { return r.host.ran-ago < r.reported }
func (*edgesRule) CoreFrees(string, string, time.Duration) bool               { return true }
func (*edgesRule) FreesPruned(string, string, time.Duration, vclock.Dot) bool { return true }

// dated is a sweeper at whose time no change feed has been silent for long.
type dated struct{ *sweeper }

func (dated) Cutoff() uint64 { return 1 }

// Each of the conditions alone keeps an expired session, and more ended sessions than one batch neither go nor hold it up.
func TestExpiredSessionGoesWhenNothingNeedsIt(t *testing.T) {
	t.Parallel()
	const late = 100 * time.Hour
	for name, c := range map[string]struct {
		upgraded, feed, behind bool
		reported               time.Duration
		waitsFor               Obstacle
	}{
		"upgraded":                        {upgraded: true, reported: late},
		"a feed has not passed":           {feed: true, reported: late, waitsFor: FeedBehind},
		"the streams are not read":        {behind: true, reported: late, waitsFor: StreamsUnread},
		"an edge is away":                 {waitsFor: WritesAwaited},
		"an edge may not have the expiry": {reported: time.Minute, waitsFor: WritesAwaited},
	} {
		h := &sweeper{Host: syncfixture.NewHost(t, "core-1"), held: true, level: !c.behind}
		for i := range SweepBatch + 1 {
			h.Open(syncfixture.Space, fmt.Sprint("ended-", i))
			h.Do(syncfixture.Space, fmt.Sprint("ended-", i), session.Move{To: "ended"})
		}
		feed := session.SessionOf("feed crm", 0)
		h.Do(syncfixture.Space, feed, session.OpenSession{Labels: map[string]string{"kind": "feed"}})
		if !c.feed {
			h.Do(syncfixture.Space, feed, session.EraseSession{})
		}
		h.Open(syncfixture.Space, "visit")
		h.Do(syncfixture.Space, "visit", session.ExpireSession{})
		rule := &edgesRule{host: h, reported: c.reported}
		s := Sweep{Host: dated{h}, Node: "core-1", Rule: rule, Grace: time.Hour, FreesUnneeded: func() bool { return !c.upgraded }}
		var waits []DeletionWait
		s.Waits = func(list []DeletionWait) { waits = list }
		if err := s.Start(); err != nil {
			t.Fatal(err)
		}
		sweepAt := func(want int, times ...time.Duration) {
			t.Helper()
			for _, h.ran = range times {
				s.Do()
			}
			if h.forgotten != want || h.later != 0 {
				t.Errorf("%s: after %v, %d sessions are forgotten with %d errors, want %d", name, h.ran, h.forgotten, h.later, want)
			}
		}
		sweepAt(0, 0, 2*time.Hour, 4*time.Hour)
		if !c.upgraded && (len(waits) != 1 || waits[0].For != c.waitsFor || waits[0].Sessions != 1) {
			t.Errorf("%s: the waits are %+v, want one session for obstacle %d", name, waits, c.waitsFor)
		}
		if c.feed {
			h.Do(syncfixture.Space, feed, session.EraseSession{})
		}
		c.upgraded, h.level, rule.reported = false, true, late
		if name == "upgraded" {
			sweepAt(0, 5*time.Hour) // the grace begins with the agreement
		}
		sweepAt(1, 7*time.Hour)
		if len(waits) > 0 {
			t.Errorf("%s: after the deletion the waits are %+v, want none", name, waits)
		}
	}
}

func TestExpiredSessionWaitsForAFeedOfAllSpaces(t *testing.T) {
	t.Parallel()
	asFeed := map[string]string{"kind": changefeed.Kind}
	_, name := changefeed.ID{Name: "crm", AllSpaces: true}.PositionIn(syncfixture.Space)
	registration, position := session.SessionOf("feed crm", 0), session.SessionOf(name, 0)
	listed := func(at time.Time) session.PatchContext {
		return session.PatchContext{Patch: fmt.Appendf(nil, `{"listed":%q}`, at.Format(time.RFC3339))}
	}
	for name, c := range map[string]struct {
		placed  bool
		release func(h *sweeper, version vclock.Vector)
	}{
		"the feed passes": {true, func(h *sweeper, version vclock.Vector) {
			h.Do(changefeed.Space, position, session.PatchContext{Patch: fmt.Appendf(nil, `{"since":%q}`, version)})
		}},
		"the feed is removed": {true, func(h *sweeper, _ vclock.Vector) { h.Do(changefeed.Space, registration, session.EraseSession{}) }},
		"the feed cannot read the space": {false, func(h *sweeper, _ vclock.Vector) {
			h.Do(changefeed.Space, registration, listed(time.UnixMilli(0)))
		}},
	} {
		h := &sweeper{Host: syncfixture.NewHost(t, "core-1"), held: true, level: true}
		h.Do(changefeed.Space, registration, session.OpenSession{Labels: map[string]string{"kind": changefeed.Kind, changefeed.CoversLabel: changefeed.CoversAll}})
		h.Do(changefeed.Space, registration, listed(time.UnixMilli(0).Add(-24*time.Hour))) // before the space came
		if c.placed {
			h.Do(syncfixture.Space, registration, session.OpenSession{Labels: asFeed}) // the space's own feed, which is taken over
			h.Do(changefeed.Space, position, session.OpenSession{Labels: asFeed})
		}
		h.Open(syncfixture.Space, "visit")
		h.Do(syncfixture.Space, "visit", session.ExpireSession{})
		s := Sweep{Host: dated{h}, Node: "core-1", Rule: &edgesRule{host: h, reported: 100 * time.Hour}, Grace: time.Hour, FreesUnneeded: func() bool { return true }}
		if err := s.Start(); err != nil {
			t.Fatal(err)
		}
		for _, h.ran = range []time.Duration{0, 2 * time.Hour, 4 * time.Hour} {
			s.Do()
		}
		early := h.forgotten
		version, err := storeread.Value(h.View, func(r session.Reader) (vclock.Vector, error) { return session.Vector(r, syncfixture.Space, "visit") })
		if err != nil {
			t.Fatal(err)
		}
		if name == "the feed is removed" {
			h.Do(syncfixture.Space, registration, session.EraseSession{})
		}
		c.release(h, version)
		h.ran = 7 * time.Hour
		s.Do()
		if early != 0 || h.forgotten != 1 || h.later != 0 {
			t.Errorf("%s: %d sessions are forgotten before and %d after, with %d errors; want 0 and 1", name, early, h.forgotten, h.later)
		}
	}
}

func TestReplacedValueWaitsForFeeds(t *testing.T) {
	t.Parallel()
	h := &sweeper{Host: syncfixture.NewHost(t, "edge-1"), held: true}
	feed := session.SessionOf("feed crm", 0)
	h.Do(syncfixture.Space, feed, session.OpenSession{Labels: map[string]string{"kind": "feed"}})
	h.Open(syncfixture.Space, "a")
	h.overwrite("a", 2)
	s := Sweep{Host: dated{h}, Node: "edge-1", Grace: time.Hour, FreesUnneeded: func() bool { return true },
		CoreRetention: func() time.Duration { return 0 }}
	for _, h.ran = range []time.Duration{time.Minute, 2 * time.Hour} {
		s.Do()
	}
	h.wantFreed(t, "before the feed has passed", 0)
	h.Do(syncfixture.Space, feed, session.EraseSession{})
	h.ran = 4 * time.Hour
	s.Do()
	h.wantFreed(t, "without the feed", 1)
}
