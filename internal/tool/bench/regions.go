package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
)

const (
	steadyPause    = 2 * time.Millisecond // 500 messages a second
	steadyMessages = 4000
)

func inSeconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// besideTrip is the row of a time with a budget, beside the bare round trip.
func besideTrip(what string, took, budget, trip time.Duration) row {
	text := millis
	if budget >= time.Second {
		text = inSeconds
	}
	return row{what, "<= " + text(budget), text(took), "bare round trip " + millis(trip),
		ratio(float64(took), float64(trip)), judge(took <= budget)}
}

// regionLinkLine measures a link that is up: its lag, its echo, and level remote.
func regionLinkLine(ctx context.Context, b *bench) error {
	return b.withRegions(ctx, "link", "eu,us", func(f *federation) error {
		trip, err := f.bareTrip(ctx)
		if err != nil {
			return err
		}
		if _, _, err := f.crossedAgain(ctx); err != nil { // a link begins anew after a placing
			return err
		}
		return errors.Join(f.lag(ctx, trip), f.remote(ctx, trip))
	})
}

// ages has each region write to a new space, and gives the age of each message when a node shows it.
func (f *federation) ages(prefix string, readsEU, readsUS *regionCore) ([]time.Duration, error) {
	var west, east []time.Duration
	err := together(
		func() error { return speakAll(f.eu.process, prefix+"west", steadyPause, steadyMessages) },
		func() error { return speakAll(f.us.process, prefix+"east", steadyPause, steadyMessages) },
		func() (err error) { west, err = arrivals(readsEU.process, prefix+"west", steadyMessages); return err },
		func() (err error) { east, err = arrivals(readsUS.process, prefix+"east", steadyMessages); return err })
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
	add := func(what string, q float64, budget time.Duration) {
		r := besideTrip(what, quantile(far, q), budget, trip)
		r.reference += "; in the same region " + millis(quantile(near, q))
		f.b.add(r)
	}
	add("regions: lag at 500 messages/s each way, p50", 0.5, 100*time.Millisecond)
	add("  p99", 0.99, 300*time.Millisecond)
	ops, again, err := f.crossedAgain(ctx)
	if err != nil {
		return err
	}
	share := 100 * float64(again) / float64(ops)
	f.b.add(row{"  ops that cross twice", "< 2 %", fmt.Sprintf("%.2f %%", share), fmt.Sprintf("%d of %d ops", again, ops), "", judge(share < 2)})
	return nil
}

func (f *federation) remote(ctx context.Context, trip time.Duration) error {
	edge, err := f.startEdge(ctx, f.eu, "shop")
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
	r := besideTrip("regions: level remote beyond core, p50", median(took["remote"])-core, trip+40*time.Millisecond, trip)
	r.reference += "; level core " + millis(core)
	f.b.add(r)
	return nil
}

// regionCutLine measures a link that comes back: with much to send, and with much to compare.
func regionCutLine(ctx context.Context, b *bench) error {
	return errors.Join(
		b.withRegions(ctx, "behind", "eu,us", func(f *federation) error { return f.catchUp(ctx) }),
		b.withRegions(ctx, "idle", "eu,us", func(f *federation) error { return f.reconnect(ctx) }))
}

