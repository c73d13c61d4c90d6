package search

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session/listing"
)

// Stale names a session whose records should be brought up to date.
type Stale struct {
	Session string
	Anew    bool // the present records are of no use
}

// staleSlots is the number of slots behind the records from which a search asks for newer records.
const staleSlots = 16

// scan visits each entry of a session once, as it is now, the newest first.
type scan struct {
	*Source
	t     *listing.Transcript
	visit func(*entry)

	limit   int64           // of work
	next    uint64          // the highest slot that was not visited yet
	changed map[uint64]bool // slots of messages that later slots have changed
	stale   bool
	anew    bool
}

// run reports whether the budget has sufficed. first is memory for a chunk.
func (s *scan) run(first *chunk) (whole bool, err error) {
	s.limit, s.next = s.work+Budget, s.t.Slots()
	found, err := s.chunkFrom(s.t, 1, first)
	s.stale = !found
	for c := first; found && err == nil && s.goesOn(); c = first {
		if first.last < s.next { // a look-up is cheaper than a scan, and most sessions have one chunk
			c, err = s.chunkBefore(s.t, s.next)
		}
		if err == nil && s.next < s.t.Slots() && c.last != s.next {
			err = errStaleRecords
		}
		if err == nil {
			s.stale = s.stale || s.next-c.last >= staleSlots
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

// directly visits the slots above one without their records.
func (s *scan) directly(above uint64) error {
	for ; s.next > above && s.goesOn(); s.next-- {
		e, changed, err := s.entryAt(s.t, s.next)
		if err != nil {
			return err
		}
		if s.visit(&e); changed != 0 {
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
	for i := len(c.entries) - 1; s.next >= c.first && s.goesOn(); s.next-- {
		var e *entry
		if i >= 0 && c.entries[i].slot == s.next {
			e, i = &c.entries[i], i-1
		}
		if lacked := e != nil && e.omitted&omitFile != 0; lacked || s.changed[s.next] {
			now, _, err := s.entryAt(s.t, s.next)
			if err != nil {
				return err
			}
			if e = &now; lacked && now.omitted&omitFile == 0 {
				s.stale, s.anew = true, true
			}
		}
		if e != nil {
			s.visit(e)
		}
	}
	return nil
}
