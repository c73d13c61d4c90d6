package session

import (
	"encoding/binary"
	"fmt"

	"github.com/causeway-sync/causeway/vclock"
)

// A stand-in takes the place of an op that its author has lost. Applying a stand-in leaves a note in the store, so
// that the node can go on asking for the lost op: another node may have it.

// StandsIn reports whether an op stands for one that was lost, or freed; see [Op.Freed].
func (op *Op) StandsIn() bool {
	_, hollow := op.Body.(Erased)
	return hollow && op.Actor != ""
}

const standInPrefix = "m/"

// StandInKey is the key of the note that a stand-in was applied at dot.
func StandInKey(space string, dot vclock.Dot) []byte {
	return binary.BigEndian.AppendUint64(feedPrefix(standInPrefix, space, dot.Origin), uint64(dot.Seq))
}

// StandsInAt reports whether there is a note that a stand-in was applied at a dot.
func StandsInAt(r Reader, space string, dot vclock.Dot) (bool, error) {
	for _, err := range r.Scan(StandInKey(space, dot), nil, false) {
		return err == nil, err
	}
	return false, nil
}

// NextStandIn returns the first note of a stand-in after the given space and dot. An empty space starts at the beginning. At the end
// the returned space is empty.
func NextStandIn(r Reader, space string, after vclock.Dot) (string, vclock.Dot, error) {
	for e, err := range r.Scan([]byte(standInPrefix), append(StandInKey(space, after), 0), false) {
		if err != nil {
			return "", vclock.Dot{}, fmt.Errorf("read notes of stand-ins: %w", err)
		}
		space, dot, ok := parseFeedKey(standInPrefix, e.Key)
		if !ok {
			return "", vclock.Dot{}, &CorruptError{Key: e.Key, Err: ErrPacked, Hint: RepairHint}
		}
		return space, dot, nil
	}
	return "", vclock.Dot{}, nil
}

// DropStandIn deletes the note of a stand-in.
func DropStandIn(tx Tx, space string, dot vclock.Dot) error { return tx.Delete(StandInKey(space, dot)) }
