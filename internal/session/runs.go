package session

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
)

// The head of a session with many branches has only the latest runs of its timeline. The older ones lie in a record of
// their own, which a reply to a recent message neither reads nor writes.

// Runs in a head: when there are more than maxHeadRuns, all but keptHeadRuns leave it.
const (
	maxHeadRuns  = 64
	keptHeadRuns = 16
)

// olderRuns says what a head knows of the runs that have left it.
type olderRuns struct {
	apart  bool   // meta.line lacks them
	stored bool   // there is a record of them
	last   uint64 // with apart: [conflict.Timeline.Last] of all runs; 0: not known
}

func runsKey(space, session string) []byte { return namedKey(space, session, recRuns, "") }

// wholeLine gives the timeline with all its runs.
func (m *meta) wholeLine(r Reader, space, session string) (conflict.Timeline, error) {
	if !m.older.apart {
		return m.line, nil
	}
	key := runsKey(space, session)
	b, err := r.Get(key)
	if err != nil {
		return conflict.Timeline{}, fmt.Errorf("read branches of session %s: %w", session, err)
	}
	if b == nil {
		return conflict.Timeline{}, missing(key)
	}
	p := packed{rest: b}
	older := unpack(&p, conflict.DecodeTimeline)
	return conflict.Timeline{Runs: slices.Concat(older.Runs, m.line.Runs), Tip: m.line.Tip}, p.end(key)
}

// loadLine has m.line hold all runs.
func (m *meta) loadLine(r Reader, space, session string) error {
	line, err := m.wholeLine(r, space, session)
	if err == nil {
		m.line, m.older.apart = line, false
	}
	return err
}

// lastSlot is [conflict.Timeline.Last] of all runs.
func (m *meta) lastSlot(r Reader, space, session string) (uint64, error) {
	if m.older.apart && m.older.last != 0 {
		return m.older.last, nil
	}
	line, err := m.wholeLine(r, space, session)
	return line.Last(), err
}

// addToLine places the message of the op as a reply to the one at parent.
func (a *applier) addToLine(parent uint64, rank conflict.Rank) error {
	m, space, session := a.m, a.op.Space, a.op.Session
	if m.older.apart && parent != 0 && parent < m.line.Runs[0].From {
		if err := m.loadLine(a.tx, space, session); err != nil {
			return err
		}
	}
	if m.older.last == parent && parent != 0 { // the only reply to the last message is the last one
		m.older.last = a.slot
	} else {
		m.older.last = 0
	}
	return m.line.Add(a.slot, parent, rank, successor(a.tx, space, session, m))
}

// putRuns moves runs out of a head that has too many, before that is stored.
func putRuns(tx Tx, space, session string, m *meta) (err error) {
	if len(m.line.Runs) > maxHeadRuns {
		if err := m.loadLine(tx, space, session); err != nil {
			return err
		}
	}
	if !m.older.apart {
		if err := m.splitLine(tx, space, session); err != nil {
			return fmt.Errorf("store branches of session %s: %w", session, err)
		}
	}
	if m.older.apart && m.order() == Turns {
		m.older.last, err = m.lastSlot(tx, space, session)
	}
	return err
}

func (m *meta) splitLine(tx Tx, space, session string) error {
	var older conflict.Timeline
	if len(m.line.Runs) > maxHeadRuns {
		older, m.line = m.line.Split(keptHeadRuns)
	}
	was := m.older.stored
	m.older = olderRuns{apart: len(older.Runs) > 0, stored: len(older.Runs) > 0}
	switch {
	case m.older.stored:
		return tx.Put(runsKey(space, session), older.AppendBinary(nil))
	case was:
		return tx.Delete(runsKey(space, session))
	}
	return nil
}
