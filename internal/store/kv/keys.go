package kv

import (
	"iter"
	"slices"
	"sort"
	"strings"
)

// chunkKeysMax is how many keys one chunk holds before it is split in two.
const chunkKeysMax = 256

// Keys is an ordered set of keys. The zero value is empty and ready.
//
// Invariant: no chunk is empty; keys rise within and across chunks.
type Keys struct {
	chunks [][]string
	count  int
}

// Len gives the number of keys.
func (k *Keys) Len() int { return k.count }

// Insert adds key; it does nothing if the key is there.
func (k *Keys) Insert(key string) {
	if len(k.chunks) == 0 {
		k.chunks = [][]string{append(make([]string, 0, 8), key)}
		k.count = 1
		return
	}
	c := k.chunk(key)
	at, found := place(k.chunks[c], key)
	if found {
		return
	}
	k.chunks[c] = slices.Insert(k.chunks[c], at, key)
	k.count++
	if full := k.chunks[c]; len(full) > chunkKeysMax {
		half := len(full) / 2
		upper := slices.Clone(full[half:])
		clear(full[half:])
		k.chunks[c] = full[:half]
		k.chunks = slices.Insert(k.chunks, c+1, upper)
	}
}

// Remove takes key away; it does nothing if the key is not there.
func (k *Keys) Remove(key string) {
	if len(k.chunks) == 0 {
		return
	}
	c := k.chunk(key)
	at, found := place(k.chunks[c], key)
	if !found {
		return
	}
	k.count--
	if len(k.chunks[c]) == 1 {
		k.chunks = slices.Delete(k.chunks, c, c+1)
		return
	}
	k.chunks[c] = slices.Delete(k.chunks[c], at, at+1)
}

// Clone returns a copy that shares nothing.
func (k *Keys) Clone() Keys {
	chunks := make([][]string, len(k.chunks))
	for i, c := range k.chunks {
		chunks[i] = slices.Clone(c)
	}
	return Keys{chunks: chunks, count: k.count}
}

// Scan yields the keys with prefix as [session.Reader] describes it. The set
// must not change meanwhile.
func (k *Keys) Scan(prefix, from string, hasFrom, reverse bool) iter.Seq[string] {
	return func(yield func(string) bool) {
		if reverse {
			k.down(prefix, from, hasFrom, yield)
			return
		}
		k.up(prefix, from, hasFrom, yield)
	}
}

func (k *Keys) up(prefix, from string, hasFrom bool, yield func(string) bool) {
	if len(k.chunks) == 0 {
		return
	}
	start := prefix
	if hasFrom && from > prefix {
		start = from
	}
	c := k.chunk(start)
	at, _ := place(k.chunks[c], start)
	for ; c < len(k.chunks); c, at = c+1, 0 {
		for _, key := range k.chunks[c][at:] {
			if !strings.HasPrefix(key, prefix) || !yield(key) {
				return
			}
		}
	}
}

func (k *Keys) down(prefix, from string, hasFrom bool, yield func(string) bool) {
	behind := func(key string) bool { return hasFrom && key > from || key > prefix && !strings.HasPrefix(key, prefix) }
	for c := sort.Search(len(k.chunks), func(i int) bool { return behind(k.chunks[i][0]) }) - 1; c >= 0; c-- {
		chunk := k.chunks[c]
		for _, key := range slices.Backward(chunk[:sort.Search(len(chunk), func(i int) bool { return behind(chunk[i]) })]) {
			if !strings.HasPrefix(key, prefix) || !yield(key) {
				return
			}
		}
	}
}

// chunk gives the index of the chunk that key is in or belongs into.
func (k *Keys) chunk(key string) int {
	at := sort.Search(len(k.chunks), func(i int) bool { return k.chunks[i][0] > key })
	return max(at-1, 0)
}

// place gives where key is in a chunk, or belongs. It is [slices.BinarySearch], which
// compares each string with itself too.
func place(chunk []string, key string) (at int, found bool) {
	at = sort.Search(len(chunk), func(i int) bool { return chunk[i] >= key })
	return at, at < len(chunk) && chunk[at] == key
}
