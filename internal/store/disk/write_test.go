package disk

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

func TestWriteIsWholeOrNothing(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "file")
	if err := errors.Join(os.WriteFile(path+".new", []byte("left by a crash"), 0o644), WriteFile(path, []byte("first"))); err != nil {
		t.Fatal(err)
	}
	err := Write(path+".new", 0o600, func(w io.Writer) (string, error) {
		_, err := io.WriteString(w, "half")
		return path, errors.Join(err, io.ErrUnexpectedEOF)
	})
	if !errors.Is(err, io.ErrUnexpectedEOF) || Exists(path+".new") {
		t.Errorf("a failed write returns %v, or leaves its temporary file", err)
	}
	if text, err := os.ReadFile(path); err != nil || string(text) != "first" {
		t.Errorf("the file has %q, %v", text, err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file is %v, %v; want it to be for its owner only", info, err)
	}
}
