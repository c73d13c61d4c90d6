package migrate

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
)

// indexPins lists the messages that were pinned while the node ran an earlier release.
func indexPins(h Host) error { return changeSoundSessions(h, indexSessionPins) }

func indexSessionPins(tx session.Tx, space, id string) (records int, _ error) {
	m, err := session.HeadAt(tx, space, id)
	if err != nil || m == nil || m.Gone() {
		return 0, err
	}
	for slot := uint64(1); slot <= m.Slots; slot++ {
		entry, row, err := session.EntryOrRow(tx, space, id, slot)
		if err != nil {
			return int(slot), err
		}
		if row != nil {
			continue
		}
		op, _, err := session.OutlineAt(tx, space, entry.Dot)
		if err == nil {
			err = session.ListPin(tx, &op)
		}
		if err != nil && !errors.Is(err, session.ErrHistoryAway) {
			return int(slot), err
		}
	}
	return int(m.Slots), nil
}
