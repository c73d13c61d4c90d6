package redisapi

import (
	"encoding/binary"
	"hash/crc64"
	"math"
	"strconv"
	"strings"
)

// DUMP and RESTORE use the format of Redis (RDB), so that keys can be moved between the two: a type, the
// value, the version of the format and a checksum. DUMP writes the plain types. RESTORE also reads the
// packed types that Redis 7 writes.
const (
	rdbString, rdbList, rdbSet, rdbHash = 0, 1, 2, 4
	rdbIntSet, rdbPackedHash            = 11, 16
	rdbPackedList, rdbPackedSet         = 18, 20

	rdbVersion = 9 // Redis 5 and later read it
)

const (
	errDumpSum    redisError = "ERR DUMP payload version or checksum are wrong"
	errDumpFormat redisError = "ERR Bad data format"
)

var jones = crc64.MakeTable(0x95ac9329ac4bc9b5)

// dumpSum is the checksum of Redis, which lacks the two inversions that package crc64 makes.
func dumpSum(b []byte) uint64 { return ^crc64.Update(math.MaxUint64, jones, b) }

func appendLength(b []byte, n int) []byte {
	switch {
	case n < 1<<6:
		return append(b, byte(n))
	case n < 1<<14:
		return binary.BigEndian.AppendUint16(b, 1<<14|uint16(n))
	}
	return binary.BigEndian.AppendUint32(append(b, 0x80), uint32(n))
}

func dump(t *txn, args [][]byte) (any, error) {
	s, err := t.snapshot(args[0])
	if s == nil {
		return nil, err
	}
	b := []byte{map[string]byte{kindString: rdbString, kindList: rdbList, kindSet: rdbSet, kindHash: rdbHash}[s.kind]}
	if s.kind != kindString {
		b = appendLength(b, len(s.args)>>boolean(s.kind == kindHash))
	}
	for _, arg := range s.args {
		b = append(appendLength(b, len(arg)), arg...)
	}
	b = binary.LittleEndian.AppendUint16(b, rdbVersion)
	return binary.LittleEndian.AppendUint64(b, dumpSum(b)), nil
}

func restoreKey(t *txn, args [][]byte) (any, error) {
	replace, word := false, "PX"
	for i := 3; i < len(args); i++ {
		switch option := strings.ToUpper(string(args[i])); {
		case option == "REPLACE":
			replace = true
		case option == "ABSTTL":
			word = "PXAT"
		case (option == "IDLETIME" || option == "FREQ") && i+1 < len(args): // they guide eviction, and nothing is evicted
			i++
		default:
			return nil, errSyntax
		}
	}
	if _, taken, err := t.get(args[0], ""); err != nil {
		return nil, err
	} else if taken != nil && !replace {
		return nil, redisError("BUSYKEY Target key name already exists.")
	}
	n, err := integer(args[1])
	if err != nil {
		return nil, err
	}
	if n < 0 {
		return nil, redisError("ERR Invalid TTL value, must be >= 0")
	}
	s, err := readDump(args[2], t.memory)
	if err == nil && n > 0 {
		s.until, err = t.moment(n, word)
	}
	if err != nil {
		return nil, err
	}
	return "OK", t.restore(args[0], s)
}

// dumpReader reads the value of a dump. After the first error it returns zeros.
type dumpReader struct {
	rest   []byte
	err    error
	values [][]byte
	bytes  int // that were unpacked
	memory *meter
}

func readDump(b []byte, memory *meter) (*snapshot, error) {
	end := len(b) - 8
	if end < 2 || dumpSum(b[:end]) != binary.LittleEndian.Uint64(b[end:]) {
		return nil, errDumpSum
	}
	r := &dumpReader{rest: b[:end-2], memory: memory}
	s := &snapshot{until: never}
	switch kind := r.number(1); kind {
	case rdbString:
		s.kind = kindString
		r.add(r.text())
	case rdbList, rdbSet, rdbHash:
		s.kind = map[int64]string{rdbList: kindList, rdbSet: kindSet, rdbHash: kindHash}[kind]
		for n := r.length() << boolean(kind == rdbHash); n > 0 && r.err == nil; n-- {
			r.add(r.text())
		}
	case rdbIntSet:
		s.kind = kindSet
		r.inside(r.intSet)
	case rdbPackedHash, rdbPackedSet:
		s.kind = map[int64]string{rdbPackedHash: kindHash, rdbPackedSet: kindSet}[kind]
		r.inside(r.listPack)
	case rdbPackedList:
		s.kind = kindList
		for n := r.length(); n > 0 && r.err == nil; n-- {
			if packed := r.length() == 2; packed {
				r.inside(r.listPack)
			} else {
				r.add(r.text())
			}
		}
	}
	r.check(len(r.values) > 0 && len(r.rest) == 0 && (s.kind != kindHash || len(r.values)%2 == 0))
	s.args = r.values
	return s, r.err
}

