package store

import (
	"bytes"
	"errors"
	"io"
	"os"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// journalFile is a [journal.File]. It has its size and its blocks before it is written to, so that
// a sync need not change the file's metadata.
type journalFile struct {
	file *os.File
	size int64
	// stale has the file overwritten after its next turn, as soon as Badger has its commits.
	stale atomic.Bool
}

// openJournalFile opens or makes a file of at least so many bytes, and reads it if that is wanted.
func openJournalFile(path string, size int64, read bool) (f *journalFile, content []byte, err error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, nil, err
	}
	f = &journalFile{file: file}
	cacheByPage(file)
	f.size, err = file.Seek(0, io.SeekEnd)
	if err == nil && read {
		content = make([]byte, f.size) // at once: after a large commit, a buffer that grows would take twice the memory
		_, err = file.ReadAt(content, 0)
	}
	if err == nil {
		err = f.fill(size)
	}
	if err != nil {
		return nil, nil, errors.Join(err, file.Close())
	}
	return f, content, nil
}

// fill extends the file with zeros.
func (f *journalFile) fill(size int64) error {
	if f.size >= size {
		return nil
	}
	if err := disk.Allocate(int(f.file.Fd()), size); err != nil {
		return err
	}
	return f.zero(f.size, size)
}

// wipe overwrites all that the file holds. The end of the file is often still empty from the last time.
func (f *journalFile) wipe() error {
	used, err := f.used()
	if err == nil {
		err = f.zero(0, used)
	}
	f.stale.Store(err != nil)
	return err
}

// used returns an offset from which the file has only zeros.
func (f *journalFile) used() (int64, error) {
	buffer := make([]byte, 64<<10)
	for end := f.size; end > 0; end -= int64(len(buffer)) {
		n, err := f.file.ReadAt(buffer, max(end-int64(len(buffer)), 0))
		if err != nil && !errors.Is(err, io.EOF) { // reserved room lies behind the end
			return 0, err
		}
		if bytes.Count(buffer[:n], []byte{0}) < n {
			return end, nil
		}
	}
	return 0, nil
}

// zero writes zeros between two offsets, a page at a time: see cacheByPage.
func (f *journalFile) zero(from, size int64) error {
	page := make([]byte, os.Getpagesize())
	for at := from; at < size; at += int64(len(page)) {
		if _, err := f.file.WriteAt(page[:min(int64(len(page)), size-at)], at); err != nil {
			return err
		}
	}
	f.size = max(f.size, size)
	return f.file.Sync()
}

// Write is described at [journal.File].
func (f *journalFile) Write(p []byte, at int64) error {
	if err := f.writeByPage(p, at); err != nil {
		return err
	}
	return syncData(f.file)
}

// writeByPage writes a page at a time. Where the file is not cached, as after a start, one large write would make a large
// folio, and each later small commit would dirty all of it. See cacheByPage.
func (f *journalFile) writeByPage(p []byte, at int64) error {
	page := int64(os.Getpagesize())
	for len(p) > 0 {
		piece := min(int64(len(p)), page-at%page) // the kernel would first read a page that is written in two parts
		if _, err := f.file.WriteAt(p[:piece], at); err != nil {
			return err
		}
		p, at = p[piece:], at+piece
	}
	return nil
}

// Reserve is described at [journal.File].
func (f *journalFile) Reserve(size int64) error {
	if size <= f.size {
		return nil
	}
	if err := disk.Allocate(int(f.file.Fd()), size); err != nil {
		return err
	}
	f.size = size
	return nil
}

// shrink gives back what a big commit took.
func (f *journalFile) shrink(size int64) error {
	if f.size <= size {
		return nil
	}
	f.size = size
	return f.file.Truncate(size)
}

func (f *journalFile) close() error { return f.file.Close() }
