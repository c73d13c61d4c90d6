package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync/atomic"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/journal"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// encryptedVersion begins the envelope of an encrypted value, in the place of the version of [kv.AppendSealed]. What follows is
// sealed by the key ring for the record's key, so it needs no checksum.
const encryptedVersion = 2

var errPlain = errors.New("it is not encrypted, though all of the store is")

// codec puts values into their envelopes, and commits into their form for the journal.
type codec struct {
	keys   *keyring.Ring // nil: nothing is encrypted
	plain  atomic.Bool   // the store may have values that are not encrypted
	mixed  atomic.Bool   // see [Store.Converting]
	buffer []byte        // owned by the commit under way
	floor  int           // the length of a compressed value that just stays in the value log
}

// use sets the codec up for data that was written with the keys of the given ids.
func (c *codec) use(keys *keyring.Ring, used []string) {
	c.keys = keys
	c.plain.Store(keys == nil || slices.Contains(used, noKey))
	c.mixed.Store(keys != nil && slices.ContainsFunc(used, func(id string) bool { return id != keys.IDs()[0] }))
}

// extra is by how many bytes an envelope is longer than [kv.Overhead].
func (c *codec) extra() int {
	if c.keys == nil {
		return 0
	}
	return 1 + keyring.Overhead - kv.Overhead
}

// outside is the most that writes of a size add to the value log.
func (c *codec) outside(size kv.Size) int { return size.Outside + size.Entries*c.extra() }

// seal appends a value in its envelope to b. It compresses the value first, if that makes the envelope shorter.
func (c *codec) seal(b, key, value []byte) []byte {
	if len(value) <= c.floor+1 || len(value) > compressedMax {
		return c.wrap(b, key, value)
	}
	room := compressRooms.Get().(*[]byte)
	defer compressRooms.Put(room)
	*room = compress(*room, value, c.floor)
	if len(*room)+1 >= len(value) {
		return c.wrap(b, key, value)
	}
	return c.wrap(append(b, compressedMark), markKey(key), *room)
}

// wrap appends an envelope with the given content to b.
func (c *codec) wrap(b, key, value []byte) []byte {
	if c.keys == nil {
		return kv.AppendSealed(b, key, value)
	}
	return c.keys.Seal(append(b, encryptedVersion), value, key)
}

// valueOf opens the envelope. Badger gives an empty value and no error for one
// that it cannot read; the envelope tells that from a value that is empty.
func (c *codec) valueOf(key []byte, item *badger.Item) (value []byte, err error) {
	unread := item.Value(func(raw []byte) error {
		value, err = c.open(key, raw)
		return nil
	})
	if unread != nil {
		return nil, kv.Damaged(key, unread)
	}
	return value, err
}

// open returns a copy of the value in an envelope.
func (c *codec) open(key, raw []byte) ([]byte, error) {
	if len(raw) == 0 || raw[0] != compressedMark {
		value, err := c.unwrap(key, raw)
		if err == nil && raw[0] != encryptedVersion {
			value = slices.Clip(bytes.Clone(value))
		}
		return value, err
	}
	content, err := c.unwrap(markKey(key), raw[1:])
	if damage, is := errors.AsType[*session.CorruptError](err); is {
		return nil, kv.Damaged(key, damage.Err) // a repair needs the key without the mark
	}
	value, err := decompress(content)
	if err != nil {
		return nil, kv.Damaged(key, err)
	}
	return value, nil
}

// unwrap verifies an envelope, and returns its content or a [*session.CorruptError]. Content that was not encrypted is a
// part of raw.
func (c *codec) unwrap(key, raw []byte) ([]byte, error) {
	switch {
	case len(raw) > keyring.Overhead && raw[0] == encryptedVersion:
		value, err := c.keys.Open(make([]byte, 0, len(raw)-1-keyring.Overhead), raw[1:], key)
		if err != nil {
			return nil, kv.Damaged(key, err)
		}
		return value, nil
	case len(raw) > 0 && !c.plain.Load():
		return nil, kv.Damaged(key, errPlain)
	}
	return kv.Open(key, raw)
}

// forJournal gives the writes that the journal stores for a commit.
func (c *codec) forJournal(number uint64, writes iter.Seq[kv.Write]) iter.Seq[kv.Write] {
	if c.keys == nil {
		return writes
	}
	return slices.Values(journal.Bundle(writes, &c.buffer, func(index int, plain []byte) []byte {
		return c.keys.Seal(make([]byte, 0, len(plain)+keyring.Overhead), plain, bundlePlace(number, index))
	}))
}

// fromJournal undoes forJournal.
func (c *codec) fromJournal(r journal.Record) (plain journal.Record, err error) {
	switch {
	case r.Bundled():
		plain, err = r.Unbundle(func(dst []byte, index int, sealed []byte) ([]byte, error) {
			return c.keys.Open(dst, sealed, bundlePlace(r.Number, index))
		})
	case c.plain.Load():
		plain = r
	default:
		err = errPlain
	}
	if err != nil {
		return plain, fmt.Errorf("commit %d in the journal: %w", r.Number, err)
	}
	return plain, nil
}

func bundlePlace(number uint64, index int) []byte {
	return binary.AppendUvarint(binary.AppendUvarint([]byte("journal"), number), uint64(index))
}
