package merge

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// noteLostTries keeps the records for [session.LostRemovals], and leaves a note that has the sweep look at them. It runs before
// the op's body is applied.
func (a *applier) noteLostTries() error {
	if !a.Head.HasHoles {
		return nil
	}
	if session.NamedByKey(a.Op) {
		named, err := a.Tx.Get(a.key(session.RecNamedLost, session.MessageID(a.Op)))
		if named == nil || err != nil {
			return err
		}
		return a.noteScrub(a.slot, a.slot)
	}
	var ids []string
	if x, redacts := a.Op.Body.(session.Redact); redacts {
		ids = []string{x.Message}
	} else if x, removes := a.Op.Body.(session.Remove); removes && !x.Settles {
		ids = x.Messages
	}
	if len(ids) == 0 {
		return nil
	}
	holes, err := Holes(a.Tx, a.Op.Space, a.Op.Session)
	if err != nil || !a.mayHaveSeenHole(holes) {
		return err
	}
	for _, id := range ids {
		if err := a.noteIfLost(id); err != nil {
			return err
		}
	}
	return nil
}

// mayHaveSeenHole reports whether the op's author had seen an op of an origin that has a hole.
func (a *applier) mayHaveSeenHole(holes vclock.Vector) bool {
	return slices.ContainsFunc(session.DotsOf(holes), func(hole vclock.Dot) bool { return a.Op.Deps.At(hole.Origin) > 0 })
}

// noteIfLost notes that the op names a message, unless a put that its author had seen is here.
func (a *applier) noteIfLost(id string) error {
	if _, here, err := a.seen(id); here || err != nil {
		return err
	}
	key := a.key(session.RecNamedLost, id)
	removals, _, err := session.ReadNamed(a.Tx, key, session.DotsDecoder)
	if err != nil {
		return err
	}
	b := binary.AppendUvarint(nil, uint64(len(removals)+1))
	for _, dot := range append(removals, a.Op.Dot) {
		b = session.PackDot(b, dot)
	}
	return errors.Join(a.Tx.Put(key, b), a.noteScrub(a.slot, a.slot))
}
