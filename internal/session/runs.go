package session

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
)

// The head of a session with many branches has only the latest runs of its timeline. The older ones lie in a record of
// their own, which a reply to a recent message neither reads nor writes.

// When a head has more than MaxHeadRuns runs, all but keptHeadRuns move to the separate record.
const (
	MaxHeadRuns  = 64
	keptHeadRuns = 16
)

// olderRuns says what a head knows of the runs that have left it.
type olderRuns struct {
	Apart  bool   // Head.Line lacks them
	stored bool   // there is a record of them
	Last   uint64 // with Apart: [conflict.Timeline.Last] of all runs; 0: not known
}

func runsKey(space, session string) []byte { return NamedKey(space, session, recRuns, "") }

// HasSeveralRuns reports whether the whole timeline has more than one run.
func (m *Head) HasSeveralRuns() bool { return m.Older.Apart || len(m.Line.Runs) > 1 }

// WholeLine returns the timeline with all its runs.
func (m *Head) WholeLine(r Reader, space, session string) (conflict.Timeline, error) {
	if !m.Older.Apart {
		return m.Line, nil
	}
	older, err := OlderLine(r, space, session)
	return conflict.Timeline{Runs: slices.Concat(older.Runs, m.Line.Runs), Tip: m.Line.Tip, Waits: slices.Concat(older.Waits, m.Line.Waits)}, err
}

// OlderLine reads the runs that have left the head. The session must have some.
func OlderLine(r Reader, space, session string) (conflict.Timeline, error) {
	key := runsKey(space, session)
	b, err := r.Get(key)
	if err != nil {
		return conflict.Timeline{}, fmt.Errorf("read branches of session %s: %w", session, err)
	}
	if b == nil {
		return conflict.Timeline{}, MissingError(key)
	}
	p := Unpacker{Rest: b}
	older := unpack(&p, conflict.DecodeTimeline)
	if len(p.Rest) > 0 {
		older.Waits = p.waits()
	}
	return older, p.End(key)
}

// LineBelow returns a part of the timeline that has the message at a slot, and all that follows from it. Slot 0 is the root.
func (m *Head) LineBelow(r Reader, space, session string, slot uint64) (conflict.Timeline, error) {
	if m.Line.Has(slot) {
		return m.Line, nil
	}
	return m.WholeLine(r, space, session)
}

func appendWaits(b []byte, waits []conflict.Wait) []byte {
	b = binary.AppendUvarint(b, uint64(len(waits)))
	for _, w := range waits {
		b = binary.AppendUvarint(binary.AppendUvarint(b, w.Slot), w.Behind)
	}
	return b
}

func (p *Unpacker) waits() (waits []conflict.Wait) {
	for range p.Count() {
		waits = append(waits, conflict.Wait{Slot: p.Uint(), Behind: p.Uint()})
	}
	return waits
}

// LoadLine loads the older runs into m.Line.
func (m *Head) LoadLine(r Reader, space, session string) error {
	line, err := m.WholeLine(r, space, session)
	if err == nil {
		m.Line, m.Older.Apart = line, false
	}
	return err
}

// LastSlot is [conflict.Timeline.Last] of all runs.
func (m *Head) LastSlot(r Reader, space, session string) (uint64, error) {
	if m.Older.Apart && m.Older.Last != 0 {
		return m.Older.Last, nil
	}
	line, err := m.WholeLine(r, space, session)
	return line.Last(), err
}

// SplitLine moves the older runs to their own record if there are too many. m.Line must have all runs.
func (m *Head) SplitLine(tx Tx, space, session string) error {
	var older conflict.Timeline
	whole := m.Line
	if len(whole.Runs) > MaxHeadRuns {
		older, m.Line = whole.Split(keptHeadRuns)
	}
	if len(m.Line.Runs) > MaxHeadRuns { // an old run replies to one of the latest, such as a summary, so the head keeps fewer
		older, m.Line = whole.Split(1)
	}
	was := m.Older.stored
	m.Older = olderRuns{Apart: len(older.Runs) > 0, stored: len(older.Runs) > 0}
	switch {
	case m.Older.stored:
		b := older.AppendBinary(nil)
		if len(older.Waits) > 0 {
			b = appendWaits(b, older.Waits)
		}
		return tx.Put(runsKey(space, session), b)
	case was:
		return tx.Delete(runsKey(space, session))
	}
	return nil
}
