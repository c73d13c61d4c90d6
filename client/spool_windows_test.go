package client

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

// Like a virus scanner, os.OpenFile keeps other programs from renaming or removing the file.
func TestOutboxWaitsForFileInUse(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		dir, err := os.MkdirTemp("", "outbox")
		if err != nil {
			t.Fatal(err)
		}
		s, err := openSpool(dir)
		if err != nil {
			t.Fatal(err)
		}
		defer func() {
			if err := os.Remove(dir); err != nil {
				t.Errorf("the directory is still open, or not empty: %v", err)
			}
		}()
		hold := func(name string, duration time.Duration) {
			f, err := os.OpenFile(filepath.Join(dir, name), os.O_RDONLY|os.O_CREATE, 0o600)
			if err != nil {
				t.Fatal(err)
			}
			time.AfterFunc(duration, func() {
				if err := f.Close(); err != nil {
					t.Error(err)
				}
			})
		}
		hold(fileOf(1)+unfinished, time.Second)
		if err := s.write(fileOf(1), nil); err != nil {
			t.Fatalf("keep while the file is in use for a second: %v", err)
		}
		hold(fileOf(1), longestInUse+time.Second)
		if err := s.remove(fileOf(1)); !errors.Is(err, errSharingViolation) {
			t.Fatalf("drop while the file stays in use: %v, want a sharing violation", err)
		}
		if err := s.remove(fileOf(1)); err != nil {
			t.Fatalf("drop while the file is in use for another second: %v", err)
		}
	})
}
