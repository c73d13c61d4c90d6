package migrate

import "github.com/causeway-sync/causeway/internal/session"

const partsNumber = 13

// PartsIndexed reports whether [session.ErasureParts] has those too that earlier releases stored.
func PartsIndexed(r session.Reader) (bool, error) {
	done, err := list{{number: partsNumber}}.finished(r)
	return len(done) > 0, err
}

// indexParts reads all ops, and lists those that requests to erase by label have caused.
func indexParts(h Host) error {
	return opIndex{session.IsErasurePart, session.NoteErasurePart}.build(h)
}
