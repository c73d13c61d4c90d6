package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// messageBytes is the size of the op record of a message of 500 bytes.
const messageBytes = 680

// message returns a value that begins with a word, and is compressed to a little more than messageBytes.
func message(word string) string {
	return strings.Repeat(word, 200/len(word)) + storetest.Noise(messageBytes)
}

// coreWith returns the options of a core node that has so many times its reserve free.
func coreWith(reserves float64) func(*store.Options) {
	return func(o *store.Options) {
		o.Profile, o.ReserveBytes = store.CoreProfile, 128<<20
		o.Free = func() (uint64, error) { return uint64(reserves * (128 << 20)), nil }
	}
}

// converse leaves a closed store whose first value log file has 1,000 messages, so many of them Ann's secrets.
func converse(t *testing.T, keys string, secrets int) (dir, file string, want, erasure map[string]string) {
	t.Helper()
	if bits.UintSize == 32 {
		t.Skip("a 32-bit core node has the profile of an edge")
	}
	dir, erasure = t.TempDir(), map[string]string{}
	c, values := openCompacted(t, dir, keys, map[string]string{}, coreWith(10)), map[string]string{}
	for i := range 1000 {
		if key := fmt.Sprint("ann-secret", i); i < secrets {
			values[key], erasure[key] = message("secret.."), ""
		} else {
			values[fmt.Sprint("bob-", i)] = message("x")
		}
	}
	values["ann-stays"] = message("y")
	values["cid-hidden"] = message("z")
	c.set(values)
	c.stop()
	return dir, filepath.Join(dir, "db", "000001.vlog"), c.want, erasure
}

// Merges write the tables again and again, so their size decides what a core node writes for a turn.
func TestCoreKeepsMessagesOutOfItsTables(t *testing.T) {
	t.Parallel()
	dir, _, want, _ := converse(t, "", 0)
	tables, err := filepath.Glob(filepath.Join(dir, "db", "*.sst"))
	noError(t, err)
	size := 0
	for _, path := range tables {
		info, err := os.Stat(path)
		noError(t, err)
		size += int(info.Size())
	}
	if each := size / len(want); each == 0 || each > 64 {
		t.Errorf("a message takes %d bytes of the tables, want 1 to 64", each)
	}
}

func TestCoreBlanksAFewValues(t *testing.T) {
	t.Parallel()
	for _, keys := range []string{"", "a"} {
		dir, file, want, erasure := converse(t, keys, 5)
		before, err := os.ReadFile(file)
		noError(t, err)
		c := openCompacted(t, dir, keys, want, coreWith(10))
		c.set(erasure)
		c.wantSecret(dir, true)
		noError(t, c.Compact(t.Context(), ofOwners{"ann"}, noRest))
		c.wantSecret(dir, false)
		c.compare()
		after, err := os.ReadFile(file)
		noError(t, err)
		changed := 0
		for i := range before {
			if before[i] != after[i] {
				changed++
			}
		}
		if each := changed / 6; each < messageBytes || each > messageBytes+100 { // the record that stays was written anew
			t.Errorf("%d bytes have changed for each message of %d", each, messageBytes)
		}
		c.stop()
		c = openCompacted(t, dir, keys, want, coreWith(10))
		if storetest.FilesWith(t, dir, "cid-hidden") == nil {
			t.Fatal("the search does not find Cid before the erasure")
		}
		c.set(map[string]string{"cid-hidden": ""}) // the file's new index must still name Cid
		noError(t, c.Compact(t.Context(), ofOwners{"cid"}, noRest))
		if found := storetest.FilesWith(t, dir, "cid-hidden"); found != nil {
			t.Errorf("a second erasure has left %v", found)
		}
	}
}

func TestCoreRewritesAFileForItsSpace(t *testing.T) {
	t.Parallel()
	for name, state := range map[string]struct {
		secrets  int
		reserves float64
	}{"many values": {300, 10}, "little room": {5, 1.9}} {
		dir, file, want, erasure := converse(t, "", state.secrets)
		c := openCompacted(t, dir, "", want, coreWith(state.reserves))
		c.set(erasure)
		noError(t, c.Compact(t.Context(), ofOwners{"ann"}, noRest))
		c.wantSecret(dir, false)
		c.compare()
		if _, err := os.Stat(file); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("%s: the file is still there: %v", name, err)
		}
	}
}

// secretSector returns the number of a sector that has the secret of a value whole.
func secretSector(file []byte, sector int) int {
	hasSecret := func(content []byte) bool { return bytes.Contains(content, []byte("secret..")) }
	return slices.IndexFunc(slices.Collect(slices.Chunk(file, sector)), hasSecret)
}

// A power cut lets only every other sector reach the disk. The next compaction ends the work, and the collector later
// moves all live values around the blanks.
func TestPowerCutWhileValuesAreBlanked(t *testing.T) {
	t.Parallel()
	const sector = 512
	for lost := range 2 {
		dir, file, want, erasure := converse(t, "", 5)
		c := openCompacted(t, dir, "", want, coreWith(10))
		noError(t, c.Compact(t.Context(), ofOwners{}, noRest))
		indexFile := strings.TrimSuffix(file, "vlog") + "owners"
		index, err := os.ReadFile(indexFile)
		noError(t, err)
		before, err := os.ReadFile(file)
		noError(t, err)
		c.set(erasure)
		noError(t, c.Compact(t.Context(), ofOwners{"ann"}, noRest))
		c.stop()
		torn, err := os.ReadFile(file)
		noError(t, err)
		// The order of the values in the file is random. In the first round a sector with a secret is among the lost ones.
		secret := secretSector(before, sector)
		for at := (secret + lost) % 2 * sector; at < len(torn); at += 2 * sector {
			copy(torn[at:], before[at:min(at+sector, len(before))])
		}
		if bytes.Equal(torn, before) {
			t.Fatal("nothing was blanked")
		}
		noError(t, errors.Join(os.WriteFile(file, torn, 0o600), os.WriteFile(indexFile, index, 0o600)))

		c = openCompacted(t, dir, "", want, coreWith(10))
		if lost == 0 {
			c.wantSecret(dir, true)
		}
		noError(t, c.Compact(t.Context(), ofOwners{"ann"}, noRest))
		c.wantSecret(dir, false)
		noError(t, c.RewriteFile(1))
		c.compare()
	}
}
