package protocol

import (
	"fmt"
	"hash/crc32"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/causeway-sync/causeway/internal/format/wire"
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
	return appendEnvelope(b, m, codecs[m.number()].write)
}

func appendEnvelope(b []byte, m Message, write func(*wire.Codec, Message)) ([]byte, error) {
	if err := check(m); err != nil {
		return b, fmt.Errorf("encode %T: %w", m, err)
	}
	start, version := len(b), versionOf(m)
	c := wire.Writer(slices.Grow(b, usualBytes))
	wire.Uint(&c, 1, &version, Version)
	write(&c, m)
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

// Encoder encodes the messages of a core node. Where one delivery after the other has the same frames, as when many
// edges share a space, it verifies and compresses them once. The zero value is ready.
//
// HAZARD: it knows entries by their address. They must not change once they were encoded.
type Encoder struct {
	last    Deliver
	encoded [][]byte // its frames
}

// Append is [AppendMessage].
func (e *Encoder) Append(b []byte, m Message) ([]byte, error) {
	d, ok := m.(Deliver)
	if !ok {
		return AppendMessage(b, m)
	}
	if d.Compression != e.last.Compression || !slices.EqualFunc(d.Frames, e.last.Frames, sameFrame) {
		encoded := make([][]byte, len(d.Frames))
		for i := range d.Frames {
			var err error
			if encoded[i], err = AppendFrame(nil, &d.Frames[i], d.Compression); err != nil {
				return b, fmt.Errorf("encode %T: %w", m, err)
			}
		}
		e.last, e.encoded = d, encoded
	}
	return appendEnvelope(b, m, func(c *wire.Codec, _ Message) {
		wire.Message(c, m.number(), &Deliver{Attachment: d.Attachment, N: d.N}, func(head *Deliver, c *wire.Codec) {
			head.fields(c)
			for _, frame := range e.encoded {
				c.Put(deliverFrames, func(b []byte) ([]byte, error) { return append(b, frame...), nil })
			}
		})
	})
}

func sameFrame(f, g Frame) bool {
	return f.Feed == g.Feed && f.From == g.From && f.Prev == g.Prev && f.Last == g.Last && f.Folded == g.Folded &&
		f.Voucher == g.Voucher && !f.Sparse() && !g.Sparse() &&
		len(f.Entries) == len(g.Entries) && (len(f.Entries) == 0 || &f.Entries[0] == &g.Entries[0])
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
