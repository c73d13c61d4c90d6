package filekeeper

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// RecordEarlierUploads lets the uploads that were waiting under an earlier release wait for the rest of their day. The node
// calls it once after an upgrade. A session that cannot be read is logged, and stops nothing.
func (k *Keeper) RecordEarlierUploads(ctx context.Context) error {
	return k.eachSession(ctx, func(space, id string) error {
		if err := k.recordEarlierUploads(space, id); err != nil {
			k.cfg.Log.Warn("files of a session not looked through", slog.String("space", space), slog.String("session", id), slog.Any("error", err))
		}
		return nil
	})
}

func (k *Keeper) recordEarlierUploads(space, id string) error {
	entries, err := k.disk.List(space, id)
	if err != nil {
		return err
	}
	storedAt := map[string]time.Time{}
	for _, e := range entries {
		if time.Since(e.Since) < filesGrace && !k.strayValue(protocol.File{Space: space, Session: id, ID: e.ID}) {
			storedAt[e.ID] = e.Since
		}
	}
	var waiting []string
	var version vclock.Vector
	err = k.inSession(space, id, func(src *session.Source) error {
		removed, _, err := k.removedIn(src, session.SortedKeys(storedAt))
		if len(removed) == 0 || err != nil {
			return err
		}
		uses, err := views.FileUses(src, removed, k.graceBegan())
		for _, name := range removed {
			if uses[name].Named.IsEmpty() {
				waiting = append(waiting, name)
			}
		}
		version = src.Head.Vector
		return err
	})
	if len(waiting) == 0 || err != nil {
		return err
	}
	defer k.Changed(space, id)
	return k.changeRecords(space, id, waiting, func(name string, rec *session.FileRecord) {
		if rec.Uploaded.Includes(rec.OldEmptied) {
			rec.Uploaded = rec.Uploaded.Merge(version)
			rec.UploadedAt = cmp.Or(rec.UploadedAt, uint64(storedAt[name].UnixMilli()))
		}
	})
}

// uploadsRecorded reports whether [Keeper.RecordEarlierUploads] has ended. Until then a file that seems removed may be an upload.
func (k *Keeper) uploadsRecorded() bool {
	done, err := storeread.Value(k.node.View, migrate.UploadsRecorded)
	if err != nil {
		k.prefetch.Failed(err)
	}
	return done
}
