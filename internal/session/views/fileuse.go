package views

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/vclock"
)

// FileUse says what a session's ops show about a file. An emptied op may have named any file, so a node needs no record of
// what was removed: it only has to know which ops an upload has nothing to do with. That is [session.FileRecord.Uploaded].
type FileUse struct {
	Named   vclock.Vector // covers the ops that are seen to name the file
	Intact  bool          // one of them is neither removed nor redacted, though an edit may have replaced its content
	Expired bool          // one of them is removed, and the changes of the space still show it
	// Unclaimed says that each op which names the file, or may have done so, is one that the file's upload had seen.
	Unclaimed bool
}

// Removed reports whether only removed ops name the file, or may have done so. The session still needs such a file if
// [FilesNamed] returns it.
func (u FileUse) Removed() bool { return !u.Intact && !u.Unclaimed }

// FileUses returns the use of each of some files. The result is empty if nothing of the session was ever removed.
// An upload from before the time since, in milliseconds since 1970, does not outlive an op that names its file.
func FileUses(src *session.Source, files []string, since uint64) (map[string]FileUse, error) {
	if src.Head == nil || src.Head.Gone() || !src.Head.MayHaveRemoved() || len(files) == 0 {
		return nil, nil
	}
	uses, err := FileNamers(src, files)
	if err != nil {
		return nil, err
	}
	open := map[string]vclock.Vector{} // the files that the other ops decide about, with what their uploads had seen
	for file, use := range uses {      // in any order: each for itself
		rec, err := session.FileRecordAt(src.Reader, src.Space, src.Session, file)
		if err != nil {
			return nil, err
		}
		if rec.UploadedSince(since).Includes(use.Named) {
			open[file] = rec.Uploaded
		}
	}
	if err := dropClaimed(src, open, uses); err != nil {
		return nil, err
	}
	for file := range open { // in any order: each for itself
		use := uses[file]
		use.Unclaimed = true
		uses[file] = use
	}
	return uses, nil
}

// FileNamers is [FileUses] without [FileUse.Unclaimed], for any session that has a head. It reads only ops that name files.
func FileNamers(src *session.Source, files []string) (map[string]FileUse, error) {
	uses := make(map[string]FileUse, len(files))
	for _, file := range files {
		var use FileUse
		rec, err := session.FileRecordAt(src.Reader, src.Space, src.Session, file)
		for i := 0; i < len(rec.LeftOut) && err == nil; i++ {
			err = use.addLeftOut(src, rec.LeftOut[i])
		}
		if err != nil {
			return nil, err
		}
		uses[file] = use
	}
	return uses, eachWithFiles(src, func(op *session.Op) error { return addTo(uses, src, op) })
}

// dropClaimed reads the ops that the uploads in open had not seen, and deletes each file that such an op names or may have named.
func dropClaimed(src *session.Source, open map[string]vclock.Vector, uses map[string]FileUse) error {
	if len(open) == 0 {
		return nil
	}
	common := src.Head.Vector
	for _, seen := range open { // in any order: a minimum
		for origin := range common.Beyond(seen).All() {
			common = common.Without(origin)
			if seq := seen.At(origin); seq > 0 {
				common = common.With(vclock.Dot{Origin: origin, Seq: seq})
			}
		}
	}
	for dot, err := range merge.UncoveredOps(src.Reader, src.Space, src.Session, src.Head, common) {
		if err != nil || len(open) == 0 {
			return err
		}
		op, whole, err := opIfWhole(src, dot)
		if err == nil {
			err = addTo(uses, src, &op) // the index drops an op whose files are absent
		}
		if err != nil {
			return err
		}
		named := session.FilesOfOp(&op)
		if !whole {
			named = session.SortedKeys(open)
		}
		for _, file := range named {
			if !open[file].Covers(dot) {
				delete(open, file)
			}
		}
	}
	return nil
}

// FileUsesHold reports whether some files that were or were not [FileUse.Removed] at a version still are. It reads the later ops.
func FileUsesHold(src *session.Source, files []string, version vclock.Vector) (bool, error) {
	if !src.Head.Vector.Includes(version) { // healing a fork has renumbered ops
		return false, nil
	}
	for dot, err := range merge.UncoveredOps(src.Reader, src.Space, src.Session, src.Head, version) {
		if err != nil {
			return false, err
		}
		op, whole, err := opIfWhole(src, dot)
		_, removes := op.Body.(session.Remove)
		_, redacts := op.Body.(session.Redact)
		_, editsText := op.Body.(session.TextEdit) // several edits can make up a link
		names := slices.ContainsFunc(session.FilesOfOp(&op), func(file string) bool { return slices.Contains(files, file) })
		if !whole || removes || redacts || editsText || names {
			return false, err
		}
	}
	return true, nil
}

// opIfWhole reads an op. whole is false if a removal or a redaction has emptied it, or an edge has left its content at the core.
func opIfWhole(src *session.Source, dot vclock.Dot) (op session.Op, whole bool, err error) {
	op, rec, err := session.OutlineAt(src.Reader, src.Space, dot)
	if errors.Is(err, session.ErrHistoryAway) {
		return session.Op{}, false, nil
	}
	return op, err == nil && op.Fate == session.Intact && rec.Outline == nil, err
}

// addTo counts an op for those files in uses that it names.
func addTo(uses map[string]FileUse, src *session.Source, op *session.Op) error {
	for _, file := range session.FilesOfOp(op) {
		if use, asked := uses[file]; asked {
			if err := use.add(src, op); err != nil {
				return err
			}
			uses[file] = use
		}
	}
	return nil
}

// add counts an op that names the file. An op whose fate only the core can tell counts as intact.
func (u *FileUse) add(src *session.Source, op *session.Op) error {
	u.Named = u.Named.With(op.Dot)
	fate, err := src.FateOf(op)
	if errors.Is(err, session.ErrHistoryAway) || err == nil && fate == session.Intact {
		u.Intact = true
		return nil
	}
	if err != nil {
		return err
	}
	expired, err := src.OnlyExpired(op)
	u.Expired = u.Expired || expired
	return err
}

// addLeftOut counts a message of [session.FileRecord.LeftOut].
func (u *FileUse) addLeftOut(src *session.Source, msg session.LeftOutMessage) error {
	if !src.Head.Vector.Covers(msg.Dot) { // healing a fork has renumbered the op
		return nil
	}
	op, _, err := session.OutlineAt(src.Reader, src.Space, msg.Dot)
	if errors.Is(err, session.ErrHistoryAway) { // the message is in a stub
		op, err = session.Op{Space: src.Space, Session: src.Session, Dot: msg.Dot, Body: session.Put{ID: msg.ID}}, nil
	}
	if err != nil || op.Session != src.Session {
		return err
	}
	return u.add(src, &op)
}
