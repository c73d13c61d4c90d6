package credentials

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// RootText is the certificate of the cluster's root in PEM, for programs that are to trust it.
func RootText(data string) ([]byte, error) {
	text, err := os.ReadFile(filepath.Join(data, Dir, rootFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNone
	}
	return text, err
}

// MoveRootKey takes the key of the root out of the data directory into a new file. After a crash
// the key is at one of both places at least.
func MoveRootKey(data, file string) error {
	root, err := RootKey(data)
	if err != nil {
		return err
	}
	text, err := encodeKey(root.Key)
	if err != nil {
		return err
	}
	own, err := os.Stat(filepath.Join(data, Dir, rootKeyFile))
	if err != nil {
		return err
	}
	if target, err := os.Stat(file); err == nil && os.SameFile(own, target) {
		return fmt.Errorf("%s is the key in the data directory; name a new file to move it to: %w", file, fs.ErrExist)
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	switch {
	case errors.Is(err, fs.ErrExist) && checkCopy(file, root) == nil: // of an earlier try
	case err != nil:
		return err
	default:
		_, err = f.Write(text)
		if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
			err = checkCopy(file, root)
		}
		if err != nil {
			return errors.Join(fmt.Errorf("copy the root key: %w", err), os.Remove(file))
		}
	}
	if err := disk.SyncDir(filepath.Dir(file)); err != nil {
		return err
	}
	if err := os.Remove(filepath.Join(data, Dir, rootKeyFile)); err != nil {
		return err
	}
	return disk.SyncDir(filepath.Join(data, Dir))
}

// checkCopy reads the key again before the other copy is deleted.
func checkCopy(file string, root trust.Signer) error {
	dir, err := os.OpenRoot(filepath.Dir(file))
	if err != nil {
		return err
	}
	defer dir.Close()
	_, err = readKey(dir, filepath.Base(file), root.Certificate)
	return err
}
