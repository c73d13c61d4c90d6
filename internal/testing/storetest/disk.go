package storetest

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"iter"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// ReadFiles returns what can be read in each file below a directory, by path: the file's bytes, followed by the plain form
// of its compressed values and search records. A search of the bytes alone would miss those. The store may be open.
func ReadFiles(t testing.TB, dir string) map[string][]byte {
	t.Helper()
	contents := map[string][]byte{}
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			contents[path], err = withoutZeros(path)
			for _, value := range compressedValues(contents[path]) {
				contents[path] = append(contents[path], value...)
			}
			contents[path] = append(contents[path], search.TextsIn(contents[path])...)
		}
		if errors.Is(err, fs.ErrNotExist) { // the store has just removed it
			return nil
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return contents
}

// Holding lists the files whose content, as [ReadFiles] returns it, has a text.
func Holding(contents map[string][]byte, text string) (paths []string) {
	for path, content := range contents {
		if bytes.Contains(content, []byte(text)) {
			paths = append(paths, path)
		}
	}
	slices.Sort(paths)
	return paths
}

// FilesWith lists the files below a directory in which a text can be read.
func FilesWith(t testing.TB, dir, text string) []string {
	t.Helper()
	return Holding(ReadFiles(t, dir), text)
}

// Places returns rising offsets in a file of the value log, at which a change damages a value that has a text.
func Places(content []byte, text string) (places []int) {
	for at, value := range compressedValues(content) {
		if bytes.Contains(value, []byte(text)) {
			places = append(places, at)
		}
	}
	for at := range occurrences(content, []byte(text)) {
		places = append(places, at)
	}
	slices.Sort(places)
	return places
}

// compressedValues yields whatever looks like a compressed value that is not encrypted, with the offset of its checksum.
// It knows no file format and verifies nothing, so it also finds deleted values and the beginnings of torn ones.
func compressedValues(content []byte) iter.Seq2[int, []byte] {
	const mark, checksumBytes = "\x03\x01", 4
	return func(yield func(int, []byte) bool) {
		for at := range occurrences(content, []byte(mark)) {
			at += len(mark)
			if !yield(at, Decompress(content[min(at+checksumBytes, len(content)):])) {
				return
			}
		}
	}
}

func occurrences(content, part []byte) iter.Seq[int] {
	return func(yield func(int) bool) {
		for from := 0; ; {
			i := bytes.Index(content[from:], part)
			if i < 0 || !yield(from+i) {
				return
			}
			from += i + 1
		}
	}
}

// Decompress decodes the compressed value at the beginning of b, as far as that value is sound. Snappy's libraries cannot
// do that, because they need to know where the block ends, and return nothing of a torn one.
func Decompress(b []byte) (value []byte) {
	b = bytes.TrimLeft(b, "\x00")
	if len(b) > 3 && b[0] == 1 { // the block is in the Huffman code
		block := make([]byte, min(binary.LittleEndian.Uint16(b[1:]), 2<<10))
		b = block[:kv.ReadHuffman(block, b[3:])]
	}
	size, n := binary.Uvarint(b)
	if n <= 0 || size > 1<<20 {
		return nil
	}
	b = b[n:]
	take := func(count int) (number int) {
		var field [8]byte
		b = b[copy(field[:count], b):]
		return int(binary.LittleEndian.Uint64(field[:]) & (1<<30 - 1))
	}
	for len(b) > 0 && len(value) < int(size) {
		tag := take(1)
		length, offset := tag>>2+1, 0
		switch tag & 3 {
		case 0:
			if length > 60 {
				length = take(length-60) + 1
			}
			length = min(length, len(b), int(size)-len(value))
			value, b = append(value, b[:length]...), b[length:]
			continue
		case 1:
			length, offset = tag>>2&7+4, tag>>5<<8|take(1)
		case 2:
			offset = take(2)
		case 3:
			offset = take(4)
		}
		if offset == 0 || offset > len(value) {
			break
		}
		for range length {
			value = append(value, value[len(value)-offset])
		}
	}
	return value
}

// withoutZeros reads a file, and leaves out its holes and its pages of zeros.
func withoutZeros(path string) (content []byte, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	page, zeros := make([]byte, 64<<10), make([]byte, 64<<10)
	for at := int64(0); ; at += int64(len(page)) {
		n := 0
		if at, err = file.Seek(at, unix.SEEK_DATA); err == nil {
			n, err = file.ReadAt(page, at)
		}
		if !bytes.Equal(page[:n], zeros[:n]) {
			content = append(content, page[:n]...)
		}
		if err == io.EOF || errors.Is(err, unix.ENXIO) {
			return content, nil
		} else if err != nil {
			return nil, err
		}
	}
}

// Noise returns so many letters, which do not compress, because most are rare in English. A test needs those if a value must take its length on the disk.
func Noise(length int) string {
	const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZjkqxz"
	text := make([]byte, length)
	_, _ = rand.NewChaCha8([32]byte{}).Read(text) // it cannot fail
	for i, b := range text {
		text[i] = letters[int(b)%len(letters)]
	}
	return string(text)
}
