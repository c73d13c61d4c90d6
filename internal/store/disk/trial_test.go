//go:build unix

package disk

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

func TestTrialVerdicts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		run  func() error
		want error
		runs int // in two checks
	}{
		"passes":       {func() error { return nil }, nil, 1},
		"fails":        {func() error { return errors.New("another format") }, ErrUnfitBuild, 1},
		"panics":       {func() error { panic("no such field") }, ErrUnfitBuild, 1},
		"full disk":    {func() error { return syscall.ENOSPC }, syscall.ENOSPC, 2},
		"slow machine": {func() error { return context.DeadlineExceeded }, context.DeadlineExceeded, 2},
	} {
		place, runs := t.TempDir(), 0
		trial := Trial{Run: func(dir string) error {
			runs++
			return errors.Join(os.WriteFile(filepath.Join(dir, "scratch"), nil, 0o600), c.run())
		}}
		for range 2 {
			err := trial.checkIn(filepath.Join(place, "absent"), place)
			if !errors.Is(err, c.want) || errors.Is(err, ErrUnfitBuild) != (c.want == ErrUnfitBuild) {
				t.Errorf("%s: got %v, want %v", name, err, c.want)
			}
		}
		if left, err := os.ReadDir(place); err != nil || len(left) > 0 || runs != c.runs {
			t.Errorf("%s: %d runs, want %d; left behind: %v, %v", name, runs, c.runs, left, err)
		}
	}
}

func TestScratchOfAKilledTrialIsRemoved(t *testing.T) {
	t.Parallel()
	place, old := t.TempDir(), time.Now().Add(-2*trialStaleAfter)
	for name, made := range map[string]time.Time{trialDirPrefix + "killed": old, trialDirPrefix + "running": time.Now(), "other": old} {
		dir := filepath.Join(place, name)
		if err := errors.Join(os.Mkdir(dir, 0o700), os.Chtimes(dir, made, made)); err != nil {
			t.Fatal(err)
		}
	}
	if err := (&Trial{Run: func(string) error { return nil }}).checkIn(place); err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(place); err != nil || len(left) != 2 || left[0].Name() != trialDirPrefix+"running" {
		t.Errorf("left: %v, %v", left, err)
	}
}
