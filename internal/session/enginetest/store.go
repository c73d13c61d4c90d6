package enginetest

import (
	"bytes"
	"iter"
	"maps"
	"slices"
	"sort"

	"github.com/causeway-sync/causeway/internal/session"
)

// Store is a store in memory: a transaction that is always open.
type Store struct {
	Values   map[string][]byte
	Keys     []string // sorted; nil until the next scan sorts them
	scanning int
	Gets     int
	Puts     int
	Deletes  int
	Broken   map[string]bool
}

func NewStore() *Store { return &Store{Values: map[string][]byte{}, Broken: map[string]bool{}} }

func (t *Store) Get(key []byte) ([]byte, error) {
	t.Gets++
	if t.Broken[string(key)] {
		return nil, &session.CorruptError{Key: key, Err: session.ErrPacked}
	}
	v, ok := t.Values[string(key)]
	if !ok {
		return nil, nil
	}
	return append([]byte{}, v...), nil
}

func (t *Store) Put(key, value []byte) error {
	t.mustNotScan()
	t.Puts++
	k := string(key)
	if at, found := slices.BinarySearch(t.Keys, k); !found && t.Keys != nil {
		t.Keys = slices.Insert(t.Keys, at, k)
	}
	delete(t.Broken, k)
	t.Values[k] = append([]byte{}, value...)
	return nil
}

func (t *Store) Delete(key []byte) error {
	t.mustNotScan()
	t.Deletes++
	k := string(key)
	if at, found := slices.BinarySearch(t.Keys, k); found {
		t.Keys = slices.Delete(t.Keys, at, at+1)
	}
	delete(t.Values, k)
	delete(t.Broken, k)
	return nil
}

func (t *Store) mustNotScan() {
	if t.scanning > 0 {
		panic("write within a scan")
	}
}

func (t *Store) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		t.scanning++
		defer func() { t.scanning-- }()
		if t.Keys == nil {
			t.Keys = slices.Sorted(maps.Keys(t.Values))
		}
		at := sort.SearchStrings(t.Keys, string(max(string(prefix), string(from))))
		if reverse {
			at = t.lastBefore(prefix, from)
		}
		for at >= 0 && at < len(t.Keys) && bytes.HasPrefix([]byte(t.Keys[at]), prefix) {
			k := t.Keys[at]
			if t.Broken[k] {
				yield(session.Entry{}, &session.CorruptError{Key: []byte(k), Err: session.ErrPacked})
				return
			}
			if !yield(session.Entry{Key: []byte(k), Value: append([]byte{}, t.Values[k]...)}, nil) {
				return
			}
			if at++; reverse {
				at -= 2
			}
		}
	}
}

func (t *Store) lastBefore(prefix, from []byte) int {
	if from != nil {
		i := sort.SearchStrings(t.Keys, string(from))
		if i < len(t.Keys) && t.Keys[i] == string(from) {
			return i
		}
		return i - 1
	}
	return sort.Search(len(t.Keys), func(i int) bool {
		return t.Keys[i] > string(prefix) && !bytes.HasPrefix([]byte(t.Keys[i]), prefix)
	}) - 1
}
