package filekeeper

import (
	"errors"
	"io"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/protocol"
)

// Erase durably removes what an erased session has on the disk: files, parts, uploads and damaged copies. A forgotten
// session keeps the files of its late writes. A session that is neither erased nor forgotten keeps everything.
func (k *Keeper) Erase(space, id string) error {
	if !k.disk.Has(space, id) {
		return k.disk.SyncDrops() // another caller may have removed the directory just now
	}
	need, err := k.needOf(space, id)
	if err != nil || !need.gone {
		return err
	}
	return k.dropAllBut(space, id, need.named)
}

func (k *Keeper) dropAllBut(space, id string, keep map[string]bool) error {
	at := files.Session{Space: space, ID: id}
	entries, err := k.disk.List(space, id)
	k.handOver(at, slices.DeleteFunc(entries, func(e files.Entry) bool { return keep[e.ID] })...)
	err = errors.Join(err, k.disk.DropAllBut(space, id, keep))
	k.spares.set(at, nil)
	k.mu.Lock()
	k.waiting = slices.DeleteFunc(k.waiting, func(w fileWaiting) bool { return w.Space == space && w.Session == id && !keep[w.ID] })
	k.mu.Unlock()
	k.mending.Ring() // a damaged file may have gone
	return err
}

// erased reports whether a session is known to be erased or forgotten.
func (k *Keeper) erased(space, id string) bool {
	return errors.Is(k.node.View(func(r session.Reader) error {
		shown, err := session.ShownVector(r, space, id)
		if err == nil && shown.IsEmpty() {
			_, err = views.View(r, space, id) // says why the session is not shown
		}
		return err
	}), session.ErrSessionErased)
}

// takesNothing reports whether a session is known to be erased, and not only forgotten: no late write can need a file.
func (k *Keeper) takesNothing(space, id string) bool {
	forgotten := false
	return k.erased(space, id) && k.node.View(func(r session.Reader) (err error) {
		forgotten, err = session.Forgotten(r, space, id)
		return err
	}) == nil && !forgotten
}

// unlessErased ends a write to the disk, whose outcome is err. If the session was erased meanwhile, [Keeper.Erase] may
// have run before the write began, so the files are removed again.
func (k *Keeper) unlessErased(space, id string, err error) error {
	if !k.erased(space, id) {
		return err
	}
	k.Tidy(space, id)
	return session.ErrSessionErased
}

// untilErased reads a client's content, and fails once the session is erased. So a slow client cannot go on writing.
type untilErased struct {
	k         *Keeper
	space, id string
	from      io.Reader
}

func (u untilErased) Read(b []byte) (int, error) {
	n, err := u.from.Read(b)
	if u.k.erased(u.space, u.id) {
		return 0, session.ErrSessionErased
	}
	return n, err
}

// add stores a part from another node, as [files.Store.Add] does. It returns [session.ErrSessionErased].
func (k *Keeper) add(part protocol.FilePart, waits bool) (held int64, whole bool, err error) {
	if k.takesNothing(part.Space, part.Session) {
		return 0, false, session.ErrSessionErased
	}
	held, whole, err = k.disk.Add(part, waits)
	switch {
	case !k.erased(part.Space, part.Session):
	case k.takesNothing(part.Space, part.Session):
		return 0, false, k.unlessErased(part.Space, part.Session, err)
	default:
		k.Changed(part.Space, part.Session) // the part goes at the next look, unless a late write names the file by then
	}
	return held, whole, err
}
