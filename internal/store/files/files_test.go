package files

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/protocol"
)

func newStore(t testing.TB) *Store {
	t.Helper()
	return &Store{Dir: filepath.Join(t.TempDir(), "files"), Room: func(int64) error { return nil }}
}

func nameOf(b []byte) string {
	sum := sha256.Sum256(b)
	return "sha256-" + hex.EncodeToString(sum[:])
}

func read(t testing.TB, s *Store, f protocol.File) []byte {
	t.Helper()
	c, err := s.Open(f)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	b, err := io.ReadAll(c)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// Files come in one piece, in parts of a client and in parts of a node, and are the same afterwards.
func TestWays(t *testing.T) {
	t.Parallel()
	plainAndEncrypted(t, testWays)
}

func testWays(t *testing.T, newStore func(testing.TB) *Store) {
	for _, size := range []int{0, 1, blockBytes - 1, blockBytes, blockBytes + 1, 3*blockBytes + 7} {
		content := bytes.Repeat([]byte("causeway "), size/9+1)[:size]
		s := newStore(t)
		f, n, err := s.Put("default", "s", bytes.NewReader(content), int64(size), nameOf(content))
		if err != nil || n != int64(size) || f.ID != nameOf(content) {
			t.Fatalf("%d bytes: Put = %+v, %d, %v", size, f, n, err)
		}
		if got := read(t, s, f); !bytes.Equal(got, content) {
			t.Errorf("%d bytes: got %d others", size, len(got))
		}

		if all, err := s.List("default", "s"); err != nil || len(all) != 1 || all[0].Size != int64(size) || !all[0].Waits {
			t.Errorf("%d bytes: listed as %+v, %v", size, all, err)
		}
		upload, err := s.Begin("default", "up", int64(size))
		if err != nil {
			t.Fatal(err)
		}
		half := size / 2
		held, up, err := s.Upload("default", "up", upload, 0, bytes.NewReader(content[:half]))
		if size > 1 && (err != nil || held != int64(half) || up.ID != "") {
			t.Errorf("%d bytes: first half = %d, %+v, %v", size, held, up, err)
		}
		for range 2 { // the answer may be lost
			held, _, _, err = s.Uploaded("default", "up", upload)
			if err == nil {
				held, up, err = s.Upload("default", "up", upload, held, bytes.NewReader(content[held:]))
			}
			if err != nil || held != int64(size) || up.ID != f.ID {
				t.Errorf("%d bytes: second half = %d, %+v, %v", size, held, up, err)
			}
		}
		if got := read(t, s, up); !bytes.Equal(got, content) {
			t.Errorf("%d bytes: uploaded, got %d others", size, len(got))
		}

		to := newStore(t)
		for at := int64(0); ; {
			data, whole, err := s.ReadPart(f, at, 1000)
			if err != nil {
				t.Fatal(err)
			}
			held, all, err := to.Add(protocol.FilePart{File: f, Size: uint64(whole), At: uint64(at), Data: data}, true)
			if err != nil || held != at+int64(len(data)) {
				t.Fatalf("%d bytes: Add at %d = %d, %v", size, at, held, err)
			}
			if at = held; all {
				break
			}
		}
		if got := read(t, to, f); !bytes.Equal(got, content) {
			t.Errorf("%d bytes: brought, got %d others", size, len(got))
		}
	}
}

// What is not right leaves nothing behind.
func TestRefusals(t *testing.T) {
	t.Parallel()
	plainAndEncrypted(t, testRefusals)
}

func testRefusals(t *testing.T, newStore func(testing.TB) *Store) {
	s := newStore(t)
	content := strings.Repeat("x", 100)
	if _, _, err := s.Put("default", "s", strings.NewReader(content), 99, ""); !errors.Is(err, ErrTooBig) {
		t.Errorf("too big: %v", err)
	}
	if _, _, err := s.Put("default", "s", strings.NewReader(content), 100, nameOf([]byte("y"))); !errors.Is(err, ErrOtherSum) {
		t.Errorf("other hash: %v", err)
	}
	full := errors.New("full")
	s.Room = func(int64) error { return full }
	if _, _, err := s.Put("default", "s", strings.NewReader(content), 100, ""); !errors.Is(err, full) {
		t.Errorf("full disk: %v", err)
	}
	s.Room = func(int64) error { return nil }
	f := protocol.File{Space: "default", Session: "s", ID: nameOf([]byte("y"))}
	if held, whole, err := s.Add(protocol.FilePart{File: f, Size: 1, Data: []byte("x")}, true); !errors.Is(err, ErrOtherSum) || whole || held != 0 {
		t.Errorf("part with another hash = %d, %v, %v", held, whole, err)
	}
	left, err := filepath.Glob(filepath.Join(s.Dir, "*", "*"))
	if err != nil || len(left) != 1 || filepath.Base(left[0]) != labelName {
		t.Errorf("left are %q, %v", left, err)
	}
	if _, err := s.Open(f); !errors.Is(err, ErrUnknown) {
		t.Errorf("unknown: %v", err)
	}
}

// A byte that changed on the disk is noticed wherever it is, and nothing of its block is given.
func TestDamage(t *testing.T) {
	t.Parallel()
	plainAndEncrypted(t, testDamage)
}

func testDamage(t *testing.T, newStore func(testing.TB) *Store) {
	s := newStore(t)
	content := bytes.Repeat([]byte("0123456789abcdef"), blockBytes/8)
	f, _, err := s.Put("default", "s", bytes.NewReader(content), 1<<20, "")
	if err != nil {
		t.Fatal(err)
	}
	whole, err := os.ReadFile(s.path(f))
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(rt *rapid.T) {
		bad := bytes.Clone(whole)
		at := rapid.IntRange(0, len(bad)-1).Draw(rt, "at")
		bad[at] ^= 1 << rapid.IntRange(0, 7).Draw(rt, "bit")
		if rapid.Bool().Draw(rt, "short") {
			bad = whole[:at]
		}
		if err := os.WriteFile(s.path(f), bad, 0o600); err != nil {
			rt.Fatal(err)
		}
		var got bytes.Buffer
		c, err := s.Open(f)
		if err == nil {
			_, err = io.Copy(&got, c)
			err = errors.Join(err, c.Close())
		}
		if !errors.Is(err, ErrDamaged) || !bytes.HasPrefix(content, got.Bytes()) {
			rt.Fatalf("damage at %d: %d bytes, %v", at, got.Len(), err)
		}
	})
}

