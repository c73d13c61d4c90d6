package kv

import (
	"bytes"
	"errors"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/session"
)

// Errors that a [Batch] gives.
var (
	// ErrEmptyKey refuses a key without bytes.
	ErrEmptyKey = errors.New("kv: key is empty")
	// ErrKeyTooLong refuses a key over [MaxKeyBytes].
	ErrKeyTooLong = errors.New("kv: key is too long")
	// ErrScanDisturbed ends a scan during which the transaction wrote.
	ErrScanDisturbed = errors.New("kv: the transaction wrote during a scan")
)

// MaxKeyBytes is the longest key, in bytes.
const MaxKeyBytes = 32 << 10

// Batch is a [session.Tx]: writes that are pending over a base, and visible to
// its own reads. It can take back what was written since a mark, so that one
// function of a group can fail without harm to the others.
//
// Cost: a write is one map entry. Keys are ordered when a scan needs them, which most batches never see.
type Batch struct {
	base    session.Reader
	inline  int
	pending []Write        // in the order in which the keys were first written
	index   map[string]int // of pending
	undo    []undo
	size    Size
	writes  uint64 // counts up with every change
	keys    Keys   // of the first pending writes, in order
	buffer  []byte
}

// Size is what a batch amounts to in the store.
type Size struct {
	Entries int // pending keys
	Inline  int // bytes of keys, of small values, and of pointers to big ones
	Payload int // bytes of keys and values
	Outside int // most that the values stored elsewhere take there, with their keys
}

type undo struct {
	at     int // in pending
	before Write
	fresh  bool // the key was not pending before
}

// pointerBytes is what a value that lies elsewhere costs in the tree.
const pointerBytes = 12

// recordBytes is what a value that lies elsewhere takes there beside itself and its key:
// header, version, checksum.
const recordBytes = 22 + 8 + 4

// NewBatch returns an empty batch over base. Values of at least inline bytes,
// envelope included, count as stored elsewhere in [Size].Inline.
func NewBatch(base session.Reader, inline int) *Batch {
	return &Batch{base: base, inline: inline, index: make(map[string]int)}
}

// Expect makes room for so many keys in a batch that is still empty.
func (b *Batch) Expect(keys int) {
	if len(b.pending) == 0 {
		b.pending, b.index = make([]Write, 0, keys), make(map[string]int, keys)
	}
}

// Rest has b read base, which holds what its former one did.
func (b *Batch) Rest(base session.Reader) { b.base = base }

// Get is described at [session.Reader].
func (b *Batch) Get(key []byte) ([]byte, error) {
	if at, ok := b.index[string(key)]; ok {
		return b.pending[at].Value, nil
	}
	return b.base.Get(key)
}

// Put is described at [session.Tx].
func (b *Batch) Put(key, value []byte) error {
	if err := checkKey(key); err != nil {
		return err
	}
	b.set(key, Write{Value: cloned(value)})
	return nil
}

// AvailableBuffer gives an empty buffer in which to encode the value of the next Put.
func (b *Batch) AvailableBuffer() []byte {
	if b.buffer == nil {
		b.buffer = make([]byte, 0, bufferBytes)
	}
	return b.buffer
}

// bufferBytes holds the record of most messages.
const bufferBytes = 2 << 10

// Delete is described at [session.Tx].
func (b *Batch) Delete(key []byte) error {
	if err := checkKey(key); err != nil {
		return err
	}
	b.set(key, Write{Deleted: true})
	return nil
}

// Scan is described at [session.Reader].
func (b *Batch) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		before := b.writes
		guarded := func(e session.Entry, err error) bool {
			if err == nil && b.writes != before {
				err = ErrScanDisturbed
			}
			return yield(e, err) && err == nil
		}
		b.merge(prefix, from, reverse, guarded)
	}
}

// merge walks the base and the pending keys side by side; pending ones win.
func (b *Batch) merge(prefix, from []byte, reverse bool, yield func(session.Entry, error) bool) {
	b.Order()
	keys := slices.Collect(b.keys.Scan(string(prefix), string(from), from != nil, reverse))
	over := NewOverlay(func() (w Write, ok bool) {
		if len(keys) == 0 {
			return w, false
		}
		w, keys = b.pending[b.index[keys[0]]], keys[1:]
		return w, true
	}, reverse, yield)
	for e, err := range b.base.Scan(prefix, from, reverse) {
		if err != nil {
			yield(session.Entry{}, err)
			return
		}
		covered, more := over.Before(e.Key)
		if !more || !covered && !yield(e, nil) {
			return
		}
	}
	over.Rest()
}

