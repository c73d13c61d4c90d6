package filekeeper

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/protocol"
)

// TakesBack reports whether a core node takes a file from an edge that may only read the space. It does if it has the
// file, or if an op names the file.
func (k *Keeper) TakesBack(f protocol.File) (bool, error) {
	if k.disk.Holds(f) {
		return true, nil
	}
	var named map[string]bool
	err := k.node.View(func(r session.Reader) (err error) {
		named, _, err = views.FilesNamed(r, f.Space, f.Session)
		return err
	})
	if errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrSessionExpired) {
		err = nil
	}
	return named[f.ID], err
}

// HasFilesOf reports whether the node may have a file of a space.
func (k *Keeper) HasFilesOf(space string) bool {
	found := false
	err := k.inSpace(space, func(_ string, entries []files.Entry) error {
		found = found || len(entries) > 0
		return nil
	})
	return found || err != nil
}
