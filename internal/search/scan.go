package search

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session/listing"
)

// Stale names a session whose records should be brought up to date.
type Stale struct {
	Session string
	Anew    bool // the present records are to be dropped first
}

// staleSlots is the number of slots behind the records from which a search asks for newer records.
const staleSlots = 16

// scan visits each entry of a session once, as it is now, the newest first, with the counts of the terms.
type scan struct {
	*Source
	t     *listing.Transcript
	terms [][]byte
	visit func(*entry)

	limit   int64           // of work
	next    uint64          // the highest slot that was not visited yet
	changed map[uint64]bool // slots of messages that later slots have changed
	stale   bool
	anew    bool
}

// front is memory for the first chunks of a session, which are all chunks of most sessions. Each names the key of the
// next, so they take only a look-up each. Later chunks are found from the end, by a scan each, which costs several look-ups.
type front [16]chunk

// frontBytes ends a [front] of large chunks early.
const frontBytes = 512 << 10

func (s *scan) readFront(f *front) ([]chunk, error) {
	n := 0
	for next, limit := uint64(1), s.work+frontBytes; n < len(f) && next <= s.next && s.work < limit; n++ {
		if found, err := s.chunkFrom(s.t, next, &f[n]); !found {
			return f[:n], err
		}
		next = f[n].last + 1
	}
	return f[:n], nil
}

// run reports whether the budget has sufficed.
func (s *scan) run(f *front) (whole bool, err error) {
	s.limit, s.next = s.work+Budget, s.t.Slots()
	chunks, err := s.readFront(f)
	s.stale = len(chunks) == 0
	for len(chunks) > 0 && err == nil && s.goesOn() {
		c := &chunks[len(chunks)-1]
		if c.last < s.next {
			c, err = s.chunkBefore(s.t, s.next)
		}
		if err == nil && c.first == chunks[len(chunks)-1].first {
			chunks = chunks[:len(chunks)-1]
		}
		if err == nil && s.next < s.t.Slots() && c.last != s.next {
			err = errStaleRecords
		}
		if err == nil {
			s.stale = s.stale || s.next-c.last >= staleSlots || s.next == s.t.Slots() && s.scattered(s.t, c)
			if err = s.directly(c.last); err == nil && s.goesOn() {
				err = s.chunk(c)
			}
		}
	}
	if errors.Is(err, errStaleRecords) {
		s.stale, s.anew, err = true, true, nil
	}
	if err == nil {
		err = s.directly(0)
	}
	return s.next == 0, err
}

func (s *scan) goesOn() bool { return s.next > 0 && s.work < s.limit }

// countedEntry reads the next slot directly.
func (s *scan) countedEntry() (e entry, changed uint64, err error) {
	e, changed, err = s.entryAt(s.t, s.next)
	e.counts = countTerms(e.text, s.terms)
	return e, changed, err
}

// directly visits the slots above one without their records.
func (s *scan) directly(above uint64) error {
	for ; s.next > above && s.goesOn(); s.next-- {
		e, changed, err := s.countedEntry()
		if err != nil {
			return err
		}
		s.visit(&e)
		if changed != 0 {
			if s.changed == nil {
				s.changed = map[uint64]bool{}
			}
			s.changed[changed] = true
		}
	}
	return nil
}

// chunk visits the slots of a chunk. It reads those again that have changed, or whose files may have come.
func (s *scan) chunk(c *chunk) error {
	if c.earlier {
		s.stale, s.anew = true, true
	}
	if err := c.count(&s.words, s.terms); err != nil {
		return err
	}
	for i := len(c.entries) - 1; s.next >= c.first && s.goesOn(); s.next-- {
		var e *entry
		if i >= 0 && c.entries[i].slot == s.next {
			e, i = &c.entries[i], i-1
		}
		if lacked := e != nil && e.omitted&omitFile != 0; lacked || s.changed[s.next] {
			now, _, err := s.countedEntry()
			if err != nil {
				return err
			}
			e = &now
			if lacked && now.omitted&omitFile == 0 {
				s.stale, s.anew = true, true
			}
		}
		if e != nil {
			s.visit(e)
		}
	}
	return nil
}
