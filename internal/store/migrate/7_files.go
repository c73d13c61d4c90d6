package migrate

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
)

const filesNumber = 7

// FilesIndexed reports whether the index of ops that name files has those too that earlier releases stored.
func FilesIndexed(r session.Reader) (bool, error) {
	done, err := list{{number: filesNumber}}.finished(r)
	return len(done) > 0, err
}

// indexFiles reads all ops, and puts those that name files into their index.
func indexFiles(h Host) error {
	return opIndex{
		lists: func(op *session.Op) bool { return slices.ContainsFunc(op.JSON(), session.MayNameFile) },
		note: func(tx session.Tx, op *session.Op) error {
			return session.AddFileEntry(tx, op.Space, op.Session, op.Dot)
		},
	}.build(h)
}
