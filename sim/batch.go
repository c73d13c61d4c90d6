package sim

import (
	"cmp"
	"maps"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
)

// Bounds of JetStream's atomic batches.
const (
	maxOpenBatches = 50               // of a stream
	batchTimeout   = 10 * time.Second // without a frame
)

// openBatch holds the frames of a batch whose last frame has not come. Only the leader has them.
type openBatch struct {
	frames []*stored
	expect uint64        // the guard of the first frame
	at     time.Duration // when the latest frame came
}

// receive has a server take a message with a frame, by the headers that the core node has passed on. reply is called for
// a single frame, and for the last frame of a batch.
func (s *stream) receive(at *node, m trust.Message, reply func(published)) {
	frame := &stored{subject: m.Subject, id: header(m, trust.HeaderID), data: m.Data}
	if m.Header[trust.HeaderBatch] == nil {
		s.propose(at, []*stored{frame}, s.number(m, trust.HeaderExpected), reply)
		return
	}
	last := m.Header[trust.HeaderBatchEnd] != nil
	if s.leader != at || !at.listens() {
		if last {
			reply(published{kind: protocol.Unknown})
		}
		return
	}
	b := s.stage(m, frame)
	if !last {
		return
	}
	if b == nil {
		s.w.facts["batch_refused"]++
		reply(published{kind: protocol.BatchRefused})
		return
	}
	delete(s.batches, header(m, trust.HeaderBatch))
	s.propose(at, b.frames, b.expect, func(got published) {
		switch {
		case got.ok:
			s.w.facts["batch_stored"]++
		case got.kind == protocol.Rejected:
			got.kind = protocol.BatchRefused
		}
		reply(got)
	})
}

// stage adds a frame to its batch. It returns nil if the stream has no room for the batch, or lacks an earlier frame of it.
func (s *stream) stage(m trust.Message, frame *stored) *openBatch {
	open := len(s.batches)
	maps.DeleteFunc(s.batches, func(_ string, b *openBatch) bool { return s.w.now-b.at >= batchTimeout })
	if open > len(s.batches) {
		s.w.facts["batch_abandoned"] += open - len(s.batches)
	}
	id, place := header(m, trust.HeaderBatch), s.number(m, trust.HeaderBatchPlace)
	b := s.batches[id]
	switch {
	case b == nil && place != 1:
		return nil
	case b == nil && len(s.batches) >= cmp.Or(s.w.plan.OpenBatches, maxOpenBatches):
		s.w.facts["batch_without_room"]++
		return nil
	case b == nil:
		b = &openBatch{expect: s.number(m, trust.HeaderExpected)}
		s.batches[id] = b
	case place != uint64(len(b.frames))+1:
		s.w.facts["batch_abandoned"]++
		delete(s.batches, id)
		return nil
	}
	b.frames, b.at = append(b.frames, frame), s.w.now
	return b
}

// abandonLastBatch has a core node drop an edge's last batch if m opens another one on s, as package relay does.
func (n *node) abandonLastBatch(edge *node, s *stream, m trust.Message) {
	abandon, opens := trust.AbandonBatch(m)
	if !opens || edge.core != nil {
		return
	}
	if last := n.core.abandon[edge.name]; last != nil {
		last()
	}
	n.core.abandon[edge.name] = func() {
		leader := s.leaderFor(n)
		if leader == nil {
			return
		}
		n.w.bus.route(n, leader, nil, "publish", func([]byte) {
			s.receive(leader, abandon, func(got published) { n.problem("no step fails", "the end of a batch is answered: %+v", got) })
		})
	}
}

func header(m trust.Message, name string) string {
	if values := m.Header[name]; len(values) > 0 {
		return values[0]
	}
	return ""
}

// number reads a header that the message must have.
func (s *stream) number(m trust.Message, name string) uint64 {
	n, err := strconv.ParseUint(header(m, name), 10, 64)
	if err != nil {
		s.w.problem("encoding", "", "header %s of a frame on %s: %v", name, m.Subject, err)
	}
	return n
}

const batchesAreAnnounced = "only a core node that announces batches gets one"

// checkAnnounced is an oracle: a batch goes only to a core node that has announced batches.
func (n *node) checkAnnounced() {
	n.w.judged[batchesAreAnnounced]++
	if n.link.server.plan.NoBatches {
		n.problem(batchesAreAnnounced, "it sends a batch to %s", n.link.server.lane)
	}
}

// noteOvertaking counts the receipts for ops of a batch that come before the stream's answer.
func (h *uplinkHost) noteOvertaking(in protocol.EdgeInput) {
	got, _ := in.(protocol.Received)
	m, _ := got.Message.(protocol.Receipts)
	for _, r := range m.Receipts {
		if r.Feed == h.batch.Feed && r.Seq >= h.batch.From {
			h.n.w.facts["batch_overtaken"]++
		}
	}
}
