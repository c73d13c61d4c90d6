// Package files keeps the files of sessions on disk: each once in a session, under the hash of its
// content. A file that is reported as stored is synced. With keys, no content reaches the disk unencrypted.
package files

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"sync"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/protocol"
)

// Errors of a [Store].
var (
	ErrUnknown  = errors.New("files: no such file")
	ErrTooBig   = errors.New("files: file is too big")
	ErrOffset   = errors.New("files: upload goes on elsewhere")
	ErrTooMany  = errors.New("files: too many in one session")
	ErrOtherSum = errors.New("files: content has another hash")
)

// Store keeps files under a directory.
type Store struct {
	Dir string
	// Keys encrypt all that is written; nil: nothing is encrypted. See [Store.Rekey] for what was written before.
	Keys *keyring.Ring
	// Room says whether so many more bytes may be written. Its error is passed on.
	Room func(bytes int64) error
	// Damaged is told of each file that is found damaged, whoever reads it. The file is out of use then. It may be nil.
	Damaged func(f protocol.File, why error)
	// Again is told of each upload of a file that was here already. It must not call the store, and may be nil.
	Again func(protocol.File)
	// Uploading is called before a client's upload gets its name. Its error fails the upload. It may be nil.
	Uploading func(protocol.File) error

	naming      sync.Mutex // is held while a whole file comes or goes; it guards what follows
	tally       tally
	allowances  map[string]*allowance // by directory
	dropsSynced bool                  // no directory of a session was removed since Dir was synced

	mu   sync.Mutex      // guards busy
	busy map[string]bool // paths that somebody writes to

	rekeying sync.Mutex // is held while an upload is brought under the first key

	once sync.Once // sets what follows
	ids  []string
	temp string
}

func (s *Store) prepare() { s.ids, s.temp = append(s.Keys.IDs(), ""), newPrefix+rand.Text()+"-" }

// keyIDs names the keys that files may be under, the one for new files first. The last id is empty, for plain files.
func (s *Store) keyIDs() []string {
	s.once.Do(s.prepare)
	return s.ids
}

func (s *Store) keyID() string { return s.keyIDs()[0] }

// tempPrefix begins the names of the temporary files of this run.
func (s *Store) tempPrefix() string {
	s.once.Do(s.prepare)
	return s.temp
}

func (s *Store) createTemp(dir string) (*os.File, error) {
	s.naming.Lock() // not while the directory is being emptied
	defer s.naming.Unlock()
	return os.CreateTemp(dir, s.tempPrefix())
}

// place is where the files of a session are.
func (s *Store) place(space, session string) string {
	sum := sha256.Sum256([]byte(space + "\x00" + session))
	return filepath.Join(s.Dir, hex.EncodeToString(sum[:16]))
}

func (s *Store) path(f protocol.File) string { return filepath.Join(s.place(f.Space, f.Session), f.ID) }

// enter makes the directory of a session.
func (s *Store) enter(space, session string) (string, error) {
	dir := s.place(space, session)
	label := filepath.Join(dir, labelName)
	if text, err := os.ReadFile(label); err == nil && string(text) == space+"\n"+session {
		return dir, nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	if err := s.writeSynced(label, space+"\n"+session); err != nil {
		return "", err
	}
	return dir, errors.Join(disk.SyncDir(dir), disk.SyncDir(s.Dir), disk.SyncDir(filepath.Dir(s.Dir)))
}

// writeSynced writes a small file, whole or not at all.
func (s *Store) writeSynced(path, text string) error {
	file, err := s.createTemp(filepath.Dir(path))
	if err != nil {
		return err
	}
	_, err = file.WriteString(text)
	if err = errors.Join(err, file.Sync(), file.Close()); err == nil {
		s.naming.Lock() // see [Store.rewrite]
		err = os.Rename(file.Name(), path)
		s.naming.Unlock()
	}
	if err != nil {
		return errors.Join(err, os.Remove(file.Name()))
	}
	return nil
}

// lock takes a path for a writer; false: somebody else writes there.
func (s *Store) lock(path string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.busy[path] {
		return false
	}
	if s.busy == nil {
		s.busy = make(map[string]bool)
	}
	s.busy[path] = true
	return true
}

func (s *Store) unlock(path string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.busy, path)
}

