package search

import (
	"bytes"
	"encoding/binary"
	"errors"

	"golang.org/x/text/unicode/norm"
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
	slot    uint64
	at      int64 // milliseconds since 1970
	omitted omission
	role    []byte
	text    []byte      // folded; see [chunk.unpack]
	length  int         // of the text
	counts  []termCount // see [chunk.count]
}

// Layout names the form of a record, and the rules by which a message becomes folded text. Change its number with either, so
// with [Fold], and when modelapi.SearchText finds other text in a message. Records of another layout are made again.
const Layout = "4/" + norm.Version

// chunk is one search record. Its key has its first slot. The value has a header, the last slot, the fields of [packedTexts],
// and then the other fields of each entry. Numbers are varints, and bytes follow their length. The header is [Layout]; if there
// are small chunks before this one, a zero byte and their fields follow.
type chunk struct {
	first, last uint64
	entries     []entry     // by slot
	texts       packedTexts // of the entries, in a chunk that was decoded
	before      []part      // the small chunks right before this one, so that an update need not read them
	earlier     bool        // the record has an earlier layout, in which texts are not packed
}

// chunkBytes is the [chunk.size] at which a chunk ends.
const chunkBytes = 32 << 10

// size returns about how many bytes an entry takes with its text unpacked.
func (e *entry) size() uint64 {
	const numberBytes = 12
	if e.length == 0 && e.omitted&^omitHistory == 0 {
		return 0
	}
	return uint64(numberBytes + len(e.role) + e.length)
}

func (c *chunk) size() (size uint64) {
	for i := range c.entries {
		size += c.entries[i].size()
	}
	return size
}

func (c *chunk) header() []byte {
	header := []byte(Layout)
	if len(c.before) > 0 {
		header = append(header, 0)
	}
	for _, p := range c.before {
		header = binary.AppendUvarint(binary.AppendUvarint(header, p.first), p.bytes)
	}
	return header
}

// errStaleRecords says that the records of a session are damaged, or of an unknown layout.
var errStaleRecords = errors.New("the search records must be made again")

// encode returns the records for an unpacked chunk of any size, by their first slots. It leaves out the entries that say nothing.
func (c *chunk) encode(records map[uint64][]byte) {
	one, size, away := chunk{first: c.first, before: c.before}, uint64(0), false
	for _, e := range c.entries {
		if e.length == 0 && (e.omitted == 0 || e.omitted == omitHistory && away) {
			continue
		}
		away = away || e.omitted == omitHistory
		if size > 0 && size+uint64(e.length) > chunkBytes {
			one.last = e.slot - 1
			records[one.first] = one.record()
			one, size = chunk{first: e.slot}, 0
		}
		one.entries, size = append(one.entries, e), size+e.size()
	}
	one.last = c.last
	records[one.first] = one.record()
}

// record encodes an unpacked chunk. The slot and the time of an entry are differences from those of the entry before. Its role is
// a number, which the role itself follows at its first use.
func (c *chunk) record() []byte {
	texts := packTexts(c.entries)
	b := binary.AppendUvarint(binary.AppendUvarint(protowire.AppendBytes(nil, c.header()), c.last), texts.numbered)
	for _, field := range [...][]byte{texts.letters, texts.lengths, texts.codes, texts.places} {
		b = protowire.AppendBytes(b, field)
	}
	roles, before := map[string]uint64{}, entry{slot: c.first}
	for _, e := range c.entries {
		role, known := roles[string(e.role)]
		if !known {
			role = uint64(len(roles))
			roles[string(e.role)] = role
		}
		for _, n := range [...]uint64{e.slot - before.slot, protowire.EncodeZigZag(e.at - before.at), uint64(e.omitted), uint64(e.length), role} {
			b = binary.AppendUvarint(b, n)
		}
		before = e
		if !known {
			b = protowire.AppendBytes(b, e.role)
		}
	}
	return b
}

// decode reads a record of a log with so many slots into c, which then shares memory with b. The texts stay packed.
func (c *chunk) decode(first, slots uint64, b []byte) error {
	d := decoder{rest: b}
	layout, before, _ := bytes.Cut(d.bytes(), []byte{0})
	c.first, c.last, c.entries, c.before = first, d.number(), c.entries[:0], c.before[:0]
	for parts := (decoder{rest: before}); len(parts.rest) > 0 && !d.failed; {
		p := part{first: parts.number(), bytes: parts.number()}
		c.before, d.failed = append(c.before, p), parts.failed || p.first == markSlot || p.first >= first
	}
	c.earlier = string(layout) != Layout
	switch {
	case !c.earlier:
		c.decodeEntries(&d)
	case isEarlierLayout(string(layout)):
		c.decodeEarlier(&d)
	default:
		return errStaleRecords
	}
	next := first
	for i := range c.entries {
		slot := c.entries[i].slot
		d.failed, next = d.failed || slot < next || slot > c.last, slot+1
	}
	if d.failed || c.last < first || c.last > slots {
		return errStaleRecords
	}
	return nil
}

func (c *chunk) decodeEntries(d *decoder) {
	c.texts = d.texts()
	roles := make([][]byte, 0, 8)
	for e := (entry{slot: c.first}); len(d.rest) > 0 && !d.failed; {
		e.slot += d.number()
		e.at += protowire.DecodeZigZag(d.number())
		e.omitted = omission(d.number())
		length, role := d.number(), d.number()
		if role == uint64(len(roles)) {
			roles = append(roles, d.bytes())
		}
		if role >= uint64(len(roles)) || length > maxFoldedBytes {
			d.failed = true
			return
		}
		e.length, e.role = int(length), roles[role]
		c.entries = append(c.entries, e)
	}
}

// unpack gives the entries of a decoded chunk their texts.
func (c *chunk) unpack(words *wordReader) error {
	if c.earlier {
		return nil
	}
	return words.unpack(c.texts, c.entries)
}

// count gives the entries of a decoded chunk the counts of some terms.
func (c *chunk) count(words *wordReader, terms [][]byte) error {
	if !c.earlier {
		return words.count(c.texts, c.entries, terms)
	}
	for i := range c.entries {
		c.entries[i].counts = countTerms(c.entries[i].text, terms)
	}
	return nil
}

// TextsIn returns the texts of whatever looks like a search record in some bytes, each as a line. It is for checks of what a disk
// still holds, which could not see packed texts otherwise.
func TextsIn(b []byte) (lines []byte) {
	var words wordReader
	for at := 1; at < len(b); at++ {
		found := bytes.Index(b[at:], []byte(Layout))
		if found < 0 {
			break
		}
		at += found
		d := decoder{rest: b[at-1:]} // a header is shorter than 128 bytes, so its length takes one
		d.bytes()
		d.number()
		if texts := d.texts(); d.failed || words.readLetters(texts) != nil || words.readWords(texts) != nil {
			continue
		}
		for _, text := range words.texts {
			lines = append(words.appendText(lines, text), '\n')
		}
	}
	return lines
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

func (d *decoder) texts() packedTexts {
	return packedTexts{numbered: d.number(), letters: d.bytes(), lengths: d.bytes(), codes: d.bytes(), places: d.bytes()}
}
