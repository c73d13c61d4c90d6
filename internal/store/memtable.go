package store

import (
	"bytes"
	"encoding/binary"
	"math"

	"github.com/dgraph-io/badger/v4/skl"
	"github.com/dgraph-io/badger/v4/y"

	"github.com/causeway-sync/causeway/internal/store/kv"
)

// memtable holds commits that are in the journal and not yet in Badger. One goroutine writes;
// any number may read what was written up to a commit that they know.
type memtable struct {
	list  *skl.Skiplist // by key and number of the commit
	left  int64         // room in the list
	size  kv.Size       // of all batches together
	first uint64        // number of the first commit; 0 if there is none
	last  uint64

	ended chan struct{} // closed by flush; guards what follows
	taken bool          // Badger has it all
}

// nodeBytes is the most that an entry takes in the list beside its key and value.
const nodeBytes = int64(skl.MaxNodeSize) + 32

// newMemtable makes one with room for so many bytes.
func newMemtable(room int64) *memtable {
	return &memtable{list: skl.NewSkiplist(room + nodeBytes), left: room, ended: make(chan struct{})}
}

// needs gives the room that a batch takes.
func needs(size kv.Size) int64 { return int64(size.Payload) + int64(size.Entries)*nodeBytes }

// with gives the size of the table with one more batch.
func (m *memtable) with(size kv.Size) kv.Size {
	return kv.Size{
		Entries: m.size.Entries + size.Entries, Inline: m.size.Inline + size.Inline,
		Payload: m.size.Payload + size.Payload, Outside: m.size.Outside + size.Outside,
	}
}

// deletedMeta marks a key that a commit deleted.
const deletedMeta = 1

// put adds a commit, which needs room.
func (m *memtable) put(number uint64, b *kv.Batch) {
	var key []byte
	for w := range b.All() {
		key = versioned(key[:0], w.Key, number)
		v := y.ValueStruct{Value: w.Value}
		if w.Deleted {
			v.Meta = deletedMeta
		}
		m.list.Put(key, v)
	}
	m.left -= needs(b.Size())
	m.size = m.with(b.Size())
	if m.first == 0 {
		m.first = number
	}
	m.last = number
}

// versioned appends key as the list orders it: by its bytes, the latest commit first.
func versioned(b []byte, key string, number uint64) []byte {
	return binary.BigEndian.AppendUint64(append(b, key...), math.MaxUint64-number)
}

// get gives what was last written at key up to a commit. The value belongs to the table.
func (m *memtable) get(key []byte, number uint64) (w kv.Write, found bool) {
	v := m.list.Get(y.KeyWithTs(key, number))
	if v.Version == 0 {
		return kv.Write{}, false
	}
	return writeOf(v), true
}

// pending gives writes in the order of a scan; ok is false at the end.
type pending func() (w kv.Write, ok bool)

// scan gives the last write up to a commit at each key that a scan comes to; see [session.Reader].
func (m *memtable) scan(prefix, from []byte, reverse bool, number uint64) pending {
	it := m.list.NewIterator()
	seek := func(key []byte) { it.Seek(y.KeyWithTs(key, newest)) }
	begin := string(prefix)
	switch {
	case !reverse && string(from) > begin:
		begin = string(from)
	case reverse:
		seek = func(key []byte) { it.SeekForPrev(y.KeyWithTs(key, newest)) }
		if from != nil && (string(from) <= string(prefix) || bytes.HasPrefix(from, prefix)) {
			begin = string(from) + "\x00" // the key that follows from
		} else if begin = string(after(prefix)); begin == "" {
			seek = func([]byte) { it.SeekToLast() }
		}
	}
	seek([]byte(begin))
	return func() (w kv.Write, found bool) {
		for it.Valid() && !found {
			key := y.ParseKey(it.Key())
			switch {
			case !bytes.HasPrefix(key, prefix):
				return kv.Write{}, false
			case reverse:
				it.SeekForPrev(y.KeyWithTs(key, newest))
				w, found = m.get(key, number)
			case y.ParseTs(it.Key()) > number: // committed later
				it.Seek(y.KeyWithTs(key, number))
				continue
			default:
				w, found = writeOf(it.Value()), true
				leave(it, key)
			}
			w.Key = string(key)
		}
		return w, found
	}
}

// leave moves an iterator from the writes at a key to the next key. Mostly there are few.
func leave(it *skl.Iterator, key []byte) {
	for range 4 {
		if it.Next(); !it.Valid() || !bytes.Equal(y.ParseKey(it.Key()), key) {
			return
		}
	}
	it.Seek(y.KeyWithTs(key, oldest))
}

func writeOf(v y.ValueStruct) kv.Write {
	return kv.Write{Value: v.Value, Deleted: v.Meta == deletedMeta}
}

// No commit has these numbers: the first one stands before, the other one behind all that were
// written at a key.
const (
	newest = math.MaxUint64
	oldest = 0
)

// newer gives the writes of both, and where both have a key, that of a.
func newer(a, b pending, reverse bool) pending {
	x, moreA := a()
	y, moreB := b()
	return func() (w kv.Write, ok bool) {
		switch {
		case !moreA && !moreB:
			return w, false
		case !moreB || moreA && x.Key != y.Key && x.Key < y.Key != reverse:
			w = x
			x, moreA = a()
		case !moreA || x.Key != y.Key:
			w = y
			y, moreB = b()
		default:
			w = x
			x, moreA = a()
			y, moreB = b()
		}
		return w, true
	}
}
