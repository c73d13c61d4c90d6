package console

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"testing"
)

func TestFiles(t *testing.T) {
	t.Parallel()
	sources, err := filepath.Glob("page/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, source := range append(sources, "../../../client/js/causeway.js", "third_party/markdown-it.js", "third_party/markdown-it.LICENSE.txt") {
		want, err := os.ReadFile(source)
		if err != nil {
			t.Fatal(err)
		}
		f, ok := Find(filepath.Base(source))
		if !ok || f.Media == "" || !bytes.Equal(f.Content, want) {
			t.Fatalf("%s: found %v, with type %q and %d of %d bytes", source, ok, f.Media, len(f.Content), len(want))
		}
		r, err := gzip.NewReader(bytes.NewReader(f.Gzipped))
		if err != nil {
			t.Fatal(err)
		}
		if have, err := io.ReadAll(r); err != nil || !bytes.Equal(have, want) {
			t.Errorf("%s: the compressed form differs from the source: %v", source, err)
		}
	}
}
