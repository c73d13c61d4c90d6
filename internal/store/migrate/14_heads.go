package migrate

import (
	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// completeHeads adds what the first releases did not keep of a session: the highest rank of its ops, and the list of its
// system messages. It runs before the node serves, because each write needs the rank, and each view for a model the list.
func completeHeads(update Update) error { return changeSoundSessions(update.host(), CompleteHead) }

// CompleteHead reads the ops of a session whose head is [session.Head].Incomplete, and stores the rank and the list as a
// rebuild would. It returns the number of ops that it has read.
//
// No other code looks for incomplete heads, so a damaged op must not leave one. Such an op counts as a system message of
// the highest possible rank. That is safe: readers check the role of each listed message, and a write has to outrank
// what its author has seen.
func CompleteHead(tx session.Tx, space, id string) (ops int, _ error) {
	m, err := session.HeadAt(tx, space, id)
	if err != nil || m == nil || !m.Incomplete {
		return 0, err
	}
	highestPossible := session.LaterStamp(m.Latest, m.Updated)
	highestPossible.Trust = clocksync.Synced

	for slot := uint64(1); slot <= m.Slots; slot++ {
		rank, system, err := readSlot(tx, space, id, slot)
		damage, err := storeread.SplitDamage(err)
		if err != nil {
			return 0, err
		}
		if damage != nil {
			rank = highestPossible
			system = true
		}
		m.Top = session.HigherStamp(m.Top, rank)
		if !system {
			continue
		}
		if err := tx.Put(session.SystemKey(space, id, slot), nil); err != nil {
			return 0, err
		}
	}
	m.Incomplete = false
	return int(m.Slots), session.PutHead(tx, space, id, m)
}

// readSlot returns the rank of the op at a slot, and whether the slot shows a system message.
func readSlot(r session.Reader, space, id string, slot uint64) (rank clocksync.Stamp, system bool, _ error) {
	entry, row, err := session.EntryOrRow(r, space, id, slot)
	if err != nil {
		return rank, false, err
	}
	if row != nil { // the edge has left this message at the core, which it never does with a system message
		return row.Stamp, false, nil
	}
	op, _, err := session.OutlineAt(r, space, entry.Dot)
	if err != nil || !entry.Message {
		return op.Stamp, false, err
	}
	shown := op
	if entry.Shown != entry.Dot {
		shown, _, err = session.OutlineAt(r, space, entry.Shown)
	}
	put, isPut := shown.Body.(session.Put)
	return op.Stamp, isPut && modelapi.RoleFor(put.Role) == modelapi.System, err
}
