package session

import (
	"errors"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/vclock"
)

// over names the sessions that are over and were noticed at from to by.
func (r *replica) over(from, by uint64) string {
	r.tb.Helper()
	list, err := ListOver(r.tx, from, by, 10)
	if err != nil {
		r.tb.Fatal(err)
	}
	var names []string
	for _, o := range list {
		names = append(names, o.Session)
	}
	return strings.Join(names, " ")
}

func (r *replica) notice(at uint64) {
	r.tb.Helper()
	list, err := ListOver(r.tx, 0, 0, 10)
	for _, o := range list {
		if err == nil {
			err = NoticeOver(r.tx, o, at)
		}
	}
	if err != nil {
		r.tb.Fatal(err)
	}
}

// TestListOver: sessions that ended or expired are listed by when that was
// noticed, until anything comes.
func TestListOver(t *testing.T) {
	t.Parallel()
	r := newReplica(t, "a")
	for _, id := range []string{"ended", "expired", "live", "paused"} {
		r.do(id, OpenSession{})
	}
	r.do("ended", Move{To: "ended"})
	r.do("expired", ExpireSession{})
	r.do("paused", Move{To: "active"})
	r.do("paused", Move{To: "paused"})
	if got := r.over(0, 0); got != "ended expired" {
		t.Errorf("over and not noticed: %s", got)
	}
	r.notice(100)
	if fresh, due := r.over(0, 0), r.over(1, 100); fresh != "" || due != "ended expired" {
		t.Errorf("after the notice: %q not noticed, %q at 100", fresh, due)
	}
	if early := r.over(1, 99); early != "" {
		t.Errorf("noticed before 100: %s", early)
	}
	if at, err := LatestNotice(r.tx); at != 100 || err != nil {
		t.Errorf("LatestNotice = %d, %v, want 100", at, err)
	}
	r.do("ended", Move{To: "reopened"})
	if due := r.over(0, 200); due != "expired" {
		t.Errorf("after the reopening: %s are over", due)
	}
	r.do("ended", Move{To: "ended"})
	r.do("expired", EraseSession{})
	if fresh, due := r.over(0, 0), r.over(1, 200); fresh != "ended" || due != "" {
		t.Errorf("ended again: %q not noticed, %q noticed", fresh, due)
	}
	if err := Rebuild(r.tx, space, "ended"); err != nil || r.over(0, 200) != "ended" {
		t.Errorf("after a rebuild, %v: %q are over", err, r.over(0, 200))
	}
	stale := Over{Space: space, Session: "live", At: 7}
	if err := NoticeOver(r.tx, stale, 300); err != nil || r.over(0, 400) != "ended" {
		t.Errorf("a stale notice, %v: %q are over", err, r.over(0, 400))
	}
}

