package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session/listing"
)

// An update adds a chunk with only the new slots. But each chunk costs a search a look-up, so the small chunks at the end
// of a session are joined: a few to a group, and a few groups to a full chunk. A text is thus written about three times,
// and a session ends in about ten small chunks at most.
const (
	smallBytes = 2 << 10 // up to which the last chunk is simply written again
	groupBytes = 5 << 10
	fullBytes  = 26 << 10 // leaves room for a group below [chunkBytes]
)

// restAfter is how long a session must have been inactive before a search has all its small chunks joined.
const restAfter = time.Hour

// part describes a small chunk. Its size only guides the joins, so edits need not correct it.
type part struct{ first, bytes uint64 }

// partsToKeep returns how many of the small chunks stay as they are. The later ones are joined with so many new bytes.
func partsToKeep(parts []part, added uint64) int {
	all, group, groupStart := added, added, 0
	for i, p := range parts {
		all, group = all+p.bytes, group+p.bytes
		if p.bytes >= groupBytes {
			group, groupStart = added, i+1
		}
	}
	switch n := len(parts); {
	case all >= fullBytes:
		return 0
	case group >= groupBytes:
		return groupStart
	case n > 0 && parts[n-1].bytes+added <= smallBytes:
		return n - 1
	}
	return len(parts)
}

// rests reports whether a conversation seems to be over. A wrong clock only costs bytes or look-ups.
func (s *Source) rests(t *listing.Transcript) bool { return s.Now.Sub(t.Active()) >= restAfter }

// scattered reports whether a resting session ends in several small chunks. last is its last chunk.
func (s *Source) scattered(t *listing.Transcript, last *chunk) bool {
	return len(last.before) > 0 && s.rests(t)
}

// join extends a new chunk backwards over the chunks that it replaces, and returns their first slots. last is the last
// stored chunk.
func (s *Source) join(t *listing.Transcript, last, added *chunk) (replaced []uint64, _ error) {
	parts, keep := last.before, 0
	if size := last.size(); last.last > 0 && (size < fullBytes || len(parts) > 0) {
		parts = append(parts, part{last.first, size})
	}
	if !s.rests(t) {
		keep = partsToKeep(parts, added.size())
	}
	added.before = parts[:keep]
	if keep == len(parts) {
		return nil, nil
	}
	var entries []entry
	var c chunk
	for next := parts[keep].first; next != last.first; next = c.last + 1 {
		if found, err := s.chunkFrom(t, next, &c); !found {
			return nil, cmp.Or(err, errStaleRecords)
		}
		if err := c.unpack(&s.words); err != nil {
			return nil, err
		}
		entries, replaced = append(entries, c.entries...), append(replaced, next)
	}
	if err := last.unpack(&s.words); err != nil {
		return nil, err
	}
	added.first, added.entries = parts[keep].first, slices.Concat(entries, last.entries, added.entries)
	return append(replaced, last.first), nil
}
