package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/s2"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

const testThreshold = 256

// eachCodec runs a test without and with encryption.
func eachCodec(t *testing.T, test func(c *codec)) {
	t.Helper()
	ring, err := keyring.Parse([]byte(strings.Repeat("k", 32)))
	if err != nil {
		t.Fatal(err)
	}
	for _, keys := range []*keyring.Ring{nil, ring} {
		c := &codec{}
		c.use(keys, nil)
		c.floor = testThreshold - c.extra() - kv.Overhead - 1
		test(c)
	}
}

// A value never grows, and never moves from the value log into the tables.
func TestCompressedSizes(t *testing.T) {
	t.Parallel()
	key := []byte("key")
	eachCodec(t, func(c *codec) {
		lengths := []int{4000, 70_000, compressedMax, compressedMax + 1}
		for length := range 1100 {
			lengths = append(lengths, length)
		}
		for _, length := range lengths {
			plain := length + kv.Overhead + c.extra()
			shortest := min(plain, max(testThreshold, plain-length+length/shrinkMax+2))
			if length > compressedMax {
				shortest = plain
			}
			for value, want := range map[string]int{storetest.Noise(length): plain, string(make([]byte, length)): shortest} {
				raw := c.seal(nil, key, []byte(value))
				got, err := c.open(key, raw)
				if err != nil || string(got) != value || got == nil || len(raw) != want {
					t.Fatalf("%d bytes take %d, want %d; they are read as %d bytes, %v", length, len(raw), want, len(got), err)
				}
			}
		}
	})
}

const talk = `Good morning. I ordered a blue kettle last week, and the parcel has still not arrived at our house. Could you
find out where it is? If the driver comes while nobody is at home, please ask him to leave it with the neighbours across the
street. We are going on holiday on Thursday, so otherwise I would rather cancel the order and have the money returned.`

func TestShortTalkShrinksAndCanBeSearched(t *testing.T) {
	t.Parallel()
	block := compress(nil, []byte(talk), 0)
	if got, err := decompress(block); err != nil || string(got) != talk || len(block) > len(talk)*3/4 {
		t.Errorf("%d bytes take %d, and are read as %q, %v", len(talk), len(block), got, err)
	}
	if got := storetest.Decompress(block[:len(block)/2]); !bytes.Contains(got, []byte("a blue kettle")) {
		t.Errorf("a search of the torn value sees %q", got)
	}
	for cut := range block {
		if got, err := decompress(block[:cut]); err == nil {
			t.Errorf("%d of %d bytes are read as %q", cut, len(block), got)
		}
	}
}

// These bytes are a format on disk too, and must stay as they are.
func TestHuffmanFormat(t *testing.T) {
	t.Parallel()
	var all []byte
	for symbol := range 256 {
		all = append(all, byte(symbol))
	}
	if got := crc32.ChecksumIEEE(kv.AppendHuffman(nil, all)); got != 0x5bb41cde {
		t.Errorf("the code of all bytes has the checksum %#x", got)
	}
}

// The judge searches a node's files for erased text with a decoder of its own. If that fails, it finds nothing.
//
//test:system runs Python
func TestJudgeReadsCompressedValues(t *testing.T) {
	t.Parallel()
	root, python := need.Repository(t), need.Tool(t, "python3")
	if _, err := os.ReadFile(filepath.Join(root, "judge", "stored.py")); err != nil { // so that a change ends Go's cached result
		t.Fatal(err)
	}
	const program = "import sys, judge.stored; sys.stdout.buffer.write(judge.stored.readable(sys.stdin.buffer.read()))"
	c := &codec{}
	c.use(nil, nil)
	var values [][]byte
	var raw []byte
	for symbol := range 256 { // each byte follows its number, so that two swapped codes show
		value := append(fmt.Append([]byte(talk), symbol), byte(symbol))
		values = append(values, value)
		raw = append(raw, c.seal(nil, []byte("key"), value)...)
	}
	if bytes.Contains(raw, []byte("a blue kettle")) {
		t.Fatal("a value is not in the Huffman code")
	}
	cmd := exec.CommandContext(t.Context(), python, "-B", "-c", program)
	cmd.Dir, cmd.Stdin, cmd.Stderr = root, bytes.NewReader(raw), t.Output()
	readable, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	for _, value := range values {
		if !bytes.Contains(readable, value) {
			t.Fatalf("the judge does not find the value that ends with %q", value[len(talk):])
		}
	}
}

func TestDamageToACompressedValueNamesItsKey(t *testing.T) {
	t.Parallel()
	key := []byte("key")
	eachCodec(t, func(c *codec) {
		raw := c.seal(nil, key, bytes.Repeat([]byte("again and "), 60))
		damaged := [][]byte{raw[1:], append([]byte{compressedMark}, raw...), c.seal(nil, []byte("other"), make([]byte, 600))}
		for at := range raw {
			damaged = append(damaged, raw[:at])
			for bit := range 8 {
				flipped := bytes.Clone(raw)
				flipped[at] ^= 1 << bit
				damaged = append(damaged, flipped)
			}
		}
		for _, d := range damaged {
			_, err := c.open(key, d)
			if damage, is := errors.AsType[*session.CorruptError](err); !is || !bytes.Equal(damage.Key, key) {
				t.Fatalf("%x is read with %v", d, err)
			}
		}
	})
}

func TestDecompressionIsBounded(t *testing.T) {
	t.Parallel()
	if _, err := decompress(binary.AppendUvarint(nil, 1<<30)); !errors.Is(err, s2.ErrTooLarge) {
		t.Errorf("five bytes that claim a gigabyte are read with %v", err)
	}
}

// These bytes are a format on disk, and must stay readable.
func TestCompressedFormat(t *testing.T) {
	t.Parallel()
	c := &codec{}
	c.use(nil, nil)
	raw := kv.AppendSealed([]byte{3}, []byte("key\x03"), []byte("\x00\x00\x0a\x04ab\x11\x02"))
	if got, err := c.open([]byte("key"), raw); string(got) != "ababababab" || err != nil {
		t.Errorf("read %q, %v", got, err)
	}
}
