package session

import (
	"fmt"
	"math"

	"github.com/causeway-sync/causeway/conflict"
)

// ContextLeaves is the stored form of a session's context: its registers, counters and sets by path.
type ContextLeaves struct {
	Registers map[string]conflict.Register
	Counters  map[string]conflict.Counter
	Sets      map[string]conflict.Set
}

// LeavesAt reads the whole context.
func LeavesAt(r Reader, space, session string, m *Head) (ContextLeaves, error) {
	var l ContextLeaves
	var err error
	if m.HasRegisters {
		if l.Registers, err = ScanNamed(r, space, session, RecRegister, conflict.DecodeRegister); err != nil {
			return ContextLeaves{}, err
		}
	}
	if m.HasCounters {
		if l.Counters, err = ScanNamed(r, space, session, RecCounter, conflict.DecodeCounter); err != nil {
			return ContextLeaves{}, err
		}
	}
	if m.HasSets {
		if l.Sets, err = ScanNamed(r, space, session, RecSet, conflict.DecodeSet); err != nil {
			return ContextLeaves{}, err
		}
	}
	return l, nil
}

// RecordDecoder decodes a value from the front of a record, and returns the remaining bytes.
type RecordDecoder[T any] = func([]byte) (T, []byte, error)

// ScanNamed reads all records of one kind in a session, by name.
func ScanNamed[T any](r Reader, space, session string, kind byte, decode RecordDecoder[T]) (map[string]T, error) {
	found := map[string]T{}
	prefix := NamedKey(space, session, kind, "")
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("scan session %s: %w", session, err)
		}
		v, err := DecodeAll(e.Key, e.Value, decode)
		if err != nil {
			return nil, err
		}
		found[string(e.Key[len(prefix):])] = v
	}
	return found, nil
}

// DecodeAll decodes a whole record. Remaining bytes count as damage.
func DecodeAll[T any](key, b []byte, decode RecordDecoder[T]) (T, error) {
	p := Unpacker{Rest: b}
	v := unpack(&p, decode)
	return v, p.End(key)
}

// ReadNamed reads one record; an absent one gives the zero value and false.
func ReadNamed[T any](r Reader, key []byte, decode RecordDecoder[T]) (T, bool, error) {
	var zero T
	b, err := r.Get(key)
	if err != nil {
		return zero, false, fmt.Errorf("read %q: %w", key, err)
	}
	if b == nil {
		return zero, false, nil
	}
	v, err := DecodeAll(key, b, decode)
	return v, err == nil, err
}

// AddWithin returns a+b, clamped to the range of int64.
func AddWithin(a, b int64) int64 {
	switch {
	case b > 0 && a > math.MaxInt64-b:
		return math.MaxInt64
	case b < 0 && a < math.MinInt64-b:
		return math.MinInt64
	}
	return a + b
}
