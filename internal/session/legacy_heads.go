package session

import (
	"errors"

	"github.com/causeway-sync/causeway/conflict"
)

// FindTop computes Top from the current values, if an earlier release wrote the head without it. After a damaged record it tries again
// with each op, until the session is rebuilt.
func (m *Head) FindTop(r Reader, space, session string) error {
	if !m.TopUnknown || m.Erased {
		return nil
	}
	take := func(reg conflict.Register) {
		if v, ok := reg.Shown(); ok {
			m.Top = HigherStamp(m.Top, v.Stamp)
		}
	}
	l, err := LeavesAt(r, space, session, m)
	for _, reg := range l.Registers {
		take(reg)
	}
	if err == nil && m.HasEdits {
		var done map[string]StoredEdits
		done, err = ScanNamed(r, space, session, RecEdits, EditsDecoder)
		for _, e := range done {
			take(e.Content)
			m.Top = HigherStamp(m.Top, e.By.Stamp)
		}
	}
	if m.TopUnknown = err != nil; errors.Is(err, ErrCorrupt) {
		return nil
	}
	return err
}
