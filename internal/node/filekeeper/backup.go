package filekeeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/protocol"
)

// A backup copies the files after the store, but must have those of the store's snapshot. So while it runs, the files that
// were there at its beginning are neither freed nor evicted. An erased or removed file does not wait. The node hands
// the open file to the backup, and then deletes the file. A file that was removed before the beginning is left out.

const (
	checkWait = 10 * time.Second // for a node that is still finding out which files it lacks
	maxHanded = 256              // open files of one backup; further ones are left out
)

// backups are those that are running.
type backups struct {
	mu      sync.Mutex // also guards the fields of each
	running map[inventory.Backup]*runningBackup
}

type runningBackup struct {
	began   time.Time                        // before the snapshot
	listed  time.Time                        // when missing was complete; zero until then
	changed map[files.Session]bool           // until then
	missing map[protocol.File]bool           // files that the snapshot shows, and the disk lacked
	again   map[protocol.File]bool           // files whose times no longer say that they were there
	handed  map[protocol.File]*files.Content // deleted files; nil for one that could not be kept open
}

func (b *runningBackup) needs(f files.Stored) bool {
	later := f.Since.After(b.listed) && !f.Since.After(time.Now()) // the clock may have been put back
	return b.listed.IsZero() || !later || b.missing[f.File()] || b.again[f.File()]
}

// need reports whether any backup may need a file.
func (bs *backups) need(f files.Stored) bool {
	bs.mu.Lock()
	defer bs.mu.Unlock()
	for _, b := range bs.running {
		if b.needs(f) {
			return true
		}
	}
	return false
}

func (bs *backups) changed(space string, sessions []string) {
	bs.mu.Lock()
	defer bs.mu.Unlock()
	for _, b := range bs.running {
		for i := 0; i < len(sessions) && b.listed.IsZero(); i++ {
			b.changed[files.Session{Space: space, ID: sessions[i]}] = true
		}
	}
}

func (bs *backups) storedAgain(f protocol.File) {
	bs.mu.Lock()
	defer bs.mu.Unlock()
	for _, b := range bs.running {
		b.again[f] = true
	}
}

// handOver gives files that are about to be deleted to the backups that may need them.
func (k *Keeper) handOver(at files.Session, entries ...files.Entry) {
	k.backups.mu.Lock()
	running := slices.Collect(maps.Values(k.backups.running))
	k.backups.mu.Unlock()
	for _, b := range running {
		for _, e := range entries {
			f := files.Stored{Session: at, Entry: e}
			content, err := k.disk.Open(f.File())
			if errors.Is(err, files.ErrUnknown) {
				continue
			}
			k.backups.mu.Lock()
			if b.handed != nil && b.handed[f.File()] == nil && b.needs(f) {
				if b.handed[f.File()] = nil; err == nil && len(b.handed) <= maxHanded {
					b.handed[f.File()], content = content, nil
				}
			}
			k.backups.mu.Unlock()
			closeRead(content)
		}
	}
}

func closeRead(content *files.Content) {
	if content != nil {
		_ = content.Close() // it was only read
	}
}

// BeginBackup keeps the files for a backup until end is called. Call it before the backup takes its snapshot.
func (k *Keeper) BeginBackup(to inventory.Backup) (end func()) {
	bs := &k.backups
	b := &runningBackup{began: time.Now(), changed: map[files.Session]bool{},
		again: map[protocol.File]bool{}, handed: map[protocol.File]*files.Content{}}
	bs.mu.Lock()
	defer bs.mu.Unlock()
	if bs.running == nil {
		bs.running = map[inventory.Backup]*runningBackup{}
	}
	bs.running[to] = b
	return func() {
		bs.mu.Lock()
		defer bs.mu.Unlock()
		for _, content := range b.handed {
			closeRead(content)
		}
		b.handed = nil
		delete(bs.running, to)
	}
}

// ListBackup finds the files that the snapshot of a backup shows, and the disk lacks.
func (k *Keeper) ListBackup(ctx context.Context, to inventory.Backup, r session.Reader) error {
	sessions, err := k.sessionsToList(ctx, to, r)
	missing := map[protocol.File]bool{}
	for at := range sessions {
		lacking, unread := k.lacking(r, at.Space, at.ID, true)
		if err = cmp.Or(err, unread, ctx.Err()); err != nil {
			break
		}
		for _, f := range lacking {
			missing[f] = true
		}
	}
	k.backups.mu.Lock()
	defer k.backups.mu.Unlock()
	b := k.backups.running[to]
	b.listed, b.missing = time.Now(), missing
	return err
}

