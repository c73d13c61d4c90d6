package storeread

import (
	"bytes"
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// EachHead visits all feeds that are held, by space and origin.
func EachHead(r session.Reader, visit func(protocol.FeedHead) error) error {
	spaces, err := replica.Spaces(r)
	if err != nil {
		return err
	}
	for _, space := range spaces {
		heads, err := replica.Heads(r, space)
		if err != nil {
			return err
		}
		for _, h := range heads {
			if err := visit(h); err != nil {
				return err
			}
		}
	}
	return nil
}

// SplitDamage returns err as damage if it is about a damaged record, and as other if not.
func SplitDamage(err error) (damage, other error) {
	if errors.Is(err, session.ErrCorrupt) {
		return err, nil
	}
	return nil, err
}

// Optional reads a record that the caller can do without. Damage gives a nil value, and no error.
func Optional(r session.Reader, key []byte) (value []byte, damaged bool, err error) {
	value, err = r.Get(key)
	damage, err := SplitDamage(err)
	return value, damage != nil, err
}

// HasAny reports whether any of the keys has a record. A damaged record counts.
func HasAny(r session.Reader, keys ...[]byte) (bool, error) {
	for _, key := range keys {
		note, err := r.Get(key)
		if damage, err := SplitDamage(err); note != nil || damage != nil || err != nil {
			return true, err
		}
	}
	return false, nil
}

// EntriesAt copies the records below a prefix, so that the caller can write.
func EntriesAt(r session.Reader, prefix []byte) (all []session.Entry, err error) {
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return nil, err
		}
		all = append(all, session.Entry{Key: bytes.Clone(e.Key), Value: bytes.Clone(e.Value)})
	}
	return all, nil
}

// OneEntry copies the first record of a scan. Its key is nil if there is none.
func OneEntry(r session.Reader, prefix, from []byte, reverse bool) (session.Entry, error) {
	for e, err := range r.Scan(prefix, from, reverse) {
		return session.Entry{Key: bytes.Clone(e.Key), Value: bytes.Clone(e.Value)}, err
	}
	return session.Entry{}, nil
}

// Value runs read inside view, and returns the result of read with the error of view.
func Value[T any](view func(func(session.Reader) error) error, read func(session.Reader) (T, error)) (value T, err error) {
	err = view(func(r session.Reader) (err error) {
		value, err = read(r)
		return err
	})
	return value, err
}
