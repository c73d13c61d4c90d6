package texts

import (
	"errors"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// An edit has positions in the text that its author saw, so the edits before a clearing stay in the list. The clearing node
// deletes all characters by an ordinary edit. Later the cleared edits get spaces for their characters. A text is hidden
// while it has only cleared edits.

// Deletion returns the edit that empties a text, and the ops which that edit must list. It returns [session.ErrTextFull] if
// the edits of the text cannot be merged any more.
func Deletion(r session.Reader, space, sessionID, name string) (x session.TextEdit, follows []vclock.Dot, err error) {
	o, err := openText(r, nil, textKey{space, sessionID, name})
	if err != nil {
		return x, nil, err
	}
	edits := effective([]text.Edit{{Del: o.Doc.Len()}})
	follows, err = o.needed()
	return session.TextEdit{Name: name, Edits: edits, Basis: o.whole.basis(), Clears: true}, follows, err
}

// Clear notes which edits of a session's texts the clearings have seen.
func Clear(tx session.Tx, src *session.Source, seen vclock.Vector) error {
	if !src.Head.HasTexts {
		return nil
	}
	names, err := Names(tx, src.Space, src.Session)
	for i := 0; i < len(names) && err == nil; i++ {
		err = clearText(tx, textKey{src.Space, src.Session, names[i]}, seen)
	}
	return err
}

func clearText(tx session.Tx, k textKey, seen vclock.Vector) error {
	h, err := textHeadAt(tx, k)
	if err != nil {
		return err
	}
	list, err := listed(tx, k, h.cleared, h)
	if err != nil {
		return err
	}
	for ; len(list) > 0 && seen.Covers(list[0].dot); list = list[1:] {
		h.cleared++
	}
	return putTextHead(tx, k, h)
}

// DropSaved deletes the saved document of a text, which has deleted characters too, and makes cached copies invalid.
func DropSaved(tx session.Tx, space, sessionID, name string) error {
	k := textKey{space, sessionID, name}
	h, err := textHeadAt(tx, k)
	if err != nil || h.Ops == 0 {
		return err
	}
	h.Saved, h.bytes = 0, 0
	h.drops++
	return errors.Join(tx.Delete(k.Saved()), tx.Delete(k.Shown()), putTextHead(tx, k, h))
}

// followsClearing reports whether a version has the session's last clearing, if there is one.
func followsClearing(m *session.Head, v vclock.Vector) bool {
	return !m.WasCleared() || v.Covers(m.Removals.LastClear.Dot)
}
