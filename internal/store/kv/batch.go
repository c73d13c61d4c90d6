package kv

import (
	"bytes"
	"errors"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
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
	marked  int            // so many writes were pending at the last mark
	undo    []undo         // of later changes to these writes
	size    Size
	writes  uint64 // counts up with every change
	buffer  []byte

	ordered int   // so many pending writes were put in order
	keys    Keys  // of those of them that are no deletions
	hidden  spans // what scans have found out about the base
	shared  bool  // several goroutines may read, so scans must not change the batch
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

// Pending returns the pending write at a key, if there is one.
func (b *Batch) Pending(key []byte) (w Write, ok bool) {
	at, ok := b.index[string(key)]
	if ok {
		w = b.pending[at]
	}
	return w, ok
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

// Mark names a state of a [Batch].
type Mark struct{ pending, undo int }

// Mark names the present state for [Batch.Rollback].
func (b *Batch) Mark() Mark {
	b.marked = len(b.pending)
	return Mark{len(b.pending), len(b.undo)}
}

// Rollback takes back every write since mark.
func (b *Batch) Rollback(mark Mark) {
	for _, u := range slices.Backward(b.undo[mark.undo:]) {
		b.replace(u.at, u.before)
	}
	for _, w := range b.pending[mark.pending:] {
		b.count(w, -1)
		delete(b.index, w.Key)
		b.keys.Remove(w.Key)
	}
	clear(b.pending[mark.pending:])
	b.pending, b.undo = b.pending[:mark.pending], b.undo[:mark.undo]
	b.marked, b.ordered, b.hidden = mark.pending, min(b.ordered, mark.pending), nil
	b.writes++
}

// Keep gives up all marks, and the old values that a rollback would need.
func (b *Batch) Keep() {
	clear(b.undo)
	b.undo, b.marked = b.undo[:0], 0
}

// Size gives what is pending.
func (b *Batch) Size() Size { return b.size }

// Changed returns a batch over the same base, without the writes that leave a key as the base has it. It reads every
// pending key. A write to a key that cannot be read stays: it may be the repair.
//
// stored is read in the place of the reader that lies below all batches, and must show the same commit.
//
// HAZARD: stored must have no cache. A cache still has the sound value of a damaged record, so the repair would be dropped.
func (b *Batch) Changed(stored session.Reader) *Batch {
	changed := NewBatch(b.base, b.inline)
	for _, w := range b.pending {
		if was, err := b.below(w.Key, stored); err != nil || (was == nil) != w.Deleted || !bytes.Equal(was, w.Value) {
			changed.add(w)
		}
	}
	return changed
}

// below returns the value that a key has without the writes of b.
func (b *Batch) below(key string, stored session.Reader) ([]byte, error) {
	for under, ok := b.base.(*Batch); ok; under, ok = under.base.(*Batch) {
		if at, pending := under.index[key]; pending {
			return under.pending[at].Value, nil
		}
	}
	return stored.Get([]byte(key))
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
	b.writes++
	b.shared = false
	at, had := b.index[string(key)]
	if !had {
		w.Key = string(key)
		b.add(w)
		return
	}
	if at < b.marked {
		b.undo = append(b.undo, undo{at: at, before: b.pending[at]})
	}
	w.Key = b.pending[at].Key
	b.replace(at, w)
}

// add makes w pending. Its key is not pending yet.
func (b *Batch) add(w Write) {
	b.index[w.Key] = len(b.pending)
	b.pending = append(b.pending, w)
	b.count(w, 1)
}

// replace puts w in the place of the pending write with the same key.
func (b *Batch) replace(at int, w Write) {
	before := b.pending[at]
	b.pending[at] = w
	b.count(before, -1)
	b.count(w, 1)
	switch {
	case at >= b.ordered || w.Deleted == before.Deleted:
	case w.Deleted:
		b.keys.Remove(w.Key)
	default:
		b.keys.Insert(w.Key)
	}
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
