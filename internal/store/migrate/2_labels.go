package migrate

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// labelsKey marks the index of labels as complete; see [session.HasLabels].
var labelsKey = []byte("n/labels")

// indexLabels builds the index of sessions by label anew. The first release did not keep that index.
func indexLabels(update Update) error {
	for cleared := indexBatch; cleared == indexBatch; {
		err := update(func(tx session.Tx) (err error) {
			cleared, err = session.ClearPrefix(tx, []byte("b/"), indexBatch)
			return err
		})
		if err != nil {
			return err
		}
	}
	if err := changeSessions(update.host(), addMissingLabels); err != nil {
		return err
	}
	return update(session.LabelsNoted)
}

// addMissingLabels writes the entries of a session that the index of labels lacks.
func addMissingLabels(tx session.Tx, space, id string) (records int, _ error) {
	m, err := session.HeadAt(tx, space, id)
	if err != nil || m == nil {
		return 0, err
	}
	labels := m.IndexHashes()
	return len(labels), session.EachLabel(space, id, labels, func(key []byte) error {
		entry, _, err := storeread.Optional(tx, key)
		if err != nil || entry != nil {
			return err
		}
		return tx.Put(key, nil)
	})
}
