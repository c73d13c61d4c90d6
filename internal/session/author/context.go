package author

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/contexts"
)

func (w *author) patch() ([]session.Body, error) {
	object, _ := session.PatchParts(w.parsed)
	l, err := contexts.Touched(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, object)
	if err != nil {
		return nil, err
	}
	list, err := contexts.Patch(&l, w.parsed)
	if err != nil || len(list) == 0 && w.Cmd.Key == "" {
		return nil, err
	}
	return one(session.Set{Leaves: list}), nil
}

// adjust makes changes of counters and sets.
func (w *author) adjust(changes []session.Adjustment) ([]session.Body, error) {
	kept, err := settle(changes)
	if err != nil {
		return nil, err
	}
	l, err := contexts.Touched(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, contexts.PatchAt(kept))
	if err != nil {
		return nil, err
	}
	if err := contexts.Adjust(&l, kept); err != nil {
		return nil, err
	}
	return one(session.Adjust{Changes: kept}), nil
}

// settle writes values canonically, keeps the last of several changes of one
// element, and refuses changes of one path as two kinds.
func settle(changes []session.Adjustment) ([]session.Adjustment, error) {
	type element struct{ path, value string }
	var before []session.Adjustment // one of each path
	at := map[element]int{}
	var kept []session.Adjustment
	for _, c := range changes {
		known := false
		for _, b := range before {
			same := b.Path == c.Path
			if contexts.Related(b.Path, c.Path) && (!same || (b.Kind == session.CounterAdd) != (c.Kind == session.CounterAdd)) {
				return nil, fmt.Errorf("%s and %s: %w", b.Path, c.Path, session.ErrWrongKind)
			}
			known = known || same
		}
		if !known {
			before = append(before, c)
		}
		if c.Kind == session.CounterAdd {
			kept = append(kept, c)
			continue
		}
		value, err := session.CanonicalJSON(c.Value)
		if err != nil {
			return nil, err
		}
		c.Value = value
		e := element{c.Path, string(value)}
		if i, twice := at[e]; twice {
			kept[i] = c
			continue
		}
		at[e] = len(kept)
		kept = append(kept, c)
	}
	return slices.Clip(kept), nil
}
