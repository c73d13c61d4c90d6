package migrate

import "github.com/causeway-sync/causeway/internal/session"

const erasuresNumber = 6

// ErasuresIndexed reports whether the index of erasures has those too that earlier releases stored.
func ErasuresIndexed(r session.Reader) (bool, error) {
	done, err := list{{number: erasuresNumber}}.finished(r)
	return len(done) > 0, err
}

// indexErasures reads all ops, and puts the erasures among them into their index.
func indexErasures(h Host) error {
	return opIndex{session.IsListedErasure, session.NoteErasure}.build(h)
}
