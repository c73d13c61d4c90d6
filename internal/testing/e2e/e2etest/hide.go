package e2etest

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/protocol"
)

// HideFiles moves the files of all sessions out of the data directories below dir, as if they had not arrived yet.
// restore puts them back.
func HideFiles(t testing.TB, dir string) (restore func()) {
	t.Helper()
	hidden := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !protocol.ValidFileID(entry.Name()) {
			return err
		}
		hidden[path] = filepath.Join(t.TempDir(), entry.Name())
		return os.Rename(path, hidden[path])
	})
	if err != nil || len(hidden) == 0 {
		t.Fatalf("%d files hidden in %s: %v", len(hidden), dir, err)
	}
	return func() {
		for path, at := range hidden {
			if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
				t.Error(err)
			}
			if err := os.Rename(at, path); err != nil {
				t.Error(err)
			}
		}
	}
}
