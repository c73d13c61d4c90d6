package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/keyring"
)

// The file "encryption" lists the ids of the keys with which the node's data may be encrypted, one on each line. A key is
// listed before anything is written with it, and until all data has been written again with another key.
const (
	encryptionFile = "encryption"
	noKey          = "none" // stands for data that is not encrypted
)

// ErrKey says that the data is encrypted with a key that was not given.
var ErrKey = errors.New("store_key does not fit")

// CheckKeys returns the [ErrKey] that [Open] would return. The store may be in use.
func CheckKeys(dir string, keys *keyring.Ring) error {
	_, err := checkKeys(dir, keys)
	return err
}

// checkKeys returns the ids of the keys that the data in dir needs.
func checkKeys(dir string, keys *keyring.Ring) (used []string, err error) {
	text, err := os.ReadFile(filepath.Join(dir, encryptionFile))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("read the list of keys: %w", err)
	}
	used = strings.Fields(string(text))
	holds := func(name string) bool { return disk.Exists(filepath.Join(dir, name)) }
	if len(used) == 0 && slices.ContainsFunc([]string{"db", "journal-1", "files"}, holds) {
		return []string{noKey}, nil
	}
	for _, id := range used {
		switch {
		case id == noKey || slices.Contains(keys.IDs(), id):
		case keys == nil:
			return nil, fmt.Errorf("%w: it is not set, and %s is encrypted with the key %.20q. Nothing was changed", ErrKey, dir, id)
		default:
			return nil, fmt.Errorf("%w: it has the keys %q, and %s needs the key %.20q. To change the key, "+
				"keep the previous one on the second line. Nothing was changed", ErrKey, keys.IDs(), dir, id)
		}
	}
	return used, nil
}

// noteKey lists the key that encrypts, beside those that were used.
func (s *Store) noteKey(used []string) error {
	if s.Key() == "" || slices.Contains(used, s.Key()) {
		return nil
	}
	return s.listKeys(append(used, s.Key())...)
}

func (s *Store) listKeys(ids ...string) error {
	path := filepath.Join(s.opt.Dir, encryptionFile)
	if err := disk.WriteFile(path, []byte(strings.Join(ids, "\n")+"\n")); err != nil {
		return fmt.Errorf("write the list of keys: %w", err)
	}
	return nil
}

// Key returns the id of the key that encrypts, or "" if there is none.
func (s *Store) Key() string {
	if s.opt.Keys == nil {
		return ""
	}
	return s.opt.Keys.IDs()[0]
}

// Converting reports whether some of the node's data may be unencrypted, or encrypted with the previous key.
func (s *Store) Converting() bool { return s.codec.mixed.Load() }

// Converted ends [Store.Converting]. Call it after [Store.Rewrite], once the node's other data is converted too.
func (s *Store) Converted() error {
	if err := s.listKeys(s.Key()); err != nil {
		return err
	}
	s.codec.plain.Store(false)
	s.codec.mixed.Store(false)
	return nil
}
