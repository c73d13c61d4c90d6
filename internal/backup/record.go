package backup

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
)

// ErrDamaged says that a stream is not what was written.
var ErrDamaged = errors.New("backup is damaged")

// kind says what a record is.
type kind byte

const (
	aHead  kind = 'h' // key: magic; value: [Head] as JSON
	aSpace kind = 'v' // in a wide backup; key: name; parts follow, with the [Space] as JSON
	anItem kind = 's' // an entry of the store
	aFile  kind = 'f' // key: space, session and id, divided by zero bytes; parts follow
	aPart  kind = 'p' // bytes of the file or space; an empty one ends it
	anEnd  kind = 'e' // value: [Counts] as JSON
	anErr  kind = 'x' // value: why the rest is missing
	aPiece kind = 'c' // in an envelope: sealed bytes of the backup inside
)

const (
	magic = "causeway backup 1"
	// incrementMagic has earlier releases refuse an increment, which they would take for a whole store.
	incrementMagic = "causeway increment 1"
	// The magics of wide backups.
	wideMagic          = "causeway backup 2"
	wideIncrementMagic = "causeway increment 2"

	maxKey   = 64 << 10
	maxValue = 64 << 20
	partSize = 256 << 10
	headSize = 9 // kind and the lengths of key and value
)

var magics = []string{magic, incrementMagic, sealedMagic, wideMagic, wideIncrementMagic, wideSealedMagic}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// recorder writes records. Each checksum goes on from the one before, so that
// none can be taken out or moved.
type recorder struct {
	to  *bufio.Writer
	sum uint32
}

func (r *recorder) put(k kind, key, value []byte) error {
	head := binary.BigEndian.AppendUint32([]byte{byte(k)}, uint32(len(key)))
	head = binary.BigEndian.AppendUint32(head, uint32(len(value)))
	for _, part := range [][]byte{head, key, value} {
		r.sum = crc32.Update(r.sum, castagnoli, part)
		if _, err := r.to.Write(part); err != nil {
			return err
		}
	}
	_, err := r.to.Write(binary.BigEndian.AppendUint32(nil, r.sum))
	return err
}

// reader reads what a recorder wrote.
type reader struct {
	from io.Reader
	sum  uint32
}

func (r *reader) next() (k kind, key, value []byte, err error) {
	var head [headSize]byte
	if _, err := io.ReadFull(r.from, head[:]); err != nil {
		return 0, nil, nil, cut(err)
	}
	keys, values := binary.BigEndian.Uint32(head[1:]), binary.BigEndian.Uint32(head[5:])
	if keys > maxKey || values > maxValue {
		return 0, nil, nil, fmt.Errorf("%w: a record has a key of %d and a value of %d bytes", ErrDamaged, keys, values)
	}
	body := make([]byte, keys+values+4)
	if _, err := io.ReadFull(r.from, body); err != nil {
		return 0, nil, nil, cut(err)
	}
	body, sum := body[:keys+values], binary.BigEndian.Uint32(body[keys+values:])
	if r.sum = crc32.Update(crc32.Update(r.sum, castagnoli, head[:]), castagnoli, body); r.sum != sum {
		return 0, nil, nil, fmt.Errorf("%w: a checksum does not match", ErrDamaged)
	}
	return kind(head[0]), body[:keys:keys], body[keys:], nil
}

// unfinishedError is for a record of the kind anErr.
func unfinishedError(why []byte) error {
	return fmt.Errorf("the node could not finish the backup: %s", why)
}

// cut names a stream that ends too early.
func cut(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("%w: its end is missing", ErrDamaged)
	}
	return err
}
