package contexts

import (
	"encoding/json"
	"fmt"
	"math/big"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// Adjust checks changes of counters and sets against what is shown at their paths.
func Adjust(l *session.ContextLeaves, changes []session.Adjustment) error {
	shown, _ := Render(l)
	sums := map[string]int64{}
	inserts := map[string]int{}
	for i := range changes {
		c := &changes[i]
		held, err := descend(shown, c.Path)
		if err != nil {
			return err
		}
		switch c.Kind {
		case session.CounterAdd:
			sum, ok := addChecked(sums[c.Path], c.By)
			if sums[c.Path] = sum; !ok {
				return session.ErrOverflow
			}
			err = addable(held, l.Counters[c.Path], sum, c.Path)
		case session.SetInsert:
			inserts[c.Path]++
			err = insertable(held, l, inserts[c.Path], c.Path)
		case session.SetRemove:
			err = insertable(held, l, 0, c.Path)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// PatchAt returns a merge patch that writes where the changes do. None of their paths
// leads to another one.
func PatchAt(changes []session.Adjustment) session.JSONObject {
	patch := map[string]any{}
	for i := range changes {
		names := session.PointerMembers(changes[i].Path)
		object, last := patch, len(names)-1
		for _, name := range names[:last] {
			inner, ok := object[name].(map[string]any)
			if !ok {
				inner = map[string]any{}
				object[name] = inner
			}
			object = inner
		}
		object[names[last]] = true
	}
	return patch
}

// descend returns the value shown at path, or nil. If the path leads through something other than an object, it returns ErrWrongKind.
func descend(shown session.JSONObject, path string) (any, error) {
	var at any = shown
	for _, name := range session.PointerMembers(path) {
		object, ok := at.(map[string]any)
		if !ok {
			return nil, fmt.Errorf("%s lies below a value: %w", path, session.ErrWrongKind)
		}
		inner, ok := object[name]
		if !ok {
			return nil, nil
		}
		at = inner
	}
	return at, nil
}

func addable(held any, c conflict.Counter, by int64, path string) error {
	if held == nil {
		held = json.Number("0")
	}
	n, whole := wholeNumber(held)
	if !whole {
		return fmt.Errorf("%s is no whole number: %w", path, session.ErrWrongKind)
	}
	if !n.Add(n, big.NewInt(by)).IsInt64() {
		return fmt.Errorf("%s: %w", path, session.ErrOverflow)
	}
	if live := len(c.Additions); live >= session.MaxAdditions {
		return &session.LimitError{Err: session.ErrTooBig, What: "additions to " + path, Got: live + 1, Max: session.MaxAdditions}
	}
	total, err := c.Total()
	if _, ok := addChecked(total, by); err != nil || !ok {
		return fmt.Errorf("%s: %w", path, session.ErrOverflow)
	}
	return nil
}

func insertable(held any, l *session.ContextLeaves, inserts int, path string) error {
	live := len(l.Sets[path].Elements)
	v, written := l.Registers[path].Shown()
	_, list := held.([]any)
	switch {
	case held != nil && (!list || live == 0 || written && !v.Deleted):
		return fmt.Errorf("%s is no set: %w", path, session.ErrWrongKind)
	case inserts > 0 && live+inserts > session.MaxSetElements:
		return &session.LimitError{Err: session.ErrTooBig, What: "elements of " + path, Got: live + inserts, Max: session.MaxSetElements}
	}
	return nil
}

func addChecked(a, b int64) (int64, bool) {
	sum := a + b
	return sum, (sum > a) == (b > 0) || b == 0
}
