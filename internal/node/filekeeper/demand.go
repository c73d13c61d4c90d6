package filekeeper

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/protocol"
)

// This file fetches files for readers that can do without them. A fetch runs in the background, and all readers share
// it. They wait only while it is likely to end soon, so a lost file does not slow down each read.

const (
	demandWorkers = 16
	maxDemands    = 4096 // files that are remembered
	// demandStall is how long readers wait for a file of which no bytes come. An op travels ahead of its file, so in a
	// healthy cluster the file is often some milliseconds away.
	demandStall = time.Second
	// demandYoung is the age of a fetch up to which readers wait for it. An older one is on a thin link.
	demandYoung = 5 * time.Second
	demandPause = time.Second           // between a failed fetch and the next one
	demandPoll  = 10 * time.Millisecond // between two looks of a reader that waits
)

// demands has the latest fetch of each file that readers have missed.
type demands struct {
	queue chan *demand

	mu     sync.Mutex // guards byFile, and the fields of each demand that change
	byFile map[protocol.File]*demand
}

type demand struct {
	file  protocol.File
	begun time.Time
	retry bool // an earlier fetch has failed

	held  int64     // bytes on the disk when a reader last looked
	moved time.Time // when the fetch started, or held last grew
	ended time.Time // zero while the fetch is queued or runs
}

func newDemands() *demands {
	return &demands{queue: make(chan *demand, maxDemands), byFile: map[protocol.File]*demand{}}
}

// Demand has a file fetched in the background, unless that is being done or has just failed.
func (k *Keeper) Demand(f protocol.File) {
	ds, now := k.demands, time.Now()
	ds.mu.Lock()
	defer ds.mu.Unlock()
	last := ds.byFile[f]
	if last != nil && (last.ended.IsZero() || now.Sub(last.ended) < demandPause) {
		return
	}
	if last == nil && len(ds.byFile) == maxDemands && !ds.forgetOne() {
		return // a later read asks again
	}
	d := &demand{file: f, begun: now, moved: now, retry: last != nil}
	ds.byFile[f] = d
	ds.queue <- d // never blocks: all that is queued is in byFile
}

// forgetOne removes a fetch that has ended, and reports whether there was one.
func (ds *demands) forgetOne() bool {
	for f, d := range ds.byFile {
		if !d.ended.IsZero() {
			delete(ds.byFile, f)
			return true
		}
	}
	return false
}

// AwaitDemanded waits for files of [Keeper.Demand] while one of them is about to arrive, or until ctx ends.
func (k *Keeper) AwaitDemanded(ctx context.Context, files []protocol.File) {
	tick := time.NewTicker(demandPoll)
	defer tick.Stop()
	for slices.ContainsFunc(files, k.arriving) {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// arriving reports whether the fetch of a file is young and makes progress.
func (k *Keeper) arriving(f protocol.File) bool {
	held, whole, err := k.disk.Held(f)
	k.demands.mu.Lock()
	defer k.demands.mu.Unlock()
	d := k.demands.byFile[f]
	if whole || d == nil || !d.ended.IsZero() {
		return false
	}
	if err == nil && held > d.held { // the fetch itself reports a fault of the disk
		d.held, d.moved = held, time.Now()
	}
	return time.Since(d.moved) < demandStall && time.Since(d.begun) < demandYoung
}

// fetchDemanded runs the fetches until ctx ends.
func (k *Keeper) fetchDemanded(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	slots := make(chan struct{}, demandWorkers)
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case d := <-k.demands.queue:
			slots <- struct{}{}
			running.Go(func() {
				k.fetchDemand(ctx, d)
				<-slots
			})
		}
	}
}

func (k *Keeper) fetchDemand(ctx context.Context, d *demand) {
	ds := k.demands
	ds.mu.Lock()
	d.moved = time.Now()
	ds.mu.Unlock()
	err := k.fetchWhole(ctx, d.file)
	// The first reader may be just ahead of the upload to the core.
	for pause := pollEvery; err != nil && !d.retry && !k.cutOff() && k.arriving(d.file); pause = min(2*pause, demandStall/8) {
		if lifecycle.Sleep(ctx, pause) != nil {
			return
		}
		err = k.fetchWhole(ctx, d.file)
	}
	came := k.disk.Holds(d.file)
	if !came {
		k.cfg.Log.Debug("file not fetched for a reader", fileAttrs(d.file), slog.Any("error", err))
	}
	ds.mu.Lock()
	defer ds.mu.Unlock()
	if d.ended = time.Now(); came {
		delete(ds.byFile, d.file)
	}
}

// cutOff reports whether this is an edge that reaches no core node.
func (k *Keeper) cutOff() bool { return k.cfg.Cores == 0 && len(k.reachable()) == 0 }
