package store

import (
	"errors"
	"path/filepath"
	"syscall"
	"testing"
)

// A small commit dirties its own pages only, in a new journal and in one that is opened again, also after a large commit.
// This test is not parallel: the kernel counts for the whole process.
func TestJournalWritesFewPages(t *testing.T) {
	written := func() int64 {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			t.Fatal(err)
		}
		return int64(usage.Oublock) * 512
	}
	path := filepath.Join(t.TempDir(), "journal")
	for _, state := range []string{"new", "opened again", "opened without a read"} {
		f, _, err := openJournalFile(path, tableEdgeBytes, state != "opened without a read")
		if err != nil {
			t.Fatal(err)
		}
		err = f.Write(make([]byte, tableEdgeBytes), 0)
		const commits = 50
		before := written()
		for i := range int64(commits) {
			err = errors.Join(err, f.Write([]byte("commit"), i*(tableEdgeBytes/commits)))
		}
		if each := (written() - before) / commits; each > 256<<10 {
			t.Errorf("%s: a commit of 6 bytes is charged with %d", state, each)
		}
		if err := errors.Join(err, f.close()); err != nil {
			t.Fatal(err)
		}
	}
}
