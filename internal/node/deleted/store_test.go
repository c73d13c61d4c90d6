package deleted

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/readcache"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/protocol/replica"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// open runs a store, but not [Store.Remove].
func open(t *testing.T, dir string) (s *Store, stop func()) {
	t.Helper()
	whole, err := store.Open(store.DefaultOptions(dir))
	must(t, err)
	s, err = Hide(whole)
	must(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		must(t, errors.Join(<-done, s.Close()))
	})
	t.Cleanup(stop)
	return s, stop
}

// recordsOf gives keys of every shape that a space has.
func recordsOf(space string, ops int) []string {
	const moment = "\x00\x00\x01\x00shop\x00" // with what looks like a name
	keys := []string{"p/" + space, "z/frame/" + space + "\x00o", "v/" + moment + space + "\x00s", "x/" + moment + space + "\x00s",
		"R/" + moment + space + "\x00s"}
	for _, letter := range "BDGHVWabcdefghijlmqrstuwy" {
		keys = append(keys, string(letter)+"/"+space+"\x00s")
	}
	for i := range ops {
		keys = append(keys, fmt.Sprintf("o/%s\x00%05d", space, i))
	}
	return keys
}

func put(ctx context.Context, s *Store, keys ...string) error {
	return s.Update(ctx, store.Bulk, func(tx session.Tx) (err error) {
		for _, key := range keys {
			err = errors.Join(err, tx.Put([]byte(key), []byte("v")))
		}
		return err
	})
}

func mark(t *testing.T, s *Store, space string) {
	t.Helper()
	must(t, s.Update(t.Context(), store.Bulk, func(tx session.Tx) error {
		s.Expect(space)
		return tx.Put(purge.DeletionKey(space), nil)
	}))
}

// shows checks that a reader has exactly these records of spaces.
func shows(want []string) func(session.Reader) error {
	return func(r session.Reader) error {
		var got []string
		for letter := 'A'; letter <= 'z'; letter++ {
			for e, err := range r.Scan([]byte(string(letter)+"/"), nil, false) {
				if err != nil {
					return err
				}
				if len(purge.SpaceOfKey(e.Key)) > 0 {
					got = append(got, string(e.Key))
				}
			}
		}
		if !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			return fmt.Errorf("%d records, want %d: %.300q", len(got), len(want), fmt.Sprint(got))
		}
		for _, key := range recordsOf("shop", 1) {
			if value, err := r.Get([]byte(key)); err != nil || (value != nil) != slices.Contains(want, key) {
				return fmt.Errorf("%q is %q, %v", key, value, err)
			}
		}
		return nil
	}
}

func TestDeletedSpaceIsEmptyAtOnceAndGoesInBatches(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s, stop := open(t, dir)
	others := slices.Concat(recordsOf("sho", 1), recordsOf("shop2", 1))
	must(t, put(t.Context(), s, slices.Concat(others, recordsOf("shop", 3*purge.DeleteBatch))...))
	mark(t, s, "shop")
	must(t, s.View(shows(others)))
	must(t, s.CachedView(func(r session.Reader, _ *readcache.View) error { return shows(others)(r) }))

	// The node stops after one batch.
	must(t, s.Store.Update(t.Context(), store.Sync, func(tx session.Tx) error {
		keys, d, err := purge.Deletion{Space: "shop"}.Next(tx)
		return errors.Join(err, d.Remove(tx, keys))
	}))
	stop()
	s, _ = open(t, dir)
	must(t, s.Update(t.Context(), store.Sync, func(tx session.Tx) error { return shows(others)(tx) }))
	must(t, s.View(func(r session.Reader) error {
		if remains, err := purge.HasRemains(r, "shop", "s"); !remains {
			return errors.Join(err, errors.New("an erasure counts as finished while the space has records"))
		}
		return nil
	}))

	before := s.Commit()
	must(t, s.removeAll(t.Context()))
	if commits := s.Commit() - before; commits < 3 {
		t.Errorf("two batches and a rest took %d commits", commits)
	}
	must(t, s.Store.View(shows(others)))
}

func TestWriteToADeletedSpaceWaitsAndIsKept(t *testing.T) {
	t.Parallel()
	s, _ := open(t, t.TempDir())
	must(t, put(t.Context(), s, recordsOf("shop", 2*purge.DeleteBatch)...))
	mark(t, s, "shop")

	again, tried, written := recordsOf("shop", 1), make(chan struct{}, 2), make(chan error, 1)
	go func() {
		written <- s.Update(t.Context(), store.Sync, func(tx session.Tx) error {
			for _, key := range again {
				_ = tx.Put([]byte(key), []byte("new")) // a writer that overlooks the error must wait too
			}
			tried <- struct{}{}
			return nil
		})
	}()
	<-tried
	must(t, put(t.Context(), s, "s/other\x00s"))
	select {
	case err := <-written:
		t.Fatalf("the write did not wait for the deletion: %v", err)
	default:
	}

	ctx, cancel := context.WithCancel(t.Context())
	removed := make(chan error, 1)
	go func() { removed <- s.Remove(ctx, func(err error) { t.Error(err) }) }()
	err := <-written
	cancel()
	must(t, errors.Join(err, <-removed))
	must(t, s.View(shows(append(again, "s/other\x00s"))))
}

// An earlier release does not know the mark, and may take ops of the space after it was placed here again.
func TestSpaceThatAnEarlierReleaseHasUsedStays(t *testing.T) {
	t.Parallel()
	s, _ := open(t, t.TempDir())
	must(t, s.Store.Update(t.Context(), store.Bulk, func(tx session.Tx) error {
		rep, err := replica.Open(tx, "core-1~a")
		if err != nil {
			return err
		}
		write := func(space, id string) error {
			_, err := rep.Write(tx, replica.Now{Wall: 1_900_000_000_000}, session.Command{Space: space, Session: id, Do: session.OpenSession{}})
			return err
		}
		return errors.Join(write("gone", "s"), write("back", "s"), purge.MarkDeleted(tx, "gone"), purge.MarkDeleted(tx, "back"), write("back", "new"))
	}))
	s, err := Hide(s.Store)
	if err == nil {
		t.Error("the start does not report the space")
	}
	must(t, s.removeAll(t.Context()))
	must(t, s.Store.View(func(r session.Reader) error {
		spaces, err := replica.Spaces(r)
		marked, unread := purge.IsDeleted(r, "back")
		if !slices.Equal(spaces, []string{"back"}) || marked {
			t.Errorf("the spaces %q are left, want only back and without its mark (%v)", spaces, marked)
		}
		return errors.Join(err, unread)
	}))
}
