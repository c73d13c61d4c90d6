package files

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/protocol"
)

func must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// restart opens the directory of a store with a key for each letter.
func restart(t testing.TB, s *Store, letters string) *Store {
	var lines []string
	for _, letter := range letters {
		lines = append(lines, strings.Repeat(string(letter), 32))
	}
	keys, err := keyring.Parse([]byte(strings.Join(lines, "\n")))
	must(t, err)
	return &Store{Dir: s.Dir, Room: s.Room, Keys: keys}
}

func plainAndEncrypted(t *testing.T, test func(*testing.T, func(testing.TB) *Store)) {
	t.Run("plain", func(t *testing.T) { test(t, newStore) })
	t.Run("encrypted", func(t *testing.T) { test(t, func(t testing.TB) *Store { return restart(t, newStore(t), "a") }) })
}

const private = "passport-of-ann-"

func put(t *testing.T, s *Store, session, content string) protocol.File {
	t.Helper()
	f, _, err := s.Put("default", session, strings.NewReader(content), 1<<20, "")
	must(t, err)
	return f
}

// begin begins an upload with these parts.
func begin(t *testing.T, s *Store, size int, parts ...string) (upload, path string) {
	t.Helper()
	upload, err := s.Begin("default", "s", int64(size))
	must(t, err, s.Describe("default", "s", upload, -1, private))
	var at int64
	for _, part := range parts {
		at, _, err = s.Upload("default", "s", upload, at, verified{strings.NewReader(part)})
		must(t, err)
	}
	return upload, withKey(filepath.Join(s.place("default", "s"), upPrefix+upload), s.keyID())
}

type verified struct{ io.Reader }

func (verified) Verify() error { return nil }

// resume finishes an upload that has to stand at an offset.
func resume(t *testing.T, s *Store, upload string, at int, content string) {
	t.Helper()
	_, f, err := s.Upload("default", "s", upload, int64(at), strings.NewReader(content[at:]))
	metadata, other := s.Metadata("default", "s", upload)
	if must(t, err, other); string(read(t, s, f)) != content || metadata != private {
		t.Errorf("the upload has another content, or the metadata %q", metadata)
	}
}

func raw(t *testing.T, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	must(t, err)
	return b
}

func flip(t *testing.T, path string, at int) {
	b := raw(t, path)
	b[at] ^= 1
	must(t, os.WriteFile(path, b, 0o600))
}

// holding lists the files that have a text in their name or content.
func holding(t *testing.T, s *Store, text string) []string {
	all, err := filepath.Glob(filepath.Join(s.Dir, "*", "*"))
	must(t, err)
	return slices.DeleteFunc(all, func(path string) bool { return !strings.Contains(path+string(raw(t, path)), text) })
}

