package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

const (
	enlargeSpaces  = 2 * protocol.MaxSpacesPerNode // more than one answer to an attach lists
	enlargeLimit   = 3 * time.Minute
	enlargeSilence = 15 * time.Second       // a node tells of a gap only when it lasts
	enlargeEvery   = 250 * time.Millisecond // between questions: the status of many spaces is costly
)

// enlargeLine has a core of one node become one of three, with many spaces and with a tenth of them.
// Both mostly wait for their streams, so they run side by side.
func enlargeLine(ctx context.Context, b *bench) error {
	var few, many []sample
	if err := together(
		func() (err error) { few, err = b.enlarge(ctx, enlargeSpaces/10); return err },
		func() (err error) { many, err = b.enlarge(ctx, enlargeSpaces); return err },
	); err != nil {
		return err
	}
	b.compare(fmt.Sprintf("one core node becomes three, %d spaces", enlargeSpaces), many, fmt.Sprint("with ", enlargeSpaces/10), few)
	return nil
}

// enlarge times a core from the start of its three nodes. It fails unless each gets every op that the first one held.
func (b *bench) enlarge(ctx context.Context, spaces int) ([]sample, error) {
	dir := filepath.Join(b.dir, fmt.Sprint("enlarge-", spaces))
	var want nodeStatus
	err := b.withCores(ctx, dir, 1, func(cores []*process) (err error) {
		if err := openSpaces(cores[0].host(), 0, spaces); err != nil {
			return err
		}
		if want, err = cores[0].status(); err == nil && want.ops() < uint64(spaces) {
			err = fmt.Errorf("the first node shows %d ops in %d spaces", want.ops(), spaces)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	began := time.Now()
	cores, err := b.startCores(dir, 3)
	if err != nil {
		return nil, err
	}
	defer stopAll(cores)
	return watchFill(ctx, cores, want, began)
}

// watchFill waits until each core node is ready and has the ops of all spaces of want. It fails if a node that lacks some
// seems healthy for longer than enlargeSilence.
func watchFill(ctx context.Context, cores []*process, want nodeStatus, began time.Time) ([]sample, error) {
	var ready, filled time.Duration
	lacking := make([]int, len(cores))
	warned := slices.Repeat([]time.Time{began}, len(cores)) // when each last showed that it is not well
	err := until(ctx, enlargeLimit, func() (bool, error) {
		time.Sleep(enlargeEvery)
		allReady := true
		for i, core := range cores {
			st, err := core.status()
			if err != nil {
				return false, err
			}
			lacking[i], allReady = st.lacks(want), allReady && st.Core.Ready
			if !st.Core.Ready || len(st.Degraded) > 0 {
				warned[i] = time.Now()
			}
			if lacking[i] > 0 && time.Since(warned[i]) > enlargeSilence {
				return false, fmt.Errorf("core-%d has seemed healthy for %v", i+1, enlargeSilence)
			}
		}
		if ready == 0 && allReady {
			ready = time.Since(began)
		}
		if filled == 0 && slices.Max(lacking) == 0 {
			filled = time.Since(began)
		}
		return ready > 0 && filled > 0, nil
	})
	if err != nil {
		return nil, fmt.Errorf("the core nodes lack ops in %v of %d spaces (all were ready: %t): %w", lacking, len(want.Spaces), ready > 0, err)
	}
	return []sample{{"all let edges attach", ready.Seconds(), "s"}, {"all hold every space", filled.Seconds(), "s"}}, nil
}

// lacks counts the spaces in which st has fewer ops than want.
func (st nodeStatus) lacks(want nodeStatus) (spaces int) {
	held := make(map[string]uint64, len(st.Spaces))
	for _, s := range st.Spaces {
		held[s.Space] = s.Ops
	}
	for _, s := range want.Spaces {
		if held[s.Space] < s.Ops {
			spaces++
		}
	}
	return spaces
}