// sessionsToList returns all sessions with files for a full backup. An increment must not read that much. For it, a session that
// lacks a file in the snapshot still does so now, or has changed since.
func (k *Keeper) sessionsToList(ctx context.Context, to inventory.Backup, r session.Reader) (map[files.Session]bool, error) {
	sessions := map[files.Session]bool{}
	if since, _ := to.Files(); since.IsZero() && k.prefetch.Indexed() {
		for e, err := range r.Scan([]byte(session.FileEntryPrefix), nil, false) {
			if err != nil {
				return nil, err
			}
			space, id, _ := session.ParseFileKey(e.Key)
			sessions[files.Session{Space: space, ID: id}] = true
		}
		return sessions, nil
	}
	ctx, cancel := context.WithTimeout(ctx, checkWait)
	defer cancel()
	report := k.ToCome()
	for report.Checking && lifecycle.Sleep(ctx, newsEvery) == nil {
		report = k.ToCome()
	}
	if report.Checking {
		to.LeftOut("perhaps files that have not reached this node, which is still looking through its sessions")
	}
	for _, s := range report.Sessions {
		sessions[files.Session{Space: s.Space, ID: s.Session}] = true
	}
	k.backups.mu.Lock()
	defer k.backups.mu.Unlock()
	maps.Copy(sessions, k.backups.running[to].changed)
	return sessions, nil
}

// Save implements [inventory.Holding], after [Keeper.ListBackup]. A damaged file is fetched again, or else left out and named.
// A missing file is named too.
func (k *Keeper) Save(ctx context.Context, to inventory.Backup) error {
	k.backups.mu.Lock()
	s := saving{k: k, to: to, b: k.backups.running[to], unsaved: map[protocol.File]bool{}}
	k.backups.mu.Unlock()
	since, named := to.Files()
	missing := slices.Collect(maps.Keys(s.b.missing))
	late := slices.Concat(k.stillDamaged(), missing, slices.DeleteFunc(slices.Clone(named), func(f protocol.File) bool { return !k.disk.Holds(f) }))
	for _, f := range late {
		s.unsaved[f] = true
	}
	for f, err := range k.disk.StoredSince(since) {
		if errors.Is(err, files.ErrDamaged) {
			to.LeftOut(err.Error())
			continue
		}
		if err == nil {
			err = s.save(ctx, f.File())
		}
		if err != nil {
			return err
		}
	}
	k.awaitArrivals(ctx, missing)
	for _, f := range k.stillDamaged() { // a reader may have set a file aside before the walk came to it
		if _, met := s.unsaved[f]; !met {
			late, s.unsaved[f] = append(late, f), true
		}
	}
	for _, f := range late {
		if s.unsaved[f] {
			if err := s.save(ctx, f); err != nil {
				return err
			}
		}
	}
	err := s.saveHanded()
	for _, f := range missing {
		if s.unsaved[f] {
			to.LeftOut(describeFile(f) + ", which has not reached this node")
		}
	}
	return err
}

// awaitArrivals gives files some time that are just behind their ops, as some always are at a busy node.
func (k *Keeper) awaitArrivals(ctx context.Context, missing []protocol.File) {
	ctx, cancel := context.WithTimeout(ctx, demandYoung)
	defer cancel()
	for missing = slices.Clone(missing); len(missing) > 0 && !k.cutOff() && lifecycle.Sleep(ctx, newsEvery) == nil; {
		missing = slices.DeleteFunc(missing, k.disk.Holds)
	}
}

// saving is one call of [Keeper.Save].
type saving struct {
	k       *Keeper
	to      inventory.Backup
	b       *runningBackup
	unsaved map[protocol.File]bool // files that the walk through the directories may not meet; false for one that is left out
}

// save reads a file twice, since a part that is in the backup cannot be taken back.
func (s *saving) save(ctx context.Context, f protocol.File) error {
	k := s.k
	if at := k.spares.of(files.Session{Space: f.Space, ID: f.Session})[f.ID].removed; !at.IsZero() && at.Before(s.b.began) {
		if removed, unsure, err := k.removedFiles(f.Space, f.Session, f.ID); len(removed) > 0 && !unsure || err != nil {
			return err
		}
	}
	err := k.disk.Check(f)
	if errors.Is(err, files.ErrDamaged) && k.mendNow(ctx, f) {
		err = k.disk.Check(f)
	}
	var content *files.Content
	if err == nil {
		content, err = k.disk.Open(f)
	}
	switch {
	case err == nil:
		err = s.write(f, content)
	case slices.Contains(k.stillDamaged(), f):
		s.leaveOut(f, "is damaged")
		err = nil
	case errors.Is(err, files.ErrUnknown): // it was handed over, or has not come
		err = nil
	}
	if err != nil {
		return fmt.Errorf("%s: %w", describeFile(f), err)
	}
	return s.saveHanded()
}

// saveHanded saves and closes the files that were deleted so far.
func (s *saving) saveHanded() (err error) {
	s.k.backups.mu.Lock()
	handed := maps.Clone(s.b.handed)
	clear(s.b.handed)
	s.k.backups.mu.Unlock()
	for f, content := range handed {
		if content == nil {
			s.leaveOut(f, "was removed during the backup")
		} else {
			err = errors.Join(err, s.write(f, content))
		}
	}
	return err
}

func (s *saving) write(f protocol.File, content *files.Content) error {
	delete(s.unsaved, f)
	return errors.Join(s.to.File(f, content), content.Close())
}

func (s *saving) leaveOut(f protocol.File, why string) {
	s.unsaved[f] = false
	s.to.LeftOut(describeFile(f) + ", which " + why)
}
