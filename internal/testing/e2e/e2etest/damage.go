package e2etest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// Damage changes a bit of the first value that has a text, in the value log of a closed store.
func Damage(t *testing.T, dir, text string) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(dir, "db", "*.vlog")) // the pattern is sound
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if places := storetest.Places(data, text); places != nil {
			data[places[0]] ^= 1
			if err := os.WriteFile(file, data, 0o600); err != nil {
				t.Fatal(err)
			}
			return
		}
	}
	t.Fatalf("no value log of %s has the text", dir)
}
