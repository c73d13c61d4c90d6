package store

import (
	"os"
	"testing"
)

func TestOnlyTheDirectoryThatRanIsOriginal(t *testing.T) {
	t.Parallel()
	ran, copied := t.TempDir(), t.TempDir()
	if _, err := openIdentity(ran); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(copied, os.DirFS(ran)); err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]bool{ran: true, copied: false, t.TempDir(): false} {
		if got, err := IsOriginal(dir); got != want || err != nil {
			t.Errorf("IsOriginal(%s) = %v, %v, want %v", dir, got, err, want)
		}
	}
}
