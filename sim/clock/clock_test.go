package clock

import (
	"math/rand/v2"
	"testing"
	"time"
)

// until is never early, and late by no more than the clock can tell.
func TestUntil(t *testing.T) {
	t.Parallel()
	const fine = 3 * time.Nanosecond
	rng := rand.New(rand.NewPCG(2, 2))
	for range 20000 {
		c := Clock{ppb: rng.Int64N(2_000_001) - 1_000_000, from: time.Duration(rng.Int64N(1e9)),
			asleep: time.Duration(rng.Int64N(1e9))}
		c.base = c.from + time.Duration(rng.Int64N(2e9)-1e9)
		now := c.from + time.Duration(rng.Int64N(int64(30*24*time.Hour)))
		at := c.Mono(now) + time.Duration(rng.Int64N(int64(1)<<uint(1+rng.IntN(50))))
		d := c.Until(now, at)
		if got := c.Mono(now + d); got < at {
			t.Fatalf("%+v: until(%d, %d) = %d is %d early", c, now, at, d, at-got)
		}
		if d > fine && c.Mono(now+d-fine) >= at {
			t.Fatalf("%+v: until(%d, %d) = %d is late by more than %v", c, now, at, d, fine)
		}
	}
	if c := (Clock{}); c.Until(time.Hour, time.Minute) != 0 {
		t.Error("until a moment that is past is not zero")
	}
}

// Drift changes how fast a clock runs, never what it shows.
func TestDrift(t *testing.T) {
	t.Parallel()
	c := Clock{}
	before := c.Mono(time.Hour)
	c.Drift(time.Hour, 100)
	if got := c.Mono(time.Hour); got != before {
		t.Errorf("the clock jumped by %v when its rate changed", got-before)
	}
	if got, want := c.Mono(2*time.Hour)-before, time.Hour+360*time.Millisecond; got != want {
		t.Errorf("an hour with 100 ppm took %v, want %v", got, want)
	}
	c.Drift(2*time.Hour, -100)
	if got, want := c.Mono(3*time.Hour)-before, 2*time.Hour; got != want {
		t.Errorf("with an hour of -100 ppm behind it %v, want %v", got, want)
	}
}
