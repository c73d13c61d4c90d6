package session_test

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// TestDeadline: a deadline stands whatever is written, the next one replaces it, and of concurrent ones the
// latest counts.
func TestDeadline(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{TTL: time.Hour})
	expires := func() time.Duration {
		doc, err := views.View(r.Tx, enginetest.Space, "s")
		if err != nil {
			t.Fatal(err)
		}
		if doc.ExpiresAt == nil {
			return -1
		}
		return doc.ExpiresAt.Sub(time.UnixMilli(int64(r.Wall)).UTC()).Round(time.Minute)
	}
	for _, c := range []struct {
		do   session.Action
		want time.Duration
	}{
		{session.Append{Messages: []session.Draft{enginetest.Say("one")}}, time.Hour},
		{session.SetExpiry{In: 10 * time.Minute}, 10 * time.Minute},
		{session.Append{Messages: []session.Draft{enginetest.Say("two")}}, 10 * time.Minute},
		{session.SetExpiry{At: time.UnixMilli(int64(r.Wall)).Add(5 * time.Minute)}, 5 * time.Minute},
		{session.SetExpiry{Never: true}, -1},
		{session.SetExpiry{In: time.Hour}, time.Hour},
	} {
		r.Do("s", c.do)
		if got := expires(); got != c.want {
			t.Errorf("after %+v it expires in %v, want %v", c.do, got, c.want)
		}
	}
	for i, x := range []struct {
		body session.Deadline
		want time.Duration
	}{{session.Deadline{After: time.Minute}, time.Hour}, {session.Deadline{After: 3 * time.Hour}, 3 * time.Hour}, {session.Deadline{Never: true}, -1},
		{session.Deadline{After: 9 * time.Hour}, -1}} {
		op := session.Op{Dot: vclock.Dot{Origin: vclock.Origin(string(rune(98 + i))), Seq: 1}, Space: enginetest.Space, Session: "s",
			Stamp: clocksync.Stamp{Wall: r.Wall}, Body: x.body}
		if _, err := merge.Apply(r.Tx, op); err != nil {
			t.Fatal(err)
		}
		if got := expires(); got != x.want {
			t.Errorf("with a concurrent %+v it expires in %v, want %v", x.body, got, x.want)
		}
	}
}
