package repair

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// RebuildSession builds a session again: from the ops that its log names, or, if
// the log is damaged too, from all op records of the space.
func RebuildSession(tx session.Tx, space, id string) error {
	err := merge.Rebuild(tx, space, id)
	if errors.Is(err, session.ErrCorrupt) {
		err = replica.Rebuild(tx, space, id)
	}
	if err != nil {
		return fmt.Errorf("rebuild session %s of %s: %w", id, space, err)
	}
	return nil
}

// Reconcile rebuilds a session if another node's digest shows that our copy is wrong: the two have different state or order at
// the same version, or the other session has ops that our store holds and our session lacks. Reconcile does nothing
// if ops merely have not arrived yet. changed reports that the session's state is different afterwards.
func Reconcile(tx session.Tx, id string, other protocol.Digest) (changed bool, err error) {
	ask := protocol.DigestAsk{Space: other.Space, Session: id}
	ours, damage, err := DigestOf(tx, ask)
	if err != nil {
		return false, err
	}
	held, err := replica.Vector(tx, other.Space)
	if err != nil {
		return false, err
	}
	hidden := false
	for o, seq := range other.Vector.All() {
		hidden = hidden || ours.Vector.At(o) < seq && seq <= held.At(o)
	}
	differs := ours.Sum != other.Sum || other.Order != protocol.Sum{} && ours.Order != other.Order
	switch {
	case damage == nil && hidden: // the session's log does not list those ops
		err = replica.Rebuild(tx, other.Space, id)
	case damage != nil || differs && ours.Vector.Compare(other.Vector) == vclock.Equal:
		err = RebuildSession(tx, other.Space, id)
	default:
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("rebuild session %s of %s: %w", id, other.Space, err)
	}
	now, damage, err := DigestOf(tx, ask)
	return now.Sum != ours.Sum || now.Order != ours.Order, cmp.Or(err, damage)
}
