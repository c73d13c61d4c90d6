package modelview

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// setOldInstructionsAside implements [session.Query].KeepInstructions. It leaves the first and the last row of system
// messages in v.system, and leaves a quarter of the tokens for the turns, however long those rows are.
func (v *modelView) setOldInstructionsAside() {
	if !v.q.KeepInstructions || v.q.Tokens == 0 || len(v.system) == 0 {
		return
	}
	slices.SortStableFunc(v.system, func(a, b unit) int { return a.place.Compare(b.place) })
	inRow := func(i int) bool {
		parent := v.system[i].list[0].parent
		return parent == "" || parent == v.system[i-1].list[0].id
	}
	from, to := 1, len(v.system)-1
	for from < to && inRow(from) {
		from++
	}
	for from < to && inRow(to) {
		to--
	}
	if from < to {
		v.old = slices.Clone(v.system[from:to])
		v.system = slices.Delete(v.system, from, to)
	}
	v.q.Tokens = max(v.q.Tokens, sum(v.system).tokens+v.q.Tokens/4)
}

// withInstructions adds the system messages that were set aside behind a place to a turn. Those of the last turn always stay.
func (v *modelView) withInstructions(turn []unit, behind *views.Spot) []unit {
	n := len(v.old)
	for n > 0 && (behind == nil || v.old[n-1].place.Compare(*behind) > 0) {
		n--
	}
	own := v.old[n:]
	if v.old = v.old[:n]; len(own) == 0 || v.oldest() != "" {
		return slices.Insert(turn, 0, own...) // the turn still begins with its question; the page is sorted later
	}
	v.system = append(v.system, own...)
	v.recount()
	return turn
}

// skips reports whether an error only says that old messages are at the core, and the query does without them.
func (v *modelView) skips(err error) bool {
	return v.q.SkipAway && errors.Is(err, session.ErrHistoryAway)
}
