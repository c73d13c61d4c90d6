package session_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// over names the sessions that are over and were noticed at from to by.
func over(r *enginetest.Replica, from, by uint64) string {
	r.TB.Helper()
	list, err := session.ListOver(r.Tx, from, by, 10)
	if err != nil {
		r.TB.Fatal(err)
	}
	var names []string
	for _, o := range list {
		names = append(names, o.Session)
	}
	return strings.Join(names, " ")
}

func notice(r *enginetest.Replica, at uint64) {
	r.TB.Helper()
	list, err := session.ListOver(r.Tx, 0, 0, 10)
	for _, o := range list {
		if err == nil {
			err = session.NoticeOver(r.Tx, o, at)
		}
	}
	if err != nil {
		r.TB.Fatal(err)
	}
}

// TestListOver: sessions that ended or expired are listed by when that was
// noticed, until anything comes.
func TestListOver(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	for _, id := range []string{"ended", "expired", "live", "paused"} {
		r.Do(id, session.OpenSession{})
	}
	r.Do("ended", session.Move{To: "ended"})
	r.Do("expired", session.ExpireSession{})
	r.Do("paused", session.Move{To: "active"})
	r.Do("paused", session.Move{To: "paused"})
	if got := over(r, 0, 0); got != "ended expired" {
		t.Errorf("over and not noticed: %s", got)
	}
	notice(r, 100)
	if fresh, due := over(r, 0, 0), over(r, 1, 100); fresh != "" || due != "ended expired" {
		t.Errorf("after the notice: %q not noticed, %q at 100", fresh, due)
	}
	if early := over(r, 1, 99); early != "" {
		t.Errorf("noticed before 100: %s", early)
	}
	if at, err := session.LatestNotice(r.Tx); at != 100 || err != nil {
		t.Errorf("LatestNotice = %d, %v, want 100", at, err)
	}
	r.Do("ended", session.Move{To: "reopened"})
	if due := over(r, 0, 200); due != "expired" {
		t.Errorf("after the reopening: %s are over", due)
	}
	r.Do("ended", session.Move{To: "ended"})
	r.Do("expired", session.EraseSession{})
	if fresh, due := over(r, 0, 0), over(r, 1, 200); fresh != "ended" || due != "" {
		t.Errorf("ended again: %q not noticed, %q noticed", fresh, due)
	}
	if err := merge.Rebuild(r.Tx, enginetest.Space, "ended"); err != nil || over(r, 0, 200) != "ended" {
		t.Errorf("after a rebuild, %v: %q are over", err, over(r, 0, 200))
	}
	stale := session.Over{Space: enginetest.Space, Session: "live", At: 7}
	if err := session.NoticeOver(r.Tx, stale, 300); err != nil || over(r, 0, 400) != "ended" {
		t.Errorf("a stale notice, %v: %q are over", err, over(r, 0, 400))
	}
}

// TestLateWrites: what comes to a session after that was forgotten is kept beside
// it at every replica that gets it as it was written, until somebody erases the
// session.
func TestLateWrites(t *testing.T) {
	t.Parallel()
	core, away, other := enginetest.NewReplica(t, "core"), enginetest.NewReplica(t, "away"), enginetest.NewReplica(t, "other")
	core.Do("s", session.OpenSession{})
	core.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("in time")}})
	enginetest.SyncAll(core, away, other)
	away.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("late 1"), enginetest.Say("late 2")}})
	core.Do("s", session.EraseSession{Forget: true})
	enginetest.SyncAll(core, other)
	enginetest.PurgeAll(t, core)
	enginetest.SyncAll(core, away, other)
	for _, r := range []*enginetest.Replica{core, away, other} {
		enginetest.PurgeAll(t, r)
		if got := late(r, "s"); got != `"late 1" "late 2"` {
			t.Errorf("late at %s: %s", r.Origin, got)
		}
		if _, err := views.View(r.Tx, enginetest.Space, "s"); !errors.Is(err, session.ErrSessionErased) {
			t.Errorf("View at %s: %v", r.Origin, err)
		}
		if _, err := r.Try(session.Command{Session: "s", Do: session.Append{Messages: []session.Draft{enginetest.Say("x")}}}); !errors.Is(err,
			session.ErrSessionErased) {
			t.Errorf("a write at %s: %v", r.Origin, err)
		}
	}
	if dots, err := session.LateDots(core.Tx, 1); err != nil || len(dots) != 1 || dots[0].Dot != (vclock.Dot{Origin: away.Origin, Seq: 1}) {
		t.Errorf("LateDots = %v, %v", dots, err)
	}
	other.Tx.Broken[string(session.LateKey(enginetest.Space, "s", vclock.Dot{Origin: away.Origin, Seq: 1}))] = true
	if got := late(other, "s"); got != `damaged "late 2"` {
		t.Errorf("late with a damaged record: %s", got)
	}

	// What was looked at goes; what comes after that is kept.
	further := enginetest.NewReplica(t, "further")
	further.Pull(core, core.Origin, 2) // as it was before anybody forgot it
	further.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("late 3")}})
	core.Do("s", session.ClearLate{})
	core.Do("s", session.ClearLate{})
	enginetest.SyncAll(core, away, other, further)
	for _, r := range []*enginetest.Replica{core, away, other, further} {
		enginetest.PurgeAll(t, r)
		if got := late(r, "s"); got != `"late 3"` {
			t.Errorf("late at %s after what was there is cleared: %s", r.Origin, got)
		}
	}
	core.Do("live", session.OpenSession{})
	if w := core.Do("live", session.ClearLate{}); len(w.Ops) > 0 || core.View("live").ID != "live" {
		t.Errorf("ClearLate of a session that is not forgotten wrote %v", w.Ops)
	}

	other.Do("s", session.EraseSession{})
	enginetest.SyncAll(core, away, other)
	for _, r := range []*enginetest.Replica{core, away, other} {
		enginetest.PurgeAll(t, r)
		if got := late(r, "s"); got != "" {
			t.Errorf("late at %s after the erasure: %s", r.Origin, got)
		}
		if r.Digest("s") != core.Digest("s") {
			t.Errorf("digests differ: %s, %s", r.Digest("s"), core.Digest("s"))
		}
		if _, err := r.Try(session.Command{Session: "s", Do: session.EraseSession{}}); !errors.Is(err, session.ErrSessionErased) {
			t.Errorf("erasing again at %s: %v", r.Origin, err)
		}
	}
}

