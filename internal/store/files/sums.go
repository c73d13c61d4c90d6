package files

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"hash"
	"hash/crc32"
)

// A plain whole file is its content, then the CRC-32C of each block of it, then that of these checksums,
// and the size of the content: so each part can be checked when it is read.
const (
	blockBytes  = 64 << 10
	footerBytes = 4 + 8
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// tail is how many bytes stand behind a content of so many bytes.
func tail(size int64) int64 { return (size+blockBytes-1)/blockBytes*4 + footerBytes }

// sums makes the name and the checksums of a content that is written to it.
type sums struct {
	hash  hash.Hash
	size  int64
	table []byte // of whole blocks
	block uint32 // of the last one
}

func newSums() *sums { return &sums{hash: sha256.New()} }

// Write implements [io.Writer]; it never fails.
func (s *sums) Write(b []byte) (int, error) {
	n := len(b)
	s.hash.Write(b)
	for len(b) > 0 {
		part := b[:min(len(b), blockBytes-int(s.size%blockBytes))]
		s.block = crc32.Update(s.block, castagnoli, part)
		s.size += int64(len(part))
		if b = b[len(part):]; s.size%blockBytes == 0 {
			s.table = binary.LittleEndian.AppendUint32(s.table, s.block)
			s.block = 0
		}
	}
	return n, nil
}

func (s *sums) id() string { return "sha256-" + hex.EncodeToString(s.hash.Sum(nil)) }

// end is what stands behind the content.
func (s *sums) end() []byte {
	b := append([]byte(nil), s.table...)
	if s.size%blockBytes != 0 {
		b = binary.LittleEndian.AppendUint32(b, s.block)
	}
	b = binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
	return binary.LittleEndian.AppendUint64(b, uint64(s.size))
}
