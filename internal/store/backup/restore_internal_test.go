package backup

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/protocol"
)

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

var photoFile = protocol.File{Space: "default", Session: "ann", ID: fmt.Sprintf("sha256-%x", sha256.Sum256([]byte("photo")))}

// withPhoto begins a restore, and gives it one file.
func withPhoto(t *testing.T, dir string) *Restorer {
	t.Helper()
	r := NewRestorer(nil, dir, false)
	succeed(t, r.t.Begin(Head{Node: "till-7", Role: "edge"}))
	succeed(t, r.t.File(photoFile, strings.NewReader("photo")))
	succeed(t, r.t.records.End())
	return r
}

func TestRestoreHasNoLimitOfFiles(t *testing.T) {
	t.Parallel()
	r := withPhoto(t, t.TempDir())
	stored, err := filepath.Glob(filepath.Join(r.t.disk.Dir, "*", photoFile.ID))
	succeed(t, err)
	for i := range files.MaxFiles {
		succeed(t, os.Link(stored[0], filepath.Join(filepath.Dir(stored[0]), fmt.Sprintf("sha256-%064d", i))))
	}
	succeed(t, r.t.File(photoFile, strings.NewReader("photo")))
	succeed(t, r.Close())
}
