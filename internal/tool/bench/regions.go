package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

const (
	steadyPause    = 2 * time.Millisecond // 500 messages a second
	steadyMessages = 4000
)

func inSeconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// besideTrip is the row of a time beside the bare round trip.
func besideTrip(what string, took, trip time.Duration) row {
	return row{what, millis(took), "bare round trip " + millis(trip), ratio(float64(took), float64(trip))}
}

// measureRegions measures the link between two regions: while it is up, and after a cut with much to send or much to compare.
func measureRegions(ctx context.Context, b *bench) error {
	return errors.Join(
		b.withRegions(ctx, "link", func(f *federation) error { return f.steady(ctx) }),
		b.withRegions(ctx, "behind", func(f *federation) error { return f.catchUp(ctx) }),
		b.withRegions(ctx, "idle", func(f *federation) error { return f.reconnect(ctx) }))
}

// steady measures the lag of a link, the ops that it sends twice, and level remote.
func (f *federation) steady(ctx context.Context) error {
	trip, err := f.bareTrip(ctx)
	if err != nil {
		return err
	}
	if _, _, err := f.crossedAgain(ctx); err != nil { // a link starts again after a change of the placement
		return err
	}
	return errors.Join(f.lag(ctx, trip), f.remote(ctx, trip))
}

// ages has each region write to a new space, and gives the age of each message when a node shows it.
func (f *federation) ages(prefix string, readsEU, readsUS *regionCore) ([]time.Duration, error) {
	var west, east []time.Duration
	messages := f.b.size(steadyMessages)
	err := together(
		func() error { return speak(f.eu.process, prefix+"west", steadyPause, messages) },
		func() error { return speak(f.us.process, prefix+"east", steadyPause, messages) },
		func() (err error) { west, err = arrivals(readsEU.process, prefix+"west", messages); return err },
		func() (err error) { east, err = arrivals(readsUS.process, prefix+"east", messages); return err })
	return slices.Concat(west, east), err
}

func (f *federation) lag(ctx context.Context, trip time.Duration) error {
	far, err := f.ages("far-", f.us, f.eu)
	if err != nil {
		return err
	}
	near, err := f.ages("near-", f.eu, f.us)
	if err != nil {
		return err
	}
	add := func(what string, q float64) {
		r := besideTrip(what, quantile(far, q), trip)
		r.reference += "; in the same region " + millis(quantile(near, q))
		f.b.add(r)
	}
	add("regions: lag at 500 messages/s each way, p50", 0.5)
	add("  p99", 0.99)
	ops, again, err := f.crossedAgain(ctx)
	if err != nil {
		return err
	}
	share := 100 * float64(again) / float64(ops)
	f.b.add(row{"  ops that cross twice", fmt.Sprintf("%.2f %%", share), fmt.Sprintf("%d of %d ops", again, ops), ""})
	return nil
}

func (f *federation) remote(ctx context.Context, trip time.Duration) error {
	if err := f.enrollEdge(ctx, f.eu, "shop"); err != nil {
		return err
	}
	edge, err := f.runEdge(ctx, f.eu, "shop")
	if err != nil {
		return err
	}
	took := map[string][]time.Duration{}
	for _, level := range slices.Repeat([]string{"core", "remote"}, f.b.rounds) {
		if err := withSpeaker(edge, "shop", level, func(s speaker) error {
			for range 15 {
				began := time.Now()
				if err := s.say(messageBody(payloadBytes)); err != nil {
					return err
				}
				took[level] = append(took[level], time.Since(began))
			}
			return nil
		}); err != nil {
			return err
		}
	}
	core := median(took["core"])
	r := besideTrip("regions: level remote beyond core, p50", median(took["remote"])-core, trip)
	r.reference += "; level core " + millis(core)
	f.b.add(r)
	return nil
}

// catchUp counts from the end of the cut, so the time to connect is included.
func (f *federation) catchUp(ctx context.Context) error {
	ops := f.b.size(50000)
	if err := f.enrollEdge(ctx, f.eu, "shop"); err != nil {
		return err
	}
	f.connect(false)
	if err := speak(f.eu.process, "shop", 0, ops-speakers); err != nil {
		return err
	}
	_, filled, err := f.fillEdge(ctx, "shop", ops)
	if err != nil {
		return err
	}
	f.connect(true)
	began := time.Now()
	if err := awaitOps(ctx, f.us.process, 1); err != nil {
		return err
	}
	first := time.Since(began)
	if err := awaitOps(ctx, f.us.process, ops); err != nil {
		return err
	}
	rate, near := float64(ops)/time.Since(began).Seconds(), float64(ops)/filled.Seconds()
	f.b.add(row{fmt.Sprintf("regions: catching up with %d ops after a cut", ops), perSecond(rate),
		"a new edge in the same region " + perSecond(near), ratio(rate, near)})
	f.b.add(row{what: "  of that time, until the first op", measured: inSeconds(first)})
	return sameDigest(ctx, "shop", f.eu.process, f.us.process)
}

// reconnect counts from the end of a cut until a write of each region is in the other. A link sends no op before it has
// compared all spaces.
func (f *federation) reconnect(ctx context.Context) error {
	spaces, each := f.b.size(10000), 250
	trip, err := f.bareTrip(ctx)
	if err != nil {
		return err
	}
	if err := inParallel(spaces/each, func(i int) error { return openSpaces(f.eu.host(), i*each, (i+1)*each) }); err != nil {
		return err
	}
	_, before, err := f.crossedAgain(ctx)
	if err != nil {
		return err
	}
	f.connect(false)
	if err := errors.Join(speak(f.eu.process, "west", 0, 1), speak(f.us.process, "east", 0, 1)); err != nil {
		return err
	}
	time.Sleep(3 * time.Second) // both links lose heartbeats, and so have to begin anew
	f.connect(true)
	began, bytes := time.Now(), f.crossedBytes()
	if err := together(
		func() error { _, err := arrivals(f.us.process, "west", 1); return err },
		func() error { _, err := arrivals(f.eu.process, "east", 1); return err },
	); err != nil {
		return err
	}
	f.b.add(besideTrip(fmt.Sprintf("regions: reconnect with %d idle spaces", spaces), time.Since(began), trip))
	f.b.add(row{what: "  bytes for each feed and direction", measured: fmt.Sprintf("%d B", (f.crossedBytes()-bytes)/uint64(spaces)/2)})
	_, after, err := f.crossedAgain(ctx)
	if err == nil {
		f.b.add(row{what: "  ops sent again", measured: fmt.Sprint(after - before)})
	}
	return err
}
