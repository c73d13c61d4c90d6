package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/tool/fleet/light"
	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
)

// stage is one run. One goroutine goes through the steps, while shops, writers and meters work in the background.
type stage struct {
	options
	dir   string
	began time.Time

	reserved       ports.Set
	cores          []*node
	office         *node
	reals          []*realShop
	lights         []*light.Edge
	counts         light.Counts
	wires          wires
	own            processMeter // of this process, which runs the light shops
	fresh          freshMessages
	visits         []visit
	trial          string // the version that a share of the shops tries
	leaver, stayer string // tokens; the first is revoked
	// writing is held for reading during each write. So its writer pauses all shops.
	writing      sync.RWMutex
	written      bool   // the shops write no more; guarded by writing
	endFollowing func() // ends the follower of fresh messages

	// background runs do until the stage ends. An error of do ends the stage.
	background func(do func(context.Context) error)

	results  []*result // the last is that of the present step
	failures []error   // checks that have failed
}

// run goes through all steps, and ends all that it has started.
func (s *stage) run(ctx context.Context) (err error) {
	ctx, end := context.WithCancelCause(ctx)
	var tasks sync.WaitGroup
	s.background = func(do func(context.Context) error) {
		tasks.Go(func() {
			if err := do(ctx); err != nil {
				end(err)
			}
		})
	}
	defer func() {
		end(nil)
		for _, n := range s.nodes() {
			err = errors.Join(err, n.kill())
		}
		tasks.Wait()
		err = errors.Join(err, s.reserved.Release())
	}()
	if err := s.layOut(); err != nil {
		return err
	}
	s.background(s.watchProcesses)
	s.background(s.wires.watch)
	for _, step := range s.steps() {
		if err := s.measure(ctx, step); err != nil {
			if ctx.Err() != nil {
				err = context.Cause(ctx)
			}
			return fmt.Errorf("%s: %w", step.name, err)
		}
	}
	return nil
}

// nodes returns all processes of the binary.
func (s *stage) nodes() []*node {
	all := s.holders()
	for _, shop := range s.reals {
		all = append(all, shop.node)
	}
	return all
}

// remote returns the real shop that has a space of its own.
func (s *stage) remote() *realShop { return s.reals[realShops-1] }

// holders returns the nodes that must hold every write.
func (s *stage) holders() []*node {
	if s.office == nil {
		return nil
	}
	return append(slices.Clone(s.cores), s.office)
}

// say prints progress.
func (s *stage) say(format string, args ...any) {
	fmt.Printf("%s %5.0fs  %s\n", time.Now().Format(time.TimeOnly), time.Since(s.began).Seconds(), fmt.Sprintf(format, args...))
}

func (s *stage) present() *result { return s.results[len(s.results)-1] }

// note adds a finding of the present step to the report.
func (s *stage) note(format string, args ...any) {
	s.say(format, args...)
	s.present().notes = append(s.present().notes, fmt.Sprintf(format, args...))
}

// check is note for a finding that fails the stage unless it is ok.
func (s *stage) check(ok bool, format string, args ...any) {
	if ok {
		s.note("ok: "+format, args...)
		return
	}
	s.note("FAILED: "+format, args...)
	s.failures = append(s.failures, fmt.Errorf("%s: %s", s.present().name, fmt.Sprintf(format, args...)))
}

const (
	shortestPause = 100 * time.Millisecond // between two looks at a condition
	progressEvery = 15 * time.Second
)

// await waits until look returns nil. Its error says what is still missing. Looks that take long are made rarely, so
// that they do not slow down what they measure.
func (s *stage) await(ctx context.Context, what string, look func(context.Context) error) error {
	began := time.Now()
	told := began
	for {
		looked := time.Now()
		missing := look(ctx)
		if missing == nil {
			return nil
		}
		if time.Since(began) > s.patience {
			return fmt.Errorf("waited %v until %s: %w", s.patience, what, missing)
		}
		if time.Since(told) > progressEvery && ctx.Err() == nil {
			told = time.Now()
			s.say("waiting until %s: %v", what, missing)
		}
		if lifecycle.Sleep(ctx, min(max(shortestPause, 3*time.Since(looked)), 5*time.Second)) != nil {
			return context.Cause(ctx)
		}
	}
}

// inParallel calls do for each number below n, with at most so many calls at once. It stops at the first error.
func inParallel(ctx context.Context, n, atOnce int, do func(ctx context.Context, i int) error) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var calls sync.WaitGroup
	turns := make(chan struct{}, atOnce)
	for i := 0; i < n && ctx.Err() == nil; i++ {
		turns <- struct{}{}
		calls.Go(func() {
			defer func() { <-turns }()
			if err := do(ctx, i); err != nil {
				fail(err)
			}
		})
	}
	calls.Wait()
	return context.Cause(ctx)
}
