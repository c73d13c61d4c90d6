package merge

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
)

// loadAffected reads the messages that a removal may change: those outside a [session.Stem], and the stem's last one. The stem is
// empty if the removal may change all messages.
func (a *applier) loadAffected(x *session.Remove) (stem session.Stem, list []*placed, err error) {
	if x.Scope == session.OnlyMessages {
		var next *session.Op
		if len(x.Order) > 0 {
			next = a.Op
		}
		if stem, err = a.source().StemBefore(x.Messages, next); err != nil {
			return stem, nil, err
		}
	}
	if list, err = a.loadMessages(&stem); err != nil || stem.Last() == 0 {
		return stem, list, err
	}
	if tied, err := a.isTiedToStem(list, stem.Last()); !tied || err != nil {
		return stem, list, err
	}
	list, err = a.loadMessages(&session.Stem{})
	return session.Stem{}, list, err
}

// isTiedToStem reports whether a loaded message names one that is not loaded as its parent or caller, or has such a result.
// last is the slot of the stem's last message, whose parent does not count.
func (a *applier) isTiedToStem(list []*placed, last uint64) (bool, error) {
	ids, slots := make(map[string]bool, len(list)), make(map[uint64]bool, len(list))
	for _, p := range list {
		ids[p.id], slots[p.slot] = true, true
	}
	for _, p := range list {
		if p.entry.Caller != 0 && !slots[p.entry.Caller] {
			return true, nil
		}
		if parent := p.put().Parent; parent != "" && !ids[parent] && p.slot != last {
			if _, live, err := session.LocateMessage(a.Tx, a.Op.Space, a.Op.Session, a.Head, parent); live || err != nil {
				return true, err
			}
		}
		if !p.entry.Called {
			continue
		}
		results, err := session.ResultsAt(a.Tx, a.Op.Space, a.Op.Session, p.slot)
		if err != nil || slices.ContainsFunc(results, func(r session.CallResult) bool { return !slots[r.Slot] }) {
			return true, err
		}
	}
	return false, nil
}
