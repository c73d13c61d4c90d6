//go:build !windows

package client

import (
	"os"
	"path/filepath"
)

// absolute is like filepath.Abs, but is also right if the working directory was reached through a symbolic link.
func absolute(dir string) (string, error) {
	if filepath.IsAbs(dir) {
		return dir, nil
	}
	working, err := os.Getwd()
	if err != nil {
		return "", err
	}
	working, err = filepath.EvalSymlinks(working)
	return working + "/" + dir, err
}

// syncNewDirectory makes a directory that was just created survive a power cut.
func syncNewDirectory(dir string) error {
	return syncAndClose(os.Open(filepath.Dir(filepath.Clean(dir))))
}

// syncName makes the new name of a file survive a power cut.
func (s *spool) syncName(name string) error { return syncAndClose(os.Open(s.path(filepath.Dir(name)))) }

// retryWhileInUse needs only one attempt here, because an open file can be renamed and removed.
func retryWhileInUse(change func() error) error { return change() }
