package backup

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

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

// cutMove returns a directory in which a restore has stopped after at most so many renames, and whether those were all.
func cutMove(t *testing.T, renames int) (dir string, all bool) {
	t.Helper()
	dir = t.TempDir()
	r := withPhoto(t, dir)
	succeed(t, r.t.db.Close())
	names, err := beginMove(r.t.temp)
	succeed(t, err)
	for _, name := range names[:min(renames, len(names))] {
		succeed(t, os.Rename(filepath.Join(r.t.temp, name), filepath.Join(dir, name)))
	}
	return dir, renames >= len(names)
}

func TestInterruptedRestoreIsRepeated(t *testing.T) {
	t.Parallel()
	for renames, all := 0, false; !all; renames++ {
		var dir string
		dir, all = cutMove(t, renames)
		if err := CheckFinished(dir); !errors.Is(err, ErrInterrupted) {
			t.Errorf("after %d renames a node may start: %v", renames, err)
		}
		r := withPhoto(t, dir)
		succeed(t, errors.Join(r.Finish(), r.Close(), CheckFinished(dir)))
		_, err := (&files.Store{Dir: filepath.Join(dir, "files")}).Size(photoFile)
		succeed(t, err)
	}
}

func TestRepeatedRestoreKeepsOtherData(t *testing.T) {
	t.Parallel()
	for changed, kept := range map[string]string{identity: "db", "highwater": "highwater"} {
		dir, _ := cutMove(t, 100)
		path := filepath.Join(dir, changed)
		succeed(t, errors.Join(os.WriteFile(path, []byte("other"), 0o600), os.Chtimes(path, time.Time{}, time.Now().Add(time.Minute))))
		r := NewRestorer(nil, dir, false)
		if err := errors.Join(r.t.Begin(Head{Role: "edge"}), r.Close()); !errors.Is(err, ErrOccupied) {
			t.Errorf("a restore over another %s: %v", changed, err)
		}
		_, err := os.Stat(filepath.Join(dir, kept))
		succeed(t, err)
	}
}
