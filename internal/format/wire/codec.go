package wire

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
)

// Errors about what was read.
var (
	// ErrMalformed is returned for bytes that no encoder of any version writes.
	ErrMalformed = errors.New("malformed message")
	// ErrTooBig is returned for what exceeds a bound.
	ErrTooBig = errors.New("too big")
)

// Codec is a message that is written, or read. After the first error it does nothing more.
type Codec struct {
	b       []byte // what was written, or what is still to be read
	writing bool
	err     error

	// When reading: the field whose value b begins with; 0: there is none.
	num  protowire.Number
	typ  protowire.Type
	left int // bytes of b when More said that there is a field; when writing: see Begin

	items int // of all lists that were read
}

// Writer appends a message to b.
func Writer(b []byte) Codec { return Codec{b: b, writing: true} }

// Written gives what Writer was given, with the message.
func (c *Codec) Written() ([]byte, error) { return c.b, c.err }

// Reader reads a message, all of b. The values that it gives may share memory with b.
func Reader(b []byte) Codec {
	c := Codec{b: b, left: -1}
	c.next()
	return c
}

// More reports whether there are fields to be read. A field that was not read since the last
// call is skipped.
func (c *Codec) More() bool {
	if c.num != 0 && c.left == len(c.b) {
		c.took(protowire.ConsumeFieldValue(c.num, c.typ, c.b))
	}
	c.left = len(c.b)
	return c.num != 0
}

// Err is the first error.
func (c *Codec) Err() error { return c.err }

// Fail ends the work with an error, unless that is nil.
func (c *Codec) Fail(err error) {
	if err == nil {
		return
	}
	if c.err == nil {
		c.err = err
	}
	c.num = 0
}

// Writing reports whether the message is written.
func (c *Codec) Writing() bool { return c.writing }

// Field gives the number of the field that is read next, and whether that holds bytes; zero if
// there is none.
func (c *Codec) Field() (num protowire.Number, bytes bool) {
	return c.num, c.typ == protowire.BytesType
}

// fail is Fail for a field that is read.
func (c *Codec) fail(num protowire.Number, err error, why string, args ...any) {
	c.Fail(fmt.Errorf("field %d, %s: %w", num, fmt.Sprintf(why, args...), err))
}

// next reads the tag of the next field.
func (c *Codec) next() {
	c.num = 0
	if len(c.b) == 0 {
		return
	}
	num, typ, n := protowire.ConsumeTag(c.b)
	if n < 0 {
		c.Fail(fmt.Errorf("tag: %w", ErrMalformed))
		return
	}
	c.b, c.num, c.typ = c.b[n:], num, typ
}

// took goes on behind a value of n bytes; a negative n is an error of protowire.
func (c *Codec) took(n int) {
	if n < 0 {
		c.fail(c.num, ErrMalformed, "%v", protowire.ParseError(n))
		return
	}
	c.b = c.b[n:]
	c.next()
}

// number reads the value at hand.
func (c *Codec) number(most uint64) uint64 {
	if c.typ != protowire.VarintType {
		c.fail(c.num, ErrMalformed, "want a number")
		return 0
	}
	v, n := protowire.ConsumeVarint(c.b)
	if n > 0 && v > most {
		c.fail(c.num, ErrTooBig, "%d, at most %d", v, most)
		return 0
	}
	c.took(n)
	return v
}

// bytes reads the value at hand; nil if it is empty.
func (c *Codec) bytes(most int) []byte {
	if c.typ != protowire.BytesType {
		c.fail(c.num, ErrMalformed, "want bytes")
		return nil
	}
	v, n := protowire.ConsumeBytes(c.b)
	if n > 0 && len(v) > most {
		c.fail(c.num, ErrTooBig, "%d bytes, at most %d", len(v), most)
		return nil
	}
	if c.took(n); len(v) == 0 {
		return nil
	}
	return v[:len(v):len(v)]
}
