package store

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// Refusals and failures of a [Store].
var (
	// ErrInUse says that another process has the directory.
	ErrInUse = errors.New("store: directory is in use by another process")
	// ErrReserve says that the disk is nearly full: the write was not made.
	ErrReserve = disk.ErrReserve
	// ErrAddresses comes with ErrReserve if the process lacks addresses, whatever is free on the disk.
	ErrAddresses = errors.New("the store is as large as a 32-bit process can map; move the node to a 64-bit system")
	// ErrShort says that the operating system refused a file, memory or the disk: the
	// write was not made.
	ErrShort = disk.ErrShort
	// ErrFailed says that a commit failed. Whether the write is durable is
	// unknown, and the store refuses all further writes; reads go on.
	ErrFailed = disk.ErrFailed
	// ErrClosing says that Badger has not ended yet, so the directory is still locked. No write is lost by that.
	ErrClosing = errors.New("store: still closing; the directory stays locked until that is done")
	// ErrGone says that the directory was removed or replaced under the store.
	ErrGone = errors.New("store: the data directory is gone")
	// ErrTooBig says that one Update wrote more than one commit can hold, unless its class is [Bulk].
	ErrTooBig = errors.New("store: write is too big for one transaction")
	// ErrClosed says that the store is closed or its Run has ended.
	ErrClosed = disk.ErrClosed
	// ErrRunning says that Run was called twice.
	ErrRunning = errors.New("store: already running")
)

// Loss says that the store, when it was opened, had fewer commits than were
// acknowledged.
type Loss struct {
	Committed uint64 // the last commit known to have been acknowledged
	Found     uint64 // the last commit that the store has
	// Unconfirmed is set if it is not known how far commits had come, because
	// the high-water file is missing or damaged.
	Unconfirmed bool
}

func (l *Loss) String() string {
	if l.Unconfirmed {
		return fmt.Sprintf("high-water file is missing or damaged; the store has commits up to %d", l.Found)
	}
	return fmt.Sprintf("commits %d to %d were acknowledged and are gone", l.Found+1, l.Committed)
}
