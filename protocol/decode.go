package protocol

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/causeway-sync/causeway/internal/format/wire"
)

// DecodeMessage reads one envelope. It returns an error that wraps ErrChecksum
// for what was damaged on its way, ErrVersion or ErrUnknownMessage for what a
// later version wrote, ErrTooBig for what exceeds a bound, ErrMalformed, or a
// *FrameError. One flipped bit, wherever it is, gives ErrChecksum or ErrMalformed. The message may share
// memory with b. Memory is bounded by MaxMessageBytes times a small constant,
// and by MaxFrameRawBytes for each compressed frame.
func DecodeMessage(b []byte) (Message, error) {
	if len(b) > MaxMessageBytes {
		return nil, fmt.Errorf("message of %d bytes: %w", len(b), ErrTooBig)
	}
	b, err := unseal(b)
	if err != nil {
		return nil, fmt.Errorf("envelope: %w", err)
	}
	var version uint64
	var number protowire.Number
	var body []byte
	c := wire.Reader(b)
	for c.More() {
		if num, bytes := c.Field(); num != 1 && bytes {
			if number != 0 {
				return nil, fmt.Errorf("two messages in an envelope: %w", ErrMalformed)
			}
			number = num
			body, _ = c.Take(num)
		}
		wire.Uint(&c, 1, &version, math.MaxUint64)
	}
	switch codec, known := codecs[number]; {
	case c.Err() != nil:
		return nil, fmt.Errorf("envelope: %w", c.Err())
	case version == 0 || number == 0:
		return nil, fmt.Errorf("envelope is incomplete: %w", ErrMalformed)
	case version > Version:
		return nil, fmt.Errorf("message of version %d: %w", version, ErrVersion)
	case !known:
		return nil, fmt.Errorf("message %d: %w", number, ErrUnknownMessage)
	default:
		c = wire.Reader(body)
		m := codec.read(&c)
		if c.Fail(check(m)); c.Err() != nil {
			return nil, fmt.Errorf("message %d: %w", number, c.Err())
		}
		return m, nil
	}
}

// unseal verifies the checksum at the end of an envelope and gives what stands
// before it.
func unseal(b []byte) ([]byte, error) {
	end := len(b) - sumBytes
	if end < 0 || string(b[end:end+len(sumTag)]) != sumTag {
		return nil, fmt.Errorf("no checksum at the end: %w", ErrMalformed)
	}
	if crc32.Checksum(b[:end], castagnoli) != binary.LittleEndian.Uint32(b[end+len(sumTag):]) {
		return nil, ErrChecksum
	}
	return b[:end], nil
}
