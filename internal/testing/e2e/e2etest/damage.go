package e2etest

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

// Damage changes a bit where a text first stands in the value log of a closed store.
func Damage(t *testing.T, dir, text string) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(dir, "db", "*.vlog")) // the pattern is sound
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if at := bytes.Index(data, []byte(text)); at >= 0 {
			data[at] ^= 1
			if err := os.WriteFile(file, data, 0o600); err != nil {
				t.Fatal(err)
			}
			return
		}
	}
	t.Fatalf("no value log of %s has the text", dir)
}
