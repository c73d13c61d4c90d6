package session

import (
	"encoding/binary"
	"errors"
	"math"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// Stored records consist of unsigned varints and length-prefixed strings. The store adds a checksum. Decoders are still strict and
// never panic, to catch bugs and damage that the checksum misses.

// ErrPacked is the cause in a [CorruptError] for a record that cannot be decoded.
var ErrPacked = errors.New("record does not decode")

// PackText appends s with its length.
func PackText[T ~string | ~[]byte](b []byte, s T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

func PackStamp(b []byte, s clocksync.Stamp) []byte {
	b = binary.AppendUvarint(b, s.Wall)
	return binary.AppendUvarint(b, uint64(s.Logical)<<2|uint64(s.Trust))
}

func PackDot(b []byte, d vclock.Dot) []byte {
	return binary.AppendUvarint(PackText(b, d.Origin), uint64(d.Seq))
}

// Unpacker decodes a record from front to back. After the first error Err is set, and all reads return zero.
type Unpacker struct {
	Rest []byte
	Err  error
}

// Fail marks the record as damaged.
func (p *Unpacker) Fail() { p.Rest, p.Err = nil, ErrPacked }

func (p *Unpacker) Uint() uint64 {
	v, n := binary.Uvarint(p.Rest)
	if n <= 0 {
		p.Fail()
		return 0
	}
	p.Rest = p.Rest[n:]
	return v
}

func (p *Unpacker) Byte() byte {
	if len(p.Rest) == 0 {
		p.Fail()
		return 0
	}
	c := p.Rest[0]
	p.Rest = p.Rest[1:]
	return c
}

// Take reads n bytes without copying them.
func (p *Unpacker) Take(n uint64) []byte {
	if n > uint64(len(p.Rest)) {
		p.Fail()
		return nil
	}
	s := p.Rest[:n:n]
	p.Rest = p.Rest[n:]
	return s
}

// Bytes reads what [PackText] wrote, without copying it.
func (p *Unpacker) Bytes() []byte { return p.Take(p.Uint()) }

func (p *Unpacker) Text() string { return string(p.Bytes()) }

// Count reads the length of a list whose elements take at least one byte each.
func (p *Unpacker) Count() int {
	n := p.Uint()
	if n > uint64(len(p.Rest)) {
		p.Fail()
		return 0
	}
	return int(n)
}

func (p *Unpacker) stamp() clocksync.Stamp {
	wall, low := p.Uint(), p.Uint()
	if wall > clocksync.MaxWall || low>>2 > math.MaxUint16 {
		p.Fail()
		return clocksync.Stamp{}
	}
	return clocksync.Stamp{Wall: wall, Logical: uint16(low >> 2), Trust: clocksync.Trust(low & 3)}
}

func (p *Unpacker) Dot() vclock.Dot {
	return vclock.Dot{Origin: vclock.Origin(p.Bytes()), Seq: vclock.Seq(p.Uint())}
}

func (p *Unpacker) Vector() vclock.Vector {
	if p.Err != nil {
		return vclock.Vector{}
	}
	return unpack(p, vclock.DecodeRecord)
}

// unpack reads one value of another package's encoding.
func unpack[T any](p *Unpacker, decode func([]byte) (T, []byte, error)) T {
	var zero T
	if p.Err != nil {
		return zero
	}
	v, rest, err := decode(p.Rest)
	if err != nil {
		p.Rest, p.Err = nil, err
		return zero
	}
	p.Rest = rest
	return v
}

// End returns a [CorruptError] if a read failed or bytes are left over.
func (p *Unpacker) End(key []byte) error {
	if p.Err == nil && len(p.Rest) > 0 {
		p.Fail()
	}
	if p.Err == nil {
		return nil
	}
	return &CorruptError{Key: key, Err: p.Err, Hint: RepairHint}
}

// RepairHint is the [CorruptError.Hint] for a record that is derived from ops.
const RepairHint = "the session's derived records can be rebuilt from its ops"

// MissingError is the error for a record that must exist.
func MissingError(key []byte) error {
	return &CorruptError{Key: key, Err: errors.New("record is missing"), Hint: RepairHint}
}

// BoolNumber returns 1 for true and 0 for false.
func BoolNumber(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}
