package migrate

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/migrate/legacy"
)

// indexLabels builds the index of sessions by label, in transactions of bounded size. The first release did not keep
// that index. The marker is n/labels.
func indexLabels(update Update) error {
	var at, next legacy.Labelling
	for done := false; !done; at = next {
		err := update(func(tx session.Tx) (err error) {
			next, done, err = at.Go(tx)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
