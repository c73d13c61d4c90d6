package credentials

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// keyFiles are the files that say who a node is. No backup has them.
var keyFiles = []string{rootFile, rootKeyFile, nodeFile, nodeKeyFile, issuerFile, issuerKeyFile, issuersFile, settingsFile}

// maxKeyFile bounds each of them.
const maxKeyFile = 1 << 20

// SaveKeys writes the keys, certificates and settings of a node as a tar archive. Its names are relative to the data directory.
func SaveKeys(data string, to io.Writer) error {
	dir, err := os.OpenRoot(filepath.Join(data, Dir)) // root must not follow a link that the service's user has made
	if err != nil {
		return fmt.Errorf("save keys: %w", err)
	}
	defer dir.Close()
	archive := tar.NewWriter(to)
	for _, name := range keyFiles {
		text, err := dir.ReadFile(name)
		if errors.Is(err, fs.ErrNotExist) { // only some nodes have an issuer, or the root key
			continue
		}
		if err == nil {
			err = archive.WriteHeader(&tar.Header{Name: path.Join(Dir, name), Mode: 0o600, Size: int64(len(text)), ModTime: time.Now()})
		}
		if err == nil {
			_, err = archive.Write(text)
		}
		if err != nil {
			return fmt.Errorf("save keys: %w", err)
		}
	}
	return archive.Close()
}

// SavedKeys are keys that were unpacked into a data directory, and are not in use yet. The caller must call Close.
type SavedKeys struct {
	*Set
	data, temp string
}

// UnpackKeys reads and checks what [SaveKeys] wrote. It returns [ErrHas] if the data directory has other keys.
func UnpackKeys(data string, from io.Reader) (*SavedKeys, error) {
	if err := os.MkdirAll(data, 0o700); err != nil {
		return nil, err
	}
	temp, err := os.MkdirTemp(data, newDir)
	if err != nil {
		return nil, err
	}
	k := &SavedKeys{data: data, temp: temp}
	if err := k.unpack(tar.NewReader(from)); err != nil {
		return nil, errors.Join(fmt.Errorf("want a file that causeway cluster keys wrote: %w", err), k.Close())
	}
	has, err := Load(data)
	if errors.Is(err, ErrNone) {
		return k, nil
	}
	if err == nil && !has.Chain[0].Equal(k.Chain[0]) {
		err = fmt.Errorf("%s has other keys: %w", filepath.Join(data, Dir), ErrHas)
	}
	if err != nil {
		return nil, errors.Join(err, k.Close())
	}
	return k, nil
}

func (k *SavedKeys) unpack(archive *tar.Reader) error {
	dir, err := os.OpenRoot(k.temp)
	if err != nil {
		return err
	}
	defer dir.Close()
	for {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		in, name := path.Split(h.Name)
		if in != Dir+"/" || !slices.Contains(keyFiles, name) || h.Size > maxKeyFile {
			return fmt.Errorf("it holds %.80q", h.Name)
		}
		text, err := io.ReadAll(archive)
		if err == nil {
			err = WriteFile(k.temp, name, text)
		}
		if err != nil {
			return err
		}
	}
	k.Set, err = load(dir)
	return err
}

// Install makes the keys those of the data directory, unless it has them already.
func (k *SavedKeys) Install() error {
	if Exist(k.data) {
		return nil
	}
	if err := os.Rename(k.temp, filepath.Join(k.data, Dir)); err != nil {
		return fmt.Errorf("credentials: %w", err)
	}
	return disk.SyncDir(k.data)
}

// Close deletes the unpacked keys, unless they were installed.
func (k *SavedKeys) Close() error { return os.RemoveAll(k.temp) }

// MakeFirst lets a core node that had joined others start as the only one, like the node that founded the cluster.
func (s *Set) MakeFirst(data string) error {
	s.Settings.Invitation = ""
	text, err := s.Settings.encode()
	if err != nil {
		return err
	}
	return WriteFile(filepath.Join(data, Dir), settingsFile, text)
}
