package filekeeper

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// An upload waits a day for its message. The node stores the session's version in [session.FileRecord.Uploaded], and sends it to
// the core with the file. Removing the ops of that version spares the file. Before a node empties later ops, it adds those to the
// version, unless one of them names the file. So only an op that arrives emptied can end the wait by mistake.

const (
	uploadAnswer    = 2 * time.Second // how long a client waits for the core's word on a file that seems removed
	recordsTogether = 500             // in one commit
)

// graceBegan returns the time before which an upload no longer waits for its message, in milliseconds since 1970.
func (k *Keeper) graceBegan() uint64 {
	return uint64(max(k.node.Wall().Add(-filesGrace).UnixMilli(), 0))
}

// noteUpload records a client's upload. It runs before the file gets its name on the disk.
func (k *Keeper) noteUpload(f protocol.File) error {
	version, err := k.node.Held(f.Space, f.Session) // also of a session that is here ahead of its space
	if err != nil {
		return err
	}
	if follows, err := k.followsMessage(f); follows || err != nil {
		return err
	}
	stored, err := k.recordUpload(f, version)
	if !stored && err == nil {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.early[f] = version
	}
	return err
}

// recordEarly records the uploads to a session that was here ahead of its space, once the store has that session.
func (k *Keeper) recordEarly(space, id string) error {
	k.mu.Lock()
	early := maps.Clone(k.early)
	k.mu.Unlock()
	for f, version := range early {
		if f.Space != space || f.Session != id {
			continue
		}
		stored, err := k.recordUpload(f, version)
		if err != nil {
			return err
		}
		if stored || k.erased(space, id) {
			k.mu.Lock()
			delete(k.early, f)
			k.mu.Unlock()
		}
	}
	return nil
}

// followsMessage reports whether an upload brings the missing file of a message of this node. It must go with that message.
func (k *Keeper) followsMessage(f protocol.File) (follows bool, err error) {
	if k.disk.Holds(f) || k.disk.Evicted(f) {
		return false, nil
	}
	err = k.inSession(f.Space, f.Session, func(src *session.Source) error {
		if src.Head == nil {
			return nil
		}
		uses, err := views.FileNamers(src, []string{f.ID})
		follows = uses[f.ID].Intact
		for origin := range uses[f.ID].Named.All() {
			follows = follows && origin.Node() == k.cfg.Node
		}
		return err
	})
	return follows, err
}

// BeforeEmptying is called while the removed ops of a session still show which files they name. It keeps the uploads waiting
// that no op has named.
func (k *Keeper) BeforeEmptying(space, id string) {
	if !k.disk.Has(space, id) {
		return
	}
	early := k.recordEarly(space, id)
	entries, err := k.disk.List(space, id)
	parts, other := k.disk.ListParts(space, id)
	var unclaimed, removed []string
	var version vclock.Vector
	used := map[string]vclock.Vector{} // the ops of this node that name a removed file
	unread := k.inSession(space, id, func(src *session.Source) error {
		uses, err := views.FileUses(src, idsOf(slices.Concat(entries, parts)), k.graceBegan())
		for name, use := range uses {
			if use.Unclaimed {
				unclaimed, version = append(unclaimed, name), src.Head.Vector
			} else if use.Removed() && !use.Named.IsEmpty() {
				removed, used[name] = append(removed, name), k.ownOps(use.Named)
			}
		}
		return err
	})
	unclaimed = slices.DeleteFunc(unclaimed, func(name string) bool { return k.strayValue(protocol.File{Space: space, Session: id, ID: name}) })
	err = errors.Join(early, err, other, unread,
		k.changeRecords(space, id, unclaimed, func(_ string, rec *session.FileRecord) { rec.Uploaded = rec.Uploaded.Merge(version) }),
		k.changeRecords(space, id, removed, func(name string, rec *session.FileRecord) {
			if !rec.Uploaded.Includes(used[name]) { // the upload has had its message, so it waits no longer
				rec.UploadedAt = 0
			}
			// An upload whose day is over may have seen the op that names it, and must not outlive that op.
			rec.Uploaded = rec.UploadedSince(k.graceBegan())
		}))
	if err != nil { // emptying must not wait for this
		k.cfg.Log.Warn("files of a session not looked through", slog.String("space", space), slog.String("session", id), slog.Any("error", err))
	}
	if len(removed) > 0 {
		k.Tidy(space, id)
	}
}

