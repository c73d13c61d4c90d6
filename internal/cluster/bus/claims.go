package bus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/internal/cluster/jscode"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/protocol"
)

// The claim stream holds who got which tool call lately: one message a call,
// put there on the condition that it is the first. What is older than claimAge
// has long reached the ledgers of the core nodes.
const (
	claimStream = "CW_CLAIMS"
	claimAge    = 24 * time.Hour
	claimBytes  = 64 << 20 // at most; of a small store a thirty-second part
)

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

// ensureClaims makes the claim stream or sets it right: nothing in it is worth
// more than a day. One that is right is left alone: the servers agree on each update.
func (b *Bus) ensureClaims(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, APITimeout)
	defer cancel()
	want := b.claimStreamConfig()
	s, err := b.js.Stream(ctx, claimStream)
	if err == nil {
		want.MaxBytes = s.CachedInfo().Config.MaxBytes // the core nodes change that together, see [Bus.Resize]
	}
	if errors.Is(err, jetstream.ErrStreamNotFound) || err == nil && !sameClaims(s.CachedInfo().Config, want) {
		s, err = b.js.CreateOrUpdateStream(ctx, want)
	}
	if err != nil {
		return fmt.Errorf("stream %s: %w", claimStream, err)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.slots = s
	return nil
}

// sameClaims compares what [Bus.claimStreamConfig] sets; the server fills in the rest.
func sameClaims(got, want jetstream.StreamConfig) bool {
	return slices.Equal(got.Subjects, want.Subjects) && got.MaxMsgs == want.MaxMsgs &&
		got.MaxAge == want.MaxAge && got.MaxMsgsPerSubject == want.MaxMsgsPerSubject && got.MaxMsgSize == want.MaxMsgSize &&
		got.Discard == want.Discard && got.Replicas == want.Replicas && got.Compression == want.Compression
}

// Slot reads who holds a call; nil if nobody does.
func (b *Bus) Slot(ctx context.Context, subject string) (held *protocol.ClaimAsk, seq uint64, err error) {
	b.mu.Lock()
	s := b.slots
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
	got, err := protocol.DecodeMessage(m.Data)
	ask, ok := got.(protocol.ClaimAsk)
	if err != nil || !ok {
		return nil, 0, fmt.Errorf("slot %s holds %T: %w", subject, got, errors.Join(errBadSlot, err))
	}
	return &ask, m.Sequence, nil
}

var errBadSlot = errors.New("core: no claim in a slot")

// TakeSlot puts a message into a slot whose last message is number expect; false if
// it is not.
func (b *Bus) TakeSlot(ctx context.Context, subject string, data []byte, expect uint64) (bool, error) {
	_, err := b.js.PublishMsg(ctx, &nats.Msg{Subject: subject, Data: data},
		jetstream.WithExpectLastSequencePerSubject(expect), jetstream.WithRetryAttempts(0))
	if err == nil {
		return true, nil
	}
	api, ok := errors.AsType[*jetstream.APIError](err)
	if ok && jscode.WrongSequence(int(api.ErrorCode)) {
		return false, nil
	}
	return false, fmt.Errorf("take slot %s: %w", subject, err)
}
