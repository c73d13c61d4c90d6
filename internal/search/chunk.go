package search

import (
	"bytes"
	"encoding/binary"
	"errors"

	"google.golang.org/protobuf/encoding/protowire"
)

// omission is a set of reasons why text was not searched. Records have these bits.
type omission uint64

const (
	omitBudget omission = 1 << iota
	omitHistory
	omitFile
	omitLarge
	omitBehind
	omitDamage
)

// Behind is the one reason in [Answer].Omitted that is about the space, and not about a session.
const Behind = "behind"

func (o omission) names() (names []string) {
	for bit, name := range [...]string{"budget", "history_away", "file_away", "large", Behind, "record_damaged"} {
		if o&(1<<bit) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// entry is what a search needs of one slot.
type entry struct {
	slot       uint64
	at         int64 // milliseconds since 1970
	omitted    omission
	role, text []byte // the text is folded
}

// chunk is one search record. Its key has its first slot. The value has a header, the last slot, and then the fields of
// each entry. Numbers are varints, and the header and texts follow their length. The header is [folding]; if there are
// small chunks before this one, a zero byte and their fields follow.
type chunk struct {
	first, last uint64
	entries     []entry // by slot
	before      []part  // the small chunks right before this one, so that an update need not read them
	refolded    bool    // the record has an earlier folding
}

// chunkBytes is the size at which a chunk ends.
const chunkBytes = 32 << 10

// size returns about how many bytes the entries take in a record.
func (c *chunk) size() (size uint64) {
	const numberBytes = 12
	for _, e := range c.entries {
		if len(e.text) > 0 || e.omitted&^omitHistory != 0 {
			size += uint64(numberBytes + len(e.role) + len(e.text))
		}
	}
	return size
}

func (c *chunk) header() []byte {
	header := []byte(folding)
	if len(c.before) > 0 {
		header = append(header, 0)
	}
	for _, p := range c.before {
		header = binary.AppendUvarint(binary.AppendUvarint(header, p.first), p.bytes)
	}
	return header
}

// errStaleRecords says that the records of a session are damaged, or of an unknown folding.
var errStaleRecords = errors.New("the search records must be made again")

// encode returns the records for a chunk of any size, by their first slots. It leaves out the entries that say nothing.
func (c *chunk) encode(records map[uint64][]byte) {
	var body []byte
	first, header, away := c.first, c.header(), false
	end := func(last uint64) {
		records[first] = append(binary.AppendUvarint(protowire.AppendBytes(nil, header), last), body...)
		first, header, body = last+1, []byte(folding), nil
	}
	for _, e := range c.entries {
		if len(e.text) == 0 && (e.omitted == 0 || e.omitted == omitHistory && away) {
			continue
		}
		if away = away || e.omitted == omitHistory; len(body) > 0 && len(body)+len(e.text) > chunkBytes {
			end(e.slot - 1)
		}
		for _, n := range [...]uint64{e.slot, uint64(e.at), uint64(e.omitted)} {
			body = binary.AppendUvarint(body, n)
		}
		body = protowire.AppendBytes(protowire.AppendBytes(body, e.role), e.text)
	}
	end(c.last)
}

// decode reads a record of a log with so many slots into c, which then shares memory with b.
func (c *chunk) decode(first, slots uint64, b []byte) error {
	d := decoder{rest: b}
	made, before, _ := bytes.Cut(d.bytes(), []byte{0})
	c.refolded = string(made) != folding
	if c.refolded && !isEarlierFolding(string(made)) {
		return errStaleRecords
	}
	c.first, c.last, c.entries, c.before = first, d.number(), c.entries[:0], c.before[:0]
	for parts := (decoder{rest: before}); len(parts.rest) > 0 && !d.failed; {
		p := part{first: parts.number(), bytes: parts.number()}
		c.before, d.failed = append(c.before, p), parts.failed || p.first == markSlot || p.first >= first
	}
	for next := first; len(d.rest) > 0 && !d.failed; {
		e := entry{slot: d.number(), at: int64(d.number()), omitted: omission(d.number()), role: d.bytes(), text: d.bytes()}
		d.failed = d.failed || e.slot < next || e.slot > c.last
		if c.refolded {
			e.text = refold(e.text)
		}
		c.entries, next = append(c.entries, e), e.slot+1
	}
	if d.failed || c.last < first || c.last > slots {
		return errStaleRecords
	}
	return nil
}

type decoder struct {
	rest   []byte
	failed bool
}

func (d *decoder) skip(size int) { d.rest, d.failed = d.rest[max(size, 0):], d.failed || size < 0 }

func (d *decoder) number() uint64 {
	n, size := protowire.ConsumeVarint(d.rest)
	d.skip(size)
	return n
}

func (d *decoder) bytes() []byte {
	b, size := protowire.ConsumeBytes(d.rest)
	d.skip(size)
	return b
}