// Order puts the keys in order, which a scan would do otherwise. Until the next write, any number of goroutines may
// read the batch then.
func (b *Batch) Order() {
	for _, w := range b.pending[b.keys.Len():] {
		b.keys.Insert(w.Key)
	}
}

// Mark names the present state for [Batch.Rollback].
func (b *Batch) Mark() int { return len(b.undo) }

// Rollback takes back every write since mark.
func (b *Batch) Rollback(mark int) {
	for _, u := range slices.Backward(b.undo[mark:]) {
		w := b.pending[u.at]
		b.count(w, -1)
		if u.fresh { // then it is the last one
			delete(b.index, w.Key)
			b.keys.Remove(w.Key)
			b.pending = slices.Delete(b.pending, u.at, u.at+1)
			continue
		}
		b.pending[u.at] = u.before
		b.count(u.before, 1)
	}
	b.undo = b.undo[:mark]
	b.writes++
}

// Keep gives up all marks, and the old values that a rollback would need.
func (b *Batch) Keep() {
	clear(b.undo)
	b.undo = b.undo[:0]
}

// Size gives what is pending.
func (b *Batch) Size() Size { return b.size }

// Changed returns a batch over the same base, without the writes that leave a key as the base has it. It reads every
// pending key. A write to a key that cannot be read stays: it may be the repair.
func (b *Batch) Changed() *Batch {
	changed := NewBatch(b.base, b.inline)
	for _, w := range b.pending {
		key := []byte(w.Key)
		if was, err := b.base.Get(key); err != nil || (was == nil) != w.Deleted || !bytes.Equal(was, w.Value) {
			changed.set(key, w)
		}
	}
	changed.Keep()
	return changed
}

// Write is one pending write.
type Write struct {
	Key     string
	Value   []byte // shared with the batch
	Deleted bool
}

// All yields the pending writes, one for each key.
func (b *Batch) All() iter.Seq[Write] { return slices.Values(b.pending) }

// set makes w, which has no key yet, the pending write at key.
func (b *Batch) set(key []byte, w Write) {
	at, had := b.index[string(key)]
	if had {
		b.count(b.pending[at], -1)
	} else {
		at = len(b.pending)
		b.pending = append(b.pending, Write{Key: string(key)})
		b.index[b.pending[at].Key] = at
	}
	b.undo = append(b.undo, undo{at: at, before: b.pending[at], fresh: !had})
	w.Key = b.pending[at].Key
	b.pending[at] = w
	b.count(w, 1)
	b.writes++
}

// count adds an entry to the size, or takes it off with sign -1.
func (b *Batch) count(w Write, sign int) { b.size.count(w, sign, b.inline) }

// With returns the size with one more entry; inline is as in [NewBatch].
func (s Size) With(w Write, inline int) Size {
	s.count(w, 1, inline)
	return s
}

func (s *Size) count(w Write, sign, inline int) {
	key, value := len(w.Key), len(w.Value)+Overhead
	if w.Deleted {
		value = 0
	}
	s.Entries += sign
	s.Payload += sign * (key + value)
	if outside := Outside(key, value, inline); outside > 0 {
		s.Outside += sign * outside
		value = pointerBytes
	}
	s.Inline += sign * (key + value)
}

// Outside is the most that an entry takes where values of at least so many bytes are stored, with the
// envelope; 0 for a smaller one.
func Outside(key, value, threshold int) int {
	if value < threshold {
		return 0
	}
	return key + value + recordBytes
}

// checkKey refuses what cannot be a key, with [ErrEmptyKey] or [ErrKeyTooLong].
func checkKey(key []byte) error {
	switch {
	case len(key) == 0:
		return ErrEmptyKey
	case len(key) > MaxKeyBytes:
		return ErrKeyTooLong
	}
	return nil
}

// cloned copies b; unlike bytes.Clone it never gives nil, which means absence.
func cloned(b []byte) []byte {
	c := make([]byte, len(b))
	copy(c, b)
	return c
}
