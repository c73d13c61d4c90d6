package protocol

import (
	"slices"
	"strings"
)

// answerWhole answers a node of a release before 0.7.0, which knows no parts. All that the node carries is delivered,
// from the first op where its list says nothing. The answer is cut to one message, and counts what it leaves out.
func (c *Core) answerWhole(a *attachment, in AttachAsked, answer *Attached) {
	m, states := in.Attach, c.statesFor(a, in)
	for _, s := range states {
		c.openLine(a, m, Part{}, s)
	}
	slices.SortStableFunc(states, func(s, t SpaceState) int { return m.urgency(s) - m.urgency(t) })
	r := answerRoom(c.cfg.Limits)
	for _, s := range states {
		s = in.shortened(s)
		if _, whole := fitting(&r, s.Space, s.Feeds); whole {
			use(&r, s.Space, s.Feeds)
			answer.Spaces = append(answer.Spaces, s)
		}
	}
	answer.Unlisted = min(len(states)-len(answer.Spaces)+in.Partial, MaxCount)
	slices.SortFunc(answer.Spaces, func(s, t SpaceState) int { return strings.Compare(s.Space, t.Space) })
}

// urgency orders spaces where an answer has no room for all. First come those that the
// attach did not show though the node writes there: its storage may have lost what it
// wrote, and what it writes under its present origin is not delivered to it. Last come
// those that it only compares.
func (m *Attach) urgency(s SpaceState) int {
	i, ok := slices.BinarySearchFunc(m.Spaces, s.Space, SpaceHeads.compare)
	switch {
	case ok && m.Spaces[i].Left:
		return 2
	case ok || !slices.ContainsFunc(s.Feeds, func(f FeedState) bool { return f.Origin == m.Origin }):
		return 1
	}
	return 0
}
