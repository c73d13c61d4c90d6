package files

import (
	"errors"
	"os"
	"syscall"
)

// openQuietly opens a file for reading without changing its access time, so a backup does not count as a use.
func openQuietly(path string) (*os.File, error) {
	file, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NOATIME, 0)
	if errors.Is(err, syscall.EPERM) { // only the owner may ask for that
		return os.Open(path)
	}
	return file, err
}
