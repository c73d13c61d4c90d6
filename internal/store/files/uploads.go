package files

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/protocol"
)

// An upload is a file named upload-TOKEN-SIZE, which becomes a link to the stored file when it is
// whole. Its metadata, and a size that was given later, are in a file beside it. An encrypted upload
// has the id of its key behind that name until it is whole; see [partial].
const (
	infoSuffix = ".info" // has the size, a newline, and the metadata
	sizeLater  = "later" // in place of the size in the name
)

// ErrSize says that a size does not fit what is known of an upload.
var ErrSize = errors.New("files: upload has another size")

// Verifier is a part of an upload that counts only if it comes whole, and Verify then returns nil.
type Verifier interface {
	io.Reader
	Verify() error
}

// Begin begins an upload that may come in several parts, and names it. A negative size is given
// later, by [Store.Describe].
func (s *Store) Begin(space, session string, size int64) (upload string, err error) {
	need := max(size, 0)
	if s.Keys != nil {
		need *= 2 // see [Store.name]
	}
	if err := s.Room(need); err != nil {
		return "", err
	}
	dir, err := s.enter(space, session)
	if err == nil {
		err = s.admit(dir)
	}
	if err != nil {
		return "", err
	}
	upload = rand.Text() + "-" + sizeLater
	if size >= 0 {
		upload = rand.Text() + "-" + strconv.FormatInt(size, 10)
	}
	file, err := os.OpenFile(withKey(filepath.Join(dir, upPrefix+upload), s.keyID()), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return "", err
	}
	return upload, errors.Join(file.Close(), disk.SyncDir(dir))
}

// uploadAt returns the path and the size of an upload. The size is -1 until it is known.
func (s *Store) uploadAt(space, session, upload string) (path string, size int64, err error) {
	token, length, _ := strings.Cut(upload, "-")
	size, err = strconv.ParseInt(length, 10, 64)
	if err != nil && length != sizeLater ||
		strings.ContainsFunc(token, func(r rune) bool { return (r < 'A' || r > 'Z') && (r < '0' || r > '9') }) {
		return "", 0, fmt.Errorf("upload %.80q: %w", upload, ErrUnknown)
	}
	path = filepath.Join(s.place(space, session), upPrefix+upload)
	if length == sizeLater {
		size, _, err = s.readInfo(path)
	}
	return path, size, err
}

// sealInfo gives what is stored for the size and metadata of an upload. A plain text begins with the size, never with the mark.
func (s *Store) sealInfo(path, text string) string {
	if s.Keys == nil {
		return text
	}
	return string(s.Keys.Seal([]byte(sealedMark+s.keyID()), []byte(text), placeOf("info", boundTo(path), 0)))
}

// openInfo undoes [Store.sealInfo]. Its only error is [ErrDamaged].
func (s *Store) openInfo(path string, stored []byte) (string, error) {
	sealed, ok := bytes.CutPrefix(stored, []byte(sealedMark))
	if !ok {
		return string(stored), nil
	}
	text, err := s.Keys.Open(nil, sealed[min(keyIDBytes, len(sealed)):], placeOf("info", boundTo(path), 0))
	if err != nil {
		return "", fmt.Errorf("%w: the metadata of the upload %w", ErrDamaged, err)
	}
	return string(text), nil
}

// openUpload opens an unfinished upload for reading, under whichever key it is.
func (s *Store) openUpload(path string) (*partial, error) {
	// The first key twice: the upload may be brought under that key during the search.
	for _, id := range append(slices.Clone(s.keyIDs()), s.keyID()) {
		keys := s.Keys
		if id == "" {
			keys = nil
		}
		p, err := openPartial(withKey(path, id), os.O_RDONLY|syscall.O_NOFOLLOW, keys)
		if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ELOOP) {
			return p, err
		}
	}
	return nil, fs.ErrNotExist
}

func (s *Store) readInfo(path string) (size int64, metadata string, err error) {
	stored, err := os.ReadFile(path + infoSuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return -1, "", nil
	}
	if err != nil {
		return 0, "", err
	}
	text, err := s.openInfo(path, stored)
	if err != nil {
		return 0, "", err
	}
	length, metadata, _ := strings.Cut(text, "\n")
	size, err = strconv.ParseInt(length, 10, 64)
	return size, metadata, err
}

// lockUpload takes an upload for one request, which calls unlock with the path when it is done.
func (s *Store) lockUpload(space, session, upload string) (path string, err error) {
	if path, _, err = s.uploadAt(space, session, upload); err == nil && !s.lock(path) {
		err = fmt.Errorf("%w: another request has it", ErrOffset)
	}
	return path, err
}

// Describe stores the size of an upload unless that is negative, and its metadata unless that is
// empty. A size cannot change once it is known.
func (s *Store) Describe(space, session, upload string, size int64, metadata string) error {
	path, err := s.lockUpload(space, session, upload)
	if err != nil {
		return err
	}
	defer s.unlock(path)
	held, known, _, err := s.Uploaded(space, session, upload)
	switch {
	case err != nil:
		return err
	case size < 0:
		size = known
	case known >= 0 && size != known:
		return fmt.Errorf("%w: it has %d bytes", ErrSize, known)
	case size < held:
		return fmt.Errorf("%w: %d bytes are here", ErrSize, held)
	}
	if metadata == "" {
		if _, metadata, err = s.readInfo(path); err != nil || size == known {
			return err
		}
	}
	if err := s.writeSynced(path+infoSuffix, s.sealInfo(path, strconv.FormatInt(size, 10)+"\n"+metadata)); err != nil {
		return err
	}
	return disk.SyncDir(filepath.Dir(path))
}

