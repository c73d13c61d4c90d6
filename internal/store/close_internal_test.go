package store

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

// A Close that gives up says so, and the directory is unlocked as soon as the store has ended.
func TestALateCloseFailsAndUnlocksLater(t *testing.T) {
	t.Parallel()
	o := DefaultOptions(t.TempDir())
	hasty := o
	hasty.closeMax = time.Millisecond
	s, err := Open(hasty)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	results, entered, proceed := make(chan error, 2), make(chan struct{}), make(chan struct{})
	go func() { results <- s.Run(ctx) }()
	go func() {
		results <- s.Update(t.Context(), Intake, func(session.Tx) error {
			close(entered)
			<-proceed
			return nil
		})
	}()
	<-entered
	stop()
	for range 2 {
		if err := s.Close(); !errors.Is(err, ErrClosing) {
			t.Errorf("Close during a commit = %v, want ErrClosing", err)
		}
	}
	if _, err := Open(o); !errors.Is(err, ErrInUse) {
		t.Errorf("Open while the store closes = %v, want ErrInUse", err)
	}
	close(proceed)
	<-s.released
	again, err := Open(o)
	if err != nil {
		t.Fatalf("Open after the store has ended: %v", err)
	}
	if err := errors.Join(<-results, <-results, s.Close(), again.Close()); err != nil {
		t.Error(err)
	}
}

func TestHowLongCloseWaits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var slow, stuck Store
		stuck.stuck.Store(new(errors.New("no room")))
		for s, want := range map[*Store]time.Duration{&slow: time.Minute, &stuck: 4 * time.Second} {
			began := time.Now()
			if ended := s.awaitEnd(nil); ended || time.Since(began) != want {
				t.Errorf("awaitEnd = %t after %v, want false after %v", ended, time.Since(began), want)
			}
		}
	})
}