// TestLateWrites: what comes to a session after that was forgotten is kept beside
// it at every replica that gets it as it was written, until somebody erases the
// session.
func TestLateWrites(t *testing.T) {
	t.Parallel()
	core, away, other := newReplica(t, "core"), newReplica(t, "away"), newReplica(t, "other")
	core.do("s", OpenSession{})
	core.do("s", Append{Messages: []Draft{say("in time")}})
	syncAll(core, away, other)
	away.do("s", Append{Messages: []Draft{say("late 1"), say("late 2")}})
	core.do("s", EraseSession{Forget: true})
	syncAll(core, other)
	purgeAll(t, core)
	syncAll(core, away, other)
	for _, r := range []*replica{core, away, other} {
		purgeAll(t, r)
		if got := r.late("s"); got != `"late 1" "late 2"` {
			t.Errorf("late at %s: %s", r.origin, got)
		}
		if _, err := View(r.tx, space, "s"); !errors.Is(err, ErrSessionErased) {
			t.Errorf("View at %s: %v", r.origin, err)
		}
		if _, err := r.try(Command{Session: "s", Do: Append{Messages: []Draft{say("x")}}}); !errors.Is(err, ErrSessionErased) {
			t.Errorf("a write at %s: %v", r.origin, err)
		}
	}
	if dots, err := LateDots(core.tx, 1); err != nil || len(dots) != 1 || dots[0].Dot != (vclock.Dot{Origin: away.origin, Seq: 1}) {
		t.Errorf("LateDots = %v, %v", dots, err)
	}
	other.tx.broken[string(lateKey(space, "s", vclock.Dot{Origin: away.origin, Seq: 1}))] = true
	if got := other.late("s"); got != `damaged "late 2"` {
		t.Errorf("late with a damaged record: %s", got)
	}

	// What was looked at goes; what comes after that is kept.
	further := newReplica(t, "further")
	further.pull(core, core.origin, 2) // as it was before anybody forgot it
	further.do("s", Append{Messages: []Draft{say("late 3")}})
	core.do("s", ClearLate{})
	core.do("s", ClearLate{})
	syncAll(core, away, other, further)
	for _, r := range []*replica{core, away, other, further} {
		purgeAll(t, r)
		if got := r.late("s"); got != `"late 3"` {
			t.Errorf("late at %s after what was there is cleared: %s", r.origin, got)
		}
	}
	core.do("live", OpenSession{})
	if w := core.do("live", ClearLate{}); len(w.Ops) > 0 || core.view("live").ID != "live" {
		t.Errorf("ClearLate of a session that is not forgotten wrote %v", w.Ops)
	}

	other.do("s", EraseSession{})
	syncAll(core, away, other)
	for _, r := range []*replica{core, away, other} {
		purgeAll(t, r)
		if got := r.late("s"); got != "" {
			t.Errorf("late at %s after the erasure: %s", r.origin, got)
		}
		if r.digest("s") != core.digest("s") {
			t.Errorf("digests differ: %s, %s", r.digest("s"), core.digest("s"))
		}
		if _, err := r.try(Command{Session: "s", Do: EraseSession{}}); !errors.Is(err, ErrSessionErased) {
			t.Errorf("erasing again at %s: %v", r.origin, err)
		}
	}
}

func (r *replica) late(session string) string {
	r.tb.Helper()
	var said []string
	for after, more := (vclock.Dot{}), true; more; more = !after.IsZero() {
		list, next, err := Late(r.tx, space, session, after, Bounds{Count: 1})
		if err != nil || len(list) > 1 {
			r.tb.Fatal(list, err)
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
	a, b := newReplica(t, "a"), newReplica(t, "b")
	a.do("s", OpenSession{})
	a.do("s", Append{Messages: []Draft{say("1")}})
	syncAll(a, b)
	if _, err := b.keyed("s", "k", Append{Messages: []Draft{say("2")}}); err != nil {
		t.Fatal(err)
	}
	a.do("s", Append{Messages: []Draft{say("3")}})
	a.do("s", EraseSession{})
	purgeAll(t, a)
	a.feeds[a.origin] = hollowFeed(t, a, a.origin)
	b.pull(a, a.origin, 1)
	if _, err := View(b.tx, space, "s"); !errors.Is(err, ErrSessionErased) {
		t.Errorf("View with an emptied op: %v, want ErrSessionErased", err)
	}
	if _, err := b.keyed("s", "k", Append{Messages: []Draft{say("2")}}); !errors.Is(err, ErrSessionErased) {
		t.Errorf("retry of a write: %v, want ErrSessionErased", err)
	}
	if docs, _, err := List(b.tx, space, ListQuery{}); len(docs) > 0 || err != nil {
		t.Errorf("List = %v, %v, want nothing", docs, err)
	}
	syncAll(a, b)
	purgeAll(t, b)
	if a.digest("s") != b.digest("s") {
		t.Error("digests differ in the end")
	}
}

func TestLateWriteKeepsItsAttachment(t *testing.T) {
	t.Parallel()
	core, away, file := newReplica(t, "core"), newReplica(t, "away"), "sha256-"+strings.Repeat("a", 64)
	core.do("s", OpenSession{})
	syncAll(core, away)
	away.do("s", Append{Messages: []Draft{{Role: "user", Content: []byte(`[{"type":"file","file":{"file_id":"` + file + `"}}]`)}}})
	core.do("s", EraseSession{Forget: true})
	syncAll(core, away)
	purgeAll(t, away)
	if named, gone, err := FilesNamed(away.tx, space, "s"); !named[file] || !gone || err != nil {
		t.Errorf("FilesNamed = %v, %v, %v", named, gone, err)
	}
}
