package views

import (
	"encoding/binary"

	"github.com/causeway-sync/causeway/internal/session"
)

// logAhead has log entries that one scan has read. In a store that costs a fraction of a look-up for each.
type logAhead struct {
	first   uint64
	entries []session.LogEntry
}

// Bounds of the entries for which a scan pays.
const leastAhead, mostAhead = 16, 64

// ReadLogEnd reads the last entries of the log for a page of so many messages for which no pieces are kept yet.
//
// The scan ends at a missing or damaged entry. If the page needs that one, its look-up reports the fault.
func (rd *Reading) ReadLogEnd(messages int) {
	count := min(uint64(max(messages, 0)), mostAhead, rd.Head.Slots)
	if rd.Pieces.Table != nil && !rd.Pieces.Table.Empty() || count < leastAhead {
		return
	}
	a := &rd.ahead
	a.first, a.entries = rd.Head.Slots-count+1, make([]session.LogEntry, 0, count)
	for stored, err := range rd.Reader.Scan(session.NamedKey(rd.Space, rd.Session, session.RecLog, ""), session.LogKey(rd.Space, rd.Session, a.first), false) {
		var e session.LogEntry
		if err == nil {
			e, err = session.DecodeLogEntry(stored.Key, stored.Value)
		}
		if err != nil || binary.BigEndian.Uint64(stored.Key[len(stored.Key)-8:]) != a.first+uint64(len(a.entries)) {
			return
		}
		if a.entries = append(a.entries, e); len(a.entries) == cap(a.entries) {
			return
		}
	}
}

// entry is [session.LogEntryAt] for the session that is being read.
func (rd *Reading) entry(slot uint64) (session.LogEntry, error) {
	if a := &rd.ahead; slot >= a.first && slot-a.first < uint64(len(a.entries)) {
		if rd.Pieces.Computing {
			rd.Pieces.Table.Use(session.LogKey(rd.Space, rd.Session, slot))
		}
		return a.entries[slot-a.first], nil
	}
	return session.LogEntryAt(rd.Reader, rd.Space, rd.Session, slot)
}
