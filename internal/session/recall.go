package session

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/vclock"
)

// Recalled is what the records of sessions still tell of an op whose own record
// is damaged.
type Recalled struct {
	Session string // that the op belongs to; empty if no record that can be read tells
	Op      *Op    // without Deps: what opened or erased the session, but for the context that it set; else nil
}

// Recall looks for an applied op in the records of the sessions of a space, and
// at last in their logs. It reads much: for repair, not for views.
func Recall(r Reader, space string, dot vclock.Dot) (Recalled, error) {
	var names []string
	for from := []byte(nil); ; from = behind(space, names[len(names)-1]) {
		name, err := sessionFrom(r, space, from) // a damaged record has a name too
		if err != nil && !errors.Is(err, ErrCorrupt) {
			return Recalled{}, fmt.Errorf("recall op %v: %w", dot, err)
		}
		if name == "" {
			break
		}
		names = append(names, name)
	}
	for _, look := range []func(Reader, string, string, vclock.Dot) (Recalled, error){recallFromMeta, recallFromLog} {
		for _, name := range names {
			got, err := look(r, space, name, dot)
			if err != nil && !errors.Is(err, ErrCorrupt) {
				return got, fmt.Errorf("recall op %v: %w", dot, err)
			}
			if err == nil && got.Session != "" {
				return got, nil
			}
		}
	}
	return Recalled{}, nil
}

// recallFromMeta knows the ops that opened a session, and the last op of each
// origin. In an erased session the last op of an origin is taken for an
// erasure: one more does no harm.
func recallFromMeta(r Reader, space, session string, dot vclock.Dot) (Recalled, error) {
	m, err := metaAt(r, space, session)
	if err != nil || m == nil {
		return Recalled{}, err
	}
	op := &Op{Dot: dot, Space: space, Session: session, Stamp: m.latest}
	for _, o := range m.opens {
		if o.rank.Dot == dot {
			op.Stamp, op.Actor = o.rank.Stamp, o.actor
			knew, err := knownErasures(r, space, o.labels) // no less than its author knew, so no old request covers it
			if err != nil {
				return Recalled{}, err
			}
			op.Body = Open{Order: o.order, TTL: o.ttl, Labels: o.labels, Knew: knew}
			if err := recallKey(r, op); err != nil && !errors.Is(err, ErrCorrupt) { // else it goes without its key
				return Recalled{}, err
			}
			return Recalled{session, op}, nil
		}
	}
	switch {
	case m.vector.At(dot.Origin) != dot.Seq:
		return Recalled{}, nil
	case m.erased:
		op.Body = Erase{}
		return Recalled{session, op}, nil
	default:
		return Recalled{Session: session}, nil
	}
}

func recallFromLog(r Reader, space, session string, dot vclock.Dot) (Recalled, error) {
	m, err := metaAt(r, space, session)
	if err != nil || m == nil || !m.vector.Covers(dot) {
		return Recalled{}, err
	}
	slot, err := SlotOf(r, space, session, dot)
	if err != nil || slot == 0 {
		return Recalled{}, err
	}
	return Recalled{Session: session}, nil
}

// recallKey finds the idempotency key under which an op was written, if any.
func recallKey(r Reader, op *Op) error {
	prefix := namedKey(op.Space, op.Session, recKey, "")
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return fmt.Errorf("read idempotency keys: %w", err)
		}
		known, err := decodeCommands(e.Key, e.Value)
		if err != nil {
			return err
		}
		for _, c := range known {
			if c.first.Origin == op.Dot.Origin && c.first.Seq <= op.Dot.Seq && op.Dot.Seq < c.first.Seq+vclock.Seq(c.count) {
				op.Key, op.KeyIndex, op.Request = string(e.Key[len(prefix):]), uint32(op.Dot.Seq-c.first.Seq), c.request
				return nil
			}
		}
	}
	return nil
}
