package badgerdb

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// Each case is a directory as a crash or a copy leaves it. NAME=TEXT is a database, and NAME>TARGET a link.
func TestSettleKeepsTheChosenDatabase(t *testing.T) {
	t.Parallel()
	for _, state := range []string{
		"db=good",
		"db=good db-gen-a=bad",
		"db=bad db-gen-a=good db-chosen>db-gen-a",
		"db-gen-a=good db-chosen>db-gen-a",
		"db>db-gen-a db-gen-a=good db-gen-b=bad",
		"db>db-gen-a db-gen-a=bad db-gen-b=good db-chosen>db-gen-b",
		"db>db-gen-a db-chosen=good",
		"db-chosen=good",
		"db=bad db-gen-a=good db-chosen=good",
	} {
		dir := t.TempDir()
		var err error
		for entry := range strings.FieldsSeq(state) {
			if name, target, link := strings.Cut(entry, ">"); link {
				err = errors.Join(err, os.Symlink(target, filepath.Join(dir, name)))
			} else {
				name, text, _ := strings.Cut(entry, "=")
				err = errors.Join(err, os.MkdirAll(filepath.Join(dir, name, text), 0o700))
			}
		}
		if err := errors.Join(err, Settle(dir)); err != nil {
			t.Fatalf("%s: %v", state, err)
		}
		if left, _ := fs.Glob(os.DirFS(dir), "*/*"); !slices.Equal(left, []string{"db/good"}) {
			t.Errorf("%s: %v is left", state, left)
		}
	}
}

func TestSettleKeepsAGenerationWhoseLinkIsLost(t *testing.T) {
	t.Parallel()
	only := filepath.Join(t.TempDir(), "db-gen-a")
	if err := os.Mkdir(only, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := Settle(filepath.Dir(only)); err == nil || !disk.Exists(only) {
		t.Errorf("got %v, want an error and the directory", err)
	}
}
