package text

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// Most agents of an old document have stopped writing. The calls in this file cost nothing for those agents.

// Count returns how many events of an agent are held.
func (d *Doc) Count(agent vclock.Origin) vclock.Seq {
	if d.saved != nil {
		return d.saved.vector.At(agent)
	}
	return d.g.count(d.g.agent(agent))
}

// RecentAgents returns the agents of the last turns and of their parents, each once. A turn is a sequence of events
// of one agent that arrived with no other event in between.
func (d *Doc) RecentAgents(turns int) ([]vclock.Origin, error) {
	if err := d.load(); err != nil {
		return nil, err
	}
	var agents []vclock.Origin
	for i := len(d.g.entries) - 1; i >= 0 && turns > 0; i, turns = i-1, turns-1 {
		e := &d.g.entries[i]
		agents = append(agents, d.g.agents[e.agent])
		for _, parent := range d.g.parentsAt(e) {
			agents = append(agents, d.g.dot(parent).Origin)
		}
	}
	slices.Sort(agents)
	return slices.Compact(agents), nil
}

// Without returns the version that lacks the given events and the later events of their agents, and has all others.
// Its cost follows what has arrived since the first of those events. It returns ErrUnknownVersion if an event is not
// held, or precedes an event that stays.
func (d *Doc) Without(events []vclock.Dot) (Version, error) {
	if len(events) == 0 {
		return d.Version(), nil
	}
	if err := d.load(); err != nil {
		return nil, err
	}
	g := d.g
	cuts, oldest := make(map[int32]lv, len(events)), g.size() // by agent, the first event that is left out
	for _, dot := range events {
		v, ok := g.lookup(dot)
		if !ok {
			return nil, fmt.Errorf("event %.80v: %w", dot, ErrUnknownVersion)
		}
		agent := g.agent(dot.Origin)
		if cut, ok := cuts[agent]; !ok || v < cut {
			cuts[agent], oldest = v, min(oldest, v)
		}
	}
	leftOut := func(v lv) bool {
		cut, ok := cuts[g.entries[g.entryOf(v)].agent]
		return ok && v >= cut
	}
	heads := slices.Clone(g.heads) // and the parents of all events that are left out
	for i := g.entryOf(oldest); i < len(g.entries); i++ {
		switch e := &g.entries[i]; {
		case leftOut(e.from):
			heads = append(heads, g.parentsAt(e)...)
		case slices.ContainsFunc(g.parentsAt(e), leftOut):
			return nil, fmt.Errorf("event %.80v follows one that is left out: %w", g.dot(e.from), ErrUnknownVersion)
		case leftOut(e.to - 1):
			heads = append(heads, cuts[e.agent]-1)
		}
	}
	return d.name(g.maximal(slices.DeleteFunc(heads, leftOut))), nil
}

// Beyond returns the events that are held and that version lacks, in no particular order. Its cost follows their
// number. It returns ErrUnknownVersion if version names events that are not held.
func (d *Doc) Beyond(version Version) ([]Span, error) {
	if err := d.load(); err != nil {
		return nil, err
	}
	at, err := d.resolve(version)
	if err != nil {
		return nil, err
	}
	lacking, _ := d.g.diff(d.g.heads, at, nil, nil)
	spans := make([]Span, len(lacking))
	for i, s := range lacking { // each lies within one entry, so it has one agent
		first := d.g.dot(s.from)
		spans[i] = Span{first.Origin, first.Seq, first.Seq + vclock.Seq(s.to-s.from)}
	}
	return spans, nil
}
