package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// The text is in no file as it is, so only a search that decompresses can tell whether the compaction has removed it.
func TestCompactionRemovesCompressedText(t *testing.T) {
	t.Parallel()
	dir, text := t.TempDir(), strings.Repeat("her passport ", 9)
	c := openCompacted(t, dir, "", map[string]string{})
	c.set(map[string]string{"ann-text": storetest.Noise(400) + text + text})
	noError(t, c.Compact(t.Context(), ofOwners{}, noRest)) // which empties the journal
	found := storetest.FilesWith(t, dir, text)
	if len(found) != 1 {
		t.Fatalf("the text is in %v, want one file", found)
	}
	c.stop()
	raw, err := os.ReadFile(found[0])
	if err != nil || bytes.Contains(raw, []byte(text)) {
		t.Fatalf("the text is not compressed: %v", err)
	}
	c = openCompacted(t, dir, "", c.want)
	c.compare()
	c.set(map[string]string{"ann-text": ""})
	noError(t, c.Compact(t.Context(), ofOwners{"ann"}, noRest))
	if found := storetest.FilesWith(t, dir, text); found != nil {
		t.Errorf("the text is still in %v", found)
	}
}

func TestStoreNamesItsFormat(t *testing.T) {
	t.Parallel()
	o := options(t)
	path := filepath.Join(o.Dir, "encryption")
	open := func() error {
		s, err := store.Open(o)
		if err != nil {
			return err
		}
		return s.Close()
	}
	line := func(release string) string {
		name := "needs-causeway-" + release
		return fmt.Sprintf("%s/%08x\n", name, crc32.Checksum([]byte(name), crc32.MakeTable(crc32.Castagnoli)))
	}
	// Stores of earlier releases lack the file, lack its first line, or name an earlier format.
	noError(t, open())
	noError(t, os.Remove(path))
	for _, earlier := range []string{"", "none\n", line("0.8.0") + "none\n"} {
		if earlier != "" {
			noError(t, os.WriteFile(path, []byte(earlier), 0o600))
		}
		noError(t, open())
		if text, err := os.ReadFile(path); string(text) != line("0.9.0")+"none\n" {
			t.Errorf("a file with %q then has %q, %v", earlier, text, err)
		}
	}
	noError(t, os.WriteFile(path, []byte(line("0.10.0")+"what that release adds\n"), 0o600))
	if err := open(); !errors.Is(err, store.ErrFormat) || !strings.Contains(err.Error(), "causeway 0.10.0") {
		t.Errorf("a later format opens with %v", err)
	}
	for _, text := range []string{strings.Replace(line("0.8.0"), "0.8", "0.9", 1) + "none\n", line("0.8.0") + "nond\n"} {
		noError(t, os.WriteFile(path, []byte(text), 0o600))
		if damage, is := errors.AsType[*disk.DamageError](open()); !is || damage.File != path {
			t.Errorf("%q opens with %v", text, damage)
		}
	}
}
