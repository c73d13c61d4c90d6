package views

import (
	"bytes"
	"errors"

	"github.com/causeway-sync/causeway/internal/format/fileindex"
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
