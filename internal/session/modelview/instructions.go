package modelview

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// oldInstructions are the system messages between the first and the last row.
type oldInstructions struct {
	all     []unit // oldest first
	ahead   []unit // those whose turns the walk has not reached
	tokens  int    // of ahead
	quarter int    // the most tokens for those whose turns are left out
}

// reserved returns the tokens that turns must leave for the instructions of earlier turns.
func (o *oldInstructions) reserved() int { return min(o.tokens, o.quarter) }

// setOldInstructionsAside implements [session.Query].KeepInstructions. It leaves the first and the last row of system
// messages in v.system, with the pinned ones, and leaves a quarter of the tokens for the turns, however long those rows are.
func (v *modelView) setOldInstructionsAside() {
	if !v.q.KeepInstructions || v.q.Tokens == 0 || len(v.system)+len(v.pins) == 0 {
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
		isPinned := func(u unit) bool { return v.pinned[u.place.Slot] }
		old := slices.DeleteFunc(slices.Clone(v.system[from:to]), isPinned)
		pinned := slices.DeleteFunc(slices.Clone(v.system[from:to]), func(u unit) bool { return !isPinned(u) })
		v.old = oldInstructions{all: old, ahead: old, tokens: sum(old).tokens, quarter: v.q.Tokens / 4}
		v.system = slices.Replace(v.system, from, to, pinned...)
	}
	v.q.Tokens = max(v.q.Tokens, sum(v.system).tokens+sum(v.pins).tokens+v.q.Tokens/4)
}

// withInstructions adds the system messages that were set aside behind a place to a turn. Those of the last turn always stay.
func (v *modelView) withInstructions(turn []unit, behind *views.Spot) []unit {
	n := len(v.old.ahead)
	for n > 0 && (behind == nil || v.old.ahead[n-1].place.Compare(*behind) > 0) {
		n--
	}
	own := v.old.ahead[n:]
	v.old.ahead, v.old.tokens = v.old.ahead[:n], v.old.tokens-sum(own).tokens
	if len(own) == 0 || v.oldest() != "" {
		return slices.Insert(turn, 0, own...) // the turn still begins with its question; the page is sorted later
	}
	v.system = append(v.system, own...)
	v.recount()
	return turn
}

// keepOldInstructions adds the system messages of the turns that are left out, as far as they fit. The latest have the
// first claim, because they may overrule earlier ones.
func (v *modelView) keepOldInstructions() {
	if len(v.old.all) == 0 {
		return
	}
	shown := map[uint64]bool{}
	for _, u := range slices.Concat(v.system, v.kept) {
		shown[u.place.Slot] = true
	}
	v.recount()
	room := min(v.old.quarter, v.q.Tokens-v.taken.tokens)
	for _, u := range slices.Backward(v.old.all) {
		if !shown[u.place.Slot] && u.tokens <= room {
			v.system, room = append(v.system, u), room-u.tokens
		}
	}
}

// skips reports whether an error only says that old messages are at the core, and the query does without them.
func (v *modelView) skips(err error) bool {
	return v.q.SkipAway && errors.Is(err, session.ErrHistoryAway)
}
