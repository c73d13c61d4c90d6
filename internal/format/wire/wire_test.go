package wire_test

import (
	"bytes"
	"errors"
	"math"
	"reflect"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/causeway-sync/causeway/internal/format/wire"
	"github.com/causeway-sync/causeway/vclock"
)

type inner struct {
	Name  string
	Inner []inner
}

func (m *inner) fields(c *wire.Codec) {
	wire.Text(c, 1, &m.Name, 8)
	wire.List(c, 2, &m.Inner, 1<<20, (*inner).fields)
}

type outer struct {
	Small  uint8
	Signed int64
	Fixed  uint64
	True   bool
	TTL    time.Duration
	Raw    []byte
	Hash   [4]byte
	Vector vclock.Vector
	Seqs   []vclock.Seq
	One    inner
	Many   []inner
}

func (m *outer) fields(c *wire.Codec) {
	wire.Uint(c, 1, &m.Small, 200)
	wire.Int(c, 2, &m.Signed)
	c.Fixed64(3, &m.Fixed)
	c.Bit(4, &m.True)
	c.Millis(5, &m.TTL, time.Hour)
	c.Bytes(6, &m.Raw, 1000)
	c.Hash(7, m.Hash[:])
	c.Vector(8, &m.Vector)
	wire.Numbers(c, 9, &m.Seqs, 3, 1000)
	wire.Message(c, 10, &m.One, (*inner).fields)
	wire.List(c, 11, &m.Many, 2, (*inner).fields)
}

func write(t *testing.T, m *outer) []byte {
	t.Helper()
	c := wire.Writer([]byte("before"))
	m.fields(&c)
	b, err := c.Written()
	if err != nil || !bytes.HasPrefix(b, []byte("before")) {
		t.Fatalf("Written() = %x, %v", b, err)
	}
	return b[6:]
}

func read(b []byte) (outer, error) {
	c := wire.Reader(b)
	m := wire.Read(&c, (*outer).fields)
	return m, c.Err()
}

// Fields are read in any order, with others between them.
func TestAnyOrder(t *testing.T) {
	t.Parallel()
	want := outer{
		Small: 200, Signed: math.MinInt64, Fixed: 1, True: true, TTL: time.Minute, Raw: bytes.Repeat([]byte("x"), 300),
		Hash: [4]byte{0, 1}, Vector: vclock.Of(vclock.Dot{Origin: "a", Seq: 7}), Seqs: []vclock.Seq{0, 1000, 5},
		One: inner{Name: "é", Inner: []inner{{Name: "x"}, {}}}, Many: []inner{{}, {Name: "y"}},
	}
	b := write(t, &want)
	var fields [][]byte
	for rest := b; len(rest) > 0; {
		_, _, n := protowire.ConsumeField(rest)
		if n < 0 {
			t.Fatalf("protowire cannot read %x: %v", rest, protowire.ParseError(n))
		}
		fields, rest = append(fields, rest[:n]), rest[n:]
	}
	if len(fields) != 12 {
		t.Errorf("%d fields, want 12", len(fields))
	}
	for turn := range fields {
		mixed := []byte{15<<3 | byte(protowire.VarintType), 5}
		for i := range fields {
			mixed = append(mixed, fields[(turn+i)%len(fields)]...)
			mixed = protowire.AppendString(protowire.AppendTag(mixed, 99, protowire.BytesType), "later")
		}
		if turn == len(fields)-1 { // begins with the last of Many
			want.Many[0], want.Many[1] = want.Many[1], want.Many[0]
		}
		if got, err := read(mixed); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("from field %d on: %+v, %v, want %+v", turn, got, err, want)
		}
	}
}

func TestRefused(t *testing.T) {
	t.Parallel()
	number := func(num protowire.Number, n uint64) []byte {
		return protowire.AppendVarint(protowire.AppendTag(nil, num, protowire.VarintType), n)
	}
	data := func(num protowire.Number, b ...byte) []byte {
		return protowire.AppendBytes(protowire.AppendTag(nil, num, protowire.BytesType), b)
	}
	deep := func(each int) []byte { // lists that are short, and many
		var one []byte
		for range each {
			one = append(one, data(2)...)
		}
		return append(data(11, one...), data(11, one...)...)
	}
	for name, c := range map[string]struct {
		b    []byte
		want error
	}{
		"number over its bound":    {number(1, 201), wire.ErrTooBig},
		"number over its type":     {number(1, 257), wire.ErrTooBig},
		"bytes for a number":       {data(1, 1), wire.ErrMalformed},
		"number for eight bytes":   {number(3, 1), wire.ErrMalformed},
		"bit":                      {number(4, 2), wire.ErrTooBig},
		"time":                     {number(5, 3_600_001), wire.ErrTooBig},
		"number for bytes":         {number(6, 1), wire.ErrMalformed},
		"too many bytes":           {data(6, make([]byte, 1001)...), wire.ErrTooBig},
		"hash":                     {data(7, 1, 2, 3), wire.ErrMalformed},
		"vector":                   {data(8, 9), wire.ErrMalformed},
		"number in a list":         {data(9, 0xe9, 0x07), wire.ErrTooBig},
		"packed numbers":           {data(9, 0x80), wire.ErrMalformed},
		"too many numbers":         {data(9, 1, 2, 3, 4), wire.ErrTooBig},
		"too many numbers, single": {bytes.Repeat(number(9, 1), 4), wire.ErrTooBig},
		"text":                     {data(10, data(1, 0xff)...), wire.ErrMalformed},
		"too long text":            {data(10, data(1, []byte("123456789")...)...), wire.ErrTooBig},
		"too many messages":        {bytes.Repeat(data(11), 3), wire.ErrTooBig},
		"too many in all lists":    {deep(8 << 10), wire.ErrTooBig},
		"cut":                      {data(6, 1, 2)[:3], wire.ErrMalformed},
		"cut in a later field":     {data(99, 1, 2)[:4], wire.ErrMalformed},
		"tag":                      {[]byte{0x80}, wire.ErrMalformed},
	} {
		if got, err := read(c.b); !errors.Is(err, c.want) {
			t.Errorf("%s: %+v, %v, want %v", name, got, err, c.want)
		}
	}
	if _, err := read(deep(8<<10 - 1)); err != nil {
		t.Errorf("as many in all lists as may be: %v", err)
	}
}
