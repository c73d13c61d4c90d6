package uplink

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// ingest takes frames of other nodes; see [Host.Ingest].
func (u *Uplink) ingest(frames []*protocol.Frame, then func(done []replica.Ingested, refused []error, err error)) {
	back := 0
	if slices.ContainsFunc(frames, func(f *protocol.Frame) bool { return f.Origin.Node() == u.origin.Node() }) {
		back = 1
	}
	u.returning += back
	u.host.Ingest(frames, func(done []replica.Ingested, refused []error, err error) {
		u.returning -= back
		for i := range done {
			if origin := done[i].Overtaken; origin != "" {
				u.leave(origin, "another node has seen more ops of "+string(origin)+" than this node wrote: it was resumed from a snapshot")
			}
		}
		then(done, refused, err)
		if back > 0 {
			u.run()
		}
	})
}

// commit takes deliveries into the store, as many as fit into one commit.
func (u *Uplink) commit() {
	if u.committing != nil || len(u.deliveries) == 0 {
		return
	}
	count, ops := 1, ingest.OpsIn(u.deliveries[0])
	for count < len(u.deliveries) && ops < ingest.MaxEdgeIngestOps {
		ops += ingest.OpsIn(u.deliveries[count])
		count++
	}
	together := ingest.NewDeliveries(slices.Clone(u.deliveries[:count]))
	u.committing, u.deliveries = together, u.deliveries[count:]
	u.commitChunks(together, together.Chunks())
}

func (u *Uplink) commitChunks(together *ingest.Deliveries, chunks []ingest.Chunk) {
	if len(chunks) == 0 {
		for _, in := range together.Inputs() {
			u.Input(in)
		}
		u.committing = nil
		u.commit()
		return
	}
	u.ingest(chunks[0].Frames, func(_ []replica.Ingested, refused []error, err error) {
		together.Done(chunks[0], refused, err)
		u.commitChunks(together, chunks[1:])
	})
}
