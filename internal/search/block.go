package search

import (
	"encoding/binary"
	"slices"

	"github.com/klauspost/compress/huff0"
)

// codedBytes is the size from which a block is worth the time that a search takes to read its Huffman table.
const codedBytes = 512

// appendBlock appends the length of some bytes, and then the bytes in a Huffman code. If that would gain nothing, it appends
// a zero and the bytes themselves.
func appendBlock(b, plain []byte) []byte {
	if len(plain) >= codedBytes {
		// Each error says that these bytes have no shorter code: they are too many, too even, or all the same.
		if coded, _, err := huff0.Compress4X(plain, nil); err == nil {
			return append(binary.AppendUvarint(b, uint64(len(plain))), coded...)
		}
	}
	return append(append(b, 0), plain...)
}

// blockReader keeps the memory for a Huffman table.
type blockReader struct{ table huff0.Scratch }

// read returns the bytes of a block, in the memory of buffer if that is large enough.
func (r *blockReader) read(buffer, block []byte) ([]byte, error) {
	d := decoder{rest: block}
	size := d.number()
	if d.failed || size > huff0.BlockSizeMax {
		return nil, errStaleRecords
	}
	if size == 0 {
		return append(buffer[:0], d.rest...), nil
	}
	table, coded, err := huff0.ReadTable(d.rest, &r.table)
	if err != nil {
		return nil, errStaleRecords
	}
	buffer = slices.Grow(buffer[:0], int(size))
	if _, err := table.Decoder().Decompress4X(buffer[:0:size], coded); err != nil {
		return nil, errStaleRecords
	}
	return buffer[:size], nil
}
