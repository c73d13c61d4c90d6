package migrate

import "github.com/causeway-sync/causeway/internal/session"

// namesKey marks the index of names as complete.
var namesKey = []byte("n/names")

// hasNames reports whether the index of names is complete.
func hasNames(r session.Reader) (bool, error) {
	marker, err := r.Get(namesKey)
	return marker != nil, err
}

// indexNames notes the latest session of each name that was used more than once. The first release did not keep that
// index.
func indexNames(update Update) error {
	err := changeSessions(update.host(), func(tx session.Tx, space, id string) (int, error) {
		return 0, session.NoteGeneration(tx, space, id)
	})
	if err != nil {
		return err
	}
	return update(func(tx session.Tx) error { return tx.Put(namesKey, []byte{1}) })
}
