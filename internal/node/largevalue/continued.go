package largevalue

import (
	"context"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
)

// keptFiles tracks the attachments that go from a cleared session to the session that continues it; see [session.Continuation]. A file
// belongs to one session, and is deleted with it. So a commit that carries a late write over copies the files that its new ops name.
type keptFiles struct {
	sources map[protocol.File]string // the cleared session from which each file is copied
	absent  map[protocol.File]bool   // there is nothing to copy
}

// noteKept adds the attachments that a [session.CarryLate] takes over to the needed files.
func (w *Writer) noteKept(cmd *session.Command, a *writes.Answer) {
	if _, late := cmd.Do.(session.CarryLate); !late || a.Replayed {
		return
	}
	for i := range a.Ops {
		op := &a.Ops[i]
		values := slices.Collect(filesOf(op))
		for _, text := range op.JSON() {
			for _, id := range session.FileNamesIn.FindAll(text, -1) {
				f := protocol.File{Space: op.Space, Session: op.Session, ID: string(id)}
				if !slices.Contains(values, f) && !w.kept.absent[f] {
					put(&w.kept.sources, f, cmd.Session)
					put(&w.needed, f, true)
				}
			}
		}
	}
}

// copyKept copies an attachment from the cleared session, if that session has it.
func (w *Writer) copyKept(ctx context.Context, f protocol.File, mayWait bool) error {
	old := protocol.File{Space: f.Space, Session: w.kept.sources[f], ID: f.ID}
	defer w.files.Pin(old)()
	if mayWait {
		// The late write is stored already, so it is carried over also without the file, which may never come.
		_ = w.files.FetchIfNamed(ctx, old)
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
