package deleted

import (
	"bytes"
	"iter"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/purge"
)

// hiding is a reader without the records of deleted spaces.
type hiding struct {
	all    session.Reader
	spaces map[string]bool // that may have the mark
}

// hides reports whether a space is deleted in the snapshot that h reads.
func (h hiding) hides(space []byte) (bool, error) {
	if !h.spaces[string(space)] {
		return false, nil
	}
	return purge.IsDeleted(h.all, string(space))
}

// Get implements [session.Reader]. The mark stays visible to who asks for it, since an erasure is not finished while it
// is there.
func (h hiding) Get(key []byte) ([]byte, error) {
	space := purge.SpaceOfKey(key)
	if hidden, err := h.hides(space); err != nil || hidden && !bytes.Equal(key, purge.DeletionKey(string(space))) {
		return nil, err
	}
	return h.all.Get(key)
}

// Scan implements [session.Reader].
func (h hiding) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		var space []byte // of the last key
		var hidden bool
		var err error
		if !bytes.HasPrefix(prefix, []byte("p/")) { // see [purge.SpaceOfKey]
			space = purge.SpaceOfKey(prefix)
		}
		if hidden, err = h.hides(space); err != nil {
			yield(session.Entry{}, err)
		}
		if hidden || err != nil {
			return
		}
		for e, err := range h.all.Scan(prefix, from, reverse) {
			if of := purge.SpaceOfKey(e.Key); err == nil && !bytes.Equal(of, space) {
				space = bytes.Clone(of)
				hidden, err = h.hides(space)
			}
			if err != nil {
				yield(session.Entry{}, err)
				return
			}
			if !hidden && !yield(e, nil) {
				return
			}
		}
	}
}

// deletingError fails a transaction that writes to the deleted space of this name.
type deletingError string

func (e deletingError) Error() string {
	return "the earlier copy of space " + string(e) + " is still being deleted"
}

// hidingTx is a transaction without the records of deleted spaces. It refuses to write new ones, which the deletion
// would remove.
type hidingTx struct {
	hiding
	tx      session.Tx
	refused error // of a write to a deleted space
}

// Put implements [session.Tx].
func (t *hidingTx) Put(key, value []byte) error {
	space := purge.SpaceOfKey(key)
	if hidden, err := t.hides(space); err != nil {
		return err
	} else if hidden {
		t.refused = deletingError(space)
		return t.refused
	}
	return t.tx.Put(key, value)
}

// Delete implements [session.Tx]. The records of a deleted space count as absent.
func (t *hidingTx) Delete(key []byte) error {
	if hidden, err := t.hides(purge.SpaceOfKey(key)); hidden || err != nil {
		return err
	}
	return t.tx.Delete(key)
}

// AvailableBuffer lends the buffer of the transaction, if that has one.
func (t *hidingTx) AvailableBuffer() []byte {
	if lender, ok := t.tx.(interface{ AvailableBuffer() []byte }); ok {
		return lender.AvailableBuffer()
	}
	return nil
}
