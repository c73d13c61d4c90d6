package journal

import (
	"encoding/binary"
	"hash/crc32"
	"iter"

	"github.com/causeway-sync/causeway/internal/store/kv"
)

// Record is one commit.
type Record struct {
	Number uint64
	body   []byte
}

// Read gives the commits that follow number have, without a gap, from the contents of the files.
// last is the highest number of a whole record: if it is above that of the last commit, something
// before it was damaged.
func Read(contents [2][]byte, salt, have uint64) (found []Record, last uint64) {
	last = have
	l := layoutOf(contents, salt)
	first, second := l.run(contents[0], salt), l.run(contents[1], salt)
	for _, part := range [][]Record{first, second, first} {
		for _, r := range part {
			if r.Number == last+1 {
				found = append(found, r)
				last = r.Number
			}
		}
	}
	for _, content := range contents {
		last = max(last, l.highest(content, salt, last))
	}
	return found, last
}

// run gives the records from the start of a file on, up to the first that is none or has not the
// next number.
func (l layout) run(content []byte, salt uint64) (all []Record) {
	for {
		r, size := l.decode(content, salt)
		if size == 0 || len(all) > 0 && r.Number != all[len(all)-1].Number+1 {
			return all
		}
		all = append(all, r)
		content = content[min(size, len(content)):]
	}
}

// highest looks at every place for a record with a number above last.
func (l layout) highest(content []byte, salt, last uint64) uint64 {
	for len(content) >= headBytes {
		if number := binary.LittleEndian.Uint64(content[l.number:]); number > last {
			if r, size := l.decode(content, salt); size > 0 {
				last = r.Number
			}
		}
		content = content[alignment:]
	}
	return last
}

// decode reads the record at the start of b; its size is 0 if there is none. Only what the journal itself wrote has a head
// that holds, so looking for a record at every place of a file takes time in proportion to the file.
func decode(b []byte, salt uint64) (r Record, size int) {
	if len(b) < headBytes || sumHead(salt, b) != binary.LittleEndian.Uint32(b) {
		return r, 0
	}
	head, length := headBytes, uint64(binary.LittleEndian.Uint32(b[8:]))
	if length == longLength && len(b) >= longHeadBytes {
		head, length = longHeadBytes, binary.LittleEndian.Uint64(b[headBytes:])
	}
	body := b[head:]
	if length > uint64(len(body)) {
		return r, 0
	}
	body = body[:length]
	if crc32.Checksum(body, castagnoli) != binary.LittleEndian.Uint32(b[4:]) {
		return r, 0
	}
	size = int(aligned(int64(head + len(body))))
	return Record{Number: binary.LittleEndian.Uint64(b[12:]), body: body}, size
}

// Writes gives what the commit wrote, one write for each key. It shares the memory of the file's
// content.
func (r Record) Writes() iter.Seq[kv.Write] {
	return func(yield func(kv.Write) bool) {
		b := r.body
		take := func(n uint64) []byte {
			part := b[:n]
			b = b[n:]
			return part
		}
		length := func() uint64 {
			n, size := binary.Uvarint(b)
			b = b[size:]
			return n
		}
		for len(b) > 0 { // its checksum held, so it is as it was written
			head := length()
			w := kv.Write{Key: string(take(head >> 1)), Deleted: head&1 == 1}
			if !w.Deleted {
				w.Value = take(length())
			}
			if !yield(w) {
				return
			}
		}
	}
}
