//go:build !windows

package client

import (
	"os"
	"path/filepath"
)

// syncNewDirectory makes a directory that was just created survive a power cut.
func syncNewDirectory(dir string) error {
	return syncAndClose(os.Open(filepath.Dir(filepath.Clean(dir))))
}

// syncName makes the new name of a file in dir survive a power cut.
func syncName(dir *os.Root, _ string) error { return syncAndClose(dir.Open(".")) }

// retryWhileInUse needs only one attempt here, because an open file can be renamed and removed.
func retryWhileInUse(change func() error) error { return change() }
