package protocol

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

// TestOwed: an op waits until its delivery is confirmed. A node that keeps up is never owed more than its round trip.
func TestOwed(t *testing.T) {
	t.Parallel()
	c, feed := testCore(t), Feed{"prices", "office~a"}
	second := func(n int) Instant { return Instant(time.Duration(n) * time.Second) }
	out := stepC(t, c, 1, AttachAsked{Attach: attachOf("till", true), Ready: true})
	id := sent[Attached](t, out.Send).Attachment
	grow := func(at int, seq vclock.Seq) {
		stepC(t, c, second(at), Advanced{Feeds: []FeedHead{{Feed: feed, Seq: seq}}})
	}
	read := func(at int, seq vclock.Seq, more bool) {
		stepC(t, c, second(at), Read{Attachment: id, Space: feed.Space, Frames: 1, Bytes: 10, More: more,
			Reached: vclock.Of(vclock.Dot{Origin: feed.Origin, Seq: seq})})
	}
	credit := func(at int, n uint64) {
		stepC(t, c, second(at), Received{From: "till", Message: Credit{Attachment: id, N: n}})
	}
	const nothing = -1
	want := func(when string, at, seconds int) {
		t.Helper()
		got, owed := c.Owed(second(at))["till"]
		if owed != (seconds != nothing) || owed && got != time.Duration(second(seconds)) {
			t.Errorf("%s: owed %t for %v, want %d s", when, owed, got, seconds)
		}
	}
	want("idle", 1, nothing)
	for n := 1; n <= 5; n++ { // a delivery is always in flight
		grow(n, vclock.Seq(n))
		read(n, vclock.Seq(n), false)
		credit(n, uint64(n-1))
		want("a steady flow", n+1, 1)
	}
	credit(6, 5)
	want("all confirmed", 6, nothing)

	grow(7, 100)
	want("not read yet", 7, 0)
	read(8, 50, true)
	credit(9, 6)
	want("half of it is confirmed", 10, 3)
	read(11, 100, false)
	want("the rest is in flight", 12, 5)
	credit(13, 7)
	want("caught up", 13, nothing)
}
