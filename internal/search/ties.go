package search

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
)

// orderTies gives a page the same order at all nodes. Candidates of one session, score and millisecond are ranked by
// their slots, which follow the order in which this node got the ops.
func (r *running) orderTies() error {
	for rest := r.found; len(rest) > 0; {
		first, n := &rest[0], 1
		for n < len(rest) && rest[n].session == first.session && rest[n].score == first.score && rest[n].at == first.at {
			n++
		}
		if n > 1 {
			if err := r.omit(r.orderByOps(rest[:n])); err != nil {
				return err
			}
		}
		rest = rest[n:]
	}
	return nil
}

// orderByOps sorts candidates of one session by the stamps of their ops, the latest first.
func (r *running) orderByOps(tied []candidate) error {
	t, err := listing.TranscriptOf(r, r.Source.Space, tied[0].session)
	if t == nil {
		return err
	}
	ops := make(map[uint64]session.Op, len(tied))
	for _, c := range tied {
		if ops[c.slot], err = t.Writer(c.slot); err != nil {
			return err
		}
	}
	slices.SortFunc(tied, func(a, b candidate) int {
		x, y := ops[a.slot], ops[b.slot]
		return cmp.Or(y.Stamp.Compare(x.Stamp), y.Dot.Compare(x.Dot))
	})
	return nil
}
