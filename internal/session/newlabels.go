package session

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// A program gives the same labels each time it opens a session. Those labels are defaults: they must not undo a removal, or
// else an erasure by the removed label would take the session. So a node writes only those that the session has never had,
// and a default loses against each removal of its key that its author had not seen. merge/defaults.go applies that rule.

// AddingLabels returns a patch that sets only those of the labels that are new when it is written; see [NewLabels].
func AddingLabels(labels map[string]string) PatchLabels { return PatchLabels{Set: labels, adds: true} }

// IsAdding reports whether [AddingLabels] made the patch.
func IsAdding(do PatchLabels) bool { return do.adds }

// WritesDefaults reports whether a body has labels that are defaults.
func WritesDefaults(body Body) bool {
	x, opens := body.(Open)
	change, _ := body.(Relabel)
	return opens && len(x.Labels) > 0 || change.Defaults
}

// BeatsDefault reports whether the removal op takes the value that write has given to a key, because that value is a default.
func BeatsDefault(removal, write *Op, key string) bool {
	x, _ := removal.Body.(Relabel)
	// A [Departure] removes only the names that it has seen. A name from another site may be that of another asker.
	removes := slices.Contains(x.Remove, key) && (x.Requested || !NamesPerson(key) && !NamesAsker(key))
	// The Deps of an op with a checkpoint do not tell what its author had seen.
	return removes && WritesDefaults(write.Body) && write.Checkpoint == CheckpointID{} && !write.Deps.Covers(removal.Dot)
}

// LostDefault names a label value that has lost by [BeatsDefault]. The value stays in the head, and so in the digest, because
// release 0.7.0 keeps it.
type LostDefault struct {
	Key string
	Dot vclock.Dot
}

// hasLost reports whether the value that an op has given to a key is a [LostDefault].
func (m *Head) hasLost(key string, dot vclock.Dot) bool {
	return slices.Contains(m.LostDefaults, LostDefault{key, dot})
}

// DropLostDefaults deletes from the labels of an op those that have lost.
func (m *Head) DropLostDefaults(labels map[string]string, dot vclock.Dot) {
	maps.DeleteFunc(labels, func(key, _ string) bool { return m.hasLost(key, dot) })
}

func (m *Head) appendLostDefaults(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(m.LostDefaults)))
	for _, lost := range m.LostDefaults {
		b = PackDot(PackText(b, lost.Key), lost.Dot)
	}
	return b
}

func (m *Head) readLostDefaults(p *Unpacker) {
	for range p.Count() {
		m.LostDefaults = append(m.LostDefaults, LostDefault{p.Text(), p.Dot()})
	}
}

// NewLabels returns those of the labels whose keys the session does not have, and that nobody has removed from it. It reads
// the session's log only for a key that the head does not know.
func NewLabels(r Reader, space, session string, labels map[string]string) (map[string]string, error) {
	m, err := ShownHead(r, space, session)
	if err != nil {
		return nil, err
	}
	used := SortedKeys(m.AllLabels())
	for i := range m.Opens {
		used = append(used, m.Opens[i].Replaced...)
	}
	for _, lost := range m.LostDefaults {
		used = append(used, lost.Key)
	}
	fresh := WithoutKeys(labels, used)
	if len(fresh) == 0 {
		return fresh, nil
	}
	removed, err := RemovedLabels(r, space, session)
	return WithoutKeys(fresh, removed), err
}

// RemovedLabels returns the sorted keys that anybody has removed from a session, even if the session lacked them or has them
// again. An expired name that is opened again begins afresh. RemovedLabels reads the session's log, but not its messages.
func RemovedLabels(r Reader, space, session string) (keys []string, _ error) {
	for e, err := range r.Scan(NamedKey(space, session, RecLog, ""), nil, true) {
		var body Body
		if err == nil {
			body, err = bodyUnlessMessage(r, space, e)
		}
		if err != nil {
			return nil, fmt.Errorf("read earlier labels of session %s: %w", session, err)
		}
		if x, relabels := body.(Relabel); relabels {
			keys = append(keys, x.Remove...)
		}
		if x, opens := body.(Open); opens && x.After == AfterExpiry {
			break
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys), nil
}

// bodyUnlessMessage returns the body of the op in an entry of a session's log, or nil for a message.
func bodyUnlessMessage(r Reader, space string, stored Entry) (Body, error) {
	e, err := DecodeLogEntry(stored.Key, stored.Value)
	if err != nil || e.Message {
		return nil, err
	}
	op, _, err := OutlineAt(r, space, e.Dot)
	if errors.Is(err, ErrHistoryAway) { // only messages are left at the core
		return nil, nil
	}
	return op.Body, err
}
