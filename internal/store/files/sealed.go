package files

import (
	"bufio"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/causeway-sync/causeway/internal/store/keyring"
)

// An encrypted whole file is its sealed blocks, and a footer: a sealed serial, the id of the key, the CRC-32C of both,
// and sealedMark.
//
// The name of a file is not known before its last block is written. So each block is bound to its offset and to the
// random serial, and the serial is bound to the file's session, name and size.
const (
	serialBytes       = 16
	keyIDBytes        = 12
	sealedBlockBytes  = blockBytes + keyring.Overhead
	sealedSerialBytes = serialBytes + keyring.Overhead
	sealedFooterBytes = sealedSerialBytes + keyIDBytes + 4 + markBytes

	// sealedMark stands where a plain file has its size, and would be a negative size. No content can imitate it.
	sealedMark = "sealed1\xff"
	markBytes  = 8
)

// ErrKey says that a file is encrypted with a key that the store does not have. Such a file does not count as damaged.
var ErrKey = errors.New("files: store_key lacks the key of the file")

// boundTo names a file for the encryption, wherever the data directory lies.
func boundTo(path string) string {
	return filepath.Base(filepath.Dir(path)) + "/" + filepath.Base(path)
}

// placeOf says where a sealed value belongs; see [keyring.Ring.Seal].
func placeOf(kind, owner string, number int64) []byte {
	return binary.BigEndian.AppendUint64([]byte("file "+kind+"\x00"+owner), uint64(number))
}

// sealer writes an encrypted whole file.
type sealer struct {
	store  *Store
	to     *bufio.Writer
	serial [serialBytes]byte
	at     int64  // where block begins
	block  []byte // not sealed yet
}

func (s *Store) newSealer(to io.Writer) *sealer {
	w := &sealer{store: s, to: bufio.NewWriterSize(to, sealedBlockBytes)}
	rand.Read(w.serial[:])
	return w
}

func (w *sealer) Write(b []byte) (n int, err error) {
	for n < len(b) && err == nil {
		more := min(len(b)-n, blockBytes-len(w.block))
		w.block, n = append(w.block, b[n:n+more]...), n+more
		if len(w.block) == blockBytes {
			err = errors.Join(w.sealBlock(), w.to.Flush())
		}
	}
	return n, err
}

func (w *sealer) sealBlock() error {
	_, err := w.to.Write(w.store.Keys.Seal(w.to.AvailableBuffer(), w.block, placeOf("block", string(w.serial[:]), w.at)))
	w.at, w.block = w.at+int64(len(w.block)), w.block[:0]
	return err
}

// end writes the rest of a file that is going to lie at path.
func (w *sealer) end(path string) error {
	if len(w.block) > 0 {
		if err := w.sealBlock(); err != nil {
			return err
		}
	}
	footer := append(w.store.Keys.Seal(nil, w.serial[:], placeOf("serial", boundTo(path), w.at)), w.store.keyID()...)
	footer = binary.LittleEndian.AppendUint32(footer, crc32.Checksum(footer, castagnoli))
	if _, err := w.to.Write(append(footer, sealedMark...)); err != nil {
		return err
	}
	return w.to.Flush()
}

// isSealed reports whether a whole file of so many bytes is encrypted. A file whose end cannot be read counts as plain,
// and is found damaged as such.
func isSealed(file *os.File, stored int64) bool {
	var mark [markBytes]byte
	_, err := file.ReadAt(mark[:], stored-markBytes)
	return err == nil && string(mark[:]) == sealedMark
}

// sealedSizeOf gives the size of the content of an encrypted whole file.
func sealedSizeOf(stored int64) int64 {
	blocks := (stored - sealedFooterBytes + sealedBlockBytes - 1) / sealedBlockBytes
	return stored - sealedFooterBytes - blocks*keyring.Overhead
}

// openSealed checks the footer of an encrypted file that was written for path.
func (s *Store) openSealed(file *os.File, stored int64, path string) (*Content, error) {
	var footer [sealedFooterBytes]byte
	if _, err := file.ReadAt(footer[:], stored-sealedFooterBytes); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	const summed = sealedSerialBytes + keyIDBytes
	if crc32.Checksum(footer[:summed], castagnoli) != binary.LittleEndian.Uint32(footer[summed:]) {
		return nil, fmt.Errorf("%w: the checksum of its footer does not match", ErrDamaged)
	}
	c := &Content{file: file, size: sealedSizeOf(stored), first: -1, keyID: string(footer[sealedSerialBytes:summed])}
	if !slices.Contains(s.keyIDs(), c.keyID) {
		return nil, fmt.Errorf("%w: %q", ErrKey, c.keyID)
	}
	serial, err := s.Keys.Open(nil, footer[:sealedSerialBytes], placeOf("serial", boundTo(path), c.size))
	if err != nil {
		return nil, fmt.Errorf("%w: it was written under another name, or with another size", ErrDamaged)
	}
	var sealed []byte
	c.fill = func(block []byte, first int64) error {
		sealed = slices.Grow(sealed[:0], len(block)+keyring.Overhead)[:len(block)+keyring.Overhead]
		if err := readAt(file, sealed, first/blockBytes*sealedBlockBytes); err != nil {
			return err
		}
		if _, err := s.Keys.Open(block[:0], sealed, placeOf("block", string(serial), first)); err != nil {
			return fmt.Errorf("%w at byte %d", ErrDamaged, first)
		}
		return nil
	}
	return c, nil
}
