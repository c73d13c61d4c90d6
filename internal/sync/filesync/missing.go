package filesync

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// This file has the half of [Prefetch] that knows which files the node lacks.

const (
	// recentFor is how long after its last write the attachments of a session are fetched ahead.
	recentFor = 7 * 24 * time.Hour
	// lookBatch is how many sessions one call takes from each source: the notices, the index, and the stale ones.
	lookBatch = 64
)

// FilesToCome says which files the sessions of a node show and the node lacks.
type FilesToCome struct {
	Count      int           // files that the node wants, also those that no other node can give now
	Bytes      int64         // their size, as far as it is known
	Waited     time.Duration // for the oldest of them, in this run
	LeftAtCore int           // further files, which are too old to fetch or have no room
	Checking   bool          // some sessions were not read yet, so the numbers may be too low
	Sessions   []MissingFiles
}

// MissingFiles are the files that are still to come for one session.
type MissingFiles struct {
	Space, Session string
	Files          []string // sorted ids
	Waited         time.Duration
}

// InSync reports whether an edge has all that it knows of and means to keep, so that a cut link would take nothing away.
func InSync(attached, behind bool, waitingOps uint64, files FilesToCome) bool {
	return attached && !behind && waitingOps == 0 && files.Count == 0 && !files.Checking
}

// absentFile is a [fileNeed], and what came of the tries to fetch the file.
type absentFile struct {
	protocol.File
	fileNeed
	noRoom bool             // the file was evicted, or did not fit
	since  protocol.Instant // when the node noticed that it lacks the file
	retry  protocol.Instant // when to try again; zero if no try has failed
}

func (f *absentFile) leftAtCore() bool { return f.old || f.noRoom }

// fileLedger is what a [Prefetch] knows of absent files. Sessions that have all their files take no memory.
type fileLedger struct {
	absent   map[sessionKey]map[string]*absentFile
	stale    sessionQueue                // to be read again
	unread   map[sessionKey]bool         // could not be read, and are tried again after a pause
	noticed  []sessionKey                // had notices at the last look
	clearing []sessionKey                // their notices are being deleted
	obsolete map[sessionKey][]vclock.Dot // entries to delete
	cursor   []byte                      // how far the index was read since the start
	walked   bool                        // to its end
	unsure   bool                        // the last look has not read all notices
}

// sessionQueue is a queue that holds each session at most once.
type sessionQueue struct {
	list []sessionKey
	has  map[sessionKey]bool
}

func (q *sessionQueue) add(sessions ...sessionKey) {
	if q.has == nil {
		q.has = map[sessionKey]bool{}
	}
	for _, s := range sessions {
		if !q.has[s] {
			q.list, q.has[s] = append(q.list, s), true
		}
	}
}

func (q *sessionQueue) take(most int) (taken []sessionKey) {
	most = min(most, len(q.list))
	taken, q.list = q.list[:most], q.list[most:]
	for _, s := range taken {
		delete(q.has, s)
	}
	return taken
}

func (s sessionKey) compare(t sessionKey) int {
	return cmp.Or(cmp.Compare(s.space, t.space), cmp.Compare(s.id, t.id))
}

// Report says what is still to come, the sessions that have waited longest first. It reads the notices first, so it
// covers every op that was committed before the call.
func (p *Prefetch) Report() FilesToCome {
	if p.look(); p.replan {
		p.wakeIn(prefetchSoon)
	}
	report := FilesToCome{Checking: p.unsure || !p.walked || len(p.stale.list) > 0 || len(p.unread) > 0}
	now, carries := p.Host.Now(), onceEach(p.Host.Carries)
	for s, files := range p.absent { // sorted below
		if !carries(s.space) {
			continue
		}
		missing := MissingFiles{Space: s.space, Session: s.id}
		for id, f := range files {
			if f.leftAtCore() {
				report.LeftAtCore++
				continue
			}
			missing.Files, missing.Waited = append(missing.Files, id), max(missing.Waited, time.Duration(now-f.since))
			report.Count, report.Bytes = report.Count+1, report.Bytes+f.size
		}
		if slices.Sort(missing.Files); len(missing.Files) > 0 {
			report.Sessions, report.Waited = append(report.Sessions, missing), max(report.Waited, missing.Waited)
		}
	}
	slices.SortFunc(report.Sessions, func(a, b MissingFiles) int {
		return cmp.Or(cmp.Compare(b.Waited, a.Waited), cmp.Compare(a.Space, b.Space), cmp.Compare(a.Session, b.Session))
	})
	return report
}

// onceEach returns a function that asks only once about each space.
func onceEach(ask func(space string) bool) func(space string) bool {
	answers := map[string]bool{}
	return func(space string) bool {
		if _, asked := answers[space]; !asked {
			answers[space] = ask(space)
		}
		return answers[space]
	}
}

// look reads a bounded number of the sessions whose files may have changed. It reports false if the index is unreadable.
func (p *Prefetch) look() bool {
	if p.absent == nil {
		p.absent, p.unread, p.obsolete = map[sessionKey]map[string]*absentFile{}, map[sessionKey]bool{}, map[sessionKey][]vclock.Dot{}
	}
	walk := !p.walked && len(p.stale.list) < lookBatch && p.Host.Indexed()
	err := p.Host.View(func(r session.Reader) error {
		if walk {
			return errors.Join(p.readNotices(r), p.walkIndex(r))
		}
		return p.readNotices(r)
	})
	if err != nil {
		p.unsure = true
		p.Host.Failed(err)
	}
	// A notice that is being deleted may have been written again just before, so its session is read too.
	due := slices.Concat(p.noticed, p.clearing, p.stale.take(lookBatch))
	slices.SortFunc(due, sessionKey.compare)
	for _, s := range slices.Compact(due) {
		p.lookAt(s)
	}
	return err == nil
}

