package session

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// An op that removes an element from a set names that element. If a concurrent clearing has taken the element, the op has no
// effect, and would only keep cleared content on the disks. So the op is [Blanked].

// RemovesElements reports whether a body does nothing but remove elements from sets.
func RemovesElements(body Body) bool {
	x, _ := body.(Adjust)
	return len(x.Changes) > 0 && !slices.ContainsFunc(x.Changes, func(c Adjustment) bool { return c.Kind != SetRemove })
}

// RemovesOnlyCleared reports whether an op only removes elements, and cleared covers each insertion of those that its author
// had seen. It reads the ops that the author had seen beyond cleared.
func (rd *Source) RemovesOnlyCleared(op *Op, cleared vclock.Vector) (bool, error) {
	if !RemovesElements(op.Body) || rd.Head.HasHoles {
		return false, nil
	}
	removed := map[[2]string]bool{}
	for _, c := range op.Body.(Adjust).Changes {
		removed[[2]string{c.Path, string(c.Value)}] = true
	}
	inserts := func(c Adjustment) bool { return c.Kind == SetInsert && removed[[2]string{c.Path, string(c.Value)}] }
	wide := *op
	if err := Widen(rd.Reader, &wide); err != nil {
		return false, err
	}
	for _, dot := range DotsOf(wide.Deps) {
		for dot.Seq > cleared.At(dot.Origin) {
			seen, _, err := CoveredOp(rd.Reader, rd.Space, rd.Session, dot)
			if errors.Is(err, ErrHistoryAway) { // the core has the whole log, and decides
				return false, nil
			}
			if err == nil {
				err = Widen(rd.Reader, &seen)
			}
			if x, _ := seen.Body.(Adjust); err != nil || seen.Session != rd.Session || slices.ContainsFunc(x.Changes, inserts) {
				return false, err
			}
			dot.Seq = seen.Deps.At(dot.Origin) // the origin's previous op in the session
		}
	}
	return true, nil
}