// source says where a file comes from.
type source struct {
	waits  bool // core nodes may lack the file
	client bool // see [Store.Uploading]
}

// Put stores a client's upload of at most so many bytes; want is its name, if that is known.
func (s *Store) Put(space, session string, from io.Reader, most int64, want string) (f protocol.File, size int64, err error) {
	return s.put(protocol.File{Space: space, Session: session, ID: want}, from, most, source{waits: true, client: true})
}

// PutValue stores a file that the node has made for a write.
func (s *Store) PutValue(f protocol.File, from io.Reader, size int64) error {
	_, _, err := s.put(f, from, size, source{waits: true})
	return err
}

func (s *Store) put(want protocol.File, from io.Reader, most int64, src source) (f protocol.File, size int64, err error) {
	dir, err := s.enter(want.Space, want.Session)
	if err == nil {
		err = s.admit(dir)
	}
	if err != nil {
		return f, 0, err
	}
	return s.write(want, most, src, func(to io.Writer) error {
		return s.copy(to, io.LimitReader(from, most+1))
	})
}

// Restore stores a file of a backup. The limits for clients do not apply: a node has held that file.
func (s *Store) Restore(f protocol.File, from io.Reader) error {
	if _, err := s.enter(f.Space, f.Session); err != nil {
		return err
	}
	_, _, err := s.write(f, math.MaxInt64, source{waits: true}, func(to io.Writer) error { return s.copy(to, from) })
	return err
}

// write stores the content that fill writes as a whole file.
func (s *Store) write(want protocol.File, most int64, src source, fill func(io.Writer) error) (f protocol.File, size int64, err error) {
	file, err := s.createTemp(s.place(want.Space, want.Session))
	if err != nil {
		return f, 0, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, file.Close(), os.Remove(file.Name()))
		}
	}()
	var sealed *sealer
	made, to := newSums(), io.Writer(file)
	if s.Keys != nil {
		sealed = s.newSealer(file)
		to = sealed
	}
	if err := fill(io.MultiWriter(to, made)); err != nil {
		return f, 0, err
	}
	if made.size > most {
		return f, 0, ErrTooBig
	}
	f, err = s.finish(file, made, sealed, want, src)
	return f, made.size, err
}

const (
	labelName = "session" // says which session the directory is of

	// Names of files that are not whole yet.
	newPrefix  = "new-"
	partSuffix = ".part"
	upPrefix   = "upload-"
)

// roomEvery is how many bytes are written before it is asked again whether there is room.
const roomEvery = 4 << 20

// copy writes what comes, as long as there is room.
func (s *Store) copy(to io.Writer, from io.Reader) error {
	buffer := make([]byte, blockBytes)
	for {
		if err := s.Room(roomEvery); err != nil {
			return err
		}
		n, err := io.CopyBuffer(onlyWriter{to}, io.LimitReader(from, roomEvery), buffer)
		if err != nil {
			return err
		}
		if n < roomEvery {
			return nil
		}
	}
}

// onlyWriter hides ReadFrom, which would pass the buffer by.
type onlyWriter struct{ io.Writer }

// finish gives a file its name once it is on disk, and closes it. One that waits is marked. sealed has written
// the file, or is nil for a plain one.
func (s *Store) finish(file *os.File, made *sums, sealed *sealer, f protocol.File, src source) (protocol.File, error) {
	id := made.id()
	if f.ID != "" && f.ID != id {
		return f, fmt.Errorf("%w: %s", ErrOtherSum, id)
	}
	f.ID = id
	var err error
	if sealed != nil {
		err = sealed.end(s.path(f))
	} else {
		_, err = file.WriteAt(made.end(), made.size)
	}
	if err != nil {
		return f, err
	}
	if err := file.Sync(); err != nil {
		return f, err
	}
	if src.client && s.Uploading != nil {
		if err := s.Uploading(f); err != nil {
			return f, err
		}
	}
	if err := s.install(file.Name(), f, made.size, src.waits); err != nil {
		return f, err
	}
	return f, errors.Join(disk.SyncDir(filepath.Dir(file.Name())), file.Close())
}

