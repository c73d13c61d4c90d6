package store

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"

	"github.com/klauspost/compress/s2"

	"github.com/causeway-sync/causeway/internal/store/kv"
)

// A compressed record is compressedMark and an envelope, whose content is any number of zeros and a block in Snappy's
// format. Snappy saves little of a short message, so a short block may instead be huffmanMark, the block's length in two
// bytes, and the block in the code of [kv.AppendHuffman]. zstd saves less of such a message, and is several times slower.
const (
	compressedMark = 3       // in the place of the envelope's version
	compressedMax  = 1 << 20 // longer values stay as they are, which bounds the memory for compressing
	// shrinkMax is by what factor a value may shrink. Compactions choose by stored sizes how much they read into memory.
	shrinkMax = 4

	huffmanMark = 1       // no block begins with it, because a value of one byte is not compressed
	huffmanHead = 3       // the mark and the length
	huffmanMax  = 2 << 10 // longer blocks stay as they are, which bounds the time that the code adds to a read
)

var (
	compressRooms = sync.Pool{New: func() any { return new([]byte) }}
	huffmanRooms  = sync.Pool{New: func() any { return new([huffmanMax]byte) }}
)

// markKey returns the key for which a compressed record's envelope is made, so that damage to the mark shows.
func markKey(key []byte) []byte { return append(slices.Clip(key), compressedMark) }

// compress returns the compressed form of a value of at least two bytes, in the memory of room if that suffices.
//
// The form has at least floor bytes, so that the value stays in the value log. There a damaged value is fetched again
// from other nodes, whereas a damaged table stops the node.
func compress(room, value []byte, floor int) []byte {
	block := s2.EncodeSnappy(room[:cap(room)], value)
	shortest := max(floor, len(value)/shrinkMax+1)
	if len(block) > shortest && len(block) <= huffmanMax {
		block = applyHuffman(block)
	}
	padding := shortest - len(block)
	if padding <= 0 {
		return block
	}
	padded := slices.Grow(block, padding)[:padding+len(block)]
	copy(padded[padding:], block)
	clear(padded[:padding])
	return padded
}

// applyHuffman overwrites a block with its Huffman form, if that saves an eighth.
func applyHuffman(block []byte) []byte {
	var room [huffmanHead + huffmanMax*3/2]byte
	coded := binary.LittleEndian.AppendUint16(append(room[:0], huffmanMark), uint16(len(block)))
	coded = kv.AppendHuffman(coded, block)
	if len(coded) > len(block)*7/8 {
		return block
	}
	return append(block[:0], coded...)
}

// decompress undoes compress. The value has at most shrinkMax times the length of the content.
func decompress(content []byte) ([]byte, error) {
	block := bytes.TrimLeft(content, "\x00") // a block begins with the length of its value, which is not 0
	if len(block) >= huffmanHead && block[0] == huffmanMark {
		room := huffmanRooms.Get().(*[huffmanMax]byte)
		defer huffmanRooms.Put(room)
		length := int(binary.LittleEndian.Uint16(block[1:]))
		if length > huffmanMax || kv.ReadHuffman(room[:length], block[huffmanHead:]) < length {
			return nil, fmt.Errorf("%w: %d bytes claim to hold a block of %d", s2.ErrCorrupt, len(block), length)
		}
		block = room[:length]
	}
	size, err := s2.DecodedLen(block)
	if err != nil {
		return nil, err
	}
	if size > shrinkMax*len(content) {
		return nil, fmt.Errorf("%w: %d bytes claim to hold %d", s2.ErrTooLarge, len(content), size)
	}
	return s2.Decode(nil, block)
}
