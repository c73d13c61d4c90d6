package client

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

const (
	errSharingViolation = syscall.Errno(32) // ERROR_SHARING_VIOLATION, which package syscall lacks
	longestInUse        = 5 * time.Second
)

func absolute(dir string) (string, error) { return filepath.Abs(dir) }

// syncNewDirectory has nothing to do, because Windows refuses to sync a directory. NTFS logs changes of names in order,
// so the first syncName also covers the creation of the directory.
func syncNewDirectory(string) error { return nil }

// syncName makes the new name of a file survive a power cut. Windows writes the metadata of a file when the
// file itself is flushed, which needs write access.
func (s *spool) syncName(name string) error {
	return retryWhileInUse(func() error { return syncAndClose(os.OpenFile(s.path(name), os.O_WRONLY, 0)) })
}

// retryWhileInUse repeats a change of a file while another program has the file open, for at most longestInUse.
// Virus scanners and indexers open each new file for a moment, and Windows refuses to rename or remove it meanwhile.
func retryWhileInUse(change func() error) error {
	deadline := time.Now().Add(longestInUse)
	for {
		err := change()
		inUse := errors.Is(err, errSharingViolation) || errors.Is(err, syscall.ERROR_ACCESS_DENIED)
		if !inUse || time.Now().After(deadline) {
			return err
		}
		time.Sleep(10 * time.Millisecond)
	}
}
