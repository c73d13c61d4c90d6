package liveness

import "testing"

func TestPulse(t *testing.T) {
	t.Parallel()
	var p Pulse
	for i, c := range []struct {
		read, taken int64
		want        int
		why         string
	}{
		{100, 50, 0, "the first bytes"},
		{100, 56, 1, "a ping was taken and not answered"},
		{100, 62, 2, "the next one too"},
		{100, 62 + LeastBytes, 0, "a part of a frame was taken"},
		{100, 80, 1, "the count of what is taken may fall: it is not exact"},
		{100, 62 + 2*LeastBytes, 0, "more of the frame"},
		{106, 62 + 2*LeastBytes, 0, "an answer"},
		{106, 62 + 2*LeastBytes, 1, "nothing"},
	} {
		if got := p.Beat(c.read, c.taken); got != c.want {
			t.Errorf("%d, %s: %d silent intervals, want %d", i, c.why, got, c.want)
		}
	}
}

// TestKeepalive counts what an idle connection is asked, and how soon one is given up that
// dies idle, in use, or in one direction.
func TestKeepalive(t *testing.T) {
	t.Parallel()
	const idle = 10
	type conn struct {
		k                    Keepalive
		read, written, taken int64
		answers              int64
		asked                int
	}
	live := func(c *conn, intervals int) {
		for range intervals {
			if ask, silent := c.k.Beat(c.read, c.written, c.taken, c.answers); silent > 0 {
				t.Fatalf("a connection that lives is silent for %d", silent)
			} else if ask {
				c.asked++
				c.read, c.written, c.taken, c.answers = c.read+6, c.written+6, c.taken+6, c.answers+1
			}
		}
	}
	// die gives the intervals until there was no life for more than 3.
	die := func(c *conn, each func()) int {
		for i := 1; ; i++ {
			each()
			if _, silent := c.k.Beat(c.read, c.written, c.taken, c.answers); silent > 3 {
				return i
			}
		}
	}
	c := &conn{k: Keepalive{Idle: idle}}
	live(c, 300)
	if c.asked > 300/idle+1 || c.asked < 300/idle-3 {
		t.Errorf("asked %d times in 300 intervals", c.asked)
	}
	unused := *c
	if n := die(&unused, func() {}); n > idle+5 {
		t.Errorf("unused and dead for %d intervals", n)
	}
	used := *c
	if n := die(&used, func() { used.written += 100 }); n > 5 {
		t.Errorf("used and dead for %d intervals", n)
	}
	oneWay := *c
	n := die(&oneWay, func() { oneWay.written += 2 * LeastBytes; oneWay.taken += 2 * LeastBytes })
	if n < 4*deafFactor || n > 4*deafFactor+2*idle {
		t.Errorf("without an answer for %d intervals while all was taken", n)
	}
	lostOut := *c // heartbeats come, and nothing that is sent arrives
	if n := die(&lostOut, func() { lostOut.read += 50; lostOut.written += 100; lostOut.taken += 100 }); n > idle+5 {
		t.Errorf("without an answer for %d intervals while heartbeats came", n)
	}
	relayed := &conn{k: Keepalive{Idle: idle, Relayed: true}} // a proxy takes a long message at once, and passes it on slowly
	live(relayed, 30)
	relayed.written, relayed.taken = relayed.written+50*smallWrite, relayed.taken+50*smallWrite
	buffered := *relayed
	if n := die(&buffered, func() {}); n < 50 || n > 50+idle+5 {
		t.Errorf("behind a proxy that holds 50 intervals of bytes, silent for %d intervals", n)
	}
	live(relayed, 2) // it asks at once, and the answer shows that the proxy holds nothing
	if n := die(relayed, func() { relayed.written += 100 }); n > 5 {
		t.Errorf("behind a proxy used and dead for %d intervals", n)
	}
	thin := *c // a long message comes slowly, and the answer behind it
	for range 300 {
		thin.read += 300
		if _, silent := thin.k.Beat(thin.read, thin.written, thin.taken, thin.answers); silent > 0 {
			t.Fatalf("a thin connection is silent for %d", silent)
		}
	}
	always := &conn{}
	live(always, 100)
	if always.asked != 100 {
		t.Errorf("the zero value asked %d times in 100 intervals", always.asked)
	}
}

func TestIncoming(t *testing.T) {
	t.Parallel()
	var in Incoming
	for i, c := range []struct {
		bytes    int64
		messages uint64
		want     bool
		why      string
	}{
		{10_000, 3, false, "messages came"},
		{10_006, 3, false, "an answer to a ping"},
		{20_000, 3, true, "a part of a message"},
		{30_000, 4, false, "it is complete: whoever sent it is heard, and nobody else"},
		{0, 4, false, "another connection"},
		{5_000, 4, true, "a part of a message on it"},
	} {
		if got := in.Look(c.bytes, c.messages); got != c.want {
			t.Errorf("%d, %s: %v, want %v", i, c.why, got, c.want)
		}
	}
}

// TestKeepaliveAsksAfterALostWrite: a connection that dies in the middle of an interval is asked in the next one. One
// whose write was answered, or is large, is left alone.
func TestKeepaliveAsksAfterALostWrite(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		written         int64
		unanswered, ask bool
	}{
		"lost":     {smallWrite, true, true},
		"answered": {smallWrite, false, false},
		"large":    {smallWrite + 1, true, false},
	} {
		k := Keepalive{Idle: 10}
		if c.unanswered {
			k.Unanswered()
		}
		if ask, _ := k.Beat(100, c.written, 0, 0); ask {
			t.Errorf("%s: asks in an interval with signs of life", name)
		}
		if ask, _ := k.Beat(100, c.written, 0, 0); ask != c.ask {
			t.Errorf("%s: asks in the silent interval: %v, want %v", name, ask, c.ask)
		}
	}
}
