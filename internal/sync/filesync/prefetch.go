package filesync

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// PrefetchDisk tells a [Prefetch] about the files on the disk.
type PrefetchDisk interface {
	// Holds reports whether the whole file is on the disk.
	Holds(f protocol.File) bool
	// Evicted reports whether the file was removed to make room, also in an earlier run.
	Evicted(f protocol.File) bool
	// Read reads a part of a file.
	Read(f protocol.File, at int64, most int) ([]byte, error)
	// Room returns how many more bytes of files fit without an eviction, which may be negative, and how many are stored.
	Room() (free, used int64)
}

// PrefetchHost does the work of a [Prefetch]. Its methods may call then at once. Times of type uint64 are milliseconds
// since 1970.
type PrefetchHost interface {
	PrefetchDisk
	Now() protocol.Instant
	Wall() uint64
	// Wake has [Prefetch.Wake] called after a pause. The last call counts.
	Wake(after time.Duration)
	View(read func(session.Reader) error) error
	Update(do func(session.Tx) error, then func(error))
	// Indexed reports whether the ops that earlier releases stored are in the index of files.
	Indexed() bool
	// Carries reports whether clients can read a space at this node.
	Carries(space string) bool
	// Behind reports whether ops of a space are still to come from the core; see [uplink.Availability.Behind].
	Behind(space string) bool
	// MakeRoom evicts so many bytes of the files that were last used before a time, or nothing if there are too few.
	// It calls then with the size of all such files.
	MakeRoom(bytes int64, usedBefore uint64, then func(evictable int64))
	// Fetch gives the fetch a host for a core node and runs it. The file counts as last used when it was written.
	Fetch(core string, fetch Download, written uint64, then func(error))
	// Failed is told of an error of the store. The work is tried again later.
	Failed(err error)
}

// Prefetch knows which files the sessions of a node show and the node lacks. At an edge it also fetches them before
// anybody reads them, so that the edge can serve its sessions while it is cut off.
//
// It fetches one file at a time, the newest first, and none of a space whose ops are still arriving. A file that cannot
// be fetched is tried again after the others.
//
// A file may displace only files that were last used before it was written, and an evicted file displaces none. So
// fetching and evicting cannot go on in a loop.
type Prefetch struct {
	Host PrefetchHost
	// Fetches is set at an edge that has a core. Other nodes are sent their files, and want all of them.
	Fetches bool
	// History is how long an idle session keeps its contents at this edge; zero: for ever.
	History time.Duration

	fileLedger
	core       string        // that files are fetched from; empty: none
	queue      []*absentFile // in the order in which they are fetched
	replan     bool          // the queue may lack files that are due
	busy       bool          // a file is being fetched, or room is being made
	committing bool          // records of the index are being deleted
	tight      *evictable    // what the last search for room found, if that was too little

	wakeAt, planAt, tickAt, reviewAt protocol.Instant // wakeAt is zero if no call is due
}

// evictable is the size of the files that were last used before a time.
type evictable struct {
	before uint64
	bytes  int64
}

const (
	prefetchAgain  = time.Millisecond       // between batches of sessions
	prefetchSoon   = 100 * time.Millisecond // after a change, so that one look covers many commits
	prefetchBehind = 500 * time.Millisecond // between looks at whether a space has arrived, or the index is complete
	prefetchEvery  = 10 * time.Second       // between looks when nothing happens
	prefetchTurn   = 30 * time.Second       // for one file, before the others have their turn
	prefetchRetry  = time.Minute            // the longest pause before a file is asked for again
	prefetchReview = 10 * time.Minute       // between looks at whether sessions with missing files have become old
	// spareShare keeps one part in so many free of files that had no room before, or each new file would evict them again.
	spareShare = 8
)

// Reach says which core node the edge is attached to now; empty: none.
func (p *Prefetch) Reach(core string) {
	if core == p.core {
		return
	}
	p.core, p.replan = core, true
	for _, files := range p.absent { // in any order: each for itself
		for _, f := range files {
			f.retry = min(f.retry, p.Host.Now())
		}
	}
	p.wakeIn(prefetchAgain)
}

// Changed is called after a commit has changed a session.
func (p *Prefetch) Changed(space, id string) {
	if s := (sessionKey{space, id}); p.absent[s] != nil {
		p.stale.add(s)
	}
	p.wakeIn(prefetchSoon)
}

// FileMoved is called after a file was stored, evicted or found damaged.
func (p *Prefetch) FileMoved(f protocol.File) {
	p.stale.add(sessionKey{f.Space, f.Session})
	p.wakeIn(prefetchSoon)
}

// wakeIn has Wake called after a pause, unless an earlier call is due.
func (p *Prefetch) wakeIn(pause time.Duration) {
	if at := p.Host.Now().Later(pause); p.wakeAt == 0 || at < p.wakeAt {
		p.wakeAt = at
		p.Host.Wake(pause)
	}
}

