package files

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/protocol"
)

// An upload is a file named upload-TOKEN-SIZE, which becomes a link to the stored file when it is
// whole. Its metadata, and a size that was given later, are in a file beside it.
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
	if err := s.Room(max(size, 0)); err != nil {
		return "", err
	}
	dir, err := s.enter(space, session)
	if err == nil {
		err = takesMore(dir)
	}
	if err != nil {
		return "", err
	}
	upload = rand.Text() + "-" + sizeLater
	if size >= 0 {
		upload = rand.Text() + "-" + strconv.FormatInt(size, 10)
	}
	file, err := os.OpenFile(filepath.Join(dir, upPrefix+upload), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return "", err
	}
	return upload, errors.Join(file.Close(), syncDir(dir))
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
		size, _, err = readInfo(path)
	}
	return path, size, err
}

func readInfo(path string) (size int64, metadata string, err error) {
	text, err := os.ReadFile(path + infoSuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return -1, "", nil
	}
	if err != nil {
		return 0, "", err
	}
	length, metadata, _ := strings.Cut(string(text), "\n")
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
		if _, metadata, err = readInfo(path); err != nil || size == known {
			return err
		}
	}
	if err := writeSynced(path+infoSuffix, strconv.FormatInt(size, 10)+"\n"+metadata); err != nil {
		return err
	}
	return syncDir(filepath.Dir(path))
}

// Metadata returns the metadata of an upload, or "" if it has none.
func (s *Store) Metadata(space, session, upload string) (metadata string, err error) {
	path, _, err := s.uploadAt(space, session, upload)
	if err == nil {
		_, metadata, err = readInfo(path)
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
	if id, err := os.Readlink(path); err == nil {
		return size, size, protocol.File{Space: space, Session: session, ID: id}, nil
	}
	info, err := os.Lstat(path)
	if err != nil {
		return 0, 0, f, fmt.Errorf("upload %.80q: %w: %w", upload, ErrUnknown, err)
	}
	if size < 0 {
		return info.Size(), size, f, nil
	}
	return min(info.Size(), size), size, f, nil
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
		defer func() { _ = verified.Close() }() // it is only read, and has no name
		from = verified
	}
	file, err := os.OpenFile(path, os.O_RDWR, 0o600)
	if err != nil {
		return held, f, err
	}
	if held, err = s.extend(file, held, size, from); err != nil || held != size {
		return held, f, errors.Join(err, file.Close())
	}
	if f, err = s.name(file, size, protocol.File{Space: space, Session: session}, true); err != nil {
		return held, f, errors.Join(err, file.Close())
	}
	return held, f, os.Symlink(f.ID, path) // the client may ask again
}

// spool copies a part into a temporary file and verifies it. So an upload never holds bytes that
// were not verified, not even after a crash.
func (s *Store) spool(dir string, part Verifier) (*os.File, error) {
	file, err := os.CreateTemp(dir, newPrefix)
	if err != nil {
		return nil, err
	}
	if err = os.Remove(file.Name()); err == nil {
		err = s.copy(file, part)
	}
	if err == nil {
		err = part.Verify()
	}
	if err == nil {
		_, err = file.Seek(0, io.SeekStart)
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// extend writes a part at an offset, syncs the file, and returns how much the file holds then.
func (s *Store) extend(file *os.File, at, size int64, from io.Reader) (held int64, err error) {
	if _, err := file.Seek(at, io.SeekStart); err != nil {
		return at, err
	}
	if size < 0 {
		err = s.copy(file, from)
	} else if err = s.copy(file, io.LimitReader(from, size-at)); err == nil {
		// The error of this read does not matter: the bytes that belong to the upload have come.
		if n, _ := io.ReadFull(from, make([]byte, 1)); n > 0 {
			return at, errors.Join(fmt.Errorf("%w: the part goes beyond its %d bytes", ErrSize, size), file.Truncate(at), file.Sync())
		}
	}
	info, statErr := file.Stat()
	if err = errors.Join(err, statErr, file.Sync()); statErr != nil {
		return at, err
	}
	if size < 0 {
		return info.Size(), err
	}
	return min(info.Size(), size), err
}

// Cancel drops an upload.
func (s *Store) Cancel(space, session, upload string) error {
	path, _, err := s.uploadAt(space, session, upload)
	if err != nil {
		return err
	}
	if err := os.Remove(path); err != nil {
		return fmt.Errorf("upload %.80q: %w: %w", upload, ErrUnknown, err)
	}
	if err := os.Remove(path + infoSuffix); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// describesUpload reports whether path is the metadata of an upload that is still there.
func describesUpload(path string) bool {
	upload, ok := strings.CutSuffix(path, infoSuffix)
	if !ok {
		return false
	}
	_, err := os.Lstat(upload)
	return err == nil
}
