package store

import (
	"context"
	"errors"
	"slices"
	"syscall"
	"testing"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/session"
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
	if err := <-first; !Passing(err) {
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
