package protocol

import (
	"cmp"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

// The stream takes frames faster than the core's stores read them. If backlogs went up at the stream's pace, they would
// queue in the stream, and the fresh writes of all other edges would queue behind them. So a backlog waits at its edge: it
// goes on only when a store has what went up before, and its frames shrink while that takes long.

const (
	// storeLag is how far the stores may be behind the stream before backlogs send less.
	storeLag = 500 * time.Millisecond
	// storePatience ends the wait for a store, so that a backlog still reaches the stream when no receipt comes.
	storePatience = 15 * time.Second
	// firstFrameOps begins a long backlog on a new link. Hundreds of edges may send that frame at once, before any has a receipt.
	firstFrameOps = 32
	// leastFrameOps is the smallest frame of a backlog. The core pays mostly for a frame, so smaller ones would gain little.
	leastFrameOps = 16
)

// storePace holds the backlog of a feed to the pace of the core's stores. The zero value holds nothing back.
type storePace struct {
	awaited  vclock.Seq // a store must have the feed up to here before the next publication; zero: there is no wait
	since    Instant    // when the wait began
	ops      int        // of the publication after which the wait began
	frameOps int        // the most ops of the next frame; zero: no fewer than usual
}

// atStores returns how far a core store is known to hold the feed.
func (f *upFeed) atStores() vclock.Seq { return max(f.released, f.stored) }

// awaitStores is called when the stream has taken a publication of a backlog, which ends at the op last. After a batch the
// stores need only the publication before it, so that a far line stays full.
func (f *upFeed) awaitStores(at Instant, last vclock.Seq) {
	p := &f.storePace
	p.awaited, p.since, p.ops = last, at, int(last-f.flight)+1
	if f.frames > 1 {
		p.awaited = f.flight - 1
	}
	if f.atStores() >= p.awaited {
		f.endStoreWait(at)
	}
}

// pacesByStores reports whether a feed's backlog waits for the stores. They send receipts only to the feed's author.
func (e *Edge) pacesByStores(f *upFeed) bool { return f.own && !e.cfg.UploadOnly }

// planFrameOps sets how many ops a frame of the publication that begins now may have.
func (e *Edge) planFrameOps(at Instant, f *upFeed) {
	switch {
	case f.storePace.awaited != 0: // no receipt has ended the wait
		f.endStoreWait(at)
	case f.storePace.ops == 0 && e.frame == FirstFrameBytes && f.head.Seq-f.next >= MaxFrameOps && e.pacesByStores(f):
		f.storePace.frameOps = firstFrameOps
	}
}

// frameOps returns how many ops the next frame may have.
func (f *upFeed) frameOps() vclock.Seq { return vclock.Seq(cmp.Or(f.storePace.frameOps, MaxFrameOps)) }

// storesDue returns when the next publication may begin if no receipt comes. Ops that a store lacks go up again at once.
func (f *upFeed) storesDue() Instant {
	p := &f.storePace
	if p.awaited <= f.atStores() || f.next <= p.awaited {
		return 0
	}
	return p.since.Later(storePatience)
}

// endStoreWait sizes the next publication by the length of the wait. After a long wait, it is as large as would have taken
// storeLag. After a short one, a small frame doubles.
func (f *upFeed) endStoreWait(at Instant) {
	p := &f.storePace
	p.awaited = 0
	if waited := time.Duration(at - p.since); waited > storeLag {
		ops := int(time.Duration(p.ops) * storeLag / waited)
		p.frameOps, f.batchFrames = max(ops, leastFrameOps), min(f.batchFrames, ops/MaxFrameOps)
	} else {
		p.frameOps *= 2
	}
	if p.frameOps >= MaxFrameOps {
		p.frameOps = 0
	}
}
