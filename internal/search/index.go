package search

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
)

// Records are made in three steps, so that the committer never waits for texts to be folded:
//
//  1. [Begin] commits a mark among the session's search records.
//  2. [Source.Prepare] reads a later snapshot.
//  3. [Update.Commit] stores the result if the mark is still there.
//
// Whatever deletes the search records in between, such as an erasure or a repair, deletes the mark too. Writes in between
// do no harm, because their slots lie behind the new records. Only one goroutine may take these steps for a store.
const markSlot = 0

// stepWork bounds what one [Source.Prepare] reads, and so the size of its commit.
const stepWork = 4 << 20

// Due reports whether the records of a session end before its log does, should be joined, or must be made again.
func (s *Source) Due(id string) (due, anew bool, err error) {
	t, err := listing.TranscriptOf(s, s.Space, id)
	if t == nil || !searched(t) {
		return false, false, err
	}
	last, err := s.chunkBefore(t, t.Slots())
	if errors.Is(err, errStaleRecords) || err == nil && last.earlier {
		return true, true, nil
	}
	return err == nil && (last.last < t.Slots() || s.scattered(t, last)), false, err
}

// Begin is the first step.
func Begin(tx session.Tx, space string, stale Stale) error {
	t, err := listing.TranscriptOf(tx, space, stale.Session)
	if t != nil && stale.Anew {
		err = session.DropSearch(tx, space, stale.Session)
	}
	if t == nil || err != nil {
		return err
	}
	return tx.Put(session.SearchKey(space, stale.Session, markSlot), []byte{1})
}

// Update has new records of a session.
type Update struct {
	More bool // further steps are needed

	space, session string
	records        map[uint64][]byte // nil deletes one
	drop           bool
}

// Spent reports whether the updates that were prepared from this source should be committed before more are prepared.
func (s *Source) Spent() bool { return s.work >= stepWork }

// Prepare is the second step.
func (s *Source) Prepare(id string) (*Update, error) {
	u := &Update{space: s.Space, session: id, records: map[uint64][]byte{}}
	t, err := listing.TranscriptOf(s, s.Space, id)
	if t == nil || !searched(t) {
		return u, err
	}
	chunks, replaced, err := s.extend(t)
	if errors.Is(err, errStaleRecords) {
		u.More, u.drop = true, true
		return u, nil
	}
	if err != nil {
		return nil, err
	}
	for _, first := range replaced {
		u.records[first] = nil
	}
	for _, c := range chunks {
		c.encode(u.records)
	}
	u.More = len(chunks) > 0 && chunks[0].last < t.Slots()
	return u, nil
}

// extend returns a new last chunk with further slots, and then the other chunks that these slots have changed. replaced
// has the first slots of the chunks that were joined into the new one.
func (s *Source) extend(t *listing.Transcript) (chunks []*chunk, replaced []uint64, _ error) {
	last, err := s.chunkBefore(t, t.Slots())
	if err != nil || last.last == t.Slots() && !s.scattered(t, last) {
		return nil, nil, err
	}
	added := &chunk{first: last.last + 1, last: last.last}
	var changes []entry
	for limit := s.work + stepWork; added.last < t.Slots() && s.work < limit; {
		e, changed, err := s.entryAt(t, added.last+1)
		if err != nil {
			return nil, nil, err
		}
		added.entries, added.last = append(added.entries, e), e.slot
		if changed == 0 || changed > last.last {
			continue
		}
		if e, _, err = s.entryAt(t, changed); err != nil {
			return nil, nil, err
		}
		changes = append(changes, e)
		if !slices.ContainsFunc(chunks, func(c *chunk) bool { return c.has(changed) }) {
			c, err := s.chunkBefore(t, changed)
			if err != nil || !c.has(changed) {
				return nil, nil, cmp.Or(err, errStaleRecords)
			}
			if err := c.unpack(&s.words); err != nil {
				return nil, nil, err
			}
			s.work += textWork * chunkBytes // it is written again
			chunks = append(chunks, c)
		}
	}
	if replaced, err = s.join(t, last, added); err != nil {
		return nil, nil, err
	}
	chunks = append([]*chunk{added}, slices.DeleteFunc(chunks, func(c *chunk) bool { return added.has(c.first) })...)
	for _, e := range changes {
		chunks[slices.IndexFunc(chunks, func(c *chunk) bool { return c.has(e.slot) })].set(e)
	}
	return chunks, replaced, nil
}

func (c *chunk) has(slot uint64) bool { return c.first <= slot && slot <= c.last }

func (c *chunk) set(e entry) {
	at, found := slices.BinarySearchFunc(c.entries, e.slot, func(e entry, slot uint64) int { return cmp.Compare(e.slot, slot) })
	if found {
		c.entries[at] = e
	} else {
		c.entries = slices.Insert(c.entries, at, e)
	}
}

// Commit is the third step.
func (u *Update) Commit(tx session.Tx) error {
	mark := session.SearchKey(u.space, u.session, markSlot)
	if b, err := tx.Get(mark); b == nil && !errors.Is(err, session.ErrCorrupt) { // a damaged mark is still there
		return err
	}
	t, err := listing.TranscriptOf(tx, u.space, u.session)
	if err != nil {
		return err
	}
	if t == nil || u.drop {
		return session.DropSearch(tx, u.space, u.session)
	}
	for _, first := range slices.Sorted(maps.Keys(u.records)) {
		if key := session.SearchKey(u.space, u.session, first); u.records[first] == nil {
			err = tx.Delete(key)
		} else {
			err = tx.Put(key, u.records[first])
		}
		if err != nil {
			return err
		}
	}
	return tx.Delete(mark)
}
