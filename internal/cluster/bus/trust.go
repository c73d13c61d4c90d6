package bus

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"
)

// The trust stream holds the signed records of the cluster's nodes, one message a record.
const (
	// TrustStreamName is the name of the stream.
	TrustStreamName = "CW_TRUST"
	// TrustSubject, followed by the name of a record, is the subject of that record.
	TrustSubject = "cw.trust."
	trustBytes   = 512 << 20 // at most, for 1.5 KB from each edge of all regions; of a small store a thirty-second part
)

// TrustStream is the trust stream as it was when [Bus.EnsureTrustStream] returned.
type TrustStream struct {
	ID   StreamID
	Last uint64 // number of the last message

	stream jetstream.Stream
}

// EnsureTrustStream returns the trust stream, and makes it if it does not exist.
func (b *Bus) EnsureTrustStream(ctx context.Context) (TrustStream, error) {
	ctx, cancel := context.WithTimeout(ctx, APITimeout)
	defer cancel()
	s, err := b.js.Stream(ctx, TrustStreamName)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		s, err = b.js.CreateStream(ctx, jetstream.StreamConfig{
			Name: TrustStreamName, Subjects: []string{TrustSubject + ">"}, MaxMsgs: -1, MaxMsgSize: 64 << 10,
			MaxBytes: sideStreamBytes(trustBytes, b.cfg.MaxStoreBytes), Discard: jetstream.DiscardNew,
			Storage: jetstream.FileStorage, Replicas: b.cfg.Replicas, Compression: jetstream.NoCompression,
		})
	}
	if err != nil {
		return TrustStream{}, fmt.Errorf("stream %s: %w", TrustStreamName, err)
	}
	info := s.CachedInfo()
	return TrustStream{ID: streamID(info.Created), Last: info.State.LastSeq, stream: s}, nil
}

// Read returns the message with a number, if the stream has it.
func (s TrustStream) Read(ctx context.Context, seq uint64) (m Msg, found bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, APITimeout)
	defer cancel()
	raw, err := s.stream.GetMsg(ctx, seq)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return Msg{}, false, nil
	}
	if err != nil {
		return Msg{}, false, err
	}
	return Msg{Seq: seq, Subject: raw.Subject, Data: raw.Data}, true, nil
}

// PutTrustRecord stores a record unless the stream has one of that name, and reports whether it did.
func (b *Bus) PutTrustRecord(ctx context.Context, name string, data []byte) (first bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, APITimeout)
	defer cancel()
	return b.TakeSlot(ctx, TrustSubject+name, data, 0)
}

// TrustRecord returns the stored record of a name.
func (b *Bus) TrustRecord(ctx context.Context, name string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, APITimeout)
	defer cancel()
	s, err := b.js.Stream(ctx, TrustStreamName)
	if err != nil {
		return nil, err
	}
	m, err := s.GetLastMsgForSubject(ctx, TrustSubject+name)
	if err != nil {
		return nil, err
	}
	return m.Data, nil
}

// TrustBytes returns how much of its limit this server's copy of the trust stream uses. Both are zero without a copy.
func (b *Bus) TrustBytes() (used, limit int64, err error) {
	details, err := b.localStreams()
	d, ok := details[TrustStreamName]
	if err != nil || !ok || d.Config == nil {
		return 0, 0, err
	}
	return int64(d.State.Bytes), d.Config.MaxBytes, nil
}
