package views

import (
	"encoding/json"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
)

// expand replaces references to large values by the values, if the reader is a [large.Expander]. It returns the files for which a
// [large.Marker] has put placeholders.
//
// Elsewhere a reference is merged and shown like any other string. Messages are expanded here because model views must read their values.
func (rd *Reading) expand(texts ...*json.RawMessage) (missing []string, err error) {
	files, ok := rd.Reader.(large.Expander)
	if !ok || !slices.ContainsFunc(texts, func(text *json.RawMessage) bool { return large.Marked(*text) }) {
		return nil, nil
	}
	rd.Pieces.Volatile = true // files come and go without a commit
	if marker, ok := files.(large.Marker); ok {
		return marker.ExpandItem(rd.Session, texts...)
	}
	for i := 0; err == nil && i < len(texts); i++ {
		*texts[i], err = files.Expand(rd.Session, *texts[i])
	}
	return nil, err
}

// ChangeArrived is the type of the notice that the large values of an incomplete change can now be read. The notice
// stands for no op: its Dot is that of the incomplete change, and it does not move the follower's version.
const ChangeArrived = "arrived"

// ExpandCalls is [Reading.expand] for a put of which only the calls are read. Its content was edited, and the file of
// the former content may be gone, so null stands for the large values there.
func (rd *Reading) ExpandCalls(put *session.Put) (err error) {
	if put.Content, err = large.Expand(put.Content, func(large.Ref) ([]byte, error) { return nil, nil }); err != nil {
		return err
	}
	_, err = rd.expand((*json.RawMessage)(&put.ToolCalls), (*json.RawMessage)(&put.More))
	return err
}

// expandTool is [Reading.expand] for the result of a tool call.
func (rd *Reading) expandTool(t *Tool) (missing []string, err error) {
	if err := rd.Take(large.Size(t.Result)); err != nil {
		return nil, err
	}
	return rd.expand(&t.Result)
}

// markMissing reports whether a message may refer to large values.
func markMissing(m *session.Message) bool {
	return large.Marked(m.Content) || large.Marked(m.ToolCalls) || large.Marked(m.Metadata) || large.Marked(m.More)
}

// replacedReach is how many of the last ops of a session [FilesReferred] reads.
const replacedReach = 4096

// FilesReferred returns the files that hold large values of the last ops of a session. Those of them that [FilesNamed] does
// not give hold only values that were replaced or redacted.
func FilesReferred(r session.Reader, space, sessionID string) (map[string]bool, error) {
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil {
		return nil, err
	}
	referred := map[string]bool{}
	for slot := m.Slots; slot > 0 && m.Slots-slot < replacedReach; slot-- {
		op, err := opInSlot(r, space, sessionID, slot)
		if err != nil {
			return nil, err
		}
		for _, text := range op.JSON() {
			for ref := range large.Refs(text) {
				referred[ref.File] = true
			}
		}
	}
	return referred, nil
}

// opInSlot reads an op of a session's log, or its outline. A message in a stub is empty: its outline would name no file.
func opInSlot(r session.Reader, space, sessionID string, slot uint64) (session.Op, error) {
	e, row, err := session.EntryOrRow(r, space, sessionID, slot)
	if err != nil || row != nil {
		return session.Op{Dot: e.Dot, Body: session.Put{}}, err
	}
	op, _, err := session.OutlineAt(r, space, e.Dot)
	return op, err
}

// lateFiles returns the attachments and large values of the writes which came late to a forgotten session. These writes
// are kept, and may be carried over to the next session of the name.
func lateFiles(r session.Reader, space, sessionID string) (map[string]bool, error) {
	named := map[string]bool{}
	m, err := session.HeadAt(r, space, sessionID)
	if err != nil || m == nil || !m.Forgotten {
		return named, err
	}
	note := func(op *session.Op) {
		for _, text := range op.JSON() {
			nameFiles(named, text)
			for ref := range large.Refs(text) {
				named[ref.File] = true
			}
		}
	}
	for slot := m.Purged + 1; slot <= m.Slots; slot++ { // [merge.Purge] has not set these aside yet
		op, err := opInSlot(r, space, sessionID, slot)
		if err != nil {
			return nil, err
		}
		if m.CameLate(&op) {
			note(&op)
		}
	}
	for l, err := range session.EachLate(r, session.LatePrefix(space, sessionID), nil) {
		if err != nil {
			return nil, err
		}
		if l.Op != nil {
			note(l.Op)
		}
	}
	return named, nil
}

// resultFiles adds the files that hold large results of tool calls.
func resultFiles(r session.Reader, space, sessionID string, named map[string]bool) error {
	ledgers, err := session.ScanNamed(r, space, sessionID, session.RecTool, WholeLedger)
	if err != nil {
		return err
	}
	for _, l := range ledgers {
		for _, c := range l {
			for _, dot := range c.Done {
				op, _, err := session.OpAt(r, space, dot)
				if err != nil {
					return err
				}
				nameFiles(named, op.JSON()...)
			}
		}
	}
	return nil
}
