package filekeeper

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/internal/sync/filesync"
	"github.com/causeway-sync/causeway/protocol"
)

// This file has what a core node does with the files of other regions.

// abroadWindow is the [filesync.Download.Window] between regions. Their link is wide but long: at the pace of an edge's link, the
// smallest large value takes eight round trips or more, and misses level remote.
const abroadWindow = 512 << 10

// Asker sends a question to a core node of another region; see [Way.Ask].
type Asker = func(subject string, data []byte, wait time.Duration, then func(answer []byte, err error))

// ExchangeAbroad has came called with each file that is stored from now on. A file that no core node of this region has is
// fetched from the regions that holders returns for its space. The refill takes only files of spaces that this region holds.
func (k *Keeper) ExchangeAbroad(came func(protocol.File), holds func(space string) bool, holders, partners func(space string) []Asker) {
	k.abroad.Store(&abroad{came, holds, holders, partners})
}

type abroad struct {
	came     func(protocol.File)
	holds    func(space string) bool
	holders  func(space string) []Asker
	partners func(space string) []Asker // all other regions that take writes of the space
}

func (k *Keeper) placedElsewhere(f protocol.FileListed) bool {
	a := k.abroad.Load()
	return a != nil && !a.holds(f.Space)
}

// Unspread reports whether a stored file has yet to reach the other core nodes of this region.
func (k *Keeper) Unspread(f protocol.File) bool { return k.peers() > 0 && k.disk.Waits(f) }

func (k *Keeper) came(f protocol.File) {
	k.prefetch.fileMoved(f)
	if a := k.abroad.Load(); a != nil {
		a.came(f)
	}
}

// getAbroad reports whether another region has given a file.
func (k *Keeper) getAbroad(ctx context.Context, f protocol.File) bool {
	a := k.abroad.Load()
	if a == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, FetchWait)
	defer cancel()
	return slices.ContainsFunc(a.holders(f.Space), func(ask Asker) bool { return k.fetchAbroad(ctx, ask, f) == nil })
}

// fetchAbroad fetches a file, and has it brought to the other core nodes of this region.
func (k *Keeper) fetchAbroad(ctx context.Context, ask Asker, f protocol.File) error {
	if !k.enter(f) {
		return k.await(ctx, f)
	}
	defer k.leave(f)
	if err := k.fetchFrom(ctx, Way{Ask: ask}, protocol.AllCores, filesync.Download{File: f, Window: abroadWindow}); err != nil {
		return err
	}
	k.Changed(f.Space, f.Session) // the session may have been erased meanwhile
	if k.peers() == 0 {
		k.came(f)
		return nil
	}
	_, err := k.sendAgain(f)
	return err
}

// Import fetches those files of another region that this node should have and lacks. gone says that the other node has not
// given one of them, because it does not have the file now.
func (k *Keeper) Import(ctx context.Context, ask Asker, listed []protocol.FileListed) (gone bool, err error) {
	missing, err := k.missingOf(listed, true)
	if err != nil {
		return false, err
	}
	for _, f := range listed {
		if k.disk.Wanted(f.File) { // damaged here
			missing = append(missing, f.File)
		}
	}
	var notThere atomic.Bool
	err = eachFile(missing, func(f protocol.File) error {
		err := k.fetchAbroad(ctx, ask, f)
		if errors.Is(err, errNotThere) {
			notThere.Store(true)
			return nil
		}
		return err
	})
	return notThere.Load(), err
}

// Page lists the stored files after a [protocol.FileList.Next].
func (k *Keeper) Page(after string) (protocol.FileList, error) {
	return k.list(protocol.FileListAsk{After: after})
}

// OfSpace lists the stored files of a space.
func (k *Keeper) OfSpace(space string) (list []protocol.File, _ error) {
	err := k.inSpace(space, func(id string, entries []files.Entry) error {
		for _, e := range entries {
			list = append(list, protocol.File{Space: space, Session: id, ID: e.ID})
		}
		return nil
	})
	return list, err
}

// DropSpace removes the files of a space. It stops at a session that has a file which is not among the copied ones.
func (k *Keeper) DropSpace(space string, copied []protocol.File) error {
	known := make(map[protocol.File]bool, len(copied))
	for _, f := range copied {
		known[f] = true
	}
	return k.inSpace(space, func(id string, entries []files.Entry) error {
		for _, e := range entries {
			if f := (protocol.File{Space: space, Session: id, ID: e.ID}); !known[f] {
				return fmt.Errorf("%s has just come", describeFile(f))
			}
		}
		return k.disk.DropAll(space, id)
	})
}

func (k *Keeper) inSpace(space string, do func(id string, entries []files.Entry) error) error {
	for s, err := range k.disk.Sessions() {
		if errors.Is(err, files.ErrDamaged) || err == nil && s.Space != space {
			continue // eachSession logs the damage
		}
		if err != nil {
			return err
		}
		entries, err := k.disk.List(space, s.ID)
		if err == nil {
			err = do(s.ID, entries)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
