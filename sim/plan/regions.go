package plan

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
)

// Placement is a command of the administrator: causeway cluster place, or with Remove causeway cluster regions remove.
// Each begins when the one before it has ended, and a removal interrupts a placing.
type Placement struct {
	At      time.Duration // zero: it holds from the start
	Pattern string
	Regions []string
	Pin     bool
	Remove  string
	// By is a region that gives the command by what it knows itself, at once and with --force. Empty: the administrator
	// knows all maps of the regions that stay.
	By string
}

// Regions names the regions of the plan, in the order of their first core nodes.
func (p *Plan) Regions() (names []string) {
	for _, n := range p.Nodes {
		if name := cmp.Or(n.Region, region.Main); n.Core && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// CoreDestroyed returns the last moment from which on the plan destroys data on a majority of the core nodes, in their
// stores or in their copies of the streams. It returns zero if the plan never does.
// With several regions, it is the last such moment of any of them.
func (p *Plan) CoreDestroyed() time.Duration { return RegionsDestroyed(p, 1) }

// RegionsDestroyed is [Plan.CoreDestroyed] for the loss of the given number of regions.
func RegionsDestroyed(p *Plan, regions int) time.Duration {
	times := make([]time.Duration, regions)
	for _, name := range p.Regions() {
		times = append(times, p.regionDestroyed(name))
	}
	slices.Sort(times)
	return times[len(times)-regions]
}

func (p *Plan) regionDestroyed(name string) time.Duration {
	const leader = "" // whichever node leads a stream; it counts as one more node
	last, cores := map[string]time.Duration{}, []string{}
	var grows time.Duration // the streams begin anew when a core node joins
	for _, n := range p.Nodes {
		if n.Core && cmp.Or(n.Region, region.Main) == name {
			cores, grows = append(cores, n.Name), max(grows, n.Join)
		}
	}
	hit := func(names []string, at time.Duration) {
		for _, name := range names {
			if name == leader || slices.Contains(cores, name) {
				last[name] = max(last[name], at)
			}
		}
	}
	hit(cores, grows)
	for _, f := range p.Faults {
		switch {
		case f.Permanent && f.Kind != Leave:
			hit(f.Nodes, p.Length)
		case f.Kind == StreamAway:
			hit(cores, f.At)
		case f.Kind == StreamLoss && len(f.Nodes) == 0:
			hit([]string{leader}, f.At)
		case slices.Contains([]FaultKind{Wipe, WipeStreams, Restore, LoseSynced, StreamLoss, Leave}, f.Kind):
			hit(f.Nodes, f.At)
		}
	}
	times := slices.Sorted(maps.Values(last))
	return times[len(times)-(len(cores)/2+1)]
}
