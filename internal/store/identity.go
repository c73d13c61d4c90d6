package store

import (
	"crypto/rand"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// Identity says which incarnation of a store this is.
type Identity struct {
	ID    string // random; a new one after [Store.AdoptIdentity]
	Fresh bool   // the directory was empty
	// Moved is set if the directory was copied or restored: two nodes may now
	// have the same past, and this one must not write on under the old origin.
	Moved bool
}

// birthmark is what a copy of a file cannot have. ext4 uses inode numbers again,
// so the birth time counts too; it is zero where the file system has none.
type birthmark struct {
	inode   uint64
	seconds int64
	nanos   int64
}

// identity is the file that holds an ID and the file's own birthmark.
type identity struct {
	dir string

	mu  sync.Mutex // guards now
	now Identity
}

const identityFile = "identity"

// openIdentity reads the identity in dir; it makes one if dir has no store.
func openIdentity(dir string) (*identity, error) {
	i := &identity{dir: dir}
	var err error
	i.now, err = readIdentity(filepath.Join(dir, identityFile))
	if errors.Is(err, os.ErrNotExist) {
		i.now.Moved = disk.Exists(filepath.Join(dir, "db")) || disk.Exists(filepath.Join(dir, "highwater"))
		i.now.Fresh = !i.now.Moved
		if i.now.ID, err = i.record(); err != nil {
			return nil, err
		}
		if i.now.Moved {
			// Stay moved until the node has acted, across restarts too.
			return i, i.disown()
		}
		return i, nil
	}
	if err != nil {
		return nil, err
	}
	return i, nil
}

// IsOriginal reports whether dir has a store that was neither copied nor restored since it last ran. The store may be open.
func IsOriginal(dir string) (bool, error) {
	path := filepath.Join(dir, identityFile)
	if !disk.Exists(path) {
		return false, nil
	}
	now, err := readIdentity(path)
	return err == nil && !now.Moved, err
}

// readIdentity compares an identity file with its birthmark.
func readIdentity(path string) (Identity, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return Identity{}, fmt.Errorf("read identity: %w", err)
	}
	mark, err := markOf(path)
	if err != nil {
		return Identity{}, fmt.Errorf("examine identity: %w", err)
	}
	id, recorded, ok := parseIdentity(string(text))
	// A damaged file proves nothing: a new epoch is always safe.
	return Identity{ID: id, Moved: !ok || recorded != mark}, nil
}

func (i *identity) read() Identity {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.now
}

// adopt records a new ID with the file's birthmark.
func (i *identity) adopt() error {
	id, err := i.record()
	if err != nil {
		return err
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.now = Identity{ID: id}
	return nil
}

// record writes a new identity file. The file is renamed into place, which
// keeps its inode and birth time.
func (i *identity) record() (id string, err error) {
	id = strings.ToLower(rand.Text())
	return id, i.write(id)
}

// write stores id with the birthmark of the new file.
func (i *identity) write(id string) error {
	return i.replace(func(path string) (string, error) {
		mark, err := markOf(path)
		return formatIdentity(id, mark), err
	})
}

// disown leaves a file that names no birthmark, which counts as moved.
func (i *identity) disown() error {
	return i.replace(func(string) (string, error) { return formatIdentity(i.now.ID, birthmark{}), nil })
}

func (i *identity) replace(text func(path string) (string, error)) error {
	temp := filepath.Join(i.dir, identityFile+".new")
	err := disk.Write(temp, 0o600, func(w io.Writer) (string, error) {
		content, err := text(temp)
		if err == nil {
			_, err = io.WriteString(w, content)
		}
		return filepath.Join(i.dir, identityFile), err
	})
	if err != nil {
		return fmt.Errorf("write identity: %w", err)
	}
	return nil
}

// Disguise makes a copied directory look like the one that it is a copy of, as a
// snapshot of a whole machine does: simulations use it to see what the core makes
// of such a clone. The store must not be open. It is an error if dir has no
// identity.
func Disguise(dir string) error {
	text, err := os.ReadFile(filepath.Join(dir, identityFile))
	if err != nil {
		return fmt.Errorf("read identity: %w", err)
	}
	id, _, ok := parseIdentity(string(text))
	if !ok {
		return fmt.Errorf("identity in %s is damaged", dir)
	}
	i := &identity{dir: dir}
	return i.write(id)
}

const identityHead = "causeway store identity 1"

func formatIdentity(id string, m birthmark) string {
	body := fmt.Sprintf("%s\nid %s\ninode %d\nborn %d.%09d\n", identityHead, id, m.inode, m.seconds, m.nanos)
	return fmt.Sprintf("%scrc %08x\n", body, crc32.Checksum([]byte(body), castagnoli))
}

// parseIdentity reads what formatIdentity wrote; ok is false for all else.
func parseIdentity(text string) (id string, m birthmark, ok bool) {
	fields, ok := strings.CutPrefix(text, identityHead+"\n")
	if !ok {
		return "", birthmark{}, false
	}
	if _, err := fmt.Sscanf(fields, "id %s\ninode %d\nborn %d.%d\n", &id, &m.inode, &m.seconds, &m.nanos); err != nil {
		return "", birthmark{}, false
	}
	if formatIdentity(id, m) != text {
		return "", birthmark{}, false
	}
	return id, m, true
}

// syncParents makes the name of a directory durable, and the names of the directories above it. It passes over those
// that cannot be synced because this process may not write there: it has made nothing in them.
func syncParents(dir string, sync func(dir string) error) error {
	dir, err := filepath.EvalSymlinks(dir)
	if err == nil {
		dir, err = filepath.Abs(dir)
	}
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		err = sync(filepath.Dir(dir))
		if errors.Is(err, os.ErrPermission) || errors.Is(err, syscall.EROFS) || errors.Is(err, syscall.EINVAL) {
			err = nil // EINVAL is of file systems without a sync, such as squashfs
		}
	}
	return err
}
