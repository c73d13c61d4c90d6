package sim

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/protocol"
)

// Files cross between regions in one step, whenever the network lets them. The shipped code decides what waits for them:
// level remote, and the deletion of a space that has moved.

// importTicks is the number of ticks between two looks at the files of other regions.
const importTicks = 5

// importAll copies the files of this region's spaces from the other regions.
func (h *regionHost) importAll() {
	n := h.n
	for _, c := range n.w.cores {
		for _, s := range c.files.disk {
			if c.area != n.area && n.placed.Holds(n.area.name, s.Space) {
				n.importFile(c, s.File)
			}
		}
	}
}

// importFile copies a file from a core node of another region, if that is possible now.
func (n *node) importFile(from *node, f protocol.File) {
	if !n.holdsFile(f) && !n.disk.full && from.listens() && from.holdsFile(f) && n.w.net.flows(n, from) {
		n.keepFile(&storedFile{File: f, data: from.fileAt(f).data, whole: true, waits: len(n.area.cores) > 1})
		n.wakeFiles()
	}
}

func (h *regionHost) Files(space string, then func([]protocol.File, error)) {
	then(h.n.filesIn(space), nil)
}

func (n *node) filesIn(space string) (files []protocol.File) {
	for _, s := range n.files.disk {
		if s.whole && s.Space == space {
			files = append(files, s.File)
		}
	}
	return files
}

func (h *regionHost) Fetch(from string, files []protocol.File, everywhere bool, then func(bool)) {
	n, stored := h.n, true
	for _, f := range files {
		for _, c := range n.w.areaOf(from).cores {
			n.importFile(c, f)
		}
		stored = stored && n.holdsFile(f) && !(everywhere && n.fileAt(f).waits)
	}
	then(stored)
}

func (h *regionHost) Delete(space string, copied []protocol.File, unchanged func(session.Reader) error, then func(error)) {
	n := h.n
	if !slices.Equal(n.filesIn(space), copied) {
		then(errFileCame)
		return
	}
	n.files.disk = slices.DeleteFunc(n.files.disk, func(s *storedFile) bool { return s.Space == space })
	n.half.loop.DeleteSpace(space, unchanged, then)
}

// removeRecords removes all batches of a deleted space in one commit. A real node takes many commits, and hides the rest
// meanwhile.
func removeRecords(tx session.Tx, space string) (err error) {
	for d := (purge.Deletion{Space: space}); !d.Done() && err == nil; {
		var keys [][]byte
		if keys, d, err = d.Next(tx); err == nil {
			err = d.Remove(tx, keys)
		}
	}
	return err
}

var errFileCame = errors.New("sim: a file of the space has just come")