func late(r *enginetest.Replica, sessionID string) string {
	r.TB.Helper()
	var said []string
	for after, more := (vclock.Dot{}), true; more; more = !after.IsZero() {
		list, next, err := session.Late(r.Tx, enginetest.Space, sessionID, after, session.Bounds{Count: 1})
		if err != nil || len(list) > 1 {
			r.TB.Fatal(list, err)
		}
		after = next
		for _, c := range list {
			if c.Message == nil {
				said = append(said, c.Type)
				continue
			}
			said = append(said, string(c.Message.Content))
		}
	}
	return strings.Join(said, " ")
}

// Emptied ops can come before the erasure that emptied them: nobody is shown what is
// left, or writes behind it.
func TestEmptiedBeforeTheErasure(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("1")}})
	enginetest.SyncAll(a, b)
	if _, err := b.Keyed("s", "k", session.Append{Messages: []session.Draft{enginetest.Say("2")}}); err != nil {
		t.Fatal(err)
	}
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("3")}})
	a.Do("s", session.EraseSession{})
	enginetest.PurgeAll(t, a)
	a.Feeds[a.Origin] = hollowFeed(t, a, a.Origin)
	b.Pull(a, a.Origin, 1)
	if _, err := views.View(b.Tx, enginetest.Space, "s"); !errors.Is(err, session.ErrSessionErased) {
		t.Errorf("View with an emptied op: %v, want ErrSessionErased", err)
	}
	if _, err := b.Keyed("s", "k", session.Append{Messages: []session.Draft{enginetest.Say("2")}}); !errors.Is(err, session.ErrSessionErased) {
		t.Errorf("retry of a write: %v, want ErrSessionErased", err)
	}
	if docs, _, err := listing.List(b.Tx, enginetest.Space, listing.ListQuery{}); len(docs) > 0 || err != nil {
		t.Errorf("List = %v, %v, want nothing", docs, err)
	}
	enginetest.SyncAll(a, b)
	enginetest.PurgeAll(t, b)
	if a.Digest("s") != b.Digest("s") {
		t.Error("digests differ in the end")
	}
}

func TestLateWriteKeepsItsAttachment(t *testing.T) {
	t.Parallel()
	core, away, file := enginetest.NewReplica(t, "core"), enginetest.NewReplica(t, "away"), "sha256-"+strings.Repeat("a", 64)
	core.Do("s", session.OpenSession{})
	enginetest.SyncAll(core, away)
	away.Do("s", session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`[{"type":"file","file":{"file_id":"` + file + `"}}]`)}}})
	core.Do("s", session.EraseSession{Forget: true})
	enginetest.SyncAll(core, away)
	enginetest.PurgeAll(t, away)
	if named, gone, err := views.FilesNamed(away.Tx, enginetest.Space, "s"); !named[file] || !gone || err != nil {
		t.Errorf("FilesNamed = %v, %v, %v", named, gone, err)
	}
}
