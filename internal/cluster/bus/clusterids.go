package bus

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// idsSlot is the slot of the claim stream in which the core nodes agree on the ids of their cluster.
const idsSlot = "cw.slot.cluster"

// AgreedIDs is the message with the ids of the cluster. It is zero if the stream has none.
type AgreedIDs struct {
	IDs []string
	Seq uint64
	At  time.Time
}

// ClusterIDs reads the ids on which the core nodes have agreed.
func (b *Bus) ClusterIDs(ctx context.Context) (AgreedIDs, error) {
	b.mu.Lock()
	s := b.slots
	b.mu.Unlock()
	if s == nil {
		return AgreedIDs{}, ErrNotReady
	}
	m, err := s.GetLastMsgForSubject(ctx, idsSlot)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return AgreedIDs{}, nil
	}
	if err != nil {
		return AgreedIDs{}, fmt.Errorf("read the ids of the cluster: %w", err)
	}
	return AgreedIDs{IDs: strings.Fields(string(m.Data)), Seq: m.Sequence, At: m.Time}, nil
}

// PutClusterIDs replaces the message with the number expect. It reports false if that is not the last one.
func (b *Bus) PutClusterIDs(ctx context.Context, ids []string, expect uint64) (bool, error) {
	return b.TakeSlot(ctx, idsSlot, []byte(strings.Join(ids, " ")), expect)
}
