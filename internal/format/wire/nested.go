package wire

import (
	"math"

	"google.golang.org/protobuf/encoding/protowire"
)

// maxItems bounds the elements of all lists in a message together, so that what is read takes
// no more than so many times the memory of one.
const maxItems = 16 << 10

// begin writes the tag of a field whose value is appended from at on, up to end.
func (c *Codec) begin(num protowire.Number) (at int) {
	c.b = append(protowire.AppendTag(c.b, num, protowire.BytesType), 0)
	return len(c.b)
}

// end writes the length before the bytes from at on. There is one byte for it: for a longer
// one they are moved.
func (c *Codec) end(at int) {
	n := len(c.b) - at
	if more := protowire.SizeVarint(uint64(n)) - 1; more > 0 {
		c.b = append(c.b, make([]byte, more)...)
		copy(c.b[at+more:], c.b[at:at+n])
	}
	protowire.AppendVarint(c.b[:at-1], uint64(n))
}

// Begin appends a field to b that is a message. Its fields are written next, then End is called.
func Begin(b []byte, num protowire.Number) Codec {
	c := Codec{b: b, writing: true}
	c.left = c.begin(num)
	return c
}

// End gives what Begin was given, with the field.
func (c *Codec) End() []byte {
	c.end(c.left)
	return c.b
}

// Message is a message within this one, which is written also if it is empty. It reports
// whether it has read it.
func Message[T any](c *Codec, num protowire.Number, m *T, fields func(*T, *Codec)) (read bool) {
	if c.writing {
		at := c.begin(num)
		fields(m, c)
		c.end(at)
		return false
	}
	if c.num != num {
		return false
	}
	var none T
	*m = none
	within(c, m, fields)
	return true
}

// Read reads a message by its fields. The outcome counts if c has no error then.
func Read[T any](c *Codec, fields func(*T, *Codec)) (m T) {
	for c.More() {
		fields(&m, c)
	}
	return m
}

// within reads the value at hand as a message into m, which is zero.
func within[T any](c *Codec, m *T, fields func(*T, *Codec)) {
	raw := c.bytes(math.MaxInt)
	if c.err != nil {
		return
	}
	outer := *c
	*c = Reader(raw)
	for c.items = outer.items; c.More(); {
		fields(m, c)
	}
	if c.err == nil {
		outer.items = c.items
		*c = outer
	}
}

// List is a list of at most so many messages, each of which has its fields.
func List[T any](c *Codec, num protowire.Number, list *[]T, most int, fields func(*T, *Codec)) {
	if c.writing {
		for i := range *list {
			Message(c, num, &(*list)[i], fields)
		}
		return
	}
	for c.num == num {
		if c.items++; len(*list) >= most || c.items > maxItems {
			c.fail(num, ErrTooBig, "more than %d of them", len(*list))
			return
		}
		var none T
		*list = append(*list, none)
		within(c, &(*list)[len(*list)-1], fields)
	}
}

// Numbers is a packed list of at most so many numbers, each from zero to highest. It is
// written also if it is empty, and read also if it is not packed.
func Numbers[T ~uint64](c *Codec, num protowire.Number, list *[]T, most int, highest T) {
	if c.writing {
		at := c.begin(num)
		for _, n := range *list {
			c.b = protowire.AppendVarint(c.b, uint64(n))
		}
		c.end(at)
		return
	}
	add := func(n uint64) {
		if len(*list) >= most || n > uint64(highest) {
			c.fail(num, ErrTooBig, "%d behind %d others", n, len(*list))
			return
		}
		*list = append(*list, T(n))
	}
	for c.num == num && c.typ == protowire.VarintType {
		add(c.number(math.MaxUint64))
	}
	if c.num != num {
		return
	}
	for raw := c.bytes(math.MaxInt); len(raw) > 0 && c.err == nil; {
		v, n := protowire.ConsumeVarint(raw)
		if n < 0 {
			c.fail(num, ErrMalformed, "packed numbers")
			return
		}
		raw = raw[n:]
		add(v)
	}
}

// Put writes a field whose value add appends.
func (c *Codec) Put(num protowire.Number, add func([]byte) ([]byte, error)) {
	if !c.writing {
		return
	}
	at := c.begin(num)
	b, err := add(c.b)
	if err != nil {
		c.Fail(err)
		return
	}
	c.b = b
	c.end(at)
}

// Take reads a field as it is; ok is false if it is not at hand.
func (c *Codec) Take(num protowire.Number) (value []byte, ok bool) {
	if c.writing || c.num != num {
		return nil, false
	}
	value = c.bytes(math.MaxInt)
	return value, c.err == nil
}
