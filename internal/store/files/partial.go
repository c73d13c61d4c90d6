package files

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/causeway-sync/causeway/internal/store/keyring"
)

// partial is a file that is not whole yet: an upload, or what has come of another node's file.
//
// A plain one has only its content. So the name tells an encrypted one: the name has the id of the key. An encrypted one
// is a row of records. Each record is a frame, a sealed piece of the content, and the frame again; a frame has the offset
// and the length of the piece. Records are only appended, so a crash cannot tear a record that was synced.
type partial struct {
	file  *os.File
	keys  *keyring.Ring // nil: the file is plain
	owner string        // what the records are bound to
	extent
}

// extent is a length of a [partial].
type extent struct {
	held   int64 // bytes of the content
	stored int64 // bytes of the file
}

const (
	frameBytes     = 8 + 4
	recordOverhead = 2*frameBytes + keyring.Overhead
)

// withKey gives the name of a [partial] that is encrypted with a key. The empty id stands for a plain one.
func withKey(path, keyID string) string {
	if keyID == "" {
		return path
	}
	return path + "." + keyID
}

// openPartial opens a file with the flags of [os.OpenFile]. For a writer it cuts off a torn record at the end.
func openPartial(path string, flags int, keys *keyring.Ring) (*partial, error) {
	file, err := os.OpenFile(path, flags, 0o600)
	if err != nil {
		return nil, err
	}
	p := &partial{file: file, keys: keys, owner: boundTo(path)}
	info, err := file.Stat()
	if err == nil {
		p.extent, err = p.measure(info.Size())
	}
	if err == nil && flags&os.O_RDWR != 0 && p.stored < info.Size() {
		err = p.cut(p.extent)
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return p, nil
}

// measure finds the end of the content in a file of so many bytes. Usually the last record tells.
func (p *partial) measure(stored int64) (extent, error) {
	if p.keys == nil || stored == 0 {
		return extent{stored, stored}, nil
	}
	if at, length, err := p.frame(stored - frameBytes); err == nil {
		last := records{p: p, extent: extent{at, stored - length - recordOverhead}}
		if last.next() == nil && last.stored == stored {
			return last.extent, nil
		}
	}
	return p.sound()
}

// sound returns how far the records can be read from the beginning.
func (p *partial) sound() (extent, error) {
	r := records{p: p}
	for {
		if err := r.next(); errors.Is(err, ErrDamaged) {
			return r.extent, nil
		} else if err != nil {
			return extent{}, err
		}
	}
}

func (p *partial) frame(stored int64) (at, length int64, err error) {
	var frame [frameBytes]byte
	err = readAt(p.file, frame[:], stored)
	return int64(binary.LittleEndian.Uint64(frame[:])), int64(binary.LittleEndian.Uint32(frame[8:])), err
}

// cut takes the file back to a length that it had.
func (p *partial) cut(to extent) error {
	p.extent = to
	return p.file.Truncate(to.stored)
}

// Write appends to the content.
func (p *partial) Write(b []byte) (n int, err error) {
	if p.keys == nil {
		n, err = p.file.WriteAt(b, p.held)
		p.extent = extent{p.held + int64(n), p.held + int64(n)}
		return n, err
	}
	record := make([]byte, 0, min(len(b), blockBytes)+recordOverhead)
	for piece := range slices.Chunk(b, blockBytes) {
		record = binary.LittleEndian.AppendUint64(record[:0], uint64(p.held))
		record = binary.LittleEndian.AppendUint32(record, uint32(len(piece)))
		record = p.keys.Seal(record, piece, placeOf("piece", p.owner, p.held))
		record = append(record, record[:frameBytes]...)
		if _, err := p.file.WriteAt(record, p.stored); err != nil {
			return n, err
		}
		p.extent, n = extent{p.held + int64(len(piece)), p.stored + int64(len(record))}, n+len(piece)
	}
	return n, nil
}

// appendTo appends what a client sends, as long as there is room. What came before an error is written too.
func (s *Store) appendTo(p *partial, from io.Reader) error {
	if p.keys == nil {
		return s.copy(p, from)
	}
	blocks := bufio.NewWriterSize(p, blockBytes) // or a client that sends single bytes would get a record for each
	return errors.Join(s.copy(blocks, from), blocks.Flush())
}

// content reads the first bytes of the content. Reads return [ErrDamaged].
func (p *partial) content(size int64) io.Reader {
	if p.keys == nil {
		return io.NewSectionReader(p.file, 0, size)
	}
	return io.LimitReader(&records{p: p}, size)
}

// records reads an encrypted [partial].
type records struct {
	p             *partial
	extent        // where the next record begins
	sealed, piece []byte
	left          []byte // of piece
}

func (r *records) Read(b []byte) (int, error) {
	if len(r.left) == 0 {
		if err := r.next(); err != nil {
			return 0, err
		}
	}
	n := copy(b, r.left)
	r.left = r.left[n:]
	return n, nil
}

// next reads a record. It returns [ErrDamaged], also at the end of the file.
func (r *records) next() error {
	_, length, err := r.p.frame(r.stored)
	if err != nil {
		return err
	}
	rest := int(min(length, blockBytes)) + keyring.Overhead + frameBytes
	r.sealed = slices.Grow(r.sealed[:0], rest)[:rest]
	if err := readAt(r.p.file, r.sealed, r.stored+frameBytes); err != nil {
		return err
	}
	if r.piece, err = r.p.keys.Open(r.piece[:0], r.sealed[:rest-frameBytes], placeOf("piece", r.p.owner, r.held)); err != nil {
		return fmt.Errorf("%w at byte %d", ErrDamaged, r.held)
	}
	r.left, r.extent = r.piece, extent{r.held + int64(len(r.piece)), r.stored + frameBytes + int64(rest)}
	return nil
}
