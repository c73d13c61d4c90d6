package session

import (
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// A redaction hides all puts of its id, also a concurrent one. That put shows again if a removal takes the others, and a node
// that gets the removal first never hides it. So no node may empty the put by itself. Instead the core redacts the message
// again. That redaction has seen the put, and holds at every node in any order.

// HiddenPuts returns the puts of a redacted message that have content, and that no redaction had seen.
func (rd *Source) HiddenPuts(id string) (hidden []vclock.Dot, _ error) {
	edits, err := EditsAt(rd.Reader, rd.Space, rd.Session, id)
	if err != nil || !edits.Redacted || !rd.Head.PutAgain {
		return nil, err
	}
	redactions, err := rd.Redactions(id)
	if err != nil {
		return nil, err
	}
	var seen vclock.Vector
	for _, dot := range DotsOf(redactions) {
		redaction, _, err := OutlineAt(rd.Reader, rd.Space, dot)
		if err != nil {
			return nil, err
		}
		seen = seen.Merge(redaction.Deps)
	}
	at, _, err := LocateMessage(rd.Reader, rd.Space, rd.Session, rd.Head, id)
	if err != nil {
		return nil, err
	}
	for _, dot := range slices.DeleteFunc(slices.Clone(at.Puts), seen.Covers) {
		put, rec, err := OutlineAt(rd.Reader, rd.Space, dot)
		if err != nil {
			return nil, err
		}
		retried, err := CoversWrite(rd.Reader, seen, &put)
		if err != nil {
			return nil, err
		}
		if !retried && (rec.Outline != nil || hasContent(&put)) {
			hidden = append(hidden, dot)
		}
	}
	return hidden, nil
}

// hasContent is false for an emptied put, and for the import of a redacted one.
func hasContent(op *Op) bool {
	x, _ := op.Body.(Put)
	return op.Fate == Intact && len(x.Content)+len(x.ToolCalls)+len(x.Metadata)+len(x.More) > 0
}

// HiddenMessages lists the messages of a session for which [Source.HiddenPuts] finds a put.
func HiddenMessages(r Reader, space, session string) (ids []string, _ error) {
	m, err := HeadAt(r, space, session)
	if m == nil || m.Gone() || !m.PutAgain || !m.HasEdits {
		return nil, err
	}
	puts, err := ScanNamed(r, space, session, RecPuts, DotsDecoder)
	if err != nil {
		return nil, err
	}
	src := Source{Reader: r, Space: space, Session: session, Head: m}
	for _, id := range SortedKeys(puts) {
		hidden, err := src.HiddenPuts(id)
		if err != nil {
			return nil, err
		}
		if len(hidden) > 0 {
			ids = append(ids, id)
		}
	}
	return ids, nil
}
