package files

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/protocol"
)

func TestSessionTakesOnlySoManyFilesAndUploads(t *testing.T) {
	t.Parallel()
	for format, most := range map[string]int{upPrefix + "%d-1": MaxUploads, "sha256-%064x": MaxFiles} {
		s := newStore(t)
		dir, err := s.enter("default", "s")
		for i := 1; i < most && err == nil; i++ {
			err = os.WriteFile(filepath.Join(dir, fmt.Sprintf(format, i)), nil, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		last, err := s.Begin("default", "s", 1)
		if err != nil {
			t.Fatalf("number %d: %v", most, err)
		}
		_, begin := s.Begin("default", "s", 1)
		_, _, put := s.Put("default", "s", strings.NewReader("x"), 1, "")
		if !errors.Is(begin, ErrTooMany) || !errors.Is(put, ErrTooMany) {
			t.Errorf("after %d: Begin = %v, Put = %v", most, begin, put)
		}
		if _, f, err := s.Upload("default", "s", last, 0, strings.NewReader("x")); err != nil || f.ID == "" {
			t.Errorf("an upload that has begun is not finished: %v", err)
		}
	}
}

// fillSession puts so many whole files into the directory of the session "s", as an earlier run would have left them.
func fillSession(t *testing.T, s *Store, count int) (dir string) {
	t.Helper()
	dir, err := s.enter("default", "s")
	for i := 0; i < count && err == nil; i++ {
		err = os.Link(filepath.Join(dir, labelName), filepath.Join(dir, fmt.Sprintf("sha256-%064x", i)))
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestUploadsToALargeSessionShareAListing(t *testing.T) {
	t.Parallel()
	s := newStore(t)
	dir := fillSession(t, s, 1000)
	listings := map[*allowance]bool{}
	for i := range 20 {
		if _, _, err := s.Put("default", "s", strings.NewReader(fmt.Sprint(i)), 9, ""); err != nil {
			t.Fatal(err)
		}
		listings[s.allowances[dir]] = true
	}
	if len(listings) != 1 || listings[nil] {
		t.Errorf("20 uploads had the allowances %v, want one", listings)
	}
}

func TestBoundOfFilesFollowsArrivalsRemovalsAndRestarts(t *testing.T) {
	t.Parallel()
	s := newStore(t)
	fillSession(t, s, MaxFiles-4)
	expect := func(when, content string, want error) protocol.File {
		t.Helper()
		f, _, err := s.Put("default", "s", strings.NewReader(content), 9, "")
		if !errors.Is(err, want) {
			t.Fatalf("Put %s = %v, want %v", when, err, want)
		}
		return f
	}
	first := expect("with four free places", "a", nil)
	for _, content := range []string{"b", "c", "d"} { // these pass no check, like the files of other nodes
		if err := s.Restore(protocol.File{Space: "default", Session: "s"}, strings.NewReader(content)); err != nil {
			t.Fatal(err)
		}
	}
	expect("after three other files came", "e", ErrTooMany)
	if err := s.Drop(first); err != nil {
		t.Fatal(err)
	}
	expect("after a removal", "e", nil)
	s = &Store{Dir: s.Dir, Room: s.Room}
	expect("after a restart", "f", ErrTooMany)
	if err := s.DropAll("default", "s"); err != nil {
		t.Fatal(err)
	}
	expect("after an erasure", "f", nil)
	if len(s.allowances) > 0 {
		t.Errorf("a small session has an allowance: %v", s.allowances)
	}
}
