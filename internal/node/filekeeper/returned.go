package filekeeper

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/protocol"
)

// Declines is for a part from an edge that may only read the space. A core node takes the part if it has the file or an op
// names it, and then Declines returns nil. Otherwise the answer says that the edge may stop sending.
func (k *Keeper) Declines(part protocol.FilePart) (*protocol.FileHeld, error) {
	if k.disk.Holds(part.File) {
		return nil, nil
	}
	var named map[string]bool
	err := k.node.View(func(r session.Reader) (err error) {
		named, _, err = views.FilesNamed(r, part.Space, part.Session)
		return err
	})
	if errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrSessionExpired) {
		err = nil
	}
	if named[part.ID] || err != nil {
		return nil, err
	}
	return &protocol.FileHeld{File: part.File, Held: part.Size, Cores: max(k.cfg.Cores, 1)}, nil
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
