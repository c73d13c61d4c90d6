package inventory

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Many records of a node are written in rare situations only, which no test of a running node meets. So the keys are
// taken from the source.
func TestKeysOfTheSourceAreListed(t *testing.T) {
	t.Parallel()
	key := regexp.MustCompile(`"(` + NodeKeys + `[a-z][a-z/]*)`)
	found := 0
	for _, dir := range []string{"core", "edge", "internal", "protocol", "session"} {
		err := filepath.WalkDir(filepath.Join("../../..", dir), func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			text, err := os.ReadFile(path)
			for _, m := range key.FindAllSubmatch(text, -1) {
				found++
				if _, listed := OfKey(string(m[1])); !listed {
					t.Errorf("%s: the record %s belongs to none of Kinds", path, m[1])
				}
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if found == 0 {
		t.Error("no key was found")
	}
}

func TestOfPath(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"db/000001.vlog": Ops, "store/journal-2": Ops, "store/files/0f/session": Files, "trust/records": Trust,
		"trust/root.key": "keys", "streams/jetstream/x": "streams", "trust/new-thing": "", "dbx": "",
	} {
		if kind, listed := OfPath(name); kind.Name != want || listed != (want != "") {
			t.Errorf("%s: got %q, %v, want %q", name, kind.Name, listed, want)
		}
	}
}