// Blocks cannot be moved or left out, and files cannot be exchanged.
func TestSealedBlocksAreBound(t *testing.T) {
	t.Parallel()
	s, content := restart(t, newStore(t), "a"), strings.Repeat(private, blockBytes/8)
	f := put(t, s, "s", content)
	own, other := raw(t, s.path(f)), raw(t, s.path(put(t, s, "s", strings.ToUpper(content))))
	const n = sealedBlockBytes
	if err := restart(t, s, "b").Check(f); !errors.Is(err, ErrKey) || !s.Holds(f) {
		t.Errorf("with another key: %v", err)
	}
	for what, bad := range map[string][]byte{
		"blocks swapped":        slices.Concat(own[n:2*n], own[:n], own[2*n:]),
		"last block left out":   slices.Concat(own[:n], own[2*n:]),
		"block of another file": slices.Concat(other[:n], own[n:]),
		"another file":          other,
		"of another session":    raw(t, s.path(put(t, s, "other", content))),
	} {
		must(t, os.WriteFile(s.path(f), bad, 0o600))
		if err := s.Check(f); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

// A crash within a write leaves the acknowledged offset, and damage takes an upload back to its last good byte.
func TestTornUpload(t *testing.T) {
	t.Parallel()
	s, content := restart(t, newStore(t), "a"), strings.Repeat(private, 4)
	upload, path := begin(t, s, len(content), content[:10], content[10:30])
	for size := int64(len(raw(t, path))) - 1; size > 10+recordOverhead; size-- {
		must(t, os.Truncate(path, size))
		if held, _, _, err := s.Uploaded("default", "s", upload); held != 10 || err != nil {
			t.Fatalf("cut at %d: %d bytes, %v", size, held, err)
		}
	}
	if held, _, err := s.Upload("default", "s", upload, 10, strings.NewReader(content)); held != 10 || !errors.Is(err, ErrSize) {
		t.Errorf("too long: %d bytes, %v", held, err)
	}
	resume(t, s, upload, 10, content)

	upload, path = begin(t, s, len(content), content[:10], content[10:30], content[30:40])
	flip(t, path, 10+recordOverhead+30)
	if held, _, err := s.Upload("default", "s", upload, 40, strings.NewReader(content[40:])); held != 10 || !errors.Is(err, ErrOffset) {
		t.Errorf("damaged: %d bytes, %v", held, err)
	}
	resume(t, s, upload, 10, content)
}

// A plain store is encrypted, and then gets another key. Only its bytes change.
func TestRekey(t *testing.T) {
	t.Parallel()
	s, content := newStore(t), strings.Repeat(private, blockBytes/8+1)
	elsewhere := restart(t, newStore(t), "a")
	lookalike := string(raw(t, elsewhere.path(put(t, elsewhere, "s", content))))
	kept := map[protocol.File]string{}
	for _, c := range []string{"", content, lookalike} {
		f := put(t, s, "kept", c)
		kept[f], kept[put(t, s, "unlabelled", c)] = c, c
		must(t, os.Chtimes(s.path(f), time.Unix(2e6, 0), time.Unix(1e6, 0)))
	}
	flip(t, filepath.Join(s.place("default", "unlabelled"), labelName), 0)
	idle, _ := begin(t, s, len(content), content[:70_000])
	for _, keys := range []string{"a", "ba"} {
		busy, _ := begin(t, s, len(content), content[:100])
		twice, twicePath := begin(t, s, len(content), content[:100])
		bad := put(t, s, "s", content+keys)
		flip(t, s.path(bad), 50)
		_, _, err := s.Add(protocol.FilePart{Space: "default", Session: "s", ID: nameOf(nil), Size: 99, Data: []byte(private)}, true)
		if plain := holding(t, s, private); (len(plain) > 0) != (s.Keys == nil) {
			t.Errorf("before %s these are plain: %q", keys, plain)
		}
		must(t, err, os.WriteFile(filepath.Join(s.place("default", "s"), s.tempPrefix()), []byte(private), 0o600))
		before, err := s.List("default", "kept")
		old, oldTwice := s.keyID(), raw(t, twicePath)

		s = restart(t, s, keys)
		var damaged []protocol.File
		s.Damaged = func(f protocol.File, _ error) { damaged = append(damaged, f) }
		resume(t, s, busy, 100, content)
		must(t, err, s.Rekey(t.Context()), os.WriteFile(twicePath, oldTwice, 0o600), s.Rekey(t.Context())) // as after a crash

		s = restart(t, s, keys[:1])
		if after, err := s.List("default", "kept"); err != nil || !slices.Equal(before, after) {
			t.Errorf("%s: %v became %v, %v", keys, before, after, err)
		}
		if plain := holding(t, s, private); len(plain) > 0 || old != "" && len(holding(t, s, old)) > 0 {
			t.Errorf("%s: the previous key is in use, or these are plain: %q", keys, plain)
		}
		if !slices.Equal(damaged, []protocol.File{bad}) || !s.Wanted(bad) || s.Holds(bad) {
			t.Errorf("%s: damaged are %v", keys, damaged)
		}
		for f, c := range kept {
			if !bytes.Equal(read(t, s, f), []byte(c)) {
				t.Errorf("%s: %v has changed", keys, f)
			}
		}
		resume(t, s, twice, 100, content)
	}
	resume(t, s, idle, 70_000, content)
}

// What is dropped during its encryption stays away, and what cannot be encrypted is reported.
func TestRekeyIsDisturbed(t *testing.T) {
	t.Parallel()
	s := newStore(t)
	f := put(t, s, "s", private)
	upload, _ := begin(t, s, 100, private)
	s = restart(t, s, "a")
	full := errors.New("full")
	s.Room = func(int64) error { return full }
	if err := s.Rekey(t.Context()); !errors.Is(err, full) || string(read(t, s, f)) != private {
		t.Errorf("on a full disk: %v", err)
	}
	s.Room = func(int64) error { // is asked when the old file is open
		if s.Holds(f) {
			return s.Drop(f)
		}
		return s.Cancel("default", "s", upload)
	}
	if must(t, s.Rekey(t.Context())); len(holding(t, s, "")) != 1 {
		t.Errorf("more than the label is left: %q", holding(t, s, ""))
	}
}
