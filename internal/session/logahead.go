package session

import "encoding/binary"

// logAhead has log entries that one scan has read. In a store that costs a fraction of a look-up for each.
type logAhead struct {
	first   uint64
	entries []entry
}

// Bounds of the entries for which a scan pays.
const leastAhead, mostAhead = 16, 64

// readLogEnd reads the last entries of the log for a page of so many messages that keeps no pieces. A piece has to read
// its entry by itself, or it would not depend on it.
//
// The scan ends at a missing or damaged entry. If the page needs that one, its look-up reports the fault.
func (rd *reading) readLogEnd(messages int) {
	count := min(uint64(max(messages, 0)), mostAhead, rd.m.slots)
	if rd.pieces.table != nil || count < leastAhead {
		return
	}
	a := &rd.ahead
	a.first, a.entries = rd.m.slots-count+1, make([]entry, 0, count)
	for stored, err := range rd.r.Scan(namedKey(rd.space, rd.session, recLog, ""), logKey(rd.space, rd.session, a.first), false) {
		var e entry
		if err == nil {
			e, err = decodeEntry(stored.Key, stored.Value)
		}
		if err != nil || binary.BigEndian.Uint64(stored.Key[len(stored.Key)-8:]) != a.first+uint64(len(a.entries)) {
			return
		}
		if a.entries = append(a.entries, e); len(a.entries) == cap(a.entries) {
			return
		}
	}
}

// entry is [entryAt] for the session that is being read.
func (rd *reading) entry(slot uint64) (entry, error) {
	if a := &rd.ahead; slot >= a.first && slot-a.first < uint64(len(a.entries)) {
		return a.entries[slot-a.first], nil
	}
	return entryAt(rd.r, rd.space, rd.session, slot)
}
