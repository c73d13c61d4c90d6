// Package deleted removes the records of spaces that have moved away or whose visit has ended, in small commits between which others write. It
// wraps the store, so that such a space is empty for all readers from the commit that marks it; see
// [uplink.Uplink.DeleteSpace]. A node that has deleted no space since its start pays nothing.
package deleted

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/readcache"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// Store is a store without the records of deleted spaces.
type Store struct {
	*store.Store
	// spaces are those that have had the mark since the start, or were about to get it. None is taken out, because an old
	// snapshot may still have its mark. The map is replaced, not changed.
	spaces atomic.Pointer[map[string]bool]
	work   lifecycle.Bell // holds one: Remove is to look for marks

	mu    sync.Mutex    // guards what follows, and the replacing of spaces
	ended chan struct{} // closed and replaced when a deletion ends
}

// Hide wraps a store. All reads and writes must go through the result. The result is usable also with an error, which
// says that some marks could not be read, or no longer hold.
func Hide(whole *store.Store) (*Store, error) {
	s := &Store{Store: whole, work: lifecycle.NewBell(), ended: make(chan struct{})}
	s.spaces.Store(&map[string]bool{})
	spaces, used, err := s.marked()
	for _, space := range spaces {
		s.Expect(space)
	}
	if len(used) > 0 {
		s.work.Ring() // to remove their marks
		err = errors.Join(err, fmt.Errorf("an earlier release has used the half deleted spaces %q: run causeway verify", used))
	}
	return s, err
}

func (s *Store) marked() (spaces, used []string, err error) {
	err = s.Store.View(func(r session.Reader) (err error) {
		spaces, used, err = purge.DeletedSpaces(r)
		return err
	})
	return spaces, used, err
}

// Expect is called in the transaction that marks a space.
func (s *Store) Expect(space string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	spaces := maps.Clone(*s.spaces.Load())
	spaces[space] = true
	s.spaces.Store(&spaces)
	s.work.Ring()
}

// hide is called after the snapshot of r was taken, so that spaces has all marks in it.
func (s *Store) hide(r session.Reader) session.Reader {
	if spaces := *s.spaces.Load(); len(spaces) > 0 {
		return hiding{r, spaces}
	}
	return r
}

// View is [store.Store.View].
func (s *Store) View(fn func(session.Reader) error) error {
	return s.Store.View(func(r session.Reader) error { return fn(s.hide(r)) })
}

// CachedView is [store.Store.CachedView]. Records are read through r, and the view is for its memos.
func (s *Store) CachedView(fn func(r session.Reader, v *readcache.View) error) error {
	return s.Store.CachedView(func(v *readcache.View) error { return fn(s.hide(v), v) })
}

// write runs fn. It returns a [deletingError] if fn tried to write to a deleted space, also if fn went on after that.
func (s *Store) write(tx session.Tx, fn func(session.Tx) error) error {
	spaces := *s.spaces.Load()
	if len(spaces) == 0 {
		return fn(tx)
	}
	t := &hidingTx{hiding: hiding{tx, spaces}, tx: tx}
	err := fn(t)
	if t.refused != nil {
		return t.refused
	}
	return err
}

// Prepare is [store.Store.Prepare].
func (s *Store) Prepare(fn func(session.Tx) error) error {
	return s.Store.Prepare(func(tx session.Tx) error { return s.write(tx, fn) })
}

// Update is [store.Store.Update]. If fn writes to a deleted space, which was placed here again, Update waits for the
// end of the deletion and runs fn again.
func (s *Store) Update(ctx context.Context, class store.Class, fn func(session.Tx) error) error {
	for {
		err := s.Store.Update(ctx, class, func(tx session.Tx) error { return s.write(tx, fn) })
		refused, is := errors.AsType[deletingError](err)
		if !is {
			return err
		}
		if err := s.Await(ctx, string(refused)); err != nil {
			return err
		}
	}
}

// Await waits until a space has no mark.
func (s *Store) Await(ctx context.Context, space string) error {
	for {
		s.mu.Lock()
		ended := s.ended
		s.mu.Unlock()
		marked, err := storeread.Value(s.Store.View, func(r session.Reader) (bool, error) { return purge.IsDeleted(r, space) })
		if err != nil || !marked {
			return err
		}
		select {
		case <-ended:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// retryAfter is the pause after a deletion has failed.
const retryAfter = 5 * time.Second

// Remove removes the records of deleted spaces until ctx ends. It tells failed of an error, and tries again.
func (s *Store) Remove(ctx context.Context, failed func(error)) error {
	var retry <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-s.work:
		case <-retry:
		}
		if err := s.removeAll(ctx); err != nil && ctx.Err() == nil {
			failed(err)
			retry = time.After(retryAfter)
		}
	}
}

func (s *Store) removeAll(ctx context.Context) error {
	// This commit comes behind the one that called Expect, so the snapshot after it has the mark.
	if err := s.Store.Update(ctx, store.Sync, unmarkUsed); err != nil {
		return err
	}
	spaces, _, err := s.marked()
	for _, space := range spaces {
		err = errors.Join(err, s.remove(ctx, space))
	}
	return err
}

// unmarkUsed removes the marks that no longer hold; see [purge.DeletedSpaces].
func unmarkUsed(tx session.Tx) error {
	_, used, err := purge.DeletedSpaces(tx)
	for _, space := range used {
		err = errors.Join(err, tx.Delete(purge.DeletionKey(space)))
	}
	return err
}

func (s *Store) remove(ctx context.Context, space string) error {
	for d := (purge.Deletion{Space: space}); !d.Done(); {
		var keys [][]byte
		err := s.Store.View(func(r session.Reader) (err error) {
			keys, d, err = d.Next(r)
			return err
		})
		if err != nil {
			return err
		}
		if err := s.Store.Update(ctx, store.Sync, func(tx session.Tx) error { return d.Remove(tx, keys) }); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.ended)
	s.ended = make(chan struct{})
	return nil
}

// StillOnDisk lists the deleted spaces whose bytes may still be on the disk, because records or a compaction are left.
func (s *Store) StillOnDisk() (spaces []string, err error) {
	err = s.Store.View(func(r session.Reader) error {
		marked, _, err := purge.DeletedSpaces(r)
		if err != nil {
			return err
		}
		spaces, err = purge.SpacesWithRemains(r)
		spaces = append(spaces, marked...)
		return err
	})
	return spaces, err
}
