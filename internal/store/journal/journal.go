package journal

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"iter"
	"math"

	"github.com/causeway-sync/causeway/internal/store/kv"
)

// File is one of the two files of a journal.
type File interface {
	// Write puts p at an offset, durably.
	Write(p []byte, at int64) error
	// Reserve gives the file blocks up to size. An error has changed nothing that was written.
	Reserve(size int64) error
}

const (
	headBytes = 20
	alignment = 8

	// A record with 4 GiB of writes or more has longLength in its head, and the real length in 8 more bytes.
	longLength    = math.MaxUint32
	longHeadBytes = headBytes + 8
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// PieceBytes is the default of [Journal.Piece]. A group of ordinary writes is smaller.
const PieceBytes = 8 << 20

// Journal writes the files. It may be used by one goroutine at a time.
type Journal struct {
	// Piece bounds the memory for a record. A longer record is written in pieces of about this size, and its head last.
	Piece int

	files [2]File
	salt  uint64
	long  int64 // the length of writes from which on a record has the long head; tests lower it
	now   int   // the file that is written
	end   int64 // of what is written to it

	next []byte             // the prepared record, or only its head
	rest iter.Seq[kv.Write] // its writes, if next is only the head
	size int64              // of the record in the file
}

// New returns a journal that begins with the first file.
func New(files [2]File, salt uint64) *Journal {
	return &Journal{Piece: PieceBytes, files: files, salt: salt, long: longLength}
}

// Prepare makes the record of a commit, and room for it. The writes must stay as they are until Write has returned.
// After an error nothing is written, and the journal can go on.
func (j *Journal) Prepare(number uint64, writes iter.Seq[kv.Write]) error {
	b := append(j.next[:0], make([]byte, headBytes)...)
	var sum uint32
	var passed int64 // bytes of writes that were summed, and are no longer in b
	for w := range writes {
		if len(b) > headBytes+j.Piece {
			sum, passed = crc32.Update(sum, castagnoli, b[headBytes:]), passed+int64(len(b)-headBytes)
			b = b[:headBytes]
		}
		b = appendWrite(b, w)
	}
	length := passed + int64(len(b)-headBytes)
	binary.LittleEndian.PutUint32(b[4:], crc32.Update(sum, castagnoli, b[headBytes:]))
	binary.LittleEndian.PutUint32(b[8:], uint32(length))
	binary.LittleEndian.PutUint64(b[12:], number)
	switch {
	case length >= j.long:
		binary.LittleEndian.PutUint32(b[8:], longLength)
		j.next, j.rest = binary.LittleEndian.AppendUint64(b[:headBytes], uint64(length)), writes
		j.size = aligned(longHeadBytes + length)
	case passed > 0:
		j.next, j.rest, j.size = b[:headBytes], writes, aligned(headBytes+length)
	default:
		j.size = aligned(headBytes + length)
		j.next, j.rest = append(b, make([]byte, int(j.size)-len(b))...), nil
	}
	binary.LittleEndian.PutUint32(j.next, sumHead(j.salt, j.next))
	if err := j.files[j.now].Reserve(j.end + j.size); err != nil {
		j.release()
		return fmt.Errorf("make room in the journal: %w", err)
	}
	return nil
}

// Write writes what Prepare made; nil means that it is durable. After an error it is not known
// whether it is, and nothing more may be written.
func (j *Journal) Write() error {
	defer j.release()
	var err error
	if j.rest != nil {
		err = j.writePieces()
	}
	if err == nil {
		err = j.files[j.now].Write(j.next, j.end)
	}
	if err != nil {
		return fmt.Errorf("write journal: %w", err)
	}
	j.end += j.size
	return nil
}

// writePieces writes all of the prepared record but its head.
func (j *Journal) writePieces() error {
	at := j.end + int64(len(j.next))
	var piece []byte
	for w := range j.rest {
		if len(piece) > j.Piece {
			if err := j.files[j.now].Write(piece, at); err != nil {
				return err
			}
			piece, at = piece[:0], at+int64(len(piece))
		}
		piece = appendWrite(piece, w)
	}
	padding := j.end + j.size - at - int64(len(piece))
	return j.files[j.now].Write(append(piece, make([]byte, padding)...), at)
}

// release lets go of the prepared record.
func (j *Journal) release() {
	if j.rest = nil; cap(j.next) > bufferMax {
		j.next = nil
	}
}

// bufferMax is the biggest buffer that is kept for the next record.
const bufferMax = 1 << 20

// Turn begins the other file. The database must have all that is in it. Turn returns the index of the file that was
// written until now.
func (j *Journal) Turn() (full int) {
	full, j.now, j.end = j.now, 1-j.now, 0
	return full
}

// aligned rounds the size of a record up to where the next one begins.
func aligned(size int64) int64 { return (size + alignment - 1) &^ (alignment - 1) }

func appendWrite(b []byte, w kv.Write) []byte {
	head := uint64(len(w.Key)) << 1
	if w.Deleted {
		return append(binary.AppendUvarint(b, head|1), w.Key...)
	}
	b = append(binary.AppendUvarint(b, head), w.Key...)
	return append(binary.AppendUvarint(b, uint64(len(w.Value))), w.Value...)
}

// sumHead gives the checksum with which a record of that salt begins.
func sumHead(salt uint64, record []byte) uint32 {
	seed := binary.LittleEndian.AppendUint64(make([]byte, 0, 8), salt)
	return crc32.Update(crc32.Checksum(seed, castagnoli), castagnoli, record[4:headBytes])
}
