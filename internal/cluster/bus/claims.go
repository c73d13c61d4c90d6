package bus

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/internal/cluster/replies"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/protocol"
)

// The claim stream holds who got which tool call lately: one message a call,
// put there on the condition that it is the first. What is older than claimAge
// has long reached the ledgers of the core nodes, or was written again.
const (
	claimStream = "CW_CLAIMS"
	claimAge    = arbiter.SlotAge
	claimBytes  = 64 << 20 // at most; of a small store a thirty-second part
)

// The owner stream holds who decides in each space: one message a space, which never expires.
const (
	ownerStream = "CW_OWNERS"
	ownerBytes  = 256 << 20 // at most, for a million spaces; of a small store a thirty-second part
)

func (b *Bus) ownerStreamConfig() jetstream.StreamConfig {
	cfg := b.claimStreamConfig()
	cfg.Name, cfg.Subjects = ownerStream, []string{arbiter.SpaceSlots}
	cfg.MaxBytes, cfg.MaxMsgSize = sideStreamBytes(ownerBytes, b.cfg.MaxStoreBytes), protocol.MaxHeadsBytes+4<<10
	cfg.MaxAge, cfg.Discard = 0, jetstream.DiscardNew
	return cfg
}

func (b *Bus) claimStreamConfig() jetstream.StreamConfig {
	return jetstream.StreamConfig{
		Name:              claimStream,
		Subjects:          []string{arbiter.ClaimSlots},
		MaxMsgs:           -1,
		MaxBytes:          sideStreamBytes(claimBytes, b.cfg.MaxStoreBytes),
		MaxAge:            claimAge,
		MaxMsgsPerSubject: 1,
		MaxMsgSize:        4 << 10,
		Discard:           jetstream.DiscardOld,
		Storage:           jetstream.FileStorage,
		Replicas:          b.cfg.Replicas,
		Compression:       jetstream.NoCompression,
	}
}

// ensureClaims makes the claim stream and the owner stream, or sets them right.
func (b *Bus) ensureClaims(ctx context.Context) error {
	return errors.Join(b.ensureSlots(ctx, b.claimStreamConfig(), &b.slots), b.ensureSlots(ctx, b.ownerStreamConfig(), &b.owners))
}

// ensureSlots makes a stream or sets it right, and stores it in a field of b. A stream that is right is left alone: the
// servers agree on each update.
func (b *Bus) ensureSlots(ctx context.Context, want jetstream.StreamConfig, field *jetstream.Stream) error {
	ctx, cancel := context.WithTimeout(ctx, APITimeout)
	defer cancel()
	s, err := b.js.Stream(ctx, want.Name)
	if err == nil {
		want.MaxBytes = s.CachedInfo().Config.MaxBytes // the core nodes change that together, see [Bus.Resize]
	}
	if errors.Is(err, jetstream.ErrStreamNotFound) || err == nil && !sameClaims(s.CachedInfo().Config, want) {
		s, err = b.js.CreateOrUpdateStream(ctx, want)
	}
	if err != nil {
		return fmt.Errorf("stream %s: %w", want.Name, err)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	*field = s
	return nil
}

// sameClaims compares what [Bus.claimStreamConfig] sets; the server fills in the rest.
func sameClaims(got, want jetstream.StreamConfig) bool {
	return slices.Equal(got.Subjects, want.Subjects) && got.MaxMsgs == want.MaxMsgs &&
		got.MaxAge == want.MaxAge && got.MaxMsgsPerSubject == want.MaxMsgsPerSubject && got.MaxMsgSize == want.MaxMsgSize &&
		got.Discard == want.Discard && got.Replicas == want.Replicas && got.Compression == want.Compression
}

// Slot reads the message in the slot of a call or a space; nil if it is empty.
func (b *Bus) Slot(ctx context.Context, subject string) (held []byte, seq uint64, err error) {
	b.mu.Lock()
	s := b.slots
	if arbiter.IsSpaceSlot(subject) {
		s = b.owners
	}
	b.mu.Unlock()
	if s == nil {
		return nil, 0, ErrNotReady
	}
	m, err := s.GetLastMsgForSubject(ctx, subject)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return nil, 0, nil
	}
	if err != nil {
		return nil, 0, fmt.Errorf("slot %s: %w", subject, err)
	}
	return m.Data, m.Sequence, nil
}

// TakeSlot puts a message into a slot whose last message is number expect; false if
// it is not.
func (b *Bus) TakeSlot(ctx context.Context, subject string, data []byte, expect uint64) (bool, error) {
	_, err := b.js.PublishMsg(ctx, &nats.Msg{Subject: subject, Data: data},
		jetstream.WithExpectLastSequencePerSubject(expect), jetstream.WithRetryAttempts(0))
	if err == nil {
		return true, nil
	}
	api, ok := errors.AsType[*jetstream.APIError](err)
	if ok && replies.IsWrongSequence(int(api.ErrorCode)) {
		return false, nil
	}
	return false, fmt.Errorf("take slot %s: %w", subject, err)
}

// EachSlot visits the slots that the claim stream has now. It may also visit later ones.
func (b *Bus) EachSlot(ctx context.Context, visit func(subject string, held []byte)) error {
	s, err := b.js.Stream(ctx, claimStream)
	if err != nil || s.CachedInfo().State.Msgs == 0 {
		return err
	}
	reader, err := s.CreateConsumer(ctx, jetstream.ConsumerConfig{AckPolicy: jetstream.AckNonePolicy, InactiveThreshold: APITimeout,
		Replicas: 1, MemoryStorage: true})
	if err != nil {
		return fmt.Errorf("read stream %s: %w", claimStream, err)
	}
	slots, err := reader.Messages()
	if err != nil {
		return fmt.Errorf("read stream %s: %w", claimStream, err)
	}
	defer slots.Stop()
	for read, seq := uint64(0), uint64(0); seq < s.CachedInfo().State.LastSeq; read++ {
		m, err := slots.Next(jetstream.NextContext(ctx))
		var at *jetstream.MsgMetadata
		if err == nil {
			at, err = m.Metadata()
		}
		if err == nil && at.Sequence.Consumer != read+1 {
			err = errors.New("a message was lost on the way")
		}
		if err != nil {
			return fmt.Errorf("read stream %s: %w", claimStream, err)
		}
		visit(m.Subject(), m.Data())
		seq = at.Sequence.Stream
	}
	return nil
}