func (p *Prefetch) readNotices(r session.Reader) error {
	p.noticed, p.unsure = nil, false
	for e, err := range r.Scan([]byte(session.FileNoticePrefix), nil, false) {
		if p.unsure = len(p.noticed) == lookBatch; p.unsure || err != nil {
			return err
		}
		space, id, _ := session.ParseFileKey(e.Key)
		p.noticed = append(p.noticed, sessionKey{space, id})
	}
	return nil
}

// walkIndex marks the next sessions of the index as stale. One walk follows each start.
func (p *Prefetch) walkIndex(r session.Reader) error {
	for e, err := range r.Scan([]byte(session.FileEntryPrefix), p.cursor, false) {
		if err != nil {
			return err
		}
		space, id, _ := session.ParseFileKey(e.Key)
		s := sessionKey{space, id}
		if len(p.stale.list) >= lookBatch && !p.stale.has[s] {
			p.cursor = slices.Clone(e.Key)
			return nil
		}
		p.stale.add(s)
	}
	p.walked = true
	return nil
}

// search finds the files that a session shows in r, and that the disk lacks.
func (p *Prefetch) search(r session.Reader, s sessionKey) (search needSearch, err error) {
	wall := p.Host.Wall()
	idleFor := func(d time.Duration) (idle bool) {
		if p.Fetches && d > 0 && err == nil {
			idle, err = retention.IdleSince(r, s.space, s.id, wall-min(wall, uint64(d.Milliseconds())))
		}
		return idle
	}
	search = needSearch{sessionKey: s, r: r, disk: p.Host, needs: map[string]fileNeed{}, beyondHistory: idleFor(p.History), notRecent: idleFor(recentFor)}
	if err == nil {
		err = search.run()
	}
	return search, err
}

// Lacking lists the large values, and if asked the attachments, that a session shows in r and that are still to come.
// It omits those that an edge leaves at the core.
func Lacking(p *Prefetch, r session.Reader, space, id string, attachments bool) (lacking []protocol.File, _ error) {
	s := sessionKey{space, id}
	search, err := p.search(r, s)
	for _, name := range slices.Sorted(maps.Keys(search.needs)) {
		if search.needs[name].size == 0 && !attachments {
			continue
		}
		known := p.absent[s][name]
		if left := search.needs[name].old || known != nil && known.noRoom || p.Fetches && p.Host.Evicted(s.file(name)); !left && p.Host.Carries(space) {
			lacking = append(lacking, s.file(name))
		}
	}
	return lacking, err
}

// lookAt brings the absent files of a session up to date.
func (p *Prefetch) lookAt(s sessionKey) {
	search, err := storeread.Value(p.Host.View, func(r session.Reader) (needSearch, error) { return p.search(r, s) })
	if delete(p.unread, s); err != nil {
		p.unread[s] = true
		p.Host.Failed(err)
	}
	if delete(p.obsolete, s); len(search.obsolete) > 0 {
		p.obsolete[s] = search.obsolete
	}
	files := make(map[string]*absentFile, len(search.needs))
	for id, need := range search.needs { // in any order: each for itself
		f := p.absent[s][id]
		if f == nil || f.old != need.old {
			f = &absentFile{File: s.file(id), since: p.Host.Now(), noRoom: p.Fetches && p.Host.Evicted(s.file(id))}
			p.replan = p.replan || p.Fetches && !need.old
		}
		need.size = max(need.size, f.size) // a core node may have told the size
		f.fileNeed, files[id] = need, f
	}
	if delete(p.absent, s); len(files) > 0 || search.hidden {
		p.absent[s] = files
	}
}

// clearIndex deletes the notices that were read, and obsolete entries.
func (p *Prefetch) clearIndex() {
	if p.committing || len(p.noticed)+len(p.obsolete) == 0 {
		return
	}
	noticed, obsolete := p.noticed, p.obsolete
	p.committing, p.clearing, p.noticed, p.obsolete = true, noticed, nil, map[sessionKey][]vclock.Dot{}
	p.Host.Update(func(tx session.Tx) error { return deleteFromIndex(tx, noticed, obsolete) }, func(err error) {
		p.committing, p.clearing = false, nil
		if err != nil {
			p.Host.Failed(err)
			return
		}
		for _, s := range noticed {
			delete(p.obsolete, s)
		}
		p.stale.add(noticed...)
		p.wakeIn(prefetchSoon)
	})
}

func deleteFromIndex(tx session.Tx, noticed []sessionKey, obsolete map[sessionKey][]vclock.Dot) error {
	var keys [][]byte
	for _, s := range slices.SortedFunc(maps.Keys(obsolete), sessionKey.compare) {
		notice, err := tx.Get(session.FileNoticeKey(s.space, s.id))
		if err != nil {
			return err
		}
		if notice != nil { // a rebuild may have written the entries again; the next look decides
			continue
		}
		for _, dot := range obsolete[s] {
			keys = append(keys, session.FileEntryKey(s.space, s.id, dot))
		}
	}
	for _, s := range noticed {
		keys = append(keys, session.FileNoticeKey(s.space, s.id))
	}
	for _, key := range keys {
		if err := tx.Delete(key); err != nil {
			return err
		}
	}
	return nil
}
