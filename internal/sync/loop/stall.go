package loop

import (
	"github.com/causeway-sync/causeway/protocol"
)

// stall is what an edge knows of writes that the core does not store.
type stall struct {
	feeds []waitingFeed // in the order of [protocol.Edge.Unstored]
	on    bool
}

// waitingFeed is a feed that has been released up to the same number since a moment.
type waitingFeed struct {
	protocol.FeedSeq
	since protocol.Instant
}

// atEdge reports whether the node is no core node.
func (u *Uplink) atEdge() bool { return u.refill == nil && !u.cfg.Machine.UploadOnly }

// watchStall keeps the mode core_stalled in force, and has neighbours take over, while the core's stores lack
// what an attached edge has put on the stream: nobody is delivered what no store holds.
func (u *Uplink) watchStall() {
	const mode = "core_stalled"
	before, at, space := u.stall, u.host.Now(), ""
	u.stall = stall{}
	if u.core != "" && u.atEdge() {
		for _, f := range u.machine.Unstored() {
			for len(before.feeds) > 0 && before.feeds[0].Compare(f.Feed) < 0 {
				before.feeds = before.feeds[1:]
			}
			w := waitingFeed{f, at}
			if len(before.feeds) > 0 && before.feeds[0].FeedSeq == f {
				w = before.feeds[0]
			}
			u.stall.feeds = append(u.stall.feeds, w)
			if at >= w.since.Later(u.cfg.Machine.StallAfter) {
				u.stall.on, space = true, f.Space
			}
		}
	}
	switch {
	case u.stall.on:
		u.host.Problem(Problem{Name: mode, Detail: "the core is reachable, but does not store " +
			"what is written here in space " + space + "; it is kept and sent again"})
	case before.on:
		u.host.Solved(mode)
	}
	if u.near != nil {
		u.near.who.Stalled(u.stall.on)
	}
}

// IngestPaused is the degraded mode of an edge that reaches the core, and cannot store what that delivers.
const IngestPaused = "ingest_paused"

// notePaused keeps [IngestPaused] in force from a delivery that was not taken until one is, none is to
// come, or the core does not attach the edge.
func (u *Uplink) notePaused(in protocol.EdgeInput, facts []protocol.Fact) {
	taken, delivery := in.(protocol.Ingested)
	_, over := in.(protocol.LinkDown)
	over = over || delivery && taken.Err == nil && u.core != ""
	for _, f := range facts {
		switch f := f.(type) {
		case protocol.AttachGranted:
			over = len(f.Behind) == 0
		case protocol.AttachFailed:
			over = true
		case protocol.AttachmentLost:
			if f.Reason == "ingest" && taken.Err != nil && u.atEdge() {
				u.paused = true
				u.host.Problem(Problem{Name: IngestPaused,
					Detail: "the core is reachable, but what it delivers is not stored here: " + taken.Err.Error()})
			}
		}
	}
	if over && u.paused {
		u.paused = false
		u.host.Solved(IngestPaused)
	}
}
