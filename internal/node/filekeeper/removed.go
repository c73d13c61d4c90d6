package filekeeper

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
)

// A file goes with the last message or value that names it, when that is removed or redacted. Clients no longer get the file, and
// it leaves the disk when the op is emptied. A file that was uploaded again since is a new upload, which waits for its message.

// removedFiles returns the files that only removed ops of a session name. If some names are given, it may leave out the others.
func (k *Keeper) removedFiles(space, id string, names ...string) (removed map[string]views.RemovedFile, _ error) {
	err := k.node.View(func(r session.Reader) (err error) {
		removed, err = views.FilesRemoved(r, space, id)
		for _, name := range k.releasedOf(space, id) {
			session.Assign(&removed, name, removed[name])
		}
		maps.DeleteFunc(removed, func(name string, f views.RemovedFile) bool {
			return len(names) > 0 && !slices.Contains(names, name) || k.cameAfter(protocol.File{Space: space, Session: id, ID: name}, f.Slot)
		})
		if len(removed) == 0 || err != nil {
			return err
		}
		named, _, err := views.FilesNamed(r, space, id)
		maps.DeleteFunc(removed, func(name string, _ views.RemovedFile) bool { return named[name] })
		return err
	})
	if errors.Is(err, session.ErrHistoryAway) || errors.Is(err, session.ErrSessionExpired) { // any file may be named
		return nil, nil
	}
	return removed, err
}

// noteAgain remembers how far the session was at an upload, if the file was here already or removed ops name it.
func (k *Keeper) noteAgain(f protocol.File) error {
	k.unrelease(f)
	return k.node.View(func(r session.Reader) error {
		removed, err := views.FilesRemoved(r, f.Space, f.Session)
		m, unread := session.HeadAt(r, f.Space, f.Session)
		_, named := removed[f.ID]
		if _, held := k.again.Load(f); m != nil && (held || named) {
			k.again.Store(f, m.Slots)
		}
		return cmp.Or(err, unread)
	})
}

// cameAfter reports whether a file was uploaded again after the op at a slot.
func (k *Keeper) cameAfter(f protocol.File, slot uint64) bool {
	removed, ok := k.again.Load(f)
	return ok && removed.(uint64) >= slot
}

// maxReleased bounds the sessions in [Keeper.released], and the files of each. Further files count as unused uploads.
const maxReleased = 4096

// Release deletes the files of emptied ops, unless the session still needs them. files has the last slot that named each. A file
// that is still on its way is deleted when it has come.
func (k *Keeper) Release(space, id string, files map[string]uint64) {
	at := [2]string{space, id}
	k.mu.Lock()
	if k.released == nil || len(k.released) >= maxReleased {
		k.released = map[[2]string][]string{}
	}
	for name, slot := range files {
		if f := (protocol.File{Space: space, Session: id, ID: name}); !k.cameAfter(f, slot) {
			k.released[at] = append(k.released[at], name)
		}
	}
	k.released[at] = k.released[at][max(len(k.released[at])-maxReleased, 0):]
	k.mu.Unlock()
	k.Tidy(space, id)
}

func (k *Keeper) releasedOf(space, id string) []string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Clone(k.released[[2]string{space, id}])
}

// unrelease takes a file off the list of released ones, and reports whether it was on it.
func (k *Keeper) unrelease(f protocol.File) bool {
	at := [2]string{f.Space, f.Session}
	k.mu.Lock()
	defer k.mu.Unlock()
	before := len(k.released[at])
	rest := slices.DeleteFunc(k.released[at], func(name string) bool { return name == f.ID })
	if delete(k.released, at); len(rest) > 0 {
		k.released[at] = rest
	}
	return len(rest) < before
}
