package files

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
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
