package filekeeper

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/internal/sync/filesync"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
)

// prefetcher runs a [filesync.Prefetch], and implements [filesync.PrefetchHost].
type prefetcher struct {
	k     *Keeper
	timer *time.Timer
	tasks sync.WaitGroup

	mu   sync.Mutex // held by callers of the loop
	loop filesync.Prefetch
	ctx  context.Context // of run, for the work that the loop asks for

	// Writers leave their news here, so that they never wait while the loop reads sessions.
	news    lifecycle.Bell // has a value when there is news
	newsMu  sync.Mutex     // guards what follows
	changed map[[2]string]bool
	moved   []protocol.File
}

// newsEvery is the shortest pause between two wake-ups for news, which each write brings.
const newsEvery = 50 * time.Millisecond

func newPrefetcher(k *Keeper) *prefetcher {
	p := &prefetcher{k: k, timer: time.NewTimer(0), news: lifecycle.NewBell(), changed: map[[2]string]bool{}}
	p.loop = filesync.Prefetch{Host: p, Fetches: k.evicts(), History: k.cfg.History}
	return p
}

// ToCome says which files the node lacks. It covers every op that was committed before the call.
func (k *Keeper) ToCome() (report filesync.FilesToCome) {
	k.prefetch.call(func() { report = k.prefetch.loop.Report() })
	return report
}

// lacking is [filesync.Lacking].
func (k *Keeper) lacking(r session.Reader, space, id string, attachments bool) (list []protocol.File, err error) {
	k.prefetch.call(func() { list, err = filesync.Lacking(&k.prefetch.loop, r, space, id, attachments) })
	return list, err
}

// LinkChanged says that the edge has attached to a core node, or has lost it.
func (k *Keeper) LinkChanged() {
	k.prefetch.news.Ring()
	k.mu.Lock()
	defer k.mu.Unlock()
	for come := range k.come {
		come.Ring()
	}
}

func (p *prefetcher) sessionsChanged(space string, sessions []string) {
	p.newsMu.Lock()
	defer p.newsMu.Unlock()
	for _, id := range sessions {
		p.changed[[2]string{space, id}] = true
	}
	p.news.Ring()
}

func (p *prefetcher) fileMoved(f protocol.File) {
	p.newsMu.Lock()
	defer p.newsMu.Unlock()
	p.moved = append(p.moved, f)
	p.news.Ring()
}

// call tells the loop the news, and then runs do under the loop's lock.
func (p *prefetcher) call(do func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	core := ""
	if cores := p.k.reachable(); len(cores) > 0 && p.k.scanned.Load() { // the room is not known before the scan
		core = cores[0]
	} else if p.k.scanned.Load() && len(p.k.neighbours()) > 0 {
		core = anyNeighbour
	}
	p.loop.Reach(core)
	p.newsMu.Lock()
	changed, moved := p.changed, p.moved
	p.changed, p.moved = map[[2]string]bool{}, nil
	p.newsMu.Unlock()
	for at := range changed {
		p.loop.Changed(at[0], at[1])
	}
	for _, f := range moved {
		p.loop.FileMoved(f)
	}
	do()
}

func (p *prefetcher) run(ctx context.Context) error {
	defer p.tasks.Wait()
	p.call(func() { p.ctx = ctx })
	var paused <-chan time.Time
	for news := p.news; ; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-p.timer.C:
			p.call(p.loop.Wake)
		case <-news:
			p.call(func() { news, paused = nil, time.After(newsEvery) })
		case <-paused:
			news = p.news
		}
	}
}

// work runs do beside the loop, and then tells the loop the outcome, unless the node is stopping.
func (p *prefetcher) work(do func(context.Context) error, then func(error)) {
	p.tasks.Go(func() {
		if err := do(p.ctx); p.ctx.Err() == nil {
			p.call(func() { then(err) })
		}
	})
}

func (p *prefetcher) Now() protocol.Instant { return p.k.running() }

func (p *prefetcher) Wall() uint64 { return uint64(max(p.k.node.Wall().UnixMilli(), 0)) }

