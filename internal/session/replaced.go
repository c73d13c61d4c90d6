package session

import (
	"encoding/binary"
	"fmt"
	"math"
)

// An op whose values were all replaced can be freed: a stand-in without content takes its place. The stand-in keeps the
// hash, so chains stay as they are, and the idempotency key, so retries are still known. All releases apply a stand-in
// as an op without effect. That gives the same state because of this rule:
//
//	An op is freed only if, for each place that it wrote, a later op wrote there and lists the op and all of its Deps.
//
// The later op then clears all that the freed op has written or cleared, whatever else arrives. So each node frees ops
// by itself, and nodes need not agree on which.
//
// Repeated writes merge by another rule, see merge/repeat.go. They are neither freed nor taken as the later op. If a
// repeat arrives after ops that it affects were freed, these count as lost. The node asks for them, so either all
// nodes get them back or none has them.

// ChangeReplaced is the type of the change of an op whose values were replaced, and then freed.
const ChangeReplaced = "replaced"

// Freed reports whether an op stands in for one whose values were replaced.
func (op *Op) Freed() bool {
	x, _ := op.Body.(Erased)
	return x.Replaced && op.StandsIn()
}

// AsWritten returns the body by which repeats are found and merged. A freed op with a key was a patch.
func AsWritten(op *Op) Body {
	if op.Freed() {
		return Set{}
	}
	return op.Body
}

// When a value is replaced, the session gets an undated notice and a flag in its head, so that further writes store nothing more.
// Dating the notice clears the flag, and records the length of the log at that time. The caller chooses the time scale.

const replacementPrefix = "R/"

// Replacement is a notice that ops of a session may have left something for [retention.FreeReplaced].
type Replacement struct {
	Space, Session string
	At             uint64 // when the session had these ops; 0: the notice is not dated yet
	Slots          uint64 // how many ops those are; 0 if not dated, or if the notice was damaged
}

// PrunedAt is the time of the notice that an op has pruned checkpoints; see [PrunesFor]. Its Slots is the slot of that op.
const PrunedAt = math.MaxInt64

func (n Replacement) Key() []byte { return timedKey(replacementPrefix, n.At, n.Space, n.Session) }

// Replacements lists up to limit notices with a time between from and by, earliest first.
func Replacements(r Reader, from, by uint64, limit int) ([]Replacement, error) {
	return ReplacementsFrom(r, Replacement{At: from}, by, limit)
}

// ReplacementsFrom is [Replacements] from a notice on.
func ReplacementsFrom(r Reader, from Replacement, by uint64, limit int) (list []Replacement, _ error) {
	for e, err := range r.Scan([]byte(replacementPrefix), from.Key(), false) {
		if err != nil {
			return nil, fmt.Errorf("scan sessions with replaced values: %w", err)
		}
		d, err := ParseTimedKey(replacementPrefix, e.Key)
		if err != nil {
			return nil, err
		}
		if d.At > by || len(list) == limit {
			break
		}
		slots, _ := binary.Uvarint(e.Value)
		list = append(list, Replacement{Space: d.Space, Session: d.Session, At: d.At, Slots: slots})
	}
	return list, nil
}

// Date replaces a notice by one for all present ops of the session. at must be above 0.
func (n Replacement) Date(tx Tx, at uint64) error {
	m, err := HeadAt(tx, n.Space, n.Session)
	if err == nil {
		err = n.Drop(tx)
	}
	if err != nil || m == nil || m.Gone() {
		return err
	}
	if n.At == 0 && m.Replacing {
		m.Replacing = false
		if err := PutHead(tx, n.Space, n.Session, m); err != nil {
			return err
		}
	}
	n.At = at
	return tx.Put(n.Key(), binary.AppendUvarint(nil, m.Slots))
}

// Drop deletes a notice.
func (n Replacement) Drop(tx Tx) error { return tx.Delete(n.Key()) }
