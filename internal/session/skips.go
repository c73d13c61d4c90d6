package session

import (
	"encoding/binary"
	"sort"
)

// SkipKey is the key of one end of a skip: a range of slots without live messages. See merge/skips.go.
func SkipKey(space, session string, slot uint64) []byte {
	return binary.BigEndian.AppendUint64(NamedKey(space, session, RecSkip, ""), slot)
}

// skipAt returns the other end of the skip that begins or ends at a slot, or 0 if there is none.
func (rd *Source) skipAt(slot uint64) (uint64, error) {
	if !rd.Head.HasEdits {
		return 0, nil
	}
	key := SkipKey(rd.Space, rd.Session, slot)
	b, err := rd.Reader.Get(key)
	if err != nil || b == nil {
		return 0, err
	}
	p := Unpacker{Rest: b}
	other := p.Uint()
	if other == 0 || other == slot || other > rd.Head.Slots {
		p.Fail()
	}
	return other, p.End(key)
}

// IsLive reports whether a slot holds a message that is not redacted.
func (rd *Source) IsLive(slot uint64) (bool, error) {
	e, err := LogEntryAt(rd.Reader, rd.Space, rd.Session, slot)
	if err != nil || !e.Message || !e.Edited {
		return e.Message, err
	}
	id, err := IDAt(rd.Reader, rd.Space, rd.Session, slot)
	if err != nil {
		return false, err
	}
	done, err := EditsAt(rd.Reader, rd.Space, rd.Session, id)
	return !done.Redacted, err
}

// NextLive returns the nearest slot with a live message after the given slot, or before it if back is set. If there is
// none, it returns the slot just outside the log. It calls crossed with the ends of each skip on the way.
func (rd *Source) NextLive(slot uint64, back bool, crossed func(near, far uint64)) (uint64, error) {
	for {
		if back {
			slot--
		} else {
			slot++
		}
		if slot = rd.NearestInRun(slot, back); slot == 0 || slot > rd.Head.Slots {
			return slot, nil
		}
		far, err := rd.skipAt(slot)
		if err != nil {
			return 0, err
		}
		if far != 0 && far < slot == back {
			if crossed != nil {
				crossed(slot, far)
			}
			slot = far
			continue
		}
		if live, err := rd.IsLive(slot); live || err != nil {
			return slot, err
		}
	}
}

// NearestInRun steps over the slots that removals have left without messages, forwards or backwards. It reads nothing.
func (rd *Source) NearestInRun(slot uint64, back bool) uint64 {
	m := rd.Head
	if slot >= m.Removals.Slot || m.Older.Apart {
		return slot
	}
	runs := m.Line.Runs
	switch i := sort.Search(len(runs), func(i int) bool { return runs[i].To >= slot }); {
	case i < len(runs) && (runs[i].From <= slot || !back):
		return max(slot, runs[i].From)
	case !back:
		return m.Slots + 1
	case i > 0:
		return runs[i-1].To
	}
	return 0
}
