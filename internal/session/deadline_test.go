package session

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// TestDeadline: a deadline stands whatever is written, the next one replaces it, and of concurrent ones the
// latest counts.
func TestDeadline(t *testing.T) {
	t.Parallel()
	r := newReplica(t, "a")
	r.do("s", OpenSession{TTL: time.Hour})
	expires := func() time.Duration {
		doc, err := View(r.tx, space, "s")
		if err != nil {
			t.Fatal(err)
		}
		if doc.ExpiresAt == nil {
			return -1
		}
		return doc.ExpiresAt.Sub(time.UnixMilli(int64(r.wall)).UTC()).Round(time.Minute)
	}
	for _, c := range []struct {
		do   Action
		want time.Duration
	}{
		{Append{Messages: []Draft{say("one")}}, time.Hour},
		{SetExpiry{In: 10 * time.Minute}, 10 * time.Minute},
		{Append{Messages: []Draft{say("two")}}, 10 * time.Minute},
		{SetExpiry{At: time.UnixMilli(int64(r.wall)).Add(5 * time.Minute)}, 5 * time.Minute},
		{SetExpiry{Never: true}, -1},
		{SetExpiry{In: time.Hour}, time.Hour},
	} {
		r.do("s", c.do)
		if got := expires(); got != c.want {
			t.Errorf("after %+v it expires in %v, want %v", c.do, got, c.want)
		}
	}
	for i, x := range []struct {
		body Deadline
		want time.Duration
	}{{Deadline{After: time.Minute}, time.Hour}, {Deadline{After: 3 * time.Hour}, 3 * time.Hour}, {Deadline{Never: true}, -1},
		{Deadline{After: 9 * time.Hour}, -1}} {
		op := Op{Dot: vclock.Dot{Origin: vclock.Origin(string(rune(98 + i))), Seq: 1}, Space: space, Session: "s",
			Stamp: clocksync.Stamp{Wall: r.wall}, Body: x.body}
		if _, err := Apply(r.tx, op); err != nil {
			t.Fatal(err)
		}
		if got := expires(); got != x.want {
			t.Errorf("with a concurrent %+v it expires in %v, want %v", x.body, got, x.want)
		}
	}
}
