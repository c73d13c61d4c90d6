package bus

import (
	"context"
	"strings"
)

// idsSlot is where the core nodes agree on the ids of their cluster. It is in the owner stream, whose messages never expire.
// No space has this slot, because [protocol.Token] puts hexadecimal digits after each "=".
const idsSlot = "cw.owner.=ids"

// ClusterIDs reads the ids on which the core nodes have agreed, and the number of their message. Both are zero if there is none.
func (b *Bus) ClusterIDs(ctx context.Context) (ids []string, seq uint64, err error) {
	data, seq, err := b.Slot(ctx, idsSlot)
	return strings.Fields(string(data)), seq, err
}

// PutClusterIDs replaces the message with the number expect. It reports false if that is not the last one.
func (b *Bus) PutClusterIDs(ctx context.Context, ids []string, expect uint64) (bool, error) {
	return b.TakeSlot(ctx, idsSlot, []byte(strings.Join(ids, " ")), expect)
}
