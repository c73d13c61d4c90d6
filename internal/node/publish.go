package node

import (
	"context"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

func (s *Sync) ask(ctx context.Context, a protocol.AskSubject) protocol.EdgeInput {
	ctx, cancel := context.WithTimeout(ctx, uplink.SendTimeout)
	defer cancel()
	parts := int(s.parts.Load())
	if parts == 0 {
		return uplink.Failed(a.Feed, a.Attempt, protocol.Unknown)
	}
	stream := protocol.StreamName(protocol.Partition(a.Space, parts))
	seq, _, data, err := s.conn.SubjectHead(ctx, stream, protocol.OpSubject(a.Feed, parts))
	if err != nil {
		return uplink.Failed(a.Feed, a.Attempt, protocol.Unknown)
	}
	got, err := uplink.SubjectHead(a, seq, data)
	if err != nil {
		s.node.MessageDropped()
		s.node.cfg.Log.Warn("last message of a feed is not a frame", slog.String("space", a.Space), slog.Any("error", err))
	}
	return got
}

func (s *Sync) publish(ctx context.Context, p protocol.Publish) protocol.EdgeInput {
	parts := int(s.parts.Load())
	if parts == 0 {
		return uplink.Failed(p.Feed, p.Attempt, protocol.Unknown)
	}
	frame, err := storeread.Value(s.node.View, func(r session.Reader) (*protocol.Frame, error) {
		return replica.PublishFrame(r, p)
	})
	if err != nil || frame == nil {
		in, early := uplink.NotPublished(p, err)
		if !early {
			s.node.cfg.Log.Error("frame cannot be read", slog.String("space", p.Space),
				slog.Uint64("from", uint64(p.From)), slog.Any("error", err))
		}
		return in
	}
	data, err := protocol.AppendMessage(nil, protocol.Upload{Frame: *frame, Compression: s.cfg.Compression()})
	if err != nil {
		s.node.cfg.Log.Error("frame cannot be encoded", slog.String("space", p.Space), slog.Any("error", err))
		return uplink.Failed(p.Feed, p.Attempt, protocol.Unreadable)
	}
	ctx, cancel := context.WithTimeout(ctx, uplink.SendTimeout)
	defer cancel()
	begun := s.node.traces.Now()
	subject, id := protocol.OpSubject(p.Feed, parts), protocol.MsgID(frame, p.Nonce)
	if p.Packer != "" {
		subject, id = protocol.PackSubject(p.Packer), ""
	}
	seq, _, err := s.conn.PublishFrame(ctx, subject, data, id, p.Expect)
	if err != nil {
		return uplink.Failed(p.Feed, p.Attempt, s.cfg.Classify(err))
	}
	s.node.traces.Passed("publish", begun, frame, len(frame.Entries))
	return uplink.PublishedOf(p, frame, seq)
}