// catchUp counts from the end of the cut, so the time to connect is included.
func (f *federation) catchUp(ctx context.Context) error {
	const ops = 50000
	if err := f.enrollEdge(ctx, f.eu, "shop"); err != nil {
		return err
	}
	f.connect(false)
	if err := speakAll(f.eu.process, "shop", 0, ops-speakers); err != nil {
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
	rate, near := ops/time.Since(began).Seconds(), ops/filled.Seconds()
	f.b.add(row{"regions: catching up with 50,000 ops after a cut", ">= 5000/s", perSecond(rate),
		"a new edge in the same region " + perSecond(near), ratio(rate, near), judge(rate >= 5000)})
	f.b.add(row{what: "  of that time, until the first op", measured: inSeconds(first)})
	return sameDigest(ctx, "shop", f.eu.process, f.us.process)
}

// reconnect counts from the end of a cut until a write of each region is in the other. A link sends no op before it has
// compared all spaces.
func (f *federation) reconnect(ctx context.Context) error {
	const spaces, each = 10000, 250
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
	if err := errors.Join(speakAll(f.eu.process, "west", 0, 1), speakAll(f.us.process, "east", 0, 1)); err != nil {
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
	f.b.add(besideTrip("regions: reconnect with 10,000 idle spaces", time.Since(began), 5*time.Second, trip))
	f.b.add(row{what: "  bytes for each feed and direction", measured: fmt.Sprintf("%d B", (f.crossedBytes()-bytes)/spaces/2)})
	_, after, err := f.crossedAgain(ctx)
	if err == nil {
		f.b.add(row{what: "  ops sent again", budget: "0", measured: fmt.Sprint(after - before), verdict: judge(after == before)})
	}
	return err
}

// failoverLine kills the region of an edge, and writes there until level core is reached again.
func failoverLine(ctx context.Context, b *bench) error {
	return b.withRegions(ctx, "failover", "eu,us", func(f *federation) error {
		edge, err := f.startEdge(ctx, f.eu, "shop")
		if err != nil {
			return err
		}
		trip, err := f.bareTrip(ctx)
		if err != nil {
			return err
		}
		return withSpeaker(edge, "shop", "core", func(s speaker) error {
			kill(f.eu.process)
			began := time.Now()
			if err := until(ctx, regionLimit, func() (bool, error) {
				err := s.say(messageBody(payloadBytes))
				if errors.Is(err, errLevelMissed) {
					return false, nil
				}
				return true, err
			}); err != nil {
				return fmt.Errorf("level core after a failover: %w", err)
			}
			b.add(besideTrip("regions: failover until level core is answered", time.Since(began), 40*time.Second, trip))
			return sameDigest(ctx, "shop", edge, f.us.process)
		})
	})
}

// moveLine moves a space while an edge writes to it. It fails if a write is refused or does not arrive.
func moveLine(ctx context.Context, b *bench) error {
	const ops = 100000
	return b.withRegions(ctx, "move", "eu", func(f *federation) error {
		if err := speakAll(f.eu.process, "shop", 0, ops-speakers); err != nil {
			return err
		}
		if err := f.enrollEdge(ctx, f.eu, "shop"); err != nil {
			return err
		}
		edge, near, err := f.fillEdge(ctx, "shop", ops)
		if err != nil {
			return err
		}
		var over atomic.Bool
		var written int
		var placed, moved time.Duration
		if err := together(func() (err error) {
			written, err = speak(edge, "shop", steadyPause, func(int) bool { return !over.Load() })
			return err
		}, func() (err error) {
			defer over.Store(true)
			placed, moved, err = f.move(ctx, "shop", edge)
			return err
		}); err != nil {
			return err
		}
		if err := errors.Join(awaitOps(ctx, f.us.process, ops+speakers+written), sameDigest(ctx, "shop", edge, f.us.process)); err != nil {
			return err
		}
		b.add(row{"regions: move 100,000 ops, until the old region has deleted", "<= 60 s", inSeconds(moved),
			"a new edge in the same region " + inSeconds(near), ratio(moved.Seconds(), near.Seconds()), judge(moved <= time.Minute)})
		b.add(row{what: "  until cluster place returns", measured: inSeconds(placed)})
		b.add(row{what: "  writes at an edge meanwhile, 500/s", budget: "none refused or lost", measured: fmt.Sprint("all ", written, " arrived"), verdict: held})
		return nil
	})
}

// move moves the only space of eu to us. It gives the times until the command returns, and until eu is empty and the edge at us.
func (f *federation) move(ctx context.Context, space string, edge *process) (placed, moved time.Duration, err error) {
	began := time.Now()
	if err := f.place(ctx, space, "us"); err != nil {
		return 0, 0, err
	}
	placed = time.Since(began)
	if err := until(ctx, regionLimit, func() (bool, error) {
		old, err := f.eu.status()
		st, unknown := edge.status()
		leaving := slices.ContainsFunc(old.Regions, func(r region.Status) bool { return r.Leaving > 0 })
		return old.ops() == 0 && !leaving && st.Region == "us" && st.Link.State == "attached", errors.Join(err, unknown)
	}); err != nil {
		return 0, 0, fmt.Errorf("the edge follows its space, and the old region deletes it: %w", err)
	}
	return placed, time.Since(began), nil
}

// splitLine measures the processor time of core nodes for the same load of two edges: in one region, split over two, and
// copied to both.
func splitLine(ctx context.Context, b *bench) error {
	var one, split, copied [2]time.Duration
	if err := errors.Join(
		b.withOneRegion(ctx, "one", func(f *federation) (err error) { one, err = f.carry(ctx, f.eu, 2); return err }),
		b.withRegions(ctx, "split", "eu", func(f *federation) (err error) {
			if err = f.place(ctx, "east", "us"); err == nil {
				split, err = f.carry(ctx, f.us, 1)
			}
			return err
		}),
		b.withRegions(ctx, "copied", "eu,us", func(f *federation) (err error) { copied, err = f.carry(ctx, f.us, 2); return err }),
	); err != nil {
		return err
	}
	beside := func(what string, used [2]time.Duration) row {
		return row{what: what, measured: fmt.Sprintf("%.2f s; %.2f s", used[0].Seconds(), used[1].Seconds()),
			reference: fmt.Sprintf("one region %.2f s", one[0].Seconds()), ratio: ratio(max(used[0], used[1]).Seconds(), one[0].Seconds())}
	}
	r := beside("regions: processor time of each, 8,000 messages split over two", split)
	r.budget, r.verdict = "<= 0.60 of one", judge(max(split[0], split[1]) <= one[0]*6/10)
	b.add(r)
	b.add(beside("  with all spaces in both", copied))
	return nil
}

// carry has an edge of eu and one of second write, each to its space. It gives the processor time that the two core
// nodes use until each has so many spaces in full.
func (f *federation) carry(ctx context.Context, second *regionCore, spacesEach int) (used [2]time.Duration, err error) {
	cores, spaces := [2]*regionCore{f.eu, second}, [2]string{"west", "east"}
	var edges [2]*process
	for i := range edges {
		if edges[i], err = f.startEdge(ctx, cores[i], spaces[i]); err != nil {
			return used, err
		}
	}
	err = inParallel(len(edges), func(i int) error {
		before, err := cores[i].processor()
		if err = errors.Join(err, speakAll(edges[i], spaces[i], steadyPause, steadyMessages)); err != nil {
			return err
		}
		missing := awaitOps(ctx, cores[i].process, spacesEach*(speakers+steadyMessages))
		after, err := cores[i].processor()
		used[i] = after - before
		return errors.Join(missing, err)
	})
	return used, err
}
