package merge

import (
	"errors"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// cutOut removes listed messages without reading the others, so that the steps of a large clearing take linear time together.
// It leaves the tree that [applier.arrange] would build. It does nothing if an order, the latest message or a concurrent put
// is involved.
func (a *applier) cutOut(x *session.Remove, note *session.Scrub) (done bool, _ error) {
	m := a.Head
	if x.Scope != session.OnlyMessages || len(x.Order) > 0 || len(m.Removals.Orders) > 0 {
		return false, nil
	}
	gone := map[uint64]*placed{}
	for _, id := range x.Messages {
		at, live, err := session.LocateMessage(a.Tx, a.Op.Space, a.Op.Session, m, id)
		if err != nil || at.Slot == m.Tail.Slot || len(without(at.Puts, a.Op.Deps.Covers)) > 0 {
			return false, err
		}
		if live {
			gone[at.Slot] = &placed{slot: at.Slot}
		}
	}
	var list []*placed
	for _, slot := range slices.Sorted(maps.Keys(gone)) {
		list = append(list, gone[slot])
		if err := a.loadUntied(gone[slot]); err != nil {
			return false, err
		}
	}
	if _, err := a.removeMessages(x, list, note); err != nil {
		return false, err
	}
	m.Messages -= uint64(len(list))
	if err := m.LoadLine(a.Tx, a.Op.Space, a.Op.Session); err != nil {
		return false, err
	}
	if old := m.Line; len(list) > 0 {
		a.setListingStep(func() error { return a.listSurvivors(old, list[0].slot) })
	}
	err := a.splitRuns(list)
	for i := 0; i < len(m.Line.Runs) && err == nil; i++ {
		if run := &m.Line.Runs[i]; gone[run.Parent] != nil {
			run.Parent = 0
			err = a.changeEntry(run.From, func(e *session.LogEntry) { e.Root = true })
		}
	}
	return true, err
}

// loadUntied reads a message, and unties it from the call that it closes and from the results of its own calls.
func (a *applier) loadUntied(p *placed) (err error) {
	if p.entry, err = session.LogEntryAt(a.Tx, a.Op.Space, a.Op.Session, p.slot); err != nil {
		return err
	}
	if err := errors.Join(a.loadPuts(p), a.detach(p.slot, &p.entry)); err != nil || !p.entry.Called {
		return err
	}
	results, err := session.ResultsAt(a.Tx, a.Op.Space, a.Op.Session, p.slot)
	for i := 0; i < len(results) && err == nil; i++ {
		err = a.changeEntry(results[i].Slot, func(e *session.LogEntry) { e.Caller = 0 })
	}
	return err
}

func (a *applier) changeEntry(slot uint64, change func(*session.LogEntry)) error {
	e, err := session.LogEntryAt(a.Tx, a.Op.Space, a.Op.Session, slot)
	if err != nil {
		return err
	}
	change(&e)
	return putEntry(a.Tx, a.Op.Space, a.Op.Session, slot, e)
}

// splitRuns takes removed messages, sorted by slot, out of the loaded timeline. The runs below them keep a removed parent.
func (a *applier) splitRuns(gone []*placed) (err error) {
	m := a.Head
	next := session.Successor(a.Tx, a.Op.Space, a.Op.Session, m)
	var runs []conflict.Run
	for _, run := range m.Line.Runs {
		for ; len(gone) > 0 && gone[0].slot <= run.To; gone = gone[1:] {
			slot := gone[0].slot
			if slot < run.From { // next has passed over it
				continue
			}
			if slot > run.From {
				upper := run
				if upper.To, err = a.messageBefore(slot); err != nil {
					return err
				}
				runs = append(runs, upper)
			}
			run.Parent = slot
			if slot == run.To {
				run.From = slot + 1
			} else if run.From, run.Rank, err = next(slot); err != nil {
				return err
			}
		}
		if run.From <= run.To {
			runs = append(runs, run)
		}
	}
	m.Line.Runs = runs
	return nil
}

// messageBefore returns the slot of the nearest earlier message, which must exist.
func (a *applier) messageBefore(slot uint64) (uint64, error) {
	for {
		slot--
		if e, err := session.LogEntryAt(a.Tx, a.Op.Space, a.Op.Session, slot); e.Message || err != nil {
			return slot, err
		}
	}
}
