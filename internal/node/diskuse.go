package node

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/store/inventory"
)

const (
	measureEvery  = 10 * time.Second // the shortest pause between two walks of the data directory
	measureShare  = 100              // a pause is at least so many times as long as the walk before it
	measureAnyway = 10 * time.Minute // without a commit: streams and the audit log change on their own
)

// measureDisk keeps the status supplied with what each kind of data takes on the disk, so that a status call does not
// walk the disk. It runs until ctx ends.
func (n *Node) measureDisk(ctx context.Context) error {
	var last time.Time
	var commit uint64 // at the last walk
	for pause := time.Duration(0); lifecycle.Pause(ctx, pause) == nil; {
		if n.store.Commit() == commit && time.Since(last) < measureAnyway {
			continue
		}
		last = time.Now()
		commit = n.store.Commit()
		bytes, err := inventory.Measure(cmp.Or(n.cfg.Data, n.cfg.Store.Dir))
		if err != nil {
			n.cfg.Log.Warn("size of the data directory not known", slog.Any("error", err))
		}
		n.diskUse.Store(&bytes)
		pause = max(measureEvery, min(measureShare*time.Since(last), measureAnyway))
	}
	return ctx.Err()
}

// diskBytes returns what the last walk has found. The caller owns the map.
func (n *Node) diskBytes() map[string]uint64 {
	bytes := map[string]uint64{}
	if measured := n.diskUse.Load(); measured != nil {
		maps.Copy(bytes, *measured)
	}
	return bytes
}
