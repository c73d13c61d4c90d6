package migrate

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/purge"
)

// noteRemains has the node compact its store if any op was emptied or folded. Earlier releases deleted the records of an
// erased session, and left their bytes on the disk.
func noteRemains(update Update) error {
	return update(func(tx session.Tx) error {
		for _, prefix := range []string{"h/", "e/"} {
			found := false
			for _, err := range tx.Scan([]byte(prefix), nil, false) {
				if err != nil {
					return err
				}
				found = true
				break
			}
			if found {
				return purge.NoteUnknownRemains(tx)
			}
		}
		return nil
	})
}
