package backup

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/protocol"
)

// ErrOccupied says that a directory has a store.
var ErrOccupied = errors.New("there is a store already; move the directory aside, or name another one")

// Restore makes a data directory of a backup, or fills one that has no store. What else is
// there stays. A store appears only when the backup was read to its end and found whole. For a
// new node of the cluster it leaves out what is about the old one.
func Restore(from io.Reader, dir string, newNode bool) (h Head, c End, err error) {
	r := NewRestorer(nil, dir, newNode)
	if h, c, err = r.Add(from); err == nil {
		err = r.Finish()
	}
	return h, c, errors.Join(err, r.Close())
}

// Restorer is [Restore] for a chain: add the full backup and each of its increments in order, finish, and close.
// After an error only [Restorer.Close] may be called.
type Restorer struct{ t restoring }

// NewRestorer writes nothing yet. The keys decrypt an encrypted backup and encrypt the new store. If the key of
// the backup is missing, [Restorer.Add] returns [ErrKey] before it writes anything.
func NewRestorer(keys *keyring.Ring, dir string, newNode bool) *Restorer {
	return &Restorer{restoring{keys: keys, dir: dir, newNode: newNode, trust: make(map[string]map[string]int)}}
}

// Watch has each space of the backups that are added from now on given to see.
func (r *Restorer) Watch(see func(Space) error) { r.t.see = see }

// Add takes the next backup of the chain. It returns [ErrChain] for any other one.
func (r *Restorer) Add(from io.Reader) (Head, End, error) {
	t := &r.t
	end, err := ReadWith(t.keys, from, t)
	if err != nil {
		return Head{}, end, err
	}
	if t.replay != nil {
		return *t.last, end, t.replay.end()
	}
	return *t.last, end, t.records.End()
}

// Finish puts the store in its place.
func (r *Restorer) Finish() error { return r.t.finish() }

// Close removes what was written, unless the restore has finished.
func (r *Restorer) Close() (err error) {
	if r.t.db != nil {
		err = r.t.db.Close()
	}
	if r.t.temp != "" {
		err = errors.Join(err, discard(r.t.temp))
	}
	return err
}

// restoring writes a store beside the place where it is to be.
type restoring struct {
	keys       *keyring.Ring
	node       string // of the full backup
	last       *Head  // of the backup that is being read, or was read last
	options    store.Options
	replay     *replay // nil while the full backup is read
	dir, place string  // data directory; directory of the store
	newNode    bool
	see        func(Space) error // may be nil
	temp       string
	db         *store.Store
	records    *store.Filler
	disk       files.Store
	trust      map[string]map[string]int // the lines for each file of [trustFiles], and their numbers
}

// Begin implements [Target].
func (t *restoring) Begin(h Head) error {
	if err := cmp.Or(h.Follows(t.last), h.CheckKey(t.keys)); err != nil {
		return err
	}
	if t.last = &h; h.Since != nil {
		return t.beginIncrement(h)
	}
	return t.beginStore(h)
}

// Space implements [SpaceTarget].
func (t *restoring) Space(s Space) error {
	if t.replay != nil {
		t.replay.versions[s.Name] = sha256.Sum256([]byte(s.Version))
	}
	if t.see == nil {
		return nil
	}
	return t.see(s)
}

// beginIncrement opens the store again after the full backup, as a node would, and has the entries that follow applied.
func (t *restoring) beginIncrement(h Head) (err error) {
	if t.replay == nil {
		err, t.db = t.db.Close(), nil
		if err == nil {
			t.db, err = store.Open(t.options)
		}
		if err == nil { // the full backup may be of an earlier release
			err = migrate.AtStart(t.db.Prepare, false)
		}
		if err != nil {
			return err
		}
	}
	t.replay = &replay{db: t.db, head: h, versions: make(map[string][sha256.Size]byte), personal: !t.newNode && h.Node == t.node}
	return t.replay.begin()
}

// beginStore opens the new store.
func (t *restoring) beginStore(h Head) (err error) {
	t.node, t.place = h.Node, t.dir
	if h.Role == "core" {
		t.place = filepath.Join(t.dir, inventory.CoreStore)
	}
	for _, temp := range interrupted(t.place) {
		if err := discard(temp); err != nil {
			return err
		}
	}
	for _, name := range []string{"db", "highwater", "journal-1", identity} {
		if _, err := os.Lstat(filepath.Join(t.place, name)); !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("%s: %w", t.place, errors.Join(err, ErrOccupied))
		}
	}
	if err := os.MkdirAll(t.place, 0o700); err != nil {
		return err
	}
	if t.temp, err = os.MkdirTemp(t.place, unfinished); err != nil {
		return err
	}
	o := store.DefaultOptions(t.temp)
	if h.Role == "core" {
		o = store.CoreOptions(t.temp)
	}
	o.Keys = t.keys
	o.ReserveBytes = 0 // the disk says when it is full
	t.disk = files.Store{Dir: filepath.Join(t.temp, "files"), Keys: t.keys, Room: func(int64) error { return nil }}
	t.options = o
	if t.db, err = store.Open(o); err == nil { // this also makes the names of the directories above it durable
		t.records, err = t.db.Fill()
	}
	return err
}

// unfinished begins the name of the directory into which a restore writes.
const unfinished = "restoring-"

// RemoveUnfinished deletes what killed restores have left in the directory of a store. No erasure would reach those copies.
// The caller has the store open, so no restore can begin there.
func RemoveUnfinished(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if e.IsDir() && strings.HasPrefix(e.Name(), unfinished) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
		}
	}
	return err
}

// identity is the file without which a store counts as copied.
const identity = "identity"

// leaves reports whether a record is not restored.
func (t *restoring) leaves(key string) bool {
	kind, _ := inventory.OfKey(key) // a record of a later release comes back with the ops
	return kind.Fate != inventory.Restored && (kind.Fate != inventory.Personal || t.newNode)
}

// Entry takes an entry of the store.
func (t *restoring) Entry(key, value []byte) error {
	switch {
	case t.takesTrust(string(key), value):
		return nil
	case t.replay != nil:
		return t.replay.put(session.Entry{Key: key, Value: value})
	case t.leaves(string(key)):
		return nil
	}
	return t.records.Put(session.Entry{Key: key, Value: value})
}

// File takes a file. It is offered to the core again.
func (t *restoring) File(f protocol.File, content io.Reader) error {
	return t.disk.Restore(f, content)
}

// finish moves the store to its place, all but its identity.
func (t *restoring) finish() error {
	err := t.db.Close()
	if t.db = nil; err != nil {
		return err
	}
	if err := t.keepTrust(); err != nil { // first: a store without it would let revoked nodes in
		return err
	}
	return move(t.temp)
}
