package filekeeper

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
)

const (
	roomEvery   = time.Second     // between looks at the disk and at the cap
	roomMargin  = 2 << 20         // bytes that are kept free beyond the reserve, at least
	idleFile    = time.Hour       // unused for so long, a file also gives way to imports
	idleRetry   = time.Minute     // between searches for such files
	evictAnswer = 2 * time.Second // for the core's word that it still has a file
)

// roomMaker is the state of evictions.
type roomMaker struct {
	mu       sync.Mutex // one eviction at a time
	idleLook time.Time  // when idle files were last looked for
}

// evicts reports whether the node may remove files that are still needed: it is an edge, and its core has them.
func (k *Keeper) evicts() bool { return k.cfg.Edge && !k.cfg.Alone }

// roomFor returns an error unless so many more bytes of files may be written. An edge makes the room if it can.
func (k *Keeper) roomFor(bytes int64) error {
	k.cfg.Volume.Remeasure() // files are written much faster than ops
	if k.evicts() {
		k.makeRoom(context.Background(), bytes)
	}
	return k.cfg.Volume.Room(bytes)
}

// keepRoom keeps an edge's files below their cap, and its disk above the reserve, until ctx ends.
func (k *Keeper) keepRoom(ctx context.Context) error {
	return lifecycle.Every(ctx, roomEvery, func() {
		if k.evicts() {
			k.makeRoom(ctx, 0)
		}
	})
}

// makeRoom evicts files until so many more bytes fit above the reserve, and the files are within their cap.
func (k *Keeper) makeRoom(ctx context.Context, more int64) {
	k.room.mu.Lock()
	defer k.room.mu.Unlock()
	reserve := int64(k.cfg.Reserve)
	short := func(want int64) int64 {
		free, known := k.cfg.Volume.Free()
		if !known {
			return 0
		}
		return want - int64(free)
	}
	excess := short(reserve + max(reserve/8, roomMargin) + more)
	if limit := int64(k.cfg.Cache); limit > 0 {
		_, total := k.disk.Total()
		excess = max(excess, total-limit)
	}
	var err error
	if excess > 0 {
		err = k.evict(ctx, excess, time.Time{})
	} else if excess = short(k.ampleRoom()); excess > 0 && time.Since(k.room.idleLook) > idleRetry {
		k.room.idleLook = time.Now()
		err = k.evict(ctx, excess, time.Now().Add(-idleFile))
	}
	if err != nil {
		k.cfg.Log.Warn("files not removed for room", slog.Any("error", err))
	}
}

// ampleRoom is the free space below which idle files are evicted, because imports are about to be refused; see disk_low.
func (k *Keeper) ampleRoom() int64 { return int64(2*k.cfg.Reserve + k.cfg.Reserve/4) }

// displace is [filesync.PrefetchHost.MakeRoom].
func (k *Keeper) displace(ctx context.Context, bytes int64, before time.Time) (evictable int64, err error) {
	k.room.mu.Lock()
	defer k.room.mu.Unlock()
	candidates, total, err := k.evictable(before)
	if err != nil || total < bytes {
		return total, err
	}
	return total, k.evictFrom(ctx, candidates, total, bytes)
}

// evict removes files of so many bytes that enough core nodes have, the least recently used first. Unless before is
// zero, it takes only files that were last used before that time.
//
// A core that was restored from a backup may have lost a file that it once confirmed. So the core is asked again about
// each file, as long as it answers.
func (k *Keeper) evict(ctx context.Context, bytes int64, before time.Time) error {
	candidates, total, err := k.evictable(before)
	if err != nil {
		return err
	}
	return k.evictFrom(ctx, candidates, total, bytes)
}

// evictFrom is [Keeper.evict] for the result of [Keeper.evictable].
func (k *Keeper) evictFrom(ctx context.Context, candidates []files.Stored, total, bytes int64) (err error) {
	bytes = max(bytes, total/50) // a search for each small file would cost too much
	count, freed, cores := 0, int64(0), k.reachable()
	for _, f := range candidates {
		if freed >= bytes {
			break
		}
		ask, cancel := context.WithTimeout(ctx, evictAnswer)
		safe, unanswered := k.confirmed(ask, f, cores)
		cancel()
		if unanswered != nil {
			cores = nil
		} else if !safe {
			k.LostAtCore(f.File())
			continue
		}
		gone, failed := k.evictOne(f)
		if err = errors.Join(err, failed); gone {
			count, freed = count+1, freed+f.Size
		}
	}
	if count > 0 {
		k.cfg.Volume.Remeasure()
		k.cfg.Log.Info("files removed for room; the core has them", slog.Int("files", count), slog.Int64("bytes", freed))
	}
	return err
}

// evictable returns the files that may be evicted, the least recently used first, and their size.
func (k *Keeper) evictable(before time.Time) (list []files.Stored, bytes int64, err error) {
	k.mu.Lock()
	waiting := len(k.waiting)
	k.mu.Unlock()
	if all, _ := k.disk.Total(); k.scanned.Load() && all <= int64(waiting) {
		return nil, 0, nil
	}
	var at files.Session
	var unsent func(id string) bool
	for f, err := range k.disk.All("") {
		if err != nil && !errors.Is(err, files.ErrDamaged) { // eachSession logs that
			return nil, 0, err
		}
		if err != nil || f.Waits || !before.IsZero() && !f.Used.Before(before) || k.backups.need(f) {
			continue
		}
		if f.Session != at {
			at, unsent = f.Session, k.namedByUnsent(f.Session)
		}
		if !unsent(f.Entry.ID) {
			list, bytes = append(list, f), bytes+f.Size
		}
	}
	slices.SortStableFunc(list, func(a, b files.Stored) int { return a.Used.Compare(b.Used) })
	return list, bytes, nil
}

// namedByUnsent returns a test for the files that an unsent op of a session may name. The core can take such a file for an
// unused upload, so its earlier confirmation does not count.
func (k *Keeper) namedByUnsent(at files.Session) func(id string) bool {
	named, err := storeread.Value(k.node.View, func(r session.Reader) (map[string]bool, error) {
		return views.FilesUnsent(r, at.Space, at.ID, k.node.CoreHolds)
	})
	if err != nil {
		k.prefetch.Failed(err)
	}
	return func(id string) bool { return err != nil || named[id] }
}

func (k *Keeper) evictOne(stored files.Stored) (bool, error) {
	f := stored.File()
	if k.namedByUnsent(stored.Session)(f.ID) || k.backups.need(stored) { // either may have come since the file was listed
		return false, nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if _, waits := slices.BinarySearchFunc(k.waiting, f, compareFiles); waits || k.pinned[f] > 0 {
		return false, nil
	}
	defer k.prefetch.fileMoved(f)
	return k.disk.Evict(f)
}

// Pin keeps a file from being evicted or freed until unpin is called.
func (k *Keeper) Pin(f protocol.File) (unpin func()) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.pinned[f]++
	return func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		if k.pinned[f]--; k.pinned[f] == 0 {
			delete(k.pinned, f)
		}
	}
}

// used notes that a client has read a file.
func (k *Keeper) used(f protocol.File) {
	if !k.evicts() {
		return
	}
	if err := k.disk.Touch(f, time.Now()); err != nil {
		k.cfg.Log.Debug("use of a file not noted", fileAttrs(f), slog.Any("error", err))
	}
}
