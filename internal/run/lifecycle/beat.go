package lifecycle

import (
	"context"
	"time"
)

// beat is the interval on which the chores of a node wake up together. A wake-up costs an idle process more than the
// work of most chores, so thirty chores on one beat cost little more than one.
const beat = time.Second

type beatKey struct{}

// WithBeat returns a context whose chores share a beat that begins now. A context that has a beat keeps it.
// [Run] calls WithBeat, so only code that starts chores outside of one Run has to.
//
// The beat follows the start of the node, not the clock. So the edges of a fleet do not reach the core all at once.
func WithBeat(ctx context.Context) context.Context {
	if ctx.Value(beatKey{}) != nil {
		return ctx
	}
	return context.WithValue(ctx, beatKey{}, time.Now())
}

// onBeat returns the time at which a pause that begins now ends: the last beat within the pause. For a pause below a
// second, the beat is divided into steps of that length.
func onBeat(ctx context.Context, pause time.Duration) time.Time {
	end := time.Now().Add(pause)
	began, ok := ctx.Value(beatKey{}).(time.Time)
	if !ok || pause <= 0 {
		return end
	}
	return end.Add(-(end.Sub(began) % min(pause, beat)))
}

// following returns the first time after now that is a whole number of periods after last.
func following(last time.Time, period time.Duration) time.Time {
	return last.Add((time.Since(last)/period + 1) * period)
}

// Every calls do once a period, on the beat, until ctx ends. It returns the error of ctx. The first call can come up
// to a second early. A do that takes longer than the period is called again at once.
func Every(ctx context.Context, period time.Duration, do func()) error {
	next := onBeat(ctx, period)
	timer := time.NewTimer(time.Until(next))
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timer.C:
		}
		next = following(next, period)
		timer.Reset(time.Until(next))
		do()
	}
}

// Ticks is [Every] for a loop that also waits for other things. The bell rings once a period until ctx ends.
func Ticks(ctx context.Context, period time.Duration) Bell {
	bell := NewBell()
	next := onBeat(ctx, period)
	var tick func()
	tick = func() {
		if ctx.Err() != nil {
			return
		}
		bell.Ring()
		next = following(next, period)
		time.AfterFunc(time.Until(next), tick)
	}
	time.AfterFunc(time.Until(next), tick)
	return bell
}

// After is [time.After] for a chore whose pauses vary. The pause ends on the beat, so it can be up to a second shorter.
func After(ctx context.Context, pause time.Duration) <-chan time.Time {
	return time.After(time.Until(onBeat(ctx, pause)))
}

// Pause waits as long as [After]. If ctx ends first, it returns ctx.Err().
func Pause(ctx context.Context, pause time.Duration) error {
	return Sleep(ctx, time.Until(onBeat(ctx, pause)))
}
