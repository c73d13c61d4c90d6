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

// RecentSpaces is of how many spaces a node keeps the front of the list by activity, some 200 KB each.
const RecentSpaces = 32

// recentStore is the node's store. For spaces with many active sessions that somebody lists, it keeps a
// [listing.Recent] and shows it every write. A node without such a space pays nothing.
type recentStore struct {
	*deleted.Store
	wanted  chan string // spaces for RunFills
	watches atomic.Bool // recents is not empty

	mu      sync.Mutex     // guards what follows, and each Front
	recents []*recentFront // the one that was listed last stands last
}

// recentFront is what is kept of one space.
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

// take removes what is kept of a space and gives it, or nil. The caller has mu.
func (s *recentStore) take(space string) *recentFront {
	for i, r := range s.recents {
		if r.space == space {
			s.recents = append(s.recents[:i], s.recents[i+1:]...)
			return r
		}
	}
	return nil
}

// FrontOf gives what is kept of a space, nil if it is not filled. It is called before the snapshot of a list is taken.
func (s *recentStore) FrontOf(space string) *recentFront {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.take(space)
	if r == nil {
		return nil
	}
	if s.recents = append(s.recents, r); !r.filled {
		return nil
	}
	return r
}

// CopyOf is called after the snapshot is taken, so that the copy knows all writes in it. r may be nil.
func (s *recentStore) CopyOf(r *recentFront) listing.Recent {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r == nil || !r.filled {
		return listing.Recent{}
	}
	return r.Recent
}

// Want has the front of a list read, unless one is being read: a later list asks again.
func (s *recentStore) Want(space string) {
	select {
	case s.wanted <- space:
	default:
	}
}

// RunFills reads what lists want, until ctx ends. They do not do it themselves, as it waits for a commit.
func (s *recentStore) RunFills(ctx context.Context) error {
	for {
		select {
		case space := <-s.wanted:
			s.Fill(ctx, space)
		case <-ctx.Done():
			return nil
		}
	}
}

// Fill starts to watch a space anew. After an error lists go on without it, and ask again.
func (s *recentStore) Fill(ctx context.Context, space string) {
	r := &recentFront{space: space}
	s.mu.Lock()
	old := s.take(space)
	if len(s.recents) == RecentSpaces {
		old = s.take(s.recents[0].space)
	}
	if old != nil {
		old.filled = false // it sees no more writes
	}
	s.recents = append(s.recents, r)
	s.mu.Unlock()
	s.watches.Store(true)
	if s.Update(ctx, store.Sync, func(session.Tx) error { return nil }) != nil { // behind all that r has not seen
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
