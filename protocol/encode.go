package protocol

import (
	"fmt"
	"hash/crc32"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/causeway-sync/causeway/internal/wire"
)

// sumTag is the tag of Envelope.crc32c: field 2047, fixed32. The number leaves
// room for the messages to come, so that the checksum stays the last field.
const sumTag = "\xfd\x7f"

// sumBytes is the size of the checksum with its tag.
const sumBytes = len(sumTag) + 4

const usualBytes = 256 // most messages are shorter

// appendSum appends the checksum over b from start on.
func appendSum(b []byte, start int) []byte {
	sum := crc32.Checksum(b[start:], castagnoli)
	return protowire.AppendFixed32(append(b, sumTag...), sum)
}

// AppendMessage appends the envelope with m to b. It returns an error that
// wraps ErrMalformed, ErrTooBig or ErrChain, and b as it was, for a message
// that [DecodeMessage] would refuse. m must not be nil.
func AppendMessage(b []byte, m Message) ([]byte, error) {
	if err := check(m); err != nil {
		return b, fmt.Errorf("encode %T: %w", m, err)
	}
	start, version := len(b), versionOf(m)
	c := wire.Writer(slices.Grow(b, usualBytes))
	wire.Uint(&c, 1, &version, Version)
	codecs[m.number()].write(&c, m)
	b, err := c.Written()
	if err != nil {
		return b[:start], fmt.Errorf("encode %T: %w", m, err)
	}
	b = appendSum(b, start)
	if n := len(b) - start; n > MaxMessageBytes {
		return b[:start], fmt.Errorf("encode %T: %d bytes: %w", m, n, ErrTooBig)
	}
	return b, nil
}

// versionOf is the earliest version that understands m: the second one brought folds.
func versionOf(m Message) uint64 {
	folded := func(f Frame) bool { return f.Folded > 0 }
	switch m := m.(type) {
	case Upload:
		if folded(m.Frame) {
			return 2
		}
	case Deliver:
		if slices.ContainsFunc(m.Frames, folded) {
			return 2
		}
	case Pack:
		return 2
	}
	return 1
}
