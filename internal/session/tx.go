package session

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
)

// Reader is the reading half of a store transaction: a consistent view that
// includes the transaction's own writes. Keys are compared as bytes.
type Reader interface {
	// Get returns the value at key, or nil and no error when there is none.
	// The slice may be shared: nobody changes its bytes. A damaged record is an error that wraps
	// [ErrCorrupt], never nil and never other bytes.
	Get(key []byte) ([]byte, error)
	// Scan yields the entries whose key begins with prefix: upwards from the
	// smallest key >= from, or downwards from the largest key <= from when
	// reverse is set. A nil from begins at that end of the prefix. After the
	// first error it stops. Key and value may be shared, as in Get. The scan must
	// not be interleaved with writes of the same transaction.
	Scan(prefix, from []byte, reverse bool) iter.Seq2[Entry, error]
}

// Tx is a store transaction: all of its writes become durable together or not
// at all. One goroutine owns it.
type Tx interface {
	Reader
	// Put stores value at key. It keeps neither slice.
	Put(key, value []byte) error
	// Delete removes key; an absent key is no error.
	Delete(key []byte) error
}

// PutEncoded stores at key what encode appends. It uses the transaction's buffer, if that has one.
func PutEncoded(tx Tx, key []byte, encode func([]byte) []byte) error {
	var b []byte
	if lender, ok := tx.(interface{ AvailableBuffer() []byte }); ok {
		b = lender.AvailableBuffer()
	}
	return tx.Put(key, encode(b))
}

// Entry is one key and its value.
type Entry struct {
	Key, Value []byte
}

// MoveKey moves an index entry to another position. Position 0 means no entry.
func MoveKey(tx Tx, from, to uint64, key func(uint64) []byte) error {
	if from != 0 {
		if err := tx.Delete(key(from)); err != nil {
			return err
		}
	}
	if to != 0 {
		return tx.Put(key(to), nil)
	}
	return nil
}

// ClearPrefix deletes up to limit keys with the prefix, all of them if limit
// is negative, damaged ones too, and returns how many it deleted.
func ClearPrefix(tx Tx, prefix []byte, limit int) (int, error) {
	return ClearPrefixExcept(tx, prefix, nil, limit)
}

// ClearPrefixExcept is [ClearPrefix], but leaves the key kept.
func ClearPrefixExcept(tx Tx, prefix, kept []byte, limit int) (int, error) {
	var keys [][]byte
	var from []byte
	for again := true; again; {
		again = false
		for e, err := range tx.Scan(prefix, from, false) {
			if limit >= 0 && len(keys) >= limit {
				break
			}
			if err == nil {
				if !bytes.Equal(e.Key, kept) {
					keys = append(keys, e.Key)
				}
				continue
			}
			bad, ok := errors.AsType[*CorruptError](err)
			if !ok || !bytes.HasPrefix(bad.Key, prefix) || string(bad.Key) < string(from) {
				return 0, fmt.Errorf("scan %q: %w", prefix, err)
			}
			keys = append(keys, bad.Key)
			from, again = append(append([]byte(nil), bad.Key...), 0), true
			break
		}
	}
	for _, key := range keys {
		if err := tx.Delete(key); err != nil {
			return 0, fmt.Errorf("delete %q: %w", key, err)
		}
	}
	return len(keys), nil
}
