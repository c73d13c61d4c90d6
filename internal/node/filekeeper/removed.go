package filekeeper

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
)

// A file goes with the last message or value that names it, when that is removed or redacted. Clients no longer get the file, and
// it leaves the disk when the op is emptied. The store decides this, see [views.FileUses], so a copy that comes later goes too.

// removedIn returns those of some files that only removed ops name. unsure says that an edge has left messages at the core,
// and may never have seen which files they name.
func (k *Keeper) removedIn(r session.Reader, space, id string, names ...string) (removed map[string]views.FileUse, unsure bool, err error) {
	removed, err = views.FileUses(r, space, id, names, k.graceBegan())
	maps.DeleteFunc(removed, func(_ string, use views.FileUse) bool { return !use.Removed() })
	if len(removed) == 0 || err != nil {
		return nil, false, err
	}
	named, _, err := views.FilesNamed(r, space, id)
	switch {
	case errors.Is(err, session.ErrSessionExpired), errors.Is(err, session.ErrNoSession): // any file may be named
		return nil, false, nil
	case errors.Is(err, session.ErrHistoryAway):
		maps.DeleteFunc(removed, func(_ string, use views.FileUse) bool { return use.Intact })
		return removed, true, nil
	}
	maps.DeleteFunc(removed, func(name string, _ views.FileUse) bool { return named[name] })
	return removed, false, err
}

// removedFiles is removedIn for the node's store.
func (k *Keeper) removedFiles(space, id string, names ...string) (removed map[string]views.FileUse, unsure bool, err error) {
	err = k.node.View(func(r session.Reader) (err error) {
		removed, unsure, err = k.removedIn(r, space, id, names...)
		return err
	})
	return removed, unsure, err
}

// refuseRemoved returns an error for a file that clients may no longer read. An edge fetches its old messages if it must.
func (k *Keeper) refuseRemoved(ctx context.Context, f protocol.File) error {
	removed, unsure, err := k.removedFiles(f.Space, f.Session, f.ID)
	if len(removed) == 0 || err != nil {
		return k.told(err)
	}
	if unsure {
		if named, err := k.filesShown(ctx, f.Space, f.Session); named[f.ID] || err != nil {
			return err
		}
	}
	return fmt.Errorf("%q: %w", f.ID, refusal.ErrNoFile)
}

// recallRemoved has a session looked at if an earlier run may have stopped between emptying an op and deleting its file.
func (k *Keeper) recallRemoved(space, id string, entries []files.Entry) {
	due, err := storeread.Value(k.node.View, func(r session.Reader) (bool, error) {
		m, err := session.HeadAt(r, space, id)
		if m == nil {
			return false, err
		}
		for _, e := range entries {
			rec, err := session.FileRecordAt(r, space, id, e.ID)
			if err != nil || !rec.UploadedSince(k.graceBegan()).Includes(rec.Emptied) || len(rec.LeftOut) > 0 && (m.HasEdits || m.HasRemovals()) {
				return true, err
			}
		}
		return false, nil
	})
	if due || err != nil { // the look reports the error
		k.Changed(space, id)
		k.TidySoon()
	}
}

// regainFiles gets the files back that a core node has removed and that a live op names again, until ctx ends.
// The op's writer does not send such a file by itself, because the core has confirmed the file before.
func (k *Keeper) regainFiles(ctx context.Context) error {
	asked := map[protocol.File]time.Time{}
	return lifecycle.Every(ctx, filesLook/2, func() {
		maps.DeleteFunc(asked, func(_ protocol.File, at time.Time) bool { return time.Since(at) >= askEdgesEvery })
		if k.cfg.Edge || k.cfg.Alone {
			return
		}
		for _, s := range k.ToCome().Sessions {
			file := func(name string) protocol.File { return protocol.File{Space: s.Space, Session: s.Session, ID: name} }
			due := slices.DeleteFunc(s.Files, func(name string) bool { return !asked[file(name)].IsZero() })
			uses, err := k.usesOf(s.Space, s.Session, due...)
			if err != nil {
				k.prefetch.Failed(err)
			}
			for _, name := range due {
				asked[file(name)] = time.Now()
				if !uses[name].WasRemoved() {
					continue
				}
				if err := k.fetchWhole(ctx, file(name)); err != nil && ctx.Err() == nil {
					k.cfg.Log.Debug("file that is named again not fetched", fileAttrs(file(name)), slog.Any("error", err))
					k.askEdges(file(name))
				}
			}
		}
	})
}

func (k *Keeper) usesOf(space, id string, names ...string) (map[string]views.FileUse, error) {
	return storeread.Value(k.node.View, func(r session.Reader) (map[string]views.FileUse, error) {
		return views.FileUses(r, space, id, names, k.graceBegan())
	})
}

func idsOf(entries []files.Entry) []string {
	ids := make([]string, len(entries))
	for i, e := range entries {
		ids[i] = e.ID
	}
	return ids
}
