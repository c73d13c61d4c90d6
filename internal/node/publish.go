package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Publish reads frames from the store, puts them on the core's stream, and tells the uplink how that ended.
func (h uplinkHost) Publish(p protocol.Publish) {
	s := h.s
	s.Work(func(ctx context.Context) func() {
		parts := int(s.parts.Load())
		if parts == 0 {
			return h.tell(uplink.Failed(p.Feed, p.Attempt, protocol.Unknown))
		}
		pub, err := storeread.Value(s.node.View, func(r session.Reader) (*uplink.Publication, error) {
			return uplink.ReadPublication(r, p, s.cfg.Compression(), s.node.vouchers.frameToPublish)
		})
		if errors.Is(err, replica.ErrUnvouched) { // the core would refuse the frame; the status tells of it
			return h.tell(uplink.Failed(p.Feed, p.Attempt, protocol.Rejected))
		}
		if err != nil || pub == nil {
			in, early := uplink.NotPublished(p, err)
			if !early {
				s.node.cfg.Log.Error("frame cannot be read", slog.String("space", p.Space),
					slog.Uint64("from", uint64(p.From)), slog.Any("error", err))
			}
			return h.tell(in)
		}
		ctx, cancel := context.WithTimeout(ctx, uplink.SendTimeout)
		defer cancel()
		begun := s.node.traces.Now()
		subject, id := protocol.OpSubject(p.Feed, parts), protocol.MsgID(pub.Last(), p.Nonce)
		if p.Packer != "" {
			subject, id = protocol.PackSubject(p.Packer), ""
		}
		seq, _, err := s.conn.PublishFrames(ctx, subject, pub.Data, id, p.Expect)
		if err != nil {
			return h.tell(uplink.Failed(p.Feed, p.Attempt, s.cfg.Classify(err)))
		}
		for _, frame := range pub.Frames {
			s.node.traces.Passed("publish", begun, frame, len(frame.Entries))
		}
		return h.tell(uplink.PublishedOf(p, pub.Last(), seq))
	})
}

// Ask tells the uplink which frame of a feed is the last on the core's stream.
func (h uplinkHost) Ask(a protocol.AskSubject) {
	s := h.s
	if s.node.readOnly(a.Space) {
		s.node.vouchers.beginReturn(a.Feed)
	}
	s.Work(func(ctx context.Context) func() {
		ctx, cancel := context.WithTimeout(ctx, uplink.SendTimeout)
		defer cancel()
		parts := int(s.parts.Load())
		if parts == 0 {
			return h.tell(uplink.Failed(a.Feed, a.Attempt, protocol.Unknown))
		}
		stream := protocol.StreamName(protocol.Partition(a.Space, parts))
		seq, _, data, err := s.conn.SubjectHead(ctx, stream, protocol.OpSubject(a.Feed, parts))
		if err != nil {
			return h.tell(uplink.Failed(a.Feed, a.Attempt, protocol.Unknown))
		}
		got, err := uplink.SubjectHead(a, seq, data)
		if err != nil {
			s.node.MessageDropped()
			s.node.cfg.Log.Warn("last message of a feed is not a frame", slog.String("space", a.Space), slog.Any("error", err))
		}
		return h.tell(got)
	})
}

// tell makes an input the outcome of [Sync.Work].
func (h uplinkHost) tell(in protocol.EdgeInput) func() { return func() { h.s.loop.Input(in) } }

// Send gives a message away without a promise; the machine asks again if no
// answer comes.
func (h uplinkHost) Send(m protocol.Send) {
	data, err := protocol.AppendMessage(nil, m.Message)
	if err != nil {
		h.s.node.cfg.Log.Error("message cannot be encoded", slog.String("kind", fmt.Sprintf("%T", m.Message)), slog.Any("error", err))
		return
	}
	if err := h.s.conn.Publish(m.Subject(h.s.node.cfg.Name), data); err != nil {
		h.s.node.cfg.Log.Debug("message not sent", slog.Any("error", err))
	}
}
