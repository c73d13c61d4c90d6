package filekeeper

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	filesLook  = 10 * time.Second // between looks at sessions that have changed
	filesGrace = 24 * time.Hour   // for a file that no message names, and for an upload that stopped
	filesFirst = time.Hour        // after the start until all sessions with files are read, which a start should not do

	valueHeadBytes = 512 // are enough for [large.IsFile]
)

// keepFiles removes files that are not needed, until ctx ends. It looks at all sessions each day, and at those that
// have changed in between.
func (k *Keeper) keepFiles(ctx context.Context) error {
	all := time.Now().Add(filesFirst)
	tick := lifecycle.Ticks(ctx, min(filesLook, k.longestStay()/2))
	for {
		var err error
		switch {
		case !k.scanned.Load():
			err = errors.Join(k.disk.Count(), k.eachSession(ctx, k.recall))
			k.scanned.Store(err == nil)
			k.prefetch.news.Ring()
		case time.Now().After(all):
			all = time.Now().Add(filesGrace)
			err = k.eachSession(ctx, func(space, id string) error { k.Tidy(space, id); return nil })
		}
		if err != nil && ctx.Err() == nil {
			k.cfg.Log.Warn("files not looked through", slog.Any("error", err))
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick:
		case <-k.soon:
		}
		k.mu.Lock()
		touched := k.touched
		k.touched = make(map[[2]string]bool)
		clear(k.sought)
		k.grown.Store(0)
		k.mu.Unlock()
		for at := range touched {
			k.Tidy(at[0], at[1])
		}
		k.FreeSpares(ctx)
	}
}

