package memories

import (
	"errors"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// tooLong stands for the text of a source that an edit has made longer than all memories may be.
const tooLong = "[This message was edited, and is now too long to be remembered.]"

// Settle returns the commands that make memories agree with their sources. id is a session of memories, or one from which
// memories come. No command depends on another one.
func Settle(r session.Reader, space, id, actor string) (cmds []session.Command, err error) {
	holders := []string{id}
	if !session.HoldsMemories(id) {
		if holders, err = session.MemoriesFrom(r, space, id); err != nil {
			return nil, err
		}
	}
	for _, holder := range holders {
		stored, head, err := readStored(r, space, holder)
		if err != nil {
			return nil, err
		}
		if head == nil {
			continue
		}
		cmd, gone := session.Command{Space: space, Session: holder, Actor: actor}, map[string]bool{}
		for _, m := range stored {
			edit, goes, err := compare(r, space, m, head.AllLabels()[session.UserLabel])
			if err != nil {
				return nil, err
			}
			gone[m.ID] = goes
			if edit != nil {
				editing := cmd
				editing.Do, editing.Said = *edit, &session.Said{Actor: actor} // no limit may refuse it
				cmds = append(cmds, editing)
			}
		}
		cmds = append(cmds, removing(cmd, head, stored, func(m Memory) bool { return gone[m.ID] })...)
	}
	return cmds, nil
}

// compare returns the edit that a memory needs, or reports that the memory has to go.
func compare(r session.Reader, space string, m Memory, person string) (_ *session.EditMessage, goes bool, _ error) {
	source := m.stored.Source
	if !session.ValidName(source.Session) || !session.ValidName(source.Message) {
		return nil, false, nil
	}
	head, err := session.HeadAt(r, space, source.Session)
	if head == nil {
		return nil, false, err
	}
	if head.ErasedOnRequest() {
		spared, err := sparesPerson(r, space, head, person)
		return nil, !spared, err
	}
	if head.Gone() {
		return nil, false, nil
	}
	src := &session.Source{Reader: r, Space: space, Session: source.Session, Head: head}
	redacted, err := isRedacted(src, source)
	if redacted || err != nil || !head.Visible() {
		return nil, redacted, err
	}
	shown, err := readSource(src, source.Message)
	if errors.Is(err, session.ErrHistoryAway) { // the core has the message, and settles the memory
		return nil, false, nil
	}
	if shown == nil || !shown.is(source) || shown.edited <= m.stored.Edited { // this node may lack the edit that the memory has
		return nil, false, err
	}
	if shown.isLarge || len(shown.text) > MaxBytes {
		shown.text = tooLong
	}
	if shown.text == m.Text {
		return nil, false, nil
	}
	m.stored.Edited = shown.edited
	return &session.EditMessage{ID: m.ID, Content: session.MustEncode(shown.text), Metadata: session.MustEncode(m.stored)}, false, nil
}

// is reports false for another message that has the id of a source, as after the reuse of an expired session.
func (s *sourceMessage) is(source Source) bool {
	return s.id != source.Message || slices.ContainsFunc(s.puts, func(op session.Op) bool { return op.Stamp.Time().Equal(source.At) })
}

// isRedacted reports whether a source is redacted. That may have happened at one site while another one compacted it.
func isRedacted(src *session.Source, source Source) (bool, error) {
	id, err := src.Survivor(source.Message)
	if err != nil {
		return false, err
	}
	if by, err := src.Redactions(id); by.IsEmpty() || err != nil {
		return false, err
	}
	at, live, err := session.LocateMessage(src.Reader, src.Space, src.Session, src.Head, id)
	if !live || err != nil {
		return err == nil, err
	}
	shown := sourceMessage{id: id}
	for _, dot := range at.Puts {
		op, _, err := session.OutlineAt(src.Reader, src.Space, dot)
		if errors.Is(err, session.ErrHistoryAway) {
			return true, nil
		}
		if err != nil {
			return false, err
		}
		shown.puts = append(shown.puts, op)
	}
	return shown.is(source), nil
}

// sparesPerson reports whether a session was erased only because of another asker. The turns of this person are kept then;
// see [session.OtherTurns]. An erasure is the last op of its origin in the session.
func sparesPerson(r session.Reader, space string, head *session.Head, person string) (spared bool, _ error) {
	for origin, seq := range head.Vector.All() {
		rec, held, err := session.RecordAt(r, space, vclock.Dot{Origin: origin, Seq: seq})
		if err != nil {
			return false, err
		}
		if !held || rec.Fold != nil || rec.InGap() {
			continue
		}
		op, err := session.DecodeStoredOp(rec.Known())
		if err != nil {
			return false, err
		}
		if x, erases := op.Body.(session.Erase); erases && !x.Forget {
			if x.Askers == "" || slices.Contains(strings.Fields(x.Askers), session.AskerTag(person)) {
				return false, nil
			}
			spared = true
		}
	}
	return spared, nil
}
