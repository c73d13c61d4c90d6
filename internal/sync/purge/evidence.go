package purge

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
)

// An erased session can have ops outside its log, which [merge.Purge] does not reach: those in the
// evidence of a fork.

// EmptyEvidence takes the content of erased sessions out of the evidence of forks. The hashes stay, and still prove the
// fork. Damaged evidence is deleted, since nothing can repair it.
func EmptyEvidence(tx session.Tx) error {
	prefix := []byte("z/frame/")
	frames, err := storeread.EntriesAt(tx, prefix)
	if damage, ok := errors.AsType[*session.CorruptError](err); ok && len(damage.Key) > len(prefix) {
		if err := tx.Delete(damage.Key); err != nil {
			return err
		}
		return EmptyEvidence(tx)
	}
	for i := 0; i < len(frames) && err == nil; i++ {
		err = emptyFrame(tx, frames[i])
	}
	return err
}

func emptyFrame(tx session.Tx, stored session.Entry) error {
	frame, err := protocol.DecodeUpload(stored.Value)
	if err != nil {
		return tx.Delete(stored.Key)
	}
	changed := false
	for i, e := range frame.Entries {
		op, ok := withContent(e)
		if !ok {
			continue
		}
		kept, err := merge.KeptOf(tx, frame.Space, &op, session.Record{Bytes: e.Bytes})
		m, unread := session.HeadAt(tx, frame.Space, op.Session)
		if err = cmp.Or(err, unread); err == nil && m != nil && !m.Gone() && (m.HasRemovals() || m.HasEdits) {
			kept, err = session.HollowOp(&op, kept) // the op was made again under another dot, and that one may be removed
		}
		if err != nil {
			return err
		}
		if kept.Hollow {
			frame.Entries[i], changed = protocol.Entry{Bytes: kept.Bytes, Hash: e.Hash, Hollow: true}, true
		}
	}
	if !changed {
		return nil
	}
	data, err := protocol.AppendMessage(nil, protocol.Upload{Frame: *frame})
	if err != nil {
		return fmt.Errorf("empty evidence: %w", err)
	}
	return tx.Put(stored.Key, data)
}