// eachSession calls visit for each session that has files. A damaged label is logged, and stops nothing.
func (k *Keeper) eachSession(ctx context.Context, visit func(space, id string) error) error {
	for s, err := range k.disk.Sessions() {
		if errors.Is(err, files.ErrDamaged) {
			k.cfg.Log.Error("files of a session are passed over", slog.Any("error", err))
			continue
		}
		if err == nil {
			err = visit(s.Space, s.ID)
		}
		if err = errors.Join(err, ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

// recall takes up what an earlier run left to do for a session: files to remove, to send or to fetch again.
func (k *Keeper) recall(space, id string) error {
	if k.erased(space, id) {
		k.Tidy(space, id)
		return nil
	}
	entries, err := k.disk.List(space, id)
	for _, e := range entries {
		if e.Waits {
			k.stored(protocol.File{Space: space, Session: id, ID: e.ID}, e.Size)
			k.Changed(space, id) // a replaced value need not be sent
		}
	}
	damaged, other := k.disk.ListDamaged(space, id)
	removed := false
	unread := k.inSession(space, id, func(src *session.Source) error {
		uses, err := views.FileUses(src, idsOf(slices.Concat(entries, damaged)), k.graceBegan())
		removed = slices.ContainsFunc(slices.Collect(maps.Values(uses)), views.FileUse.Removed)
		return err
	})
	if removed {
		k.Tidy(space, id)
		k.shortenStay(space, id, k.longestStay()-k.stayAfterStart())
	}
	if unread != nil { // the look reports the error
		k.Changed(space, id)
	}
	for _, e := range damaged {
		k.noteDamaged(protocol.File{Space: space, Session: id, ID: e.ID})
	}
	return errors.Join(err, other)
}

// Changed notes sessions whose files may have to come or go.
func (k *Keeper) Changed(space string, sessions ...string) {
	k.prefetch.sessionsChanged(space, sessions)
	k.backups.changed(space, sessions)
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, id := range sessions {
		k.touched[[2]string{space, id}] = true
	}
}

// Tidy removes the files of a session that were erased or have stayed long enough, and notes those that have become spare.
func (k *Keeper) Tidy(space, id string) { k.tidy(space, id, nil) }

// tidy is Tidy, and also removes the listed files if they are still spare.
func (k *Keeper) tidy(space, id string, free []spare) {
	// Stale also without a finished file: abandoned uploads count against the session's limit.
	if err := errors.Join(k.recordEarly(space, id), k.dropUnneeded(space, id, free), k.disk.Stale(space, id, filesGrace)); err != nil {
		k.cfg.Log.Warn("files of a session not looked through", slog.String("space", space), slog.String("session", id), slog.Any("error", err))
	}
}

func (k *Keeper) dropUnneeded(space, id string, free []spare) error {
	at := files.Session{Space: space, ID: id}
	if !k.disk.Has(space, id) {
		k.spares.set(at, nil)
		return nil
	}
	k.tidying.Lock()
	defer k.tidying.Unlock()
	entries, err := k.disk.List(space, id)
	damaged, other := k.disk.ListDamaged(space, id)
	parts, third := k.disk.ListParts(space, id)
	if err := errors.Join(err, other, third); err != nil {
		return err
	}
	k.mu.Lock()
	inUse := maps.Clone(k.pinned) // before the session is read: a write pins its files until its op is committed
	k.mu.Unlock()
	need, err := k.needOf(space, id, idsOf(slices.Concat(entries, damaged, parts))...)
	if err != nil {
		return err
	}
	if need.gone {
		return k.dropAllBut(space, id, need.named)
	}
	if len(damaged) > 0 {
		defer k.mending.Ring()
	}
	parts = slices.DeleteFunc(parts, func(e files.Entry) bool { return !need.referred[e.ID] && !need.removed(e.ID) })
	before, now, last := k.spares.of(at), time.Now(), need.lastWhole(entries)
	after := map[string]spare{}
	for _, e := range slices.Concat(entries, damaged, parts) {
		f, age := protocol.File{Space: space, Session: id, ID: e.ID}, now.Sub(e.Since)
		s, was := before[e.ID]
		known := was && s.Since.Equal(e.Since) && (s.removed.IsZero() || need.removed(e.ID))
		if !known {
			stray := !need.referred[e.ID] && !need.named[e.ID] && k.strayValue(f) // its op may be on its way, so the bound spares it
			s = spare{noticed: now, version: need.version, value: need.referred[e.ID] || stray, last: stray}
		}
		if known || s.value {
			age = math.MaxInt64
		}
		s.Entry, s.last = e, last[e.ID] || s.last && !need.referred[e.ID]
		// An edge that cannot read all messages deletes only a copy that it could fetch again.
		removed := need.removed(e.ID) && (need.known || need.away && !e.Waits)
		if removed && s.removed.IsZero() {
			s.removed = now
		}
		// No message can take up the file of a removed value, so that file need not stay.
		due := removed && (need.referred[e.ID] || known && k.stayOver(s))
		switch {
		case due && inUse[f] == 0:
			err = errors.Join(err, k.drop(at, e))
		case known && !need.known && !need.named[e.ID] || removed && (!s.value || !need.known || inUse[f] > 0):
			after[e.ID] = s
			if removed && k.cfg.Edge { // removed content need not travel
				k.forget(f)
			}
		case need.keeps(e.ID, age) || inUse[f] > 0:
			if was && e.Waits { // it counts again, or a write waits for it
				k.stored(f, e.Size)
			}
			if inUse[f] > 0 && !need.named[e.ID] || need.removed(e.ID) {
				k.Changed(space, id)
			}
		case known && slices.ContainsFunc(free, func(o spare) bool { return o.ID == e.ID }):
			err = errors.Join(err, k.drop(at, e))
		default:
			if after[e.ID] = s; k.cfg.Edge { // the link has better things to carry
				k.forget(f)
			}
		}
	}
	k.spares.set(at, after)
	return err
}

// strayValue reports whether a file holds large values, and no client has uploaded it. Such a file waits for no message, also
// if its ops are freed. A file that cannot be read counts as an attachment.
func (k *Keeper) strayValue(f protocol.File) bool {
	if rec, err := k.recordOf(f); err != nil || rec.UploadedAt != 0 {
		return false
	}
	head, _, err := k.disk.ReadPart(f, 0, valueHeadBytes)
	return err == nil && large.IsFile(head)
}

// drop deletes a listed file, unless it was stored again since.
func (k *Keeper) drop(at files.Session, e files.Entry) error {
	f := files.Stored{Session: at, Entry: e}.File()
	k.handOver(at, e)
	err := k.disk.DropListed(f, e.Since)
	if !k.disk.Holds(f) {
		k.forget(f)
		k.prefetch.fileMoved(f) // an op that names the file may have come meanwhile
	}
	return err
}

// fileNeed says which files a session needs.
type fileNeed struct {
	gone  bool            // the session was erased or forgotten
	known bool            // named is all that the session names
	away  bool            // an edge has left messages at the core, so named is empty
	named map[string]bool // by id
	// referred are files of large values whose ops are here. If such a file is not named, its values were replaced.
	referred map[string]bool
	uses     map[string]views.FileUse
	values   views.FileVersions
	version  vclock.Vector // of the session
}

// keeps reports whether a file that was stored so long ago is needed. A young one may still be named by a message.
func (n fileNeed) keeps(id string, age time.Duration) bool {
	return n.named[id] || n.uses[id].Expired || !n.gone && (!n.known || age <= filesGrace && !n.referred[id] && !n.removed(id))
}

// removed reports whether a file has gone with the ops that named it. A replaced value is not removed, but spare.
func (n fileNeed) removed(id string) bool {
	unindexed := n.referred[id] && n.uses[id].Named.IsEmpty() // its op is here, and may be intact
	return isRemoved(n.uses, id) && !n.uses[id].Expired && !n.named[id] && !unindexed
}

// lastWhole returns the newest version that is here of each value whose current version is not.
func (n fileNeed) lastWhole(here []files.Entry) map[string]bool {
	held, last := map[string]bool{}, map[string]bool{}
	for _, e := range here {
		held[e.ID] = true
	}
	for _, ids := range n.values {
		lacks := slices.IndexFunc(ids, func(id string) bool { return n.named[id] && !held[id] })
		if i := slices.IndexFunc(ids, func(id string) bool { return held[id] && !n.named[id] }); lacks >= 0 && i >= 0 {
			last[ids[i]] = true
		}
	}
	return last
}

// needOf reads which files a session needs. It finds out about removals only for the files in names.
func (k *Keeper) needOf(space, id string, names ...string) (need fileNeed, err error) {
	err = k.inSession(space, id, func(src *session.Source) (err error) {
		r := src.Reader
		if need.uses, err = views.FileUses(src, names, k.graceBegan()); err != nil {
			return err
		}
		need.named, need.gone, err = views.FilesNamed(r, space, id)
		if need.away = errors.Is(err, session.ErrHistoryAway); need.away { // any file may be named there; that is not worth a fetch
			return nil
		}
		if err == nil && !need.gone {
			need.values, err = views.ValueFiles(r, space, id)
			need.referred = need.values.All()
		}
		if err == nil {
			need.version, err = session.Vector(r, space, id)
		}
		own := func(o vclock.Origin) bool { return o.Node() == k.cfg.Node }
		waits, bad := replica.Waiting(r, space, id, own) // what waits may name further ones
		need.known = !waits
		return errors.Join(err, bad)
	})
	if errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrSessionExpired) {
		return fileNeed{}, nil // it may come; and one that expired is erased when it is forgotten
	}
	// A core node that is being filled may have the session, and lack the message that names a file.
	need.known = need.known && !k.node.Filling()
	return need, err
}

// TidySoon has the files of the sessions that have changed looked through now.
func (k *Keeper) TidySoon() { k.soon.Ring() }
