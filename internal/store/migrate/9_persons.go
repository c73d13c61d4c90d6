package migrate

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// indexFurtherNames lets an erasure of "user=NAME" find stored sessions by each name of their person. It runs before the
// node serves, because an erasure looks at the index only once.
func indexFurtherNames(update Update) error { return indexSessions(update, session.NoteFurtherNames) }

// sessionIndex adds one session to an index, and returns the number of its entries.
type sessionIndex func(tx session.Tx, space, id string) (int, error)

// indexSessions adds all sessions to an index, in transactions of bounded size.
func indexSessions(update Update, index sessionIndex) error {
	var spaces []string
	err := update(func(tx session.Tx) (err error) {
		spaces, err = replica.Spaces(tx)
		return err
	})
	for after := ""; len(spaces) > 0 && err == nil; {
		var done int
		var last string
		err = update(func(tx session.Tx) (err error) {
			done, last, err = indexBatchOf(tx, index, spaces, after)
			return err
		})
		spaces, after = spaces[done:], last
	}
	return err
}

// indexBatchOf indexes one batch of sessions, beginning behind a session of the first space. It returns the number of
// spaces that it has finished, and the last session that it has indexed in the next space.
func indexBatchOf(tx session.Tx, index sessionIndex, spaces []string, after string) (done int, last string, _ error) {
	left := indexBatch
	for i, space := range spaces {
		ids, err := session.SessionNames(tx, space, after, left)
		if err != nil {
			return 0, "", err
		}
		for _, id := range ids {
			written, err := index(tx, space, id)
			if err != nil && !errors.Is(err, session.ErrCorrupt) { // the repair of a damaged session indexes its labels
				return 0, "", err
			}
			left -= 1 + written
			if left <= 0 {
				return i, id, nil
			}
		}
		after = ""
	}
	return len(spaces), "", nil
}
