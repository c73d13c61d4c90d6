package node

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/node/deleted"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/store"
)

// This file keeps the front of a crowded space's list of sessions in memory, so that listing the most recently
// active sessions does not read them all. It wraps the store, to see every write.

// maxRecentFronts bounds the number of spaces whose fronts a node keeps. A front takes some 200 KB.
const maxRecentFronts = 32

// recentStore is the node's store. For spaces with many active sessions that somebody lists, it keeps a
// [listing.Recent] and shows it every write. A node without such a space pays nothing.
type recentStore struct {
	*deleted.Store
	wanted  chan string // spaces for runFills
	watches atomic.Bool // recents is not empty

	mu      sync.Mutex     // guards what follows, and each front
	recents []*recentFront // the front that was used last stands last
}

// recentFront is the front of one space's list: its most recently active sessions.
type recentFront struct {
	listing.Recent
	space  string
	filled bool
}

// watchRecent wraps a store. All writes must go through the result.
func watchRecent(s *deleted.Store) *recentStore {
	return &recentStore{Store: s, wanted: make(chan string)}
}

// Update is [store.Store.Update].
func (s *recentStore) Update(ctx context.Context, class store.Class, fn func(session.Tx) error) error {
	return s.Store.Update(ctx, class, func(tx session.Tx) error {
		if s.watches.Load() {
			tx = &watchedTx{tx, s}
		}
		return fn(tx)
	})
}

type watchedTx struct {
	session.Tx
	store *recentStore
}

// Put implements [session.Tx].
func (t *watchedTx) Put(key, value []byte) error {
	if space := listing.SpaceOfHead(key); space != nil {
		t.store.mu.Lock()
		for _, r := range t.store.recents {
			if r.space == string(space) {
				r.Note(key, value)
			}
		}
		t.store.mu.Unlock()
	}
	return t.Tx.Put(key, value)
}

// AvailableBuffer lends the buffer of the transaction, if that has one.
func (t *watchedTx) AvailableBuffer() []byte {
	if lender, ok := t.Tx.(interface{ AvailableBuffer() []byte }); ok {
		return lender.AvailableBuffer()
	}
	return nil
}

// removeFront removes the front of a space and returns it, or nil. The caller holds mu.
func (s *recentStore) removeFront(space string) *recentFront {
	for i, r := range s.recents {
		if r.space == space {
			s.recents = append(s.recents[:i], s.recents[i+1:]...)
			return r
		}
	}
	return nil
}

// frontOf returns the front of a space, or nil if none is filled. A list calls it before it takes its snapshot.
func (s *recentStore) frontOf(space string) *recentFront {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.removeFront(space)
	if r == nil {
		return nil
	}
	s.recents = append(s.recents, r)
	if !r.filled {
		return nil
	}
	return r
}

// copyFront copies a front, which may be nil. A list calls it after it has taken its snapshot, so that the copy knows all
// writes in the snapshot.
func (s *recentStore) copyFront(r *recentFront) listing.Recent {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r == nil || !r.filled {
		return listing.Recent{}
	}
	return r.Recent
}

// requestFill asks runFills for the front of a space. While another front is being filled, the request is dropped, and a
// later list asks again.
func (s *recentStore) requestFill(space string) {
	select {
	case s.wanted <- space:
	default:
	}
}

// runFills fills the requested fronts, until ctx ends. Lists do not fill a front themselves, because that waits for a commit.
func (s *recentStore) runFills(ctx context.Context) error {
	for {
		select {
		case space := <-s.wanted:
			s.fillFront(ctx, space)
		case <-ctx.Done():
			return nil
		}
	}
}

// fillFront starts a new front for a space, and reads it from the store. After an error, lists go on without the front, and ask again.
func (s *recentStore) fillFront(ctx context.Context, space string) {
	r := &recentFront{space: space}
	s.mu.Lock()
	old := s.removeFront(space)
	if len(s.recents) == maxRecentFronts {
		old = s.removeFront(s.recents[0].space)
	}
	if old != nil {
		old.filled = false // it sees no more writes
	}
	s.recents = append(s.recents, r)
	s.mu.Unlock()
	s.watches.Store(true)
	if s.Update(ctx, store.Sync, func(session.Tx) error { return nil }) != nil { // waits for the writes that r has not seen
		return
	}
	_ = s.View(func(snapshot session.Reader) error { // lists meet the same damage, and have it repaired
		read, err := listing.ReadRecent(snapshot, space)
		if err == nil {
			s.mu.Lock()
			defer s.mu.Unlock()
			r.Add(read)
			r.filled = true
		}
		return err
	})
}