// Open opens a file; [ErrUnknown] if it is not here.
func (s *Store) Open(f protocol.File) (*Content, error) {
	c, err := s.open(s.path(f), func(opened fs.FileInfo, why error) error {
		moved, err := s.setAside(s.path(f), opened)
		if moved && s.Damaged != nil {
			s.Damaged(f, why)
		}
		return errors.Join(why, err)
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w", f.ID, ErrUnknown)
	}
	return c, err
}

// Size gives the size of a file; [ErrUnknown] if it is not here.
func (s *Store) Size(f protocol.File) (int64, error) {
	c, err := s.Open(f)
	if err != nil {
		return 0, err
	}
	return c.size, c.Close()
}

// ReadPart reads at most so many bytes of a file.
func (s *Store) ReadPart(f protocol.File, at int64, most int) (part []byte, size int64, err error) {
	c, err := s.Open(f)
	if err != nil {
		return nil, 0, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	if _, err := c.Seek(at, io.SeekStart); err != nil {
		return nil, 0, err
	}
	part = make([]byte, min(int64(most), max(c.size-at, 0)))
	_, err = io.ReadFull(c, part)
	return part, c.size, err
}

// Held says how much of a file is here from its beginning on, and whether that is all.
func (s *Store) Held(f protocol.File) (held int64, whole bool, err error) {
	size, err := s.Size(f)
	if err == nil {
		return size, true, nil
	}
	if !errors.Is(err, ErrUnknown) && !errors.Is(err, ErrDamaged) {
		return 0, false, err
	}
	p, err := openPartial(withKey(s.path(f), s.keyID())+partSuffix, os.O_RDONLY, s.Keys)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, false, nil
	}
	if err != nil {
		return 0, false, err
	}
	return p.held, false, p.file.Close()
}

// Add takes a part of a file from another node, if it follows on what is here, and says how much
// that is then. The last part has the whole checked: if it is not what its name says, nothing is left.
// waits says that other core nodes may lack it.
func (s *Store) Add(part protocol.FilePart, waits bool) (held int64, whole bool, err error) {
	path := withKey(s.path(part.File), s.keyID()) + partSuffix
	if !s.lock(path) {
		return 0, false, nil // it is being checked
	}
	defer s.unlock(path)
	held, whole, err = s.Held(part.File)
	if err != nil || whole {
		return held, whole, err
	}
	size, data := int64(part.Size), part.Data
	if held > size { // it was not finished, or somebody gave another size
		held = 0
	}
	if held != int64(part.At) {
		data = nil
	}
	if len(data) == 0 && held < size {
		return held, false, nil
	}
	if err := s.Room(int64(len(data))); err != nil {
		return held, false, err
	}
	if _, err := s.enter(part.Space, part.Session); err != nil {
		return held, false, err
	}
	p, err := openPartial(path, os.O_RDWR|os.O_CREATE, s.Keys)
	if err != nil {
		return held, false, err
	}
	if p.held != held { // it begins again, or was dropped meanwhile
		err = p.cut(extent{})
	}
	if err == nil && p.held == held {
		_, err = p.Write(data)
	}
	if err == nil && p.held >= size {
		err = s.roomToName(size)
	}
	if err != nil || p.held < size {
		return p.held, false, errors.Join(err, p.file.Close())
	}
	if _, err = s.name(p, size, part.File, source{waits: waits}); err != nil {
		return 0, false, errors.Join(err, p.file.Close(), os.Remove(path))
	}
	return p.held, true, disk.RemoveIfThere(path)
}

// roomToName returns an error unless [Store.name] has room for a file of so many bytes.
func (s *Store) roomToName(size int64) error {
	if s.Keys == nil {
		return nil
	}
	return s.Room(size)
}

// name makes a whole file of p, and closes p if that succeeds. A plain p is renamed. An encrypted p is copied, and the
// caller removes it.
func (s *Store) name(p *partial, size int64, f protocol.File, src source) (protocol.File, error) {
	fill := func(to io.Writer) error {
		_, err := io.Copy(to, p.content(size))
		return err
	}
	if p.keys != nil {
		f, _, err := s.write(f, size, src, fill)
		if err != nil {
			return f, err
		}
		return f, p.file.Close()
	}
	made := newSums()
	if err := fill(made); err != nil {
		return f, err
	}
	return s.finish(p.file, made, nil, f, src)
}
