package filekeeper

import (
	"context"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// A file that a client uploads again is a new upload, which waits for its message. Removing the ops that were written before the
// upload spares it. The node stores the session's version in [session.FileRecord.Uploaded], and sends it to the core with the file.

// graceBegan returns the time before which an upload no longer waits for its message, in milliseconds since 1970.
func (k *Keeper) graceBegan() uint64 {
	return uint64(max(k.node.Wall().Add(-filesGrace).UnixMilli(), 0))
}

// noteUpload records a client's upload if it may repeat an earlier one. It runs before the file gets its name on the disk.
func (k *Keeper) noteUpload(f protocol.File) error {
	if repeats, err := k.mayRepeat(f); !repeats || err != nil {
		return err
	}
	return k.uploadedNow(context.Background(), f)
}

// mayRepeat reports whether a file may have been uploaded before, here or at another node.
func (k *Keeper) mayRepeat(f protocol.File) (bool, error) {
	if k.disk.Holds(f) || k.disk.Evicted(f) {
		return true, nil
	}
	return storeread.Value(k.node.View, func(r session.Reader) (bool, error) {
		uses, err := views.FileUses(r, f.Space, f.Session, []string{f.ID}, k.graceBegan())
		if err != nil || len(uses) > 0 && !uses[f.ID].Intact { // after any removal: an op that arrived emptied has left no record
			return err == nil, err
		}
		// A file that follows its own message at this node must go with that message.
		return views.NamedElsewhere(r, f.Space, f.Session, f.ID, k.cfg.Node)
	})
}

// NoteValue records that a write is about to store the file of an earlier large value again. Call it outside a transaction.
func (k *Keeper) NoteValue(ctx context.Context, f protocol.File) error {
	rec, err := k.recordOf(f)
	if err == nil && (k.disk.Holds(f) || !rec.Emptied.IsEmpty()) {
		err = k.uploadedNow(ctx, f)
	}
	return k.told(err)
}

func (k *Keeper) uploadedNow(ctx context.Context, f protocol.File) error {
	_, err := k.recordUpload(ctx, f, vclock.Vector{})
	return err
}

// withUpload adds [protocol.FilePart.Uploaded] to the question that begins a transfer, and to the last part.
func (k *Keeper) withUpload(part protocol.FilePart) protocol.FilePart {
	if inMiddle(part) {
		return part
	}
	rec, err := k.recordOf(part.File)
	if err != nil { // without the version, the core asks for the file when a message names it
		k.prefetch.Failed(err)
	}
	uploaded := rec.UploadedSince(k.graceBegan())
	if version := uploaded.AppendBinary(nil); !uploaded.IsEmpty() && len(version) <= protocol.MaxFileVersion {
		part.Uploaded = version
	}
	return part
}

// inMiddle reports whether a part has data, and is not the last one.
func inMiddle(part protocol.FilePart) bool {
	return len(part.Data) > 0 && part.At+uint64(len(part.Data)) < part.Size
}

// takeUpload stores the version that another node has sent with a part, and passes it on to the other core nodes.
func (k *Keeper) takeUpload(part protocol.FilePart) error {
	if len(part.Uploaded) == 0 {
		return nil
	}
	uploaded, _, err := vclock.DecodeRecord(part.Uploaded)
	if err != nil {
		return fmt.Errorf("version of the upload: %w", err)
	}
	if rec, err := k.recordOf(part.File); err != nil || rec.UploadedSince(k.graceBegan()).Includes(uploaded) {
		return err
	}
	stored, err := k.recordUpload(context.Background(), part.File, uploaded)
	k.tidying.Lock() // a look that has read the old record must end before this node confirms the file
	defer k.tidying.Unlock()
	if err == nil && stored && k.peers() > 0 {
		_, err = k.sendAgain(part.File)
	}
	return err
}

func (k *Keeper) recordOf(f protocol.File) (session.FileRecord, error) {
	return storeread.Value(k.node.View, func(r session.Reader) (session.FileRecord, error) {
		return session.FileRecordAt(r, f.Space, f.Session, f.ID)
	})
}

// recordUpload commits that a file was uploaded at a version of its session. The empty version stands for the present one.
// It stores nothing if the session is absent or erased.
func (k *Keeper) recordUpload(ctx context.Context, f protocol.File, version vclock.Vector) (bool, error) {
	stored, now := false, k.prefetch.Wall()
	err := k.node.Update(ctx, func(tx session.Tx) error {
		m, err := session.HeadAt(tx, f.Space, f.Session)
		if stored = m != nil && !m.Gone(); !stored {
			return err
		}
		return session.ChangeFileRecords(tx, f.Space, f.Session, []string{f.ID}, func(rec *session.FileRecord) {
			rec.Uploaded, rec.UploadedAt = rec.Uploaded.Merge(version), now
			if version.IsEmpty() {
				rec.Uploaded = rec.Uploaded.Merge(m.Vector).Merge(rec.Emptied)
			}
		})
	})
	if err != nil {
		return false, err
	}
	return stored, nil
}
