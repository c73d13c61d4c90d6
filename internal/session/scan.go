package session

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
)

// KeyAfter returns a key that sorts after all records of a session.
func KeyAfter(space, name string) []byte { return append(Prefix(space, name), 0xff) }

// SessionFrom returns the session of the first record at or after a key. If that record is damaged, it returns both the name and the error.
func SessionFrom(r Reader, space string, from []byte) (string, error) {
	prefix := spacePrefix(space)
	for e, err := range r.Scan(prefix, from, false) {
		if bad, ok := errors.AsType[*CorruptError](err); ok {
			rest, _ := bytes.CutPrefix(bad.Key, prefix)
			name, _, _ := bytes.Cut(rest, []byte{0})
			return string(name), err
		}
		if err != nil {
			return "", fmt.Errorf("scan space %s: %w", space, err)
		}
		name, _, ok := bytes.Cut(e.Key[len(prefix):], []byte{0})
		if !ok {
			return "", &CorruptError{Key: e.Key, Err: ErrPacked, Hint: RepairHint}
		}
		return string(name), nil
	}
	return "", nil
}

// SessionNames lists up to limit sessions of a space (0 or less: all) by name, starting after the given one. It includes erased and
// expired sessions.
func SessionNames(r Reader, space, after string, limit int) ([]string, error) {
	var names []string
	var from []byte
	if after != "" {
		from = KeyAfter(space, after)
	}
	for limit <= 0 || len(names) < limit {
		name, err := SessionFrom(r, space, from)
		if err != nil {
			return nil, err
		}
		if name == "" {
			break
		}
		names = append(names, name)
		from = KeyAfter(space, name)
	}
	return names, nil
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

// SessionsFrom yields the stored session names of a space that begin with stem. It reads one record of each session, which may be
// damaged. No scan is open during a yield.
func SessionsFrom(r Reader, space, stem string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		sessions := spacePrefix(space)
		prefix := append(sessions[:len(sessions):len(sessions)], stem...)
		for from := []byte(nil); ; {
			key := []byte(nil)
			for e, err := range r.Scan(prefix, from, false) {
				key = e.Key
				if bad, ok := errors.AsType[*CorruptError](err); ok {
					key = bad.Key
				} else if err != nil {
					yield("", err)
					return
				}
				break
			}
			if key == nil {
				return
			}
			session, _, _ := bytes.Cut(key[len(sessions):], []byte{0})
			from = append(append(sessions[:len(sessions):len(sessions)], session...), 1)
			if !yield(string(session), nil) {
				return
			}
		}
	}
}
