package session

import (
	"encoding/binary"
	"errors"
	"math"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// Stored records are packed: unsigned varints, strings behind their length.
// The store adds a checksum; what is left to notice here are bugs and damage
// that the checksum let through, so decoders are strict and never panic.

var ErrPacked = errors.New("record does not decode")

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

// Unpacker reads a record from its front. After the first error everything is
// zero and err is set.
type Unpacker struct {
	Rest []byte
	Err  error
}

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

func (p *Unpacker) Take(n uint64) []byte {
	if n > uint64(len(p.Rest)) {
		p.Fail()
		return nil
	}
	s := p.Rest[:n:n]
	p.Rest = p.Rest[n:]
	return s
}

func (p *Unpacker) Bytes() []byte { return p.Take(p.Uint()) }

func (p *Unpacker) Text() string { return string(p.Bytes()) }

// Count reads a number of things of which each takes at least one byte.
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

// End returns the error of the whole reading. Bytes that are left over are an error too.
func (p *Unpacker) End(key []byte) error {
	if p.Err == nil && len(p.Rest) > 0 {
		p.Fail()
	}
	if p.Err == nil {
		return nil
	}
	return &CorruptError{Key: key, Err: p.Err, Hint: RepairHint}
}

const RepairHint = "the session's derived records can be rebuilt from its ops"

// MissingError is the error for a record that must exist.
func MissingError(key []byte) error {
	return &CorruptError{Key: key, Err: errors.New("record is missing"), Hint: RepairHint}
}