// Wake does what is due. The host also calls it once at the start.
func (p *Prefetch) Wake() {
	now := p.Host.Now()
	p.wakeAt = 0
	if now >= p.tickAt {
		p.tickAt = now.Later(prefetchEvery)
		p.stale.add(slices.SortedFunc(maps.Keys(p.unread), sessionKey.compare)...)
	}
	if now >= p.reviewAt {
		p.reviewAt = now.Later(prefetchReview)
		p.review()
	}
	switch readable := p.look(); {
	case len(p.stale.list) > 0, readable && !p.walked && p.Host.Indexed():
		p.wakeIn(prefetchAgain)
	case readable && !p.walked:
		p.wakeIn(prefetchBehind)
	default:
		p.wakeIn(prefetchEvery)
	}
	p.clearIndex()
	p.fetchNext()
}

// review has the sessions with missing files read again.
func (p *Prefetch) review() {
	for _, s := range slices.SortedFunc(maps.Keys(p.absent), sessionKey.compare) {
		for _, f := range p.absent[s] {
			if !f.leftAtCore() {
				p.stale.add(s)
			}
		}
	}
}

// plan puts the files that are due into the queue, and notes when others will be due.
func (p *Prefetch) plan() {
	now, carries, behind := p.Host.Now(), onceEach(p.Host.Carries), onceEach(p.Host.Behind)
	p.queue, p.replan, p.tight, p.planAt = nil, false, nil, now.Later(prefetchEvery)
	free, used := p.Host.Room()
	for _, files := range p.absent { // sorted below
		for _, f := range files {
			switch {
			case f.old || !carries(f.Space) || f.noRoom && f.size >= free-used/spareShare:
			case behind(f.Space):
				p.planAt = min(p.planAt, now.Later(prefetchBehind))
			case f.retry > now:
				p.planAt = min(p.planAt, f.retry)
			default:
				p.queue = append(p.queue, f)
			}
		}
	}
	slices.SortFunc(p.queue, func(a, b *absentFile) int {
		return cmp.Or(cmp.Compare(a.retry, b.retry), cmp.Compare(b.written, a.written),
			cmp.Compare(a.Space, b.Space), cmp.Compare(a.Session, b.Session), cmp.Compare(a.ID, b.ID))
	})
}

// fetchNext begins with the next file that is due and has room.
func (p *Prefetch) fetchNext() {
	if !p.Fetches || p.core == "" || p.busy {
		return
	}
	if p.replan || p.Host.Now() >= p.planAt {
		p.plan()
	}
	for len(p.queue) > 0 && !p.busy {
		f := p.queue[0]
		p.queue = p.queue[1:]
		if p.absent[sessionKey{f.Space, f.Session}][f.ID] == f && !p.Host.Behind(f.Space) {
			p.begin(f, !f.noRoom)
		}
	}
	if !p.busy {
		p.wakeIn(max(time.Duration(p.planAt-p.Host.Now()), prefetchAgain))
	}
}

// begin fetches a file if it fits, or if it may displace enough others.
func (p *Prefetch) begin(f *absentFile, displace bool) {
	free, used := p.Host.Room()
	if f.noRoom {
		free -= used / spareShare
	}
	written := min(f.written, p.Host.Wall())
	switch {
	case f.size <= free || f.size == 0: // the first answer tells the size
		p.busy = true
		fetch := Download{File: f.File, Largest: max(free, 1), Turn: prefetchTurn}
		p.Host.Fetch(p.core, fetch, written, func(err error) { p.fetched(f, err) })
	case !displace || p.tight != nil && written <= p.tight.before && f.size-free > p.tight.bytes:
		f.noRoom = true
	default:
		p.busy = true
		p.Host.MakeRoom(f.size-free, written, func(bytes int64) {
			if p.busy = false; bytes < f.size-free {
				p.tight = &evictable{written, bytes}
			}
			if p.core != "" {
				p.begin(f, false)
			}
			p.fetchNext()
		})
	}
}

// fetched goes on after a try to fetch a file.
func (p *Prefetch) fetched(f *absentFile, err error) {
	p.busy = false
	now := p.Host.Now()
	switch size, tooLarge := errors.AsType[FileTooLarge](err); {
	case err == nil:
		delete(p.absent[sessionKey{f.Space, f.Session}], f.ID)
		p.FileMoved(f.File) // a large value may show attachments
	case tooLarge:
		f.size, p.queue = int64(size), slices.Insert(p.queue, 0, f)
	case errors.Is(err, ErrTurnOver):
		f.retry, p.replan = now, true // behind the files that are due now
	default: // usually the op has travelled ahead of its file, so the first pauses are short
		f.retry = now.Later(min(max(time.Duration(now-f.since)/4, prefetchSoon), prefetchRetry))
		p.planAt = min(p.planAt, f.retry)
	}
	p.fetchNext()
}
