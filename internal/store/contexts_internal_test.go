package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// noRecords is an empty store.
type noRecords struct{}

func (noRecords) Get([]byte) ([]byte, error) { return nil, nil }

func (noRecords) Scan(_, _ []byte, _ bool) iter.Seq2[session.Entry, error] {
	return func(func(session.Entry, error) bool) {}
}

func scanned(scan iter.Seq2[session.Entry, error]) (all []string) {
	for e, err := range scan {
		all = append(all, fmt.Sprintf("%q=%s %v", e.Key, e.Value, err))
	}
	return all
}

// Kept contexts show what the store has, whatever is written and whatever falls out.
func TestContextsAgainstTheStore(t *testing.T) {
	t.Parallel()
	keys := rapid.StringMatching("s/a\x00[xyz]\x00(r|r|n)(/[ab]){0,2}")
	rapid.Check(t, func(t *rapid.T) {
		c, truth := newContexts(contextBytesMax+1<<10), kv.NewBatch(noRecords{}, 0)
		for step := range 100 {
			key := []byte(keys.Draw(t, "key"))
			if rapid.Bool().Draw(t, "write") {
				n := rapid.SampledFrom([]int{1, 0, -1, contextBytesMax / 3}).Draw(t, "bytes")
				w, err := kv.Write{Key: string(key), Deleted: n < 0}, truth.Delete(key)
				if err == nil && !w.Deleted {
					w.Value = bytes.Repeat([]byte{byte(step)}, n)
					err = truth.Put(key, w.Value)
				}
				if err != nil {
					t.Fatal(err)
				}
				c.committed(slices.Values([]kv.Write{w}))
			}
			want, err := truth.Get(key)
			if got, ok := c.get(key); err != nil || ok && (!bytes.Equal(got, want) || (got == nil) != (want == nil)) {
				t.Fatalf("get(%q) = %q, want %q, %v", key, got, want, err)
			}
			prefix, reverse := []byte(keys.Draw(t, "prefix")), step%7 == 0
			for _, from := range [][]byte{nil, key} {
				got, want := scanned(c.scan(truth, prefix, from, reverse)), scanned(truth.Scan(prefix, from, reverse))
				if !slices.Equal(got, want) || c.bytes > c.limit {
					t.Fatalf("scan(%q, %q) = %.40q with %d bytes kept, want %.40q", prefix, from, got, c.bytes, want)
				}
			}
		}
	})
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
