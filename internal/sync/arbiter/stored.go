package arbiter

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// StatementPrefix, followed by a space, is the key of its statement at a core node of a cluster without certificates.
const StatementPrefix = "n/decider/"

// StoredStatement returns what [StoreStatement] has stored, or nil.
func StoredStatement(r session.Reader, space string) ([]byte, error) {
	data, _, err := storeread.Optional(r, []byte(StatementPrefix+space))
	return slices.Clone(data), err
}

// StoreStatement stores a statement unless the store has a later one.
func StoreStatement(tx session.Tx, space string, turn uint64, data []byte) error {
	stored, err := StoredStatement(tx, space)
	if err != nil {
		return err
	}
	last, err := ParseStatement(stored)
	if err != nil || last.Turn >= turn {
		return err
	}
	return tx.Put([]byte(StatementPrefix+space), data)
}

// Restate fills the slots of new streams from the statements in this node's store, because other core nodes may lack them.
func (a Arbiter) Restate(then func(error)) {
	var spaces []string
	err := a.Host.View(func(r session.Reader) error {
		for e, err := range r.Scan([]byte(StatementPrefix), nil, false) {
			if err != nil {
				return err
			}
			spaces = append(spaces, string(e.Key[len(StatementPrefix):]))
		}
		return nil
	})
	var next func(Space, error)
	next = func(_ Space, err error) {
		if err != nil || len(spaces) == 0 {
			then(err)
			return
		}
		space := spaces[0]
		spaces = spaces[1:]
		a.changeSpace(space, slotTries, func(*Space) {}, next)
	}
	next(Space{}, err)
}