// check notes a malformed dump unless ok, and reports whether all is well so far.
func (r *dumpReader) check(ok bool) bool {
	if !ok && r.err == nil {
		r.err = errDumpFormat
	}
	return r.err == nil
}

// add keeps a value. A dump may hold as much as a command.
func (r *dumpReader) add(b []byte) {
	if r.err == nil && len(r.values) == MaxArgs {
		r.err = errTooLarge
	}
	if r.err == nil {
		r.values, r.err = append(r.values, b), r.memory.add(valueBytes)
	}
}

func (r *dumpReader) take(n int64) []byte {
	if !r.check(n >= 0 && n <= int64(len(r.rest))) {
		return nil
	}
	b := r.rest[:n:n]
	r.rest = r.rest[n:]
	return b
}

// number reads n bytes, the lowest first.
func (r *dumpReader) number(n int64) (v int64) {
	for i, c := range r.take(n) {
		v |= int64(c) << (8 * i)
	}
	return v
}

// decimal writes a signed number of so many bits.
func decimal(v, bits int64) []byte { return strconv.AppendInt(nil, v<<(64-bits)>>(64-bits), 10) }

func (r *dumpReader) length() int64 {
	first := r.number(1)
	if first < 0x40 {
		return first
	}
	if first < 0x80 {
		return first&0x3f<<8 | r.number(1)
	}
	r.check(first == 0x80)
	return r.number(1)<<24 | r.number(1)<<16 | r.number(1)<<8 | r.number(1)
}

// text reads a string, which may be stored as a number or compressed.
func (r *dumpReader) text() []byte {
	if r.err != nil || len(r.rest) == 0 || r.rest[0] < 0xc0 {
		return r.take(r.length())
	}
	form := r.number(1) - 0xc0
	if form < 3 {
		return decimal(r.number(1<<form), 8<<form)
	}
	packed, size := r.length(), r.length()
	if r.check(form == 3) && size > int64(MaxCommand-r.bytes) {
		r.err = errTooLarge
	}
	if r.err == nil {
		r.bytes, r.err = r.bytes+int(size), r.memory.add(int(size))
	}
	in, out := r.take(packed), []byte{}
	r.within(in, func() { // LZF: runs of literal bytes, and references to earlier output
		for len(r.rest) > 0 && r.check(int64(len(out)) < size) {
			c := r.number(1)
			n := c >> 5
			if n == 0 {
				out = append(out, r.take(c+1)...)
				continue
			}
			if n == 7 {
				n += r.number(1)
			}
			back := int(c&31<<8|r.number(1)) + 1
			for n += 2; n > 0 && r.check(back <= len(out)); n-- {
				out = append(out, out[len(out)-back])
			}
		}
	})
	r.check(int64(len(out)) == size)
	return out
}

// within has read take its bytes from b.
func (r *dumpReader) within(b []byte, read func()) {
	rest := r.rest
	r.rest = b
	read()
	r.check(len(r.rest) == 0)
	r.rest = rest
}

// inside has read take its bytes from the next string.
func (r *dumpReader) inside(read func()) { r.within(r.text(), read) }

func (r *dumpReader) intSet() {
	width := r.number(4)
	for n := r.number(4); n > 0 && r.check(width == 2 || width == 4 || width == 8); n-- {
		r.add(decimal(r.number(width), 8*width))
	}
}

func (r *dumpReader) listPack() {
	r.take(6) // its size and count
	for r.err == nil {
		before := len(r.rest)
		switch c := r.number(1); {
		case c == 0xff:
			return
		case c < 0x80:
			r.add(decimal(c, 64))
		case c < 0xc0:
			r.add(r.take(c & 0x3f))
		case c < 0xe0:
			r.add(decimal(c&0x1f<<8|r.number(1), 13))
		case c < 0xf0:
			r.add(r.take(c&0x0f<<8 | r.number(1)))
		case c == 0xf0:
			r.add(r.take(r.number(4)))
		case r.check(c <= 0xf4):
			width := []int64{2, 3, 4, 8}[c-0xf1]
			r.add(decimal(r.number(width), 8*width))
		}
		size := before - len(r.rest) // it is repeated behind the entry, seven bits in a byte
		r.take(int64(1 + boolean(size > 127) + boolean(size >= 16383) + boolean(size >= 2097151)))
	}
}
