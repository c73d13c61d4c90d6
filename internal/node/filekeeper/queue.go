package filekeeper

import (
	"cmp"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/protocol"
)

// fileWaiting is a file that too few core nodes are known to have.
type fileWaiting struct {
	protocol.File
	size  int64
	since time.Time
	cores []string // that have it
}

// stored notes a file that is to go to core nodes.
func (k *Keeper) stored(f protocol.File, size int64) {
	k.came(f)
	if k.grown.Add(size) > lookAfterBytes {
		k.TidySoon()
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.cfg.Alone || k.enough == allCores && k.peers() <= 0 {
		return // its mark stays: there may be a core one day
	}
	at, known := slices.BinarySearchFunc(k.waiting, f, compareFiles)
	if !known {
		k.waiting = slices.Insert(k.waiting, at, fileWaiting{File: f, size: size, since: k.node.Wall()})
	}
	for come := range k.come {
		come.Ring()
	}
}

func compareFiles(w fileWaiting, f protocol.File) int {
	return cmp.Or(cmp.Compare(w.Space, f.Space), cmp.Compare(w.Session, f.Session), cmp.Compare(w.ID, f.ID))
}

// queued lists the files of a session that are on their way to core nodes.
func (k *Keeper) queued(space, id string) (list []protocol.File) {
	k.mu.Lock()
	defer k.mu.Unlock()
	at, _ := slices.BinarySearchFunc(k.waiting, protocol.File{Space: space, Session: id}, compareFiles)
	for ; at < len(k.waiting) && k.waiting[at].Space == space && k.waiting[at].Session == id; at++ {
		list = append(list, k.waiting[at].File)
	}
	return list
}

// behind gives the next file that a core node is to get.
func (k *Keeper) behind(core string, f protocol.File) (next protocol.File, size int64, ok bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	at, known := slices.BinarySearchFunc(k.waiting, f, compareFiles)
	if known {
		at++
	}
	way := k.wayToCore()
	for _, w := range k.waiting[at:] {
		if k.enough == allCores && slices.Contains(w.cores, core) || !way.takes(w.Space) {
			continue
		}
		return w.File, w.size, true
	}
	return next, 0, false
}

// allCores is the number of core nodes that is enough at a core node, which brings a file to each of the others itself.
const allCores = 0

// held notes that a core node has a file, as others may: so many in all.
func (k *Keeper) held(core string, f protocol.File, cores int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	at, known := slices.BinarySearchFunc(k.waiting, f, compareFiles)
	if !known {
		return
	}
	w := &k.waiting[at]
	if !slices.Contains(w.cores, core) {
		w.cores = append(w.cores, core)
	}
	done := k.enough != allCores && cores >= k.enough || k.enough == allCores && len(w.cores) >= k.peers()
	if !done {
		return
	}
	k.waiting = slices.Delete(k.waiting, at, at+1)
	if err := k.disk.Settle(f); err != nil {
		k.cfg.Log.Warn("file is brought to the core again after a restart", slog.Any("error", err))
	}
}

// peers is how many other core nodes there are; at a core node.
func (k *Keeper) peers() int { return k.cfg.Cores - 1 }

// cores is how many core nodes are known to have a file that this core node has.
func (k *Keeper) cores(f protocol.File) int {
	k.mu.Lock()
	defer k.mu.Unlock()
	if at, waits := slices.BinarySearchFunc(k.waiting, f, compareFiles); waits {
		return 1 + len(k.waiting[at].cores)
	}
	if !k.scanned.Load() && k.disk.Waits(f) { // since an earlier run
		return 1
	}
	return 1 + k.peers()
}

// status says what is not at the core yet.
func (k *Keeper) status(st *service.Status) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for i := range k.waiting {
		w := &k.waiting[i]
		st.Files.Waiting++
		st.Files.Bytes += w.size
		if st.Files.Since == nil || w.since.Before(*st.Files.Since) {
			st.Files.Since = new(w.since.UTC())
		}
	}
}

// forget has a file brought nowhere.
func (k *Keeper) forget(f protocol.File) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if at, waits := slices.BinarySearchFunc(k.waiting, f, compareFiles); waits {
		k.waiting = slices.Delete(k.waiting, at, at+1)
	}
}

// sendAgain has a file brought to core nodes again, because one of them has lost it. It reports false if the file is
// not here.
func (k *Keeper) sendAgain(f protocol.File) (bool, error) {
	k.forget(f) // with what was known of who has it
	size, err := k.disk.Unsettle(f)
	if errors.Is(err, files.ErrUnknown) {
		return false, nil
	}
	k.stored(f, size) // also without the mark, as on a full disk
	return true, err
}
