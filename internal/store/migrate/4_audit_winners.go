package migrate

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// winners looks for [misrankedConflicts]. A node cannot mend them: ops do not change, and every
// node must show the same value.
type winners struct {
	spaces  []string // left to read: those with several origins
	session string   // of the first of them, that was read last

	count int
	first string // says where the first one is
}

// note is called with the feeds of a store in their order.
func (w *winners) note(before, f protocol.Feed) {
	if before.Space == f.Space && (len(w.spaces) == 0 || w.spaces[len(w.spaces)-1] != f.Space) {
		w.spaces = append(w.spaces, f.Space)
	}
}

// step reads one session.
func (w *winners) step(r session.Reader) error {
	space := w.spaces[0]
	names, err := session.SessionNames(r, space, w.session, 1)
	if err != nil {
		return err
	}
	if len(names) == 0 {
		w.spaces, w.session = w.spaces[1:], ""
		return nil
	}
	found, err := misrankedConflicts(r, space, names[0])
	if err != nil && !notShown(err) {
		return err
	}
	if w.count == 0 && len(found) > 0 {
		w.first = fmt.Sprintf("%s %q of session %s in space %s", found[0].Kind, found[0].Path, names[0], space)
	}
	w.session, w.count = names[0], w.count+len(found)
	return nil
}
