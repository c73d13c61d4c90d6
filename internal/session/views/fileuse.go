package views

import (
	"bytes"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// FileUse says what has become of the ops that named a file.
type FileUse struct {
	Intact  bool // one of them is neither removed nor redacted, though an edit may have replaced its content
	Pending bool // one of them is removed or redacted, and not emptied yet
	Expired bool // the changes of the space still show such an op

	removed, uploaded vclock.Vector
}

// WasRemoved reports whether an op that named the file was removed, redacted or pruned.
func (u FileUse) WasRemoved() bool { return !u.removed.IsEmpty() }

// Removed is [FileUse.WasRemoved], unless a client has uploaded the file again after all those ops.
// The session still needs such a file if [FilesNamed] returns it.
func (u FileUse) Removed() bool { return !u.uploaded.Includes(u.removed) }

// FileUses returns the use of each of some files. The result is empty if nothing of the session was ever removed.
// Uploads count from the time since on, in milliseconds since 1970.
func FileUses(r session.Reader, space, sessionID string, files []string, since uint64) (map[string]FileUse, error) {
	m, err := session.HeadAt(r, space, sessionID)
	if m == nil || m.Gone() || len(files) == 0 {
		return nil, err
	}
	src := &session.Source{Reader: r, Space: space, Session: sessionID, Head: m}
	uses, removals := make(map[string]FileUse, len(files)), m.HasEdits || m.HasRemovals()
	for _, file := range files {
		rec, err := session.FileRecordAt(r, space, sessionID, file)
		use := FileUse{removed: rec.Emptied, uploaded: rec.UploadedSince(since)}
		for i := 0; i < len(rec.LeftOut) && err == nil; i++ {
			err = use.addLeftOut(src, rec.LeftOut[i])
		}
		if err != nil {
			return nil, err
		}
		uses[file], removals = use, removals || use.WasRemoved()
	}
	if !removals {
		return nil, nil
	}
	return uses, eachWithFiles(src, func(op *session.Op) error {
		for _, file := range session.FilesOfOp(op) {
			if use, asked := uses[file]; asked {
				if err := use.add(src, op); err != nil {
					return err
				}
				uses[file] = use
			}
		}
		return nil
	})
}

// NamedElsewhere reports whether a stored op of another node than the given one names a file.
func NamedElsewhere(r session.Reader, space, sessionID, file, node string) (bool, error) {
	dots, err := dotsWithFiles(r, space, sessionID)
	if err != nil {
		return false, err
	}
	for _, dot := range slices.Backward(dots) {
		if dot.Origin.Node() == node {
			continue
		}
		rec, _, err := session.RecordAt(r, space, dot)
		if err != nil || bytes.Contains(rec.Bytes, []byte(file)) {
			return err == nil, err
		}
	}
	return false, nil
}

// add counts an op that names the file, or did so. An op whose fate only the core can tell counts as intact.
func (u *FileUse) add(src *session.Source, op *session.Op) error {
	fate, err := src.FateOf(op)
	if errors.Is(err, session.ErrHistoryAway) || err == nil && fate == session.Intact {
		u.Intact = true
		return nil
	}
	if err != nil {
		return err
	}
	expired, err := src.OnlyExpired(op)
	u.removed = u.removed.With(op.Dot)
	u.Pending, u.Expired = u.Pending || op.Fate == session.Intact, u.Expired || expired
	return err
}

// addLeftOut counts a message of [session.FileRecord.LeftOut].
func (u *FileUse) addLeftOut(src *session.Source, msg session.LeftOutMessage) error {
	if !src.Head.Vector.Covers(msg.Dot) { // healing a fork has renumbered the op
		return nil
	}
	op, _, err := session.OutlineAt(src.Reader, src.Space, msg.Dot)
	if errors.Is(err, session.ErrHistoryAway) { // a message in a stub has nothing to empty, so its fate applies at once
		op = session.Op{Space: src.Space, Session: src.Session, Dot: msg.Dot, Body: session.Put{ID: msg.ID}}
		op.Fate, err = src.FateOf(&op)
	}
	if errors.Is(err, session.ErrHistoryAway) {
		u.Intact = true
		return nil
	}
	if err != nil || op.Session != src.Session {
		return err
	}
	return u.add(src, &op)
}
