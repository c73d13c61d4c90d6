package files

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"syscall"
)

// ErrDamaged says that a file is not what was written.
var ErrDamaged = errors.New("files: file is damaged")

// Content reads a file, and checks each block before it gives anything of it.
type Content struct {
	file  *os.File
	size  int64
	keyID string // empty: the file is plain
	at    int64
	block []byte // that was read last
	first int64  // where it begins; -1: none was read

	fill    func(block []byte, first int64) error // reads and checks a block
	damaged func(why error) error                 // takes the file out of use
}

// open opens a file. Whenever damage is found, now or in a later read, the error goes through damaged.
func (s *Store) open(path string, damaged func(opened fs.FileInfo, why error) error) (c *Content, err error) {
	file, err := openQuietly(path)
	if err != nil {
		return nil, err
	}
	var info fs.FileInfo
	defer func() {
		if errors.Is(err, ErrDamaged) {
			err = damaged(info, err)
		}
		if err != nil {
			err = errors.Join(err, file.Close())
		}
	}()
	if info, err = file.Stat(); err != nil {
		return nil, err
	}
	if isSealed(file, info.Size()) {
		c, err = s.openSealed(file, info.Size(), path)
	} else {
		c, err = openPlain(file, info)
	}
	if err == nil {
		c.damaged = func(why error) error { return damaged(info, why) }
	}
	return c, err
}

// openPlain checks the footer of a file that is not encrypted.
func openPlain(file *os.File, info fs.FileInfo) (*Content, error) {
	var footer [footerBytes]byte
	if _, err := file.ReadAt(footer[:], info.Size()-footerBytes); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	size := int64(binary.LittleEndian.Uint64(footer[4:]))
	if size < 0 || size > info.Size() || size+tail(size) != info.Size() {
		return nil, fmt.Errorf("%w: it has %d bytes for %d", ErrDamaged, info.Size(), size)
	}
	table := make([]byte, tail(size)-footerBytes)
	if _, err := file.ReadAt(table, size); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if crc32.Checksum(table, castagnoli) != binary.LittleEndian.Uint32(footer[:]) {
		return nil, fmt.Errorf("%w: its checksums do not match", ErrDamaged)
	}
	return &Content{file: file, size: size, first: -1, fill: func(block []byte, first int64) error {
		err := readAt(file, block, first)
		if err == nil && crc32.Checksum(block, castagnoli) != binary.LittleEndian.Uint32(table[first/blockBytes*4:]) {
			err = fmt.Errorf("%w at byte %d", ErrDamaged, first)
		}
		return err
	}}, nil
}

// readAt fills b. A bad sector and a file that ends too early are [ErrDamaged].
func readAt(file *os.File, b []byte, at int64) error {
	if _, err := file.ReadAt(b, at); errors.Is(err, syscall.EIO) || errors.Is(err, io.EOF) {
		return fmt.Errorf("%w: %s", ErrDamaged, err.Error()) // not wrapped: no reader may take it for the end of the content
	} else if err != nil {
		return fmt.Errorf("read file: %w", err)
	}
	return nil
}

// Size is that of the content.
func (c *Content) Size() int64 { return c.size }

// Close implements [io.Closer].
func (c *Content) Close() error { return c.file.Close() }

// Seek implements [io.Seeker].
func (c *Content) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += c.at
	case io.SeekEnd:
		offset += c.size
	}
	if offset < 0 {
		return c.at, errors.New("files: seek before the beginning")
	}
	c.at = offset
	return offset, nil
}

// Read implements [io.Reader].
func (c *Content) Read(b []byte) (int, error) {
	if c.at >= c.size {
		return 0, io.EOF
	}
	if err := c.load(); err != nil {
		return 0, err
	}
	n := copy(b, c.block[c.at-c.first:])
	c.at += int64(n)
	return n, nil
}

// WriteTo implements [io.WriterTo].
func (c *Content) WriteTo(w io.Writer) (written int64, err error) {
	for c.at < c.size {
		if err := c.load(); err != nil {
			return written, err
		}
		n, err := w.Write(c.block[c.at-c.first:])
		c.at += int64(n)
		written += int64(n)
		if err != nil {
			return written, err
		}
	}
	return written, nil
}

// load reads the block in which the next byte is.
func (c *Content) load() error {
	first := c.at / blockBytes * blockBytes
	if first == c.first {
		return nil
	}
	c.first = -1
	if c.block == nil {
		c.block = make([]byte, blockBytes)
	}
	c.block = c.block[:min(blockBytes, c.size-first)]
	if err := c.fill(c.block, first); errors.Is(err, ErrDamaged) {
		return c.damaged(err)
	} else if err != nil {
		return err
	}
	c.first = first
	return nil
}
