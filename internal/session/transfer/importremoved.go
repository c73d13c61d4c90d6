package transfer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
)

// A removal also covers the copies of a message in files, so an import skips those.

// formerPut is what the log keeps of a message after a clearing.
type formerPut struct {
	made uint64 // milliseconds since 1970
	// idTaken is set for an imported message of a replaced history. Only a plain clearing frees its id for another import.
	idTaken bool
}

// isRemovedCopy reports whether a message that the session lacks was removed from it. A new message may have the id of
// a cleared one, so the date tells the two apart.
func (im *importer) isRemovedCopy(msg *session.ImportedMessage) (bool, error) {
	return im.had(msg.ID, func(put formerPut) bool {
		return put.idTaken || int64(put.made) == msg.Record.At.UnixMilli()
	})
}

// isGone reports whether the session had a message with this id of the copy, and has none now.
func (im *importer) isGone(name string) (bool, error) {
	if !im.Head.HasRemovals() || !session.ValidName(name) {
		return false, nil
	}
	id, err := im.stored(name)
	if _, fresh := im.stamps[id]; fresh || err != nil {
		return false, err
	}
	if _, live, err := session.LocateMessage(im.Tx, im.Cmd.Space, im.Cmd.Session, im.Head, id); live || err != nil {
		return false, err
	}
	return im.had(name, func(formerPut) bool { return true })
}

// noteIfRemoved lists a skipped message in the answer if its content is gone, so that the client leaves out its files.
func (im *importer) noteIfRemoved(name string) error {
	removed, err := im.isGone(name)
	if err == nil && !removed && im.Head.HasEdits {
		var edits session.StoredEdits
		edits, err = session.EditsAt(im.Tx, im.Cmd.Space, im.Cmd.Session, cmp.Or(im.names[name], name))
		removed = edits.Redacted
	}
	if !removed || err != nil {
		return err
	}
	if im.done.Removed == nil {
		im.done.Removed = new([]string)
	}
	*im.done.Removed = append(*im.done.Removed, name)
	return nil
}

// had reports whether a message with this id of the copy was compacted, or was cleared and matches.
func (im *importer) had(name string, matches func(formerPut) bool) (bool, error) {
	stored, err := im.stored(name)
	if err == nil && im.former == nil && im.Head.WasCleared() {
		im.former, err = formerPuts(im.source())
	}
	if err != nil {
		return false, err
	}
	for _, id := range []string{name, stored} {
		if slices.ContainsFunc(im.former[id], matches) {
			return true, nil
		}
		if compacted, err := im.source().Compacted(id); compacted || err != nil {
			return compacted, err
		}
	}
	return false, nil
}

// formerPuts returns the puts before the session's last removal, by message id.
func formerPuts(src *session.Source) (map[string][]formerPut, error) {
	cleared, err := src.Cleared()
	if err != nil {
		return nil, err
	}
	puts := map[string][]formerPut{}
	for slot := src.Head.Removals.Slot; slot > 0; slot-- {
		op, err := src.OpInSlot(slot)
		if err != nil {
			return nil, err
		}
		if id := session.MessageID(&op); id != "" {
			puts[id] = append(puts[id], formerPut{op.Made().Wall, op.Imported && !cleared.Reset.Covers(op.Dot)})
		}
	}
	return puts, nil
}

// IsClearedText reports whether a command imports the edit of a text that was made in this session, and was cleared since.
func IsClearedText(tx session.Tx, cmd *session.Command, m *session.Head) (bool, error) {
	if _, edits := cmd.Do.(session.EditText); !edits || cmd.Said == nil || m == nil || !m.WasCleared() {
		return false, nil
	}
	im := importer{Builder: &build.Builder{Tx: tx, Head: m, Cmd: new(*cmd)}}
	name, _, _ := strings.Cut(cmd.Said.Op, "/") // a long text comes in numbered parts
	op, err := im.original(name)
	if op == nil {
		return false, err
	}
	fate, err := im.source().FateOf(op)
	return fate != session.Intact, err
}
