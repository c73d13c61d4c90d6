package delivery

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Outlined gives frames for an edge that leaves history at the core: the messages of sessions that were last
// written to before a time are outlines. It does not change the frames that it is given. What this core node wrote
// itself stays whole until enough stores hold it: the edge may become the only one to have it.
func Outlined(r session.Reader, node string, got Missed, before uint64) (Missed, error) {
	idle := map[string]bool{}
	got.Frames = slices.Clone(got.Frames)
	for i, whole := range got.Frames {
		if whole.Origin.Node() == node {
			released, err := replica.ReleasedOf(r, whole.Feed)
			if _, err := storeread.SplitDamage(err); err != nil {
				return got, err
			}
			if released < whole.To() {
				continue
			}
		}
		f := *whole
		f.Entries, got.Frames[i] = slices.Clone(f.Entries), &f
		for j := range f.Entries {
			e := &f.Entries[j]
			op, err := session.DecodeOp(e.Bytes)
			if err != nil || e.Hollow || sweep.StaysWhole(op.Session) {
				continue // the edge judges what cannot be decoded
			}
			if _, known := idle[op.Session]; !known {
				idle[op.Session], err = retention.IdleSince(r, f.Space, op.Session, before)
			}
			var outline []byte
			if idle[op.Session] {
				outline, err = retention.Outline(r, op)
			}
			damage, err := storeread.SplitDamage(err)
			if got.Damage = cmp.Or(got.Damage, damage); err != nil {
				return got, fmt.Errorf("outline of op %v of %s: %w", op.Dot, f.Space, err)
			}
			if outline != nil {
				e.Bytes, e.Outline = outline, true
			}
		}
	}
	got.Read.Bytes = protocol.OpBytes(got.Frames)
	return got, nil
}
