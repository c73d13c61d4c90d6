package protocol

import "strconv"

// Pack puts frames of several feeds of one partition on its op stream, as one message. A core node makes it of
// the frames that edges send to [PackSubject].
//
// The stream cannot check that such a frame follows the last one of its feed. So its acknowledgement does not
// say that the stores will take the frame, and neither does that of a later frame of the feed. Where frames are
// packed, an op is at level core when a store has given a receipt for it.
type Pack struct{ Frames []Frame } // 1 to MaxPackFrames

// Bounds of packing.
const (
	MaxPackFrames = 512 // frames in one Pack
	MaxPackedOps  = 16  // an edge with more ops of a feed to send publishes them itself
)

// PackSubject is where a core node takes an [Upload] for a [Pack]. It answers as the stream does.
func PackSubject(core string) string { return "cw.pack." + Token(core) }

// PackedSubject is the subject of the packs in a partition's stream: "cw.op.0.pack".
func PackedSubject(partition int) string { return "cw.op." + strconv.Itoa(partition) + ".pack" }

// packer names the core node that is to pack the next frame of a feed; empty: the frame is published on the
// feed's subject. What is sent again goes there, so that others who could send it see that.
func (e *Edge) packer(f *upFeed) string {
	if !e.packs || !e.down.packs || !f.own || f.resending() || f.head.Seq-f.next >= MaxPackedOps {
		return ""
	}
	return e.down.peer
}

// acked tells that the stream has a feed of our own up to a number, if that means that the stores take it.
func (e *Edge) acked(f *upFeed, head Head, out *EdgeOutput) {
	if f.unproved != 0 {
		f.withheld = max(f.withheld, head.Seq)
	} else if !e.acksOnReceipt() {
		out.Acked = append(out.Acked, FeedSeq{f.Feed, head.Seq})
	}
}

// acksOnReceipt reports whether level core needs the receipt of a store, because the stream may hold what no store takes.
func (e *Edge) acksOnReceipt() bool { return e.packs || e.cfg.Unchecked || e.region.Name != "" }
