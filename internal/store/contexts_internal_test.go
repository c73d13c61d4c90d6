package store

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

func scanned(scan iter.Seq2[session.Entry, error]) (all []string) {
	for e, err := range scan {
		all = append(all, fmt.Sprintf("%q=%s %v", e.Key, e.Value, err))
	}
	return all
}

// Writers scan contexts while the commits of others are under way, and no write is lost.
func TestContextsDuringCommits(t *testing.T) {
	t.Parallel()
	s, err := Open(Options{Dir: t.TempDir(), MaxGroupOps: 1, MaxGroupBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	prefix, written := []byte("s/a\x00x\x00r"), 0
	write := func(tx session.Tx) error { // every third write deletes, so that the context is read again
		if got := scanned(tx.Scan(prefix, nil, false)); len(got) != written%3 {
			return fmt.Errorf("after %d writes the context has %q", written, got)
		}
		key := func(n int) []byte { return fmt.Appendf(nil, "%s/%d", prefix, n) }
		if written++; written%3 == 0 {
			return errors.Join(tx.Delete(key(written-1)), tx.Delete(key(written-2)))
		}
		return tx.Put(key(written), []byte("v"))
	}
	var writers sync.WaitGroup
	for range 60 {
		writers.Go(func() {
			if err := s.Update(ctx, Intake, write); err != nil {
				t.Error(err)
			}
		})
	}
	writers.Wait()
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
