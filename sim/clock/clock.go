// Package clock simulates the hardware clock of a machine: drift, steps and suspension.
package clock

import (
	"time"

	"github.com/causeway-sync/causeway/clocksync"
)

// Epoch is the true wall time at the beginning of a run, in milliseconds since
// 1970: 2026-01-01.
const Epoch = 1767225600000

// Clock is the hardware clock of a machine. It runs on while the process is
// down, and through a wipe. Each parameter now is the true time since the start of the run, and never decreases.
type Clock struct {
	from   time.Duration // true time at which the present rate began
	base   time.Duration // what elapsed showed then
	ppb    int64         // how much faster than true time it runs, in 1e-9
	offset time.Duration // of the wall clock against elapsed
	asleep time.Duration // elapsed time in which the monotonic clock stood still
}

// New returns a clock that runs ppm parts per million too fast, and whose wall time is wrong by offset.
func New(now time.Duration, ppm float64, offset time.Duration) Clock {
	return Clock{from: now, base: now, ppb: int64(ppm * 1000), offset: offset}
}

// Rate returns how much too fast the clock runs, in parts per billion.
func (c *Clock) Rate() int64 { return c.ppb }

// Step sets the wall clock forward by d.
func (c *Clock) Step(d time.Duration) { c.offset += d }

// Slept records that the machine was suspended for d, during which the monotonic clock stood still.
func (c *Clock) Slept(d time.Duration) { c.asleep += d }

// scaled is d as a clock that runs ppb too fast shows it.
func scaled(d time.Duration, ppb int64) time.Duration {
	const unit = int64(time.Second)
	return d + time.Duration(int64(d)/unit*ppb+int64(d)%unit*ppb/unit)
}

// Elapsed returns the time that the clock has counted, including suspensions.
func (c *Clock) Elapsed(now time.Duration) time.Duration { return c.base + scaled(now-c.from, c.ppb) }

// Drift changes the rate from now on.
func (c *Clock) Drift(now time.Duration, ppm float64) {
	c.base, c.from = c.Elapsed(now), now
	c.ppb = int64(ppm * 1000)
}

// Wall is what the wall clock shows, in milliseconds since 1970.
func (c *Clock) Wall(now time.Duration) uint64 { return uint64(c.Reading(now).Wall) / 1e6 }

// Reading is what all clocks of the machine show.
func (c *Clock) Reading(now time.Duration) clocksync.Reading {
	elapsed := c.Elapsed(now)
	return clocksync.Reading{Wall: max(TrueTime(elapsed+c.offset), 0), Elapsed: elapsed, Running: elapsed - c.asleep}
}

// TrueTime is the time that a clock which is right shows.
func TrueTime(now time.Duration) clocksync.Nanos { return Epoch*1e6 + clocksync.Nanos(now) }

// Mono is what the monotonic clock shows.
func (c *Clock) Mono(now time.Duration) time.Duration { return c.Elapsed(now) - c.asleep }

// Until gives how long it takes, in true time, until mono shows at.
func (c *Clock) Until(now, at time.Duration) time.Duration {
	missing := at - c.Mono(now)
	if missing <= 0 {
		return 0
	}
	d := scaled(missing, -c.ppb)
	for range 8 { // the inverse is not exact; it must not wake too early
		late := missing - (c.Elapsed(now+d) - c.Elapsed(now))
		if late <= 0 {
			break
		}
		d += max(scaled(late, -c.ppb), 1) // from below, so that it is not late either
	}
	return d
}
