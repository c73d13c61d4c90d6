package views

import (
	"bytes"
	"errors"

	"github.com/causeway-sync/causeway/internal/format/fileindex"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
)

// FilesNamed returns the files that a session's current messages, context, conflicts and tool results refer to, and those of
// [session.Op.KeptFiles]. gone says that the session was erased or forgotten; then only the files of late writes count.
func FilesNamed(r session.Reader, space, sessionID string) (named map[string]bool, gone bool, err error) {
	doc, err := View(r, space, sessionID)
	switch {
	case errors.Is(err, session.ErrSessionErased):
		named, err = lateFiles(r, space, sessionID)
		return named, err == nil, err
	case errors.Is(err, session.ErrNoSession), errors.Is(err, session.ErrSessionExpired):
		return nil, false, err
	case err != nil:
		return nil, false, err
	}
	named = map[string]bool{}
	nameFiles(named, doc.Context)
	for _, c := range doc.Conflicts {
		for _, v := range append(c.Others, c.Shown) {
			nameFiles(named, v.Value)
		}
	}
	if err := errors.Join(resultFiles(r, space, sessionID, named), keptFiles(r, space, sessionID, doc.Context, named)); err != nil {
		return nil, false, err
	}
	for after := ""; ; {
		page, next, err := Messages(r, space, sessionID, session.Query{Limit: 1000, Tree: true, After: after})
		if err != nil {
			return nil, false, err
		}
		for i := range page {
			for _, id := range page[i].FilesIn() {
				named[id] = true
			}
		}
		if after = next; next == "" {
			return named, false, nil
		}
	}
}

// nameFiles adds the files that JSON texts name.
func nameFiles(named map[string]bool, texts ...[]byte) {
	for _, text := range texts {
		for _, id := range session.FileNamesIn.FindAll(text, -1) {
			named[string(id)] = true
		}
	}
}

// keptFiles adds the files of all checkpoints of a session with this context.
func keptFiles(r session.Reader, space, sessionID string, context []byte, named map[string]bool) error {
	if !bytes.Contains(context, []byte(`"`+session.GraphMember+`"`)) {
		return nil
	}
	for e, err := range r.Scan(fileindex.EntriesOf(space, sessionID), nil, false) {
		if err != nil {
			return err
		}
		_, _, dot := fileindex.Parse(e.Key)
		rec, held, err := session.RecordAt(r, space, dot)
		if err != nil {
			return err
		}
		if !held || rec.Bytes == nil {
			continue
		}
		op, err := session.DecodeOp(rec.Bytes)
		if err != nil {
			return err
		}
		for _, id := range op.KeptFiles() {
			named[id] = true
		}
	}
	return nil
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
	ledgers, err := session.ScanNamed(r, space, sessionID, session.RecTool, session.LedgerDecoder)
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
