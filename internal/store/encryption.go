package store

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/keyring"
)

// The file "encryption" lists the ids of the keys with which the node's data may be encrypted, one on each line. A key is
// listed before anything is written with it, and until all data has been written again with another key.
//
// The first line names the store's format, by the first release that reads it. That line is in this file because a
// release before 0.8.0 checks nothing else before it writes. Such a release refuses the line as a key that it lacks, and
// shows 20 characters of it.
const (
	encryptionFile = "encryption"
	noKey          = "none" // stands for data that is not encrypted
	formatPrefix   = "needs-causeway-"
	formatRelease  = "0.9.0"
)

// earlierFormats lists the releases that began the formats before formatRelease. A store is migrated from each of them.
var earlierFormats = []string{"0.8.0"}

var keyID = regexp.MustCompile(`^[0-9a-f]{12}$`)

// formatLine returns the first line for a release. Its checksum tells a later format from damage.
func formatLine(release string) string {
	name := formatPrefix + release
	return fmt.Sprintf("%s/%08x", name, crc32.Checksum([]byte(name), castagnoli))
}

// ErrFormat says that a later release has written the store.
var ErrFormat = errors.New("the store has a later format")

// ErrKey says that the data is encrypted with a key that was not given.
var ErrKey = errors.New("store_key does not fit")

// CheckKeys returns the [ErrKey] or [ErrFormat] that [Open] would return. The store may be in use.
func CheckKeys(dir string, keys *keyring.Ring) error {
	_, _, err := checkKeys(dir, keys)
	return err
}

// checkKeys returns the ids of the keys that the data in dir needs, and whether the store is marked with its format.
func checkKeys(dir string, keys *keyring.Ring) (used []string, marked bool, err error) {
	path := filepath.Join(dir, encryptionFile)
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, false, fmt.Errorf("read the list of keys: %w", err)
	}
	used = strings.Fields(string(text))
	marked = len(used) > 0 && used[0] == formatLine(formatRelease)
	isEarlier := func(release string) bool { return len(used) > 0 && used[0] == formatLine(release) }
	if marked || slices.ContainsFunc(earlierFormats, isEarlier) {
		used = used[1:]
	}
	holds := func(name string) bool { return disk.Exists(filepath.Join(dir, name)) }
	if len(used) == 0 && slices.ContainsFunc([]string{"db", "journal-1", "files"}, holds) {
		return []string{noKey}, false, nil
	}
	for _, id := range used {
		release, _, _ := strings.Cut(strings.TrimPrefix(id, formatPrefix), "/")
		switch {
		case id == noKey || slices.Contains(keys.IDs(), id):
		case id == formatLine(release):
			return nil, false, fmt.Errorf("%w: %s needs causeway %.20s or later. Nothing was changed", ErrFormat, dir, release)
		case !keyID.MatchString(id):
			return nil, false, &disk.DamageError{
				File: path, Err: fmt.Errorf("%.40q names no key and no format", id),
				Hint: "remove this file, and start the node with the release and the store_key that it had",
			}
		case keys == nil:
			return nil, false, fmt.Errorf("%w: it is not set, and %s is encrypted with the key %.20q. Nothing was changed", ErrKey, dir, id)
		default:
			return nil, false, fmt.Errorf("%w: it has the keys %q, and %s needs the key %.20q. To change the key, "+
				"keep the previous one on the second line. Nothing was changed", ErrKey, keys.IDs(), dir, id)
		}
	}
	return used, marked, nil
}

// noteFormatAndKey lists the format, and the key that encrypts beside those that were used. No value may be written before.
func (s *Store) noteFormatAndKey(used []string, marked bool) error {
	id := cmp.Or(s.Key(), noKey)
	if !slices.Contains(used, id) {
		return s.listKeys(append(used, id)...)
	}
	if !marked {
		return s.listKeys(used...)
	}
	return nil
}

func (s *Store) listKeys(ids ...string) error {
	path := filepath.Join(s.opt.Dir, encryptionFile)
	if err := disk.WriteFile(path, []byte(formatLine(formatRelease)+"\n"+strings.Join(ids, "\n")+"\n")); err != nil {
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
