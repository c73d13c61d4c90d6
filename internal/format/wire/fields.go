package wire

import (
	"math"
	"slices"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/causeway-sync/causeway/vclock"
)

func (c *Codec) putNumber(num protowire.Number, n uint64) {
	if n != 0 {
		c.b = protowire.AppendVarint(protowire.AppendTag(c.b, num, protowire.VarintType), n)
	}
}

// Uint is a number from zero to most.
func Uint[T ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~int | ~int64](c *Codec, num protowire.Number, n *T, most T) {
	if c.writing {
		c.putNumber(num, uint64(*n))
	} else if c.num == num {
		*n = T(c.number(uint64(most)))
	}
}

// Int is a number of either sign.
func Int[T ~int64](c *Codec, num protowire.Number, n *T) {
	if c.writing {
		c.putNumber(num, protowire.EncodeZigZag(int64(*n)))
	} else if c.num == num {
		*n = T(protowire.DecodeZigZag(c.number(math.MaxUint64)))
	}
}

// Bool is true for every number but zero.
func (c *Codec) Bool(num protowire.Number, v *bool) { c.truth(num, v, math.MaxUint64) }

// Bit is a Bool for which nothing but 0 and 1 is read.
func (c *Codec) Bit(num protowire.Number, v *bool) { c.truth(num, v, 1) }

func (c *Codec) truth(num protowire.Number, v *bool, most uint64) {
	if c.writing && *v {
		c.putNumber(num, 1)
	} else if !c.writing && c.num == num {
		*v = c.number(most) != 0
	}
}

// Millis is a time of whole milliseconds.
func (c *Codec) Millis(num protowire.Number, d *time.Duration, most time.Duration) {
	n := *d / time.Millisecond
	if Uint(c, num, &n, most/time.Millisecond); !c.writing {
		*d = n * time.Millisecond
	}
}

// Fixed64 is a number that takes eight bytes whatever it is.
func (c *Codec) Fixed64(num protowire.Number, n *uint64) {
	switch {
	case c.writing && *n != 0:
		c.b = protowire.AppendFixed64(protowire.AppendTag(c.b, num, protowire.Fixed64Type), *n)
	case c.writing || c.num != num:
	case c.typ != protowire.Fixed64Type:
		c.fail(num, ErrMalformed, "want eight bytes")
	default:
		v, n64 := protowire.ConsumeFixed64(c.b)
		*n = v
		c.took(n64)
	}
}

// Text is UTF-8 text of at most so many bytes. It reports whether it has read it.
func Text[T ~string](c *Codec, num protowire.Number, s *T, most int) (read bool) {
	if c.writing {
		if *s != "" {
			c.b = protowire.AppendString(protowire.AppendTag(c.b, num, protowire.BytesType), string(*s))
		}
		return false
	}
	if c.num != num {
		return false
	}
	v := c.bytes(most)
	if !utf8.Valid(v) {
		c.fail(num, ErrMalformed, "not UTF-8")
	}
	*s = T(v)
	return true
}

// Bytes is at most so many bytes; nil if there are none.
func (c *Codec) Bytes(num protowire.Number, v *[]byte, most int) {
	if c.writing {
		c.putBytes(num, *v)
	} else if c.num == num {
		*v = c.bytes(most)
	}
}

func (c *Codec) putBytes(num protowire.Number, v []byte) {
	if len(v) > 0 {
		c.b = protowire.AppendBytes(protowire.AppendTag(c.b, num, protowire.BytesType), v)
	}
}

// Hash fills all of h, or leaves it zero if there is none. It reports whether it has read it.
func (c *Codec) Hash(num protowire.Number, h []byte) (read bool) {
	if c.writing {
		for _, b := range h {
			if b != 0 {
				c.putBytes(num, h)
				break
			}
		}
		return false
	}
	if c.num != num {
		return false
	}
	v := c.bytes(math.MaxInt)
	if len(v) != len(h) {
		c.fail(num, ErrMalformed, "hash of %d bytes", len(v))
	}
	copy(h, v)
	return true
}

// Hashes is a list of at most so many hashes, one behind the other in one field. bytesOf gives all bytes of one.
func Hashes[H any](c *Codec, num protowire.Number, list *[]H, most int, bytesOf func(*H) []byte) {
	size := len(bytesOf(new(H)))
	if c.writing {
		var raw []byte
		for i := range *list {
			raw = append(raw, bytesOf(&(*list)[i])...)
		}
		c.putBytes(num, raw)
		return
	}
	if c.num != num {
		return
	}
	raw := c.bytes(most * size)
	if len(raw)%size != 0 {
		c.fail(num, ErrMalformed, "hashes of %d bytes together", len(raw))
		return
	}
	*list = nil
	for h := range slices.Chunk(raw, size) {
		*list = append(*list, *new(H))
		copy(bytesOf(&(*list)[len(*list)-1]), h)
	}
}

// Vector is a version vector, which is written also if it is empty.
func (c *Codec) Vector(num protowire.Number, v *vclock.Vector) { c.vector(num, v, vclock.Decode) }

// WideVector is [Codec.Vector] for that of a space, which may have more than [vclock.MaxWidth] origins.
func (c *Codec) WideVector(num protowire.Number, v *vclock.Vector) {
	c.vector(num, v, vclock.DecodeRecord)
}

func (c *Codec) vector(num protowire.Number, v *vclock.Vector, decode func([]byte) (vclock.Vector, []byte, error)) {
	if c.writing {
		at := c.begin(num)
		c.b = v.AppendBinary(c.b)
		c.end(at)
		return
	}
	if c.num != num {
		return
	}
	raw := c.bytes(math.MaxInt)
	if len(raw) == 0 {
		return
	}
	read, rest, err := decode(raw)
	if err != nil || len(rest) > 0 {
		c.fail(num, ErrMalformed, "vector with %d bytes behind it: %v", len(rest), err)
	}
	*v = read
}
