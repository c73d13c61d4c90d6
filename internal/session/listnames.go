package session

import (
	"bytes"
	"errors"
	"fmt"
)

// KeyBehind returns a key that sorts after all records of a session.
func KeyBehind(space, name string) []byte { return append(Prefix(space, name), 0xff) }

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
		from = KeyBehind(space, after)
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
		from = KeyBehind(space, name)
	}
	return names, nil
}
