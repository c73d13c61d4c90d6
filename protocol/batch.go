package protocol

import (
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

// A batch is a publication of several frames of one feed, which the stream stores all or not at all. A feed waits for the
// answer to each publication, so without batches a backlog would go up at one frame a round trip.

// Bounds of a batch.
const (
	MaxBatchFrames   = 16
	MaxBatchBytes    = 1 << 20 // no frame follows once the encoded frames have so many bytes
	MaxBatchRawBytes = 4 << 20 // the same for their ops before compression
)

// batchPause is how long an edge sends single frames after a refused batch. A refusal wastes the whole upload, and its
// cause lasts a while: mostly, the stream has as many open batches as it takes.
const batchPause = 5 * time.Second

// batching is what an edge remembers of its batches. An edge has one batch in flight at most, which bounds its memory and
// its share of the batches that a stream keeps open.
type batching struct {
	feed        Feed // of the last batch
	pausedUntil Instant
}

// mayBatch reports whether the next publication of a feed may have several frames.
func (e *Edge) mayBatch(at Instant, f *upFeed) bool {
	last := e.feeds[e.batching.feed]
	switch {
	case e.down.state != joined || !e.down.batches || at < e.batching.pausedUntil:
		return false
	case last != nil && last.phase == publishing && last.frames > 1:
		return false
	}
	// The stores must keep up, and have all but the feed's last publication; see [storePace].
	return f.head.Seq > f.next && f.storePace.frameOps == 0 && f.atStores()+1 >= f.flight
}

// planFrames sets how many frames the publication that begins now may have.
func (e *Edge) planFrames(at Instant, f *upFeed) {
	if e.frame < FrameBytesBudget { // the link is new, or slow for some feed
		f.batchFrames = 0
	}
	f.frames = 1
	if f.batchFrames > 1 && e.packer(f) == "" && !e.givesUpHistory(at, f) && e.mayBatch(at, f) {
		f.frames, e.batching.feed = f.batchFrames, f.Feed
	}
}

// sizeNextBatch is called when a publication is answered. took is how long the answer took. The next batch has as many
// frames as go up in about quickTrip, and twice as many at most. The size is reset at the end of a backlog, because the
// next backlog may go over another link.
func (f *upFeed) sizeNextBatch(took time.Duration, backlog bool) {
	switch {
	case !backlog || took > slowTrip:
		f.batchFrames = 0
	case f.frames >= f.batchFrames: // a frame that went in place of a batch does not show what a batch takes
		took = max(took, quickTrip/2)
		f.batchFrames = min(int((time.Duration(f.frames)*quickTrip+took-1)/took), MaxBatchFrames)
	}
}

// batchRefused ends an attempt of which nothing was stored. The feed goes on at once, with single frames.
func (e *Edge) batchRefused(at Instant, f *upFeed) {
	f.phase, f.batchFrames = idle, 0
	e.batching.pausedUntil = at.Later(batchPause)
}

// doubtsLastFrame reports whether the stream may lack ops before its last frame, which ends at the op last. A single core
// node writes a batch to several files, so a power cut before its answer can leave a hole. Several core nodes have the batch
// in their Raft log. Until the attach is answered, the edge does not know how many there are.
func (e *Edge) doubtsLastFrame(f *upFeed, last vclock.Seq) bool {
	isCoreNode := e.cfg.UploadOnly || e.cfg.Peer // its ops reach stores without the stream, so a receipt proves nothing
	return !isCoreNode && e.all < 2 && last > f.atStores()
}
