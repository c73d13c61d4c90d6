package disk

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"syscall"
)

// Write makes a file appear whole or not at all, also after a power cut. fill writes the content, and returns the path that
// the file is to have. Until then the file is at temp, which must be in the same directory. What a crash has left at temp is
// replaced.
func Write(temp string, perm os.FileMode, fill func(io.Writer) (path string, _ error)) error {
	if err := RemoveIfThere(temp); err != nil {
		return err
	}
	file, err := os.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return err
	}
	path, err := fill(file)
	if err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err == nil {
		err = os.Rename(temp, path)
	}
	if err != nil {
		return errors.Join(err, RemoveIfThere(temp))
	}
	err = SyncDir(filepath.Dir(path))
	if errors.Is(err, os.ErrPermission) || errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		return nil // a directory that may only be written, or one on some network file systems, cannot be synced
	}
	return err
}

// WriteFile is [Write] for a file that has one writer, and that only its owner may read. The temporary name ends in ".new".
func WriteFile(path string, content []byte) error {
	return Write(path+".new", 0o600, func(w io.Writer) (string, error) {
		_, err := w.Write(content)
		return path, err
	})
}
