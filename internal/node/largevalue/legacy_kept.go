package largevalue

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
)

// keptFiles tracks the attachments that go from a cleared session to the next session of its name. A file belongs to one session,
// and is deleted with it. So a commit that replaces a history, or carries a late write over, copies the files that its new ops name.
type keptFiles struct {
	cleared map[string]string // the cleared sessions in the present run of the commit, by name
	sources map[protocol.File]source
	absent  map[protocol.File]bool // there is nothing to copy
}

type source struct {
	session string
	// required says that the write fails if the file cannot be fetched. That holds for a part of a message. Elsewhere, text may only
	// look like the id of a file. A late write is stored already, so it is carried over in any case.
	required bool
}

// noteKept adds the attachments that a command takes over to the needed files.
func (w *Writer) noteKept(cmd *session.Command, a *writes.Answer) {
	_, clears := cmd.Do.(session.ClearSession)
	clears = clears && a.Session != cmd.Session // a session that is cleared in place keeps its files
	_, late := cmd.Do.(session.CarryLate)
	if a.Replayed || !clears && !late && len(w.kept.cleared) == 0 {
		return
	}
	name, _ := session.NameOf(cmd.Session)
	if _, erases := cmd.Do.(session.EraseSession); erases {
		delete(w.kept.cleared, name)
	} else if clears || late {
		put(&w.kept.cleared, name, cmp.Or(w.kept.cleared[name], cmd.Session))
	}
	from, cleared := w.kept.cleared[name]
	if !cleared {
		return
	}
	for i := range a.Ops {
		op := &a.Ops[i]
		values := slices.Collect(filesOf(op))
		for _, text := range op.JSON() {
			parts := modelapi.FilesIn(text)
			for _, id := range session.FileNamesIn.FindAll(text, -1) {
				f := protocol.File{Space: op.Space, Session: op.Session, ID: string(id)}
				if !slices.Contains(values, f) && !w.kept.absent[f] {
					put(&w.kept.sources, f, source{from, w.kept.sources[f].required || !late && slices.Contains(parts, f.ID)})
					put(&w.needed, f, true)
				}
			}
		}
	}
}

// copyKept copies an attachment from the cleared session, if that session has it.
func (w *Writer) copyKept(ctx context.Context, f protocol.File, mayWait bool) error {
	from := w.kept.sources[f]
	old := protocol.File{Space: f.Space, Session: from.session, ID: f.ID}
	defer w.files.Pin(old)()
	if mayWait {
		if err := w.files.FetchIfNamed(ctx, old); err != nil && from.required {
			// Clients would retry a fetch error, with their other writes waiting behind it. The file may never come.
			return fmt.Errorf("%w: the session is not cleared, because a new message keeps a file that this node cannot get: %s", session.ErrInvalid, err.Error())
		}
	}
	if !w.files.Holds(old) {
		delete(w.needed, f)
		put(&w.kept.absent, f, true)
		return nil
	}
	if err := w.files.Copy(old, f.Session); err != nil {
		return err
	}
	put(&w.written, f, true)
	return nil
}
