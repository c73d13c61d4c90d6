package streamfiles

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// batchDir holds the open batches of a stream. The server encrypts them like the stream. It deletes a batch at its end, after
// 10 s without a message, and at the next start.
const batchDir = "batches"

// OpenBatches names the batches that have files beside the stream.
func (l Log) OpenBatches() (names []string, err error) {
	entries, err := readDir(filepath.Join(l.Dir, batchDir))
	for _, e := range entries {
		names = append(names, strings.TrimPrefix(e.Name(), ".")) // the server adds the dot while it deletes a batch
	}
	return names, err
}

// CheckBatchesGone returns nil if the files of the named batches, and of all that ended before, are durably gone.
func (l Log) CheckBatchesGone(names []string) error {
	dir := filepath.Join(l.Dir, batchDir)
	if !disk.Exists(dir) {
		return nil
	}
	open, err := l.OpenBatches()
	if err != nil {
		return err
	}
	for _, name := range names {
		if slices.Contains(open, name) {
			return fmt.Errorf("%s is still there", filepath.Join(dir, name))
		}
	}
	return disk.SyncDir(dir)
}
