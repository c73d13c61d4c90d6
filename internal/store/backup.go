package store

import "bytes"

// Own reports whether a key is one that the store writes by itself: a copy of
// the store leaves it out.
func Own(key []byte) bool {
	return bytes.Equal(key, commitKey) || bytes.Equal(key, journalKey) || bytes.Equal(key, partialKey)
}