func (p *prefetcher) Wake(after time.Duration) { p.timer.Reset(after) }

func (p *prefetcher) View(read func(session.Reader) error) error { return p.k.node.View(read) }

func (p *prefetcher) Update(do func(session.Tx) error, then func(error)) {
	p.work(func(ctx context.Context) error { return p.k.node.Update(ctx, do) }, then)
}

func (p *prefetcher) Indexed() bool {
	done, err := storeread.Value(p.View, migrate.FilesIndexed)
	if err != nil {
		p.Failed(err)
	}
	return done
}

func (p *prefetcher) Carries(space string) bool { return p.k.node.Carried(space) == nil }

func (p *prefetcher) Behind(space string) bool {
	return p.k.node.Behind(space) || !p.k.wayToCore().takes(space)
}

func (p *prefetcher) Holds(f protocol.File) bool { return p.k.disk.Holds(f) }

func (p *prefetcher) Evicted(f protocol.File) bool { return p.k.disk.Evicted(f) }

func (p *prefetcher) Read(f protocol.File, at int64, most int) ([]byte, error) {
	part, _, err := p.k.disk.ReadPart(f, at, most)
	return part, err
}

// Room stays clear of every limit at which [Keeper.makeRoom] evicts.
func (p *prefetcher) Room() (free, used int64) {
	cfg := &p.k.cfg
	_, used = p.k.disk.Total()
	free = math.MaxInt64
	if onDisk, known := cfg.Volume.Free(); known {
		free = int64(min(onDisk, math.MaxInt64)) - p.k.ampleRoom() - roomMargin
	}
	if cfg.Cache > 0 {
		free = min(free, int64(cfg.Cache)-used)
	}
	return free, used
}

func (p *prefetcher) MakeRoom(bytes int64, usedBefore uint64, then func(evictable int64)) {
	var total int64
	p.work(func(ctx context.Context) (err error) {
		total, err = p.k.displace(ctx, bytes, p.onDiskClock(usedBefore))
		return err
	}, func(err error) {
		if err != nil {
			p.k.cfg.Log.Warn("files not removed for room", slog.Any("error", err))
		}
		then(total)
	})
}

// onDiskClock converts the corrected time of an op to the machine's clock, by which the uses of files are noted.
func (p *prefetcher) onDiskClock(millis uint64) time.Time {
	return time.Now().Add(time.UnixMilli(int64(millis)).Sub(p.k.node.Wall()))
}

func (p *prefetcher) Fetch(core string, fetch filesync.Download, written uint64, then func(error)) {
	k, f := p.k, fetch.File
	p.work(func(ctx context.Context) error {
		if k.disk.Holds(f) || !k.enter(f) { // a client has asked for the file
			return k.await(ctx, f)
		}
		defer k.leave(f)
		if err := k.fetchAhead(ctx, core, fetch); err != nil {
			k.cfg.Log.Debug("file not fetched ahead", fileAttrs(f), slog.Any("error", err))
			return err
		}
		err := k.disk.Touch(f, p.onDiskClock(written))
		k.Changed(f.Space, f.Session) // the session may have been erased meanwhile
		k.came(f)
		return err
	}, then)
}

// fetchAhead turns to the neighbours if there is no core node, or if that lacks the file.
func (k *Keeper) fetchAhead(ctx context.Context, core string, fetch filesync.Download) error {
	if core != anyNeighbour {
		if err := k.fetchFrom(ctx, *k.wayToCore(), core, fetch); !errors.Is(err, errNotThere) {
			return err
		}
	}
	return k.fetchNear(ctx, fetch.File, fetch.Largest)
}

// Failed logs at a low level what a degraded mode reports already, since each look meets it again.
func (p *prefetcher) Failed(err error) {
	level := slog.LevelWarn
	if errors.Is(err, session.ErrCorrupt) || errors.Is(err, refusal.ErrDiskReserve) {
		level = slog.LevelDebug
	}
	p.k.cfg.Log.Log(context.Background(), level, "search for missing files put off", slog.Any("error", err))
}
