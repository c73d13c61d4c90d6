package store

import (
	"context"
	"errors"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// TestRunsAgainWithoutWhatWasNotWritten: a write runs while the one before it is committed, and
// sees it. If that commit fails, it runs again, and does not.
func TestRunsAgainWithoutWhatWasNotWritten(t *testing.T) {
	t.Parallel()
	s, err := Open(Options{Dir: t.TempDir(), MaxGroupOps: 1, MaxGroupBytes: 1 << 20}) // or both writes may share a group
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	refusal := make(chan error)
	s.ready = func() error { return <-refusal } // the first commit waits here
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()

	first, second := make(chan error, 1), make(chan error, 1)
	ran, key := make(chan struct{}), []byte("a")
	go func() {
		first <- s.Update(ctx, Intake, func(tx session.Tx) error {
			defer close(ran)
			return tx.Put(key, []byte("1"))
		})
	}()
	<-ran
	var seen []string
	again := make(chan struct{}, 2)
	go func() {
		second <- s.Update(ctx, Intake, func(tx session.Tx) error {
			value, err := tx.Get(key)
			seen = append(seen, string(value))
			again <- struct{}{}
			return errors.Join(err, tx.Put([]byte("b"), []byte("2")))
		})
	}()
	<-again
	refusal <- disk.Short(syscall.ENOSPC)
	close(refusal) // later commits have room
	if err := <-first; !disk.Passing(err) {
		t.Errorf("the first write = %v, want a refusal for room", err)
	}
	if err := <-second; err != nil || !slices.Equal(seen, []string{"1", ""}) {
		t.Errorf("the second write = %v, and saw %q, want 1 and then nothing", err, seen)
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// TestGathering: the committer is woken when the writers that it expects have come, and does not wait beyond its
// patience for writers that stay away.
func TestGathering(t *testing.T) {
	t.Parallel()
	const expected = 64
	for _, writers := range []int{1, 3, expected - 1, expected} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			s := &Store{
				opt: Options{MaxGroupOps: 512}, queue: make(chan *request, expected), gathered: make(chan struct{}, 1),
				pace: pace{took: waitMax, expected: expected, until: began.Add(waitMax)},
			}
			go func() {
				for range writers {
					time.Sleep(time.Microsecond)
					s.queue <- &request{}
					s.wake()
				}
			}()
			g, moments := &group{}, map[time.Duration]bool{}
			for r := s.next(g); r != nil; r = s.next(g) {
				g.ran, moments[time.Since(began)] = append(g.ran, r), true
			}
			want := waitMax
			if writers == expected {
				want = expected * time.Microsecond
			}
			if took := time.Since(began); len(g.ran) != writers || took != want || len(moments) > 8 {
				t.Errorf("%d of %d writes ran at %d moments in %v, want all at 8 or fewer in %v", len(g.ran), writers, len(moments), took, want)
			}
		})
	}
}
