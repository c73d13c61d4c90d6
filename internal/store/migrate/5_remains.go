package migrate

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// noteRemains has the node compact its store if any op was emptied or folded. Earlier releases deleted the records of an
// erased session, and left their bytes on the disk.
func noteRemains(update Update) error {
	return update(func(tx session.Tx) error {
		for _, prefix := range []string{"h/", "e/"} {
			first, err := storeread.OneEntry(tx, []byte(prefix), nil, false)
			if err != nil {
				return err
			}
			if first.Key != nil {
				return purge.NoteUnknownRemains(tx)
			}
		}
		return nil
	})
}
