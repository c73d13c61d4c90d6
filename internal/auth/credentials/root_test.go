package credentials_test

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
)

func TestMoveRootKey(t *testing.T) {
	t.Parallel()
	data, file := t.TempDir(), filepath.Join(t.TempDir(), "root.key")
	if _, err := credentials.Found(data, "acme", "core-1", credentials.Settings{}); err != nil {
		t.Fatal(err)
	}
	want, err := os.ReadFile(filepath.Join(data, credentials.Dir, "root.key"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte("of somebody else"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := credentials.MoveRootKey(data, file); !errors.Is(err, fs.ErrExist) {
		t.Errorf("move over another file: %v", err)
	}
	if err := credentials.MoveRootKey(data, filepath.Join(data, credentials.Dir, "root.key")); !errors.Is(err, fs.ErrExist) {
		t.Errorf("move onto itself: %v", err)
	}
	if _, err := credentials.RootKey(data); err != nil {
		t.Errorf("the key is gone after a move that failed: %v", err)
	}
	if err := os.WriteFile(file, want, 0o600); err != nil { // the machine stopped before the other copy was deleted
		t.Fatal(err)
	}
	if err := credentials.MoveRootKey(data, file); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(file); err != nil || !bytes.Equal(got, want) {
		t.Errorf("the file is not the key: %v", err)
	}
	if _, err := credentials.RootKey(data); !errors.Is(err, credentials.ErrNoRootKey) {
		t.Errorf("the key is still there: %v", err)
	}
	if _, err := credentials.Load(data); err != nil {
		t.Errorf("the node does not start without it: %v", err)
	}
}