// The total follows each way in which a file comes or goes, and a new start counts the same.
func TestTotal(t *testing.T) {
	t.Parallel()
	s := newStore(t)
	put := func(session, content string) protocol.File {
		f, _, err := s.Put("default", session, bytes.NewReader([]byte(content)), 100, "")
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
	want := func(files, bytes int64, errs ...error) {
		t.Helper()
		again := &Store{Dir: s.Dir}
		if err := errors.Join(append(errs, again.Count())...); err != nil {
			t.Fatal(err)
		}
		for _, store := range []*Store{s, again} {
			if n, size := store.Total(); n != files || size != bytes {
				t.Errorf("got %d files of %d bytes, want %d of %d", n, size, files, bytes)
			}
		}
	}
	first := put("a", "1")
	want(1, 1, s.Count())
	second := put("a", "22")
	put("a", "22")
	put("b", "333")
	want(3, 6)
	if gone, err := s.Evict(second); gone || err != nil {
		t.Errorf("a file that waits for the core is evicted: %v, %v", gone, err)
	}
	want(3, 6, s.Settle(second))
	if gone, err := s.Evict(second); !gone || err != nil || !s.Wanted(second) {
		t.Errorf("Evict = %v, %v; wanted again: %v", gone, err, s.Wanted(second))
	}
	want(2, 4)
	want(1, 3, s.Drop(first))
	want(0, 0, s.DropAll("default", "b"))
}

// A walk goes on behind its cursor, and past a directory whose label is damaged. The next file of that session mends
// the label.
func TestAll(t *testing.T) {
	t.Parallel()
	s := newStore(t)
	put := func(session string, n byte) {
		if _, _, err := s.Put("default", session, bytes.NewReader([]byte{n}), 100, ""); err != nil {
			t.Fatal(err)
		}
	}
	for n := range byte(9) {
		put(string('a'+rune(n%3)), n)
	}
	walk := func(after string) (cursors []string, damaged int) {
		for f, err := range s.All(after) {
			if errors.Is(err, ErrDamaged) {
				damaged++
			} else if cursors = append(cursors, s.Cursor(f.File())); err != nil {
				t.Fatal(err)
			}
		}
		return cursors, damaged
	}
	all, _ := walk("")
	if len(all) != 9 {
		t.Fatalf("%d files, want 9", len(all))
	}
	for i, cursor := range all {
		if rest, _ := walk(cursor); !slices.Equal(rest, all[i+1:]) {
			t.Errorf("behind file %d come %v", i, rest)
		}
	}
	if err := os.WriteFile(filepath.Join(s.place("default", "b"), labelName), []byte("default\nx"), 0o600); err != nil {
		t.Fatal(err)
	}
	if rest, damaged := walk(""); len(rest) != 6 || damaged != 1 {
		t.Errorf("%d files and %d damaged labels, want 6 and 1", len(rest), damaged)
	}
	put("b", 9)
	if rest, damaged := walk(""); len(rest) != 10 || damaged != 0 {
		t.Errorf("%d files and %d damaged labels, want 10 and 0", len(rest), damaged)
	}
}
