package session

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/vclock"
)

// Recalled is what other records reveal about an op whose own record is damaged.
type Recalled struct {
	Session string // empty if no readable record names the op
	Op      *Op    // set only for an opening or an erasure; it lacks Deps and the context
}

// Recall searches the heads, and then the logs, of all sessions of a space for an applied op. It is expensive, and meant for repair.
func Recall(r Reader, space string, dot vclock.Dot) (Recalled, error) {
	var names []string
	for from := []byte(nil); ; from = KeyAfter(space, names[len(names)-1]) {
		name, err := SessionFrom(r, space, from) // a damaged record has a name too
		if err != nil && !errors.Is(err, ErrCorrupt) {
			return Recalled{}, fmt.Errorf("recall op %v: %w", dot, err)
		}
		if name == "" {
			break
		}
		names = append(names, name)
	}
	for _, look := range []func(Reader, string, string, vclock.Dot) (Recalled, error){recallFromHead, recallFromLog} {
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

// recallFromHead knows the ops that opened a session, and the last op of each
// origin. In an erased session the last op of an origin is taken for an
// erasure: one more does no harm.
func recallFromHead(r Reader, space, session string, dot vclock.Dot) (Recalled, error) {
	m, err := HeadAt(r, space, session)
	if err != nil || m == nil {
		return Recalled{}, err
	}
	op := &Op{Dot: dot, Space: space, Session: session, Stamp: m.Latest}
	for _, o := range m.Opens {
		if o.Rank.Dot == dot {
			op.Stamp, op.Actor = o.Rank.Stamp, o.Actor
			op.Body = Open{Order: o.Order, TTL: o.TTL, Labels: o.Labels, Knew: o.Knew}
			if err := recallKey(r, op); err != nil && !errors.Is(err, ErrCorrupt) { // with damage the op loses its key
				return Recalled{}, err
			}
			return Recalled{session, op}, nil
		}
	}
	switch {
	case m.Vector.At(dot.Origin) != dot.Seq:
		return Recalled{}, nil
	case m.Erased:
		op.Body = Erase{}
		return Recalled{session, op}, nil
	default:
		return Recalled{Session: session}, nil
	}
}

func recallFromLog(r Reader, space, session string, dot vclock.Dot) (Recalled, error) {
	m, err := HeadAt(r, space, session)
	if err != nil || m == nil || !m.Vector.Covers(dot) {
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
	prefix := NamedKey(op.Space, op.Session, RecKey, "")
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return fmt.Errorf("read idempotency keys: %w", err)
		}
		known, err := DecodeCommands(e.Key, e.Value)
		if err != nil {
			return err
		}
		for _, c := range known {
			if c.First.Origin == op.Dot.Origin && c.First.Seq <= op.Dot.Seq && op.Dot.Seq < c.First.Seq+vclock.Seq(c.Count) {
				op.Key, op.KeyIndex, op.Request = string(e.Key[len(prefix):]), uint32(op.Dot.Seq-c.First.Seq), c.Request
				return nil
			}
		}
	}
	return nil
}