// Metadata returns the metadata of an upload, or "" if it has none.
func (s *Store) Metadata(space, session, upload string) (metadata string, err error) {
	path, _, err := s.uploadAt(space, session, upload)
	if err == nil {
		_, metadata, err = s.readInfo(path)
	}
	return metadata, err
}

// Uploaded says how much of an upload is here, and which file it became if that is all. The size is
// -1 until it is known.
func (s *Store) Uploaded(space, session, upload string) (held, size int64, f protocol.File, err error) {
	path, size, err := s.uploadAt(space, session, upload)
	if err != nil {
		return 0, 0, f, err
	}
	p, err := s.openUpload(path)
	if err == nil {
		held, err = p.held, p.file.Close()
	}
	if id, err := os.Readlink(path); err == nil {
		return size, size, protocol.File{Space: space, Session: session, ID: id}, nil
	}
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENAMETOOLONG) {
		return 0, 0, f, fmt.Errorf("upload %.80q: %w", upload, ErrUnknown)
	}
	if size >= 0 {
		held = min(held, size)
	}
	return held, size, f, err
}

// Upload goes on with an upload, and says how much is here then, and which file it became if that is
// all. What came before an error stays, unless from is a [Verifier]. A part that goes beyond the size
// is dropped, with [ErrSize].
func (s *Store) Upload(space, session, upload string, at int64, from io.Reader) (held int64, f protocol.File, err error) {
	path, err := s.lockUpload(space, session, upload)
	if err != nil {
		return 0, f, err
	}
	defer s.unlock(path)
	if err := s.rekeyUpload(path); err != nil {
		return 0, f, err
	}
	held, size, f, err := s.Uploaded(space, session, upload)
	switch {
	case err != nil || f.ID != "" && at == held:
		return held, f, err
	case held != at:
		return held, f, fmt.Errorf("%w: at %d", ErrOffset, held)
	}
	if part, ok := from.(Verifier); ok {
		verified, err := s.spool(filepath.Dir(path), part)
		if err != nil {
			return held, f, err
		}
		defer func() { _ = verified.file.Close() }() // it is only read, and has no name
		from = verified.content(verified.held)
	}
	p, err := openPartial(withKey(path, s.keyID()), os.O_RDWR, s.Keys)
	if err != nil {
		return held, f, err
	}
	if held, err = s.extend(p, held, size, from); err == nil && held == size {
		err = s.roomToName(size)
	}
	if err != nil || held != size {
		return held, f, errors.Join(err, p.file.Close())
	}
	f, err = s.name(p, size, protocol.File{Space: space, Session: session}, source{waits: true, client: true})
	if errors.Is(err, ErrDamaged) { // the client sends again what follows the damage
		var sound extent
		if sound, err = p.sound(); err == nil {
			held, err = sound.held, errors.Join(fmt.Errorf("%w: at %d", ErrOffset, sound.held), p.cut(sound))
		}
	}
	if err != nil {
		return held, f, errors.Join(err, p.file.Close())
	}
	if err := os.Symlink(f.ID, path); err != nil || p.keys == nil { // the client may ask again
		return held, f, err
	}
	return held, f, disk.RemoveIfThere(p.file.Name())
}

// spool copies a part into a temporary file and verifies it. So an upload never holds bytes that
// were not verified, not even after a crash.
func (s *Store) spool(dir string, part Verifier) (*partial, error) {
	file, err := s.createTemp(dir)
	if err != nil {
		return nil, err
	}
	p := &partial{file: file, keys: s.Keys, owner: boundTo(file.Name())}
	if err = os.Remove(file.Name()); err == nil {
		err = s.appendTo(p, part)
	}
	if err == nil {
		err = part.Verify()
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return p, nil
}

// extend appends a part to an upload that holds so many bytes, syncs the file, and returns how much it holds then.
func (s *Store) extend(p *partial, at, size int64, from io.Reader) (held int64, err error) {
	before := p.extent
	if size < 0 {
		err = s.appendTo(p, from)
		return p.held, errors.Join(err, p.file.Sync())
	}
	if err = s.appendTo(p, io.LimitReader(from, size-at)); err == nil {
		// The error of this read does not matter: the bytes that belong to the upload have come.
		if n, _ := io.ReadFull(from, make([]byte, 1)); n > 0 {
			err = errors.Join(fmt.Errorf("%w: the part goes beyond its %d bytes", ErrSize, size), p.cut(before))
		}
	}
	return min(p.held, size), errors.Join(err, p.file.Sync())
}

// Cancel drops an upload.
func (s *Store) Cancel(space, session, upload string) error {
	path, _, err := s.uploadAt(space, session, upload)
	if err != nil {
		return err
	}
	s.naming.Lock() // see [Store.rewrite]
	defer s.naming.Unlock()
	known := false
	for _, id := range s.keyIDs() {
		if disk.Exists(withKey(path, id)) {
			known, err = true, errors.Join(err, disk.RemoveIfThere(withKey(path, id)))
		}
	}
	if !known {
		return fmt.Errorf("upload %.80q: %w", upload, ErrUnknown)
	}
	return errors.Join(err, disk.RemoveIfThere(path+infoSuffix))
}

// describesUpload reports whether path is the metadata of an upload that is still there.
func (s *Store) describesUpload(path string) bool {
	upload, ok := strings.CutSuffix(path, infoSuffix)
	return ok && (slices.ContainsFunc(s.keyIDs(), func(id string) bool { return disk.Exists(withKey(upload, id)) }) ||
		disk.Exists(withKey(upload, s.keyID()))) // see [Store.openUpload]
}