// ownOps returns the part of a version that this node has written.
func (k *Keeper) ownOps(version vclock.Vector) (own vclock.Vector) {
	for origin, seq := range version.All() {
		if origin.Node() == k.cfg.Node {
			own = own.With(vclock.Dot{Origin: origin, Seq: seq})
		}
	}
	return own
}

// learnUpload asks the core about a file that an edge lacks, and reports whether the core has an upload of which the edge knew less.
func (k *Keeper) learnUpload(ctx context.Context, f protocol.File) bool {
	cores := k.reachable()
	if !k.evicts() || len(cores) == 0 || k.disk.Holds(f) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, uploadAnswer)
	defer cancel()
	part, err := askCore[protocol.FilePart](ctx, k, protocol.FileSubject(cores[0]), protocol.FileAsk{File: f, Most: 1})
	learnt := false
	if err == nil && part.File == f {
		learnt, err = k.takeUpload(part)
	}
	if err != nil { // usually the core lacks the file too
		k.cfg.Log.Debug("upload not found at the core", fileAttrs(f), slog.Any("error", err))
	}
	return learnt
}

// withUpload adds [protocol.FilePart.Uploaded] to the question that begins a transfer, and to the last part.
func (k *Keeper) withUpload(part protocol.FilePart) protocol.FilePart {
	if !inMiddle(part) {
		part.Uploaded = k.uploadOf(part.File)
	}
	return part
}

// uploadOf returns [protocol.FilePart.Uploaded] for a file.
func (k *Keeper) uploadOf(f protocol.File) []byte {
	rec, err := k.recordOf(f)
	if err != nil { // without the version, the core asks for the file when a message names it
		k.prefetch.Failed(err)
	}
	uploaded := rec.UploadedSince(k.graceBegan())
	if version := uploaded.AppendBinary(nil); !uploaded.IsEmpty() && len(version) <= protocol.MaxFileVersion {
		return version
	}
	return nil
}

// inMiddle reports whether a part has data, and is not the last one.
func inMiddle(part protocol.FilePart) bool {
	return len(part.Data) > 0 && part.At+uint64(len(part.Data)) < part.Size
}

// takeUpload stores the version that another node has sent with a part, and reports whether it was new. A core node passes it on
// to the others.
func (k *Keeper) takeUpload(part protocol.FilePart) (bool, error) {
	if len(part.Uploaded) == 0 {
		return false, nil
	}
	uploaded, _, err := vclock.DecodeRecord(part.Uploaded)
	if err != nil {
		return false, fmt.Errorf("version of the upload: %w", err)
	}
	if rec, err := k.recordOf(part.File); err != nil || rec.UploadedSince(k.graceBegan()).Includes(uploaded) {
		return false, err
	}
	stored, err := k.recordUpload(part.File, uploaded)
	k.tidying.Lock() // a look that has read the old record must end before this node confirms the file
	defer k.tidying.Unlock()
	if stored && k.peers() > 0 {
		_, err = k.sendAgain(part.File)
	}
	return stored, err
}

func (k *Keeper) recordOf(f protocol.File) (session.FileRecord, error) {
	return storeread.Value(k.node.View, func(r session.Reader) (session.FileRecord, error) {
		return session.FileRecordAt(r, f.Space, f.Session, f.ID)
	})
}

// recordUpload commits that a file was uploaded at a version of its session. It stores nothing if the session is absent or erased.
func (k *Keeper) recordUpload(f protocol.File, version vclock.Vector) (stored bool, _ error) {
	now := k.prefetch.Wall()
	err := k.changeRecords(f.Space, f.Session, []string{f.ID}, func(_ string, rec *session.FileRecord) {
		rec.Uploaded, rec.UploadedAt, stored = rec.Uploaded.Merge(version), now, true
	})
	return stored && err == nil, err
}

// changeRecords commits a change to the records of some files, unless their session is absent or erased.
func (k *Keeper) changeRecords(space, id string, names []string, change func(name string, rec *session.FileRecord)) error {
	for some := range slices.Chunk(names, recordsTogether) {
		err := k.node.Update(context.Background(), func(tx session.Tx) error {
			if m, err := session.HeadAt(tx, space, id); m == nil || m.Gone() {
				return err
			}
			for _, name := range some {
				if err := session.ChangeFileRecords(tx, space, id, []string{name}, func(rec *session.FileRecord) { change(name, rec) }); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
