package filekeeper

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/protocol"
)

// A file is removed if no intact op names it, and an op that may have named it is removed or redacted; see [views.FileUse].
// That follows from the ops, so it also holds for a copy that comes later. Clients no longer get such a file. It stays on the
// disk for a part of [Config.EraseWithin], because a message that names it may be on its way.

// longestStay is how long a removed file stays on the disk, if there is room.
func (k *Keeper) longestStay() time.Duration { return min(k.cfg.EraseWithin/4, filesGrace) }

// stayAfterStart is how long a removed file stays that a start finds. The node does not know how long the file has waited, and
// restarts must not keep it for ever. The rest is for a message that has waited for this node.
func (k *Keeper) stayAfterStart() time.Duration { return k.longestStay() / 15 }

// shortenStay counts some more time as passed for the removed files that the last look at a session has found.
func (k *Keeper) shortenStay(space, id string, by time.Duration) {
	k.tidying.Lock()
	defer k.tidying.Unlock()
	at := files.Session{Space: space, ID: id}
	list := maps.Clone(k.spares.of(at))
	for name, s := range list {
		if !s.removed.IsZero() {
			s.removed = s.removed.Add(-by)
			list[name] = s
		}
	}
	k.spares.set(at, list)
}

// stayOver reports whether a removed file is to leave the disk now. It never takes the room that writes need.
func (k *Keeper) stayOver(s spare) bool {
	return !s.removed.IsZero() && (time.Since(s.removed) >= k.longestStay() || k.spareRoom(0) < 0) && k.uploadsRecorded()
}

// inSession calls read with a session, whose head is nil if the session is absent.
func (k *Keeper) inSession(space, id string, read func(*session.Source) error) error {
	return k.node.View(func(r session.Reader) error {
		m, err := session.HeadAt(r, space, id)
		if err != nil {
			return err
		}
		return read(&session.Source{Reader: r, Space: space, Session: id, Head: m})
	})
}

// removedIn returns those of some files that are removed. unsure says that an edge has left messages at the core, and may
// never have seen which files they name.
func (k *Keeper) removedIn(src *session.Source, names []string) (removed []string, unsure bool, _ error) {
	uses, err := views.FileUses(src, names, k.graceBegan())
	removed = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !isRemoved(uses, name) })
	if len(removed) == 0 || err != nil {
		return nil, false, err
	}
	named, _, err := views.FilesNamed(src.Reader, src.Space, src.Session)
	switch {
	case errors.Is(err, session.ErrSessionExpired), errors.Is(err, session.ErrNoSession): // any file may be named
		return nil, true, nil
	case errors.Is(err, session.ErrHistoryAway):
		return removed, true, nil
	}
	return slices.DeleteFunc(removed, func(name string) bool { return named[name] }), false, err
}

func isRemoved(uses map[string]views.FileUse, name string) bool {
	use, judged := uses[name]
	return judged && use.Removed()
}

// removedFiles is removedIn for the node's store. It reads a whole session only after a change that concerns the files.
func (k *Keeper) removedFiles(space, id string, names ...string) (removed []string, unsure bool, err error) {
	if err := k.recordEarly(space, id); err != nil {
		return nil, false, err
	}
	err = k.inSession(space, id, func(src *session.Source) (err error) {
		removed, unsure, err = k.verdicts.removed(src, names, k.graceBegan(), k.removedIn)
		return err
	})
	return removed, unsure, err
}

// refuseRemoved returns an error for a file that clients may no longer read. An edge first asks the core for what it may lack:
// its old messages, or the upload of a file that it has never had.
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
	if k.learnUpload(ctx, f) || unsure {
		if removed, _, err = k.removedFiles(f.Space, f.Session, f.ID); len(removed) == 0 || err != nil {
			return k.told(err)
		}
	}
	return fmt.Errorf("%q: %w", f.ID, refusal.ErrNoFile)
}

// regainFiles gets the files back that a core node may have deleted and that a live op names again, until ctx ends.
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
			removals := false
			err := k.inSession(s.Space, s.Session, func(src *session.Source) error {
				removals = src.Head != nil && src.Head.MayHaveRemoved()
				return nil
			})
			if err != nil {
				k.prefetch.Failed(err)
			}
			if !removals {
				continue
			}
			for _, name := range due {
				asked[file(name)] = time.Now()
				if err := k.fetchWhole(ctx, file(name)); err != nil && ctx.Err() == nil {
					k.cfg.Log.Debug("file that is named again not fetched", fileAttrs(file(name)), slog.Any("error", err))
					k.askEdges(file(name))
				}
			}
		}
	})
}

func idsOf(entries []files.Entry) []string {
	ids := make([]string, len(entries))
	for i, e := range entries {
		ids[i] = e.ID
	}
	return ids
}
