// Package outage measures what the faults of a run cost each site: time offline, backlog, traffic and time to catch up.
// Simulated and live runs use the same [Meter], which only reads from the nodes.
//
// A catch-up begins when a fault ends. It is over when each node has the ops that the others had at that moment, in the
// spaces that the node carries, and the edges have uploaded the files that waited. A node that another fault cuts off
// takes no part: its time counts from the end of that other fault.
package outage

import (
	"cmp"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/vclock"
)

// Cluster shows the nodes of a run, by their index in the plan.
type Cluster interface {
	Online(edge int) bool                // the edge runs and is attached to a core node
	Holds(node int) *Holdings            // nil if the node cannot be asked now; the meter keeps the result
	Carries(node int, space string) bool // the node must get all ops of the space
	Traffic(edge int) (sent, received uint64)
}

// Holdings is what a node's store has at one moment.
type Holdings struct {
	Heads  map[protocol.Feed]vclock.Seq
	Unsent []protocol.File // that an edge has yet to upload
}

// Meter watches one run.
type Meter struct {
	plan    *plan.Plan
	cluster Cluster
	sites   []Site // by node; those of core nodes are not reported
	joined  []bool // by node: it has been online, or a fault has prevented that
	looked  time.Duration

	changes []time.Duration // the coming moments at which groups may change, ascending
	groups  []int

	catchUps []*catchUp // one for each moment at which faults or the calls end, ascending
	begun    int        // of catchUps
	open     []*catchUp
	cutShort map[int]Recovery // by edge: the catch-up that a fault has interrupted, until the edge begins another
}

// catchUp is the measurement that follows the end of faults.
type catchUp struct {
	Recovery
	members []*member
}

// member is a node that has been able to sync since the catch-up began.
type member struct {
	node int
	had  *Holdings // at the beginning, or as soon as the node could be asked
	done bool
	time CatchUp
}

// New returns a meter for a run that is about to begin.
func New(p *plan.Plan, cluster Cluster) *Meter {
	m := &Meter{plan: p, cluster: cluster, sites: make([]Site, len(p.Nodes)), joined: make([]bool, len(p.Nodes)),
		changes: []time.Duration{p.Length}, cutShort: map[int]Recovery{}}
	for i, n := range p.Nodes {
		m.sites[i].Name = n.Name
		m.changes = append(m.changes, n.Join)
	}
	var ends []time.Duration
	for i := range p.Faults {
		m.changes = append(m.changes, p.Faults[i].At)
		if end, ok := endOf(p, &p.Faults[i]); ok {
			ends = append(ends, end)
		}
	}
	m.changes = append(m.changes, ends...)
	slices.Sort(m.changes)
	slices.Sort(ends)
	for _, end := range slices.Compact(ends) {
		m.catchUps = append(m.catchUps, &catchUp{From: end})
	}
	if len(m.catchUps) > 0 && !slices.Contains(ends, p.Length) { // a link can also fall behind without a fault
		m.catchUps = append(m.catchUps, &catchUp{From: p.Length, afterCalls: true})
		slices.SortFunc(m.catchUps, func(a, b *catchUp) int { return cmp.Compare(a.From, b.From) })
	}
	m.groups = groupsAt(p, 0)
	return m
}

// Backlog notes how many ops an edge's outbox has.
func (m *Meter) Backlog(edge, ops int) { m.sites[edge].Backlog = max(m.sites[edge].Backlog, ops) }

// Look takes a sample. The pause between two looks is the resolution of all times.
func (m *Meter) Look(now time.Duration) {
	if passed, _ := slices.BinarySearch(m.changes, now+1); passed > 0 {
		m.changes, m.groups = m.changes[passed:], groupsAt(m.plan, now)
	}
	m.countOffline(now)
	for ; m.begun < len(m.catchUps) && m.catchUps[m.begun].From <= now; m.begun++ {
		c := m.catchUps[m.begun]
		for node, group := range m.groups {
			if group != alone {
				c.members = append(c.members, &member{node: node})
				delete(m.cutShort, node)
			}
		}
		m.open = append(m.open, c)
	}
	if len(m.open) == 0 {
		return
	}
	holds := make([]*Holdings, len(m.plan.Nodes))
	for node := range holds {
		holds[node] = m.cluster.Holds(node)
	}
	m.open = slices.DeleteFunc(m.open, func(c *catchUp) bool { return m.advance(c, holds, now) })
}

func (m *Meter) countOffline(now time.Duration) {
	slowRedial := m.plan.Timing.Heartbeat > plan.MinHeartbeat // then only the fault itself counts
	for i := range m.plan.Nodes {
		if n := &m.plan.Nodes[i]; n.Core || now < n.Join {
			continue
		}
		online, cutOff := m.cluster.Online(i), m.groups[i] == alone
		m.joined[i] = m.joined[i] || online || cutOff || now > m.plan.Nodes[i].Join+firstAttach
		if m.joined[i] && !online && (cutOff || !slowRedial) {
			m.sites[i].Offline += now - m.looked
		}
	}
	m.looked = now
}

// firstAttach is how long a new edge may take to attach before it counts as offline.
const firstAttach = 10 * time.Second

// advance brings a catch-up up to date, and reports whether it is over.
func (m *Meter) advance(c *catchUp, holds []*Holdings, now time.Duration) (over bool) {
	byGroup := map[int][]*member{}
	for _, x := range c.members {
		x.had = cmp.Or(x.had, holds[x.node])
		byGroup[m.groups[x.node]] = append(byGroup[m.groups[x.node]], x)
	}
	for _, x := range byGroup[alone] {
		m.record(c, x)
		if n := &m.plan.Nodes[x.node]; !x.done && !n.Core {
			m.cutShort[x.node] = Recovery{CatchUp: x.time, From: c.From, Slowest: n.Name, afterCalls: c.afterCalls}
		}
	}
	c.members = slices.DeleteFunc(c.members, func(x *member) bool { return m.groups[x.node] == alone })
	owed := map[int]map[protocol.Feed]vclock.Seq{}
	for group, members := range byGroup {
		owed[group] = m.owed(members, holds)
	}
	over = true
	for _, x := range c.members {
		if x.done {
			continue
		}
		group := m.groups[x.node]
		x.done = m.has(x.node, holds, owed[group]) && m.delivered(x, byGroup[group], holds)
		x.time = CatchUp{Took: now - c.From, Unfinished: !x.done}
		over = over && x.done
	}
	if over {
		m.close(c)
	}
	return over
}

// owed returns the ops that members had at the beginning, and can still pass on. It returns nil while that is not known.
func (m *Meter) owed(members []*member, holds []*Holdings) map[protocol.Feed]vclock.Seq {
	owed := map[protocol.Feed]vclock.Seq{}
	for _, x := range members {
		if x.had == nil {
			return nil
		}
		has := cmp.Or(holds[x.node], x.had)
		for feed, seq := range x.had.Heads {
			if m.cluster.Carries(x.node, feed.Space) || feed.Origin.Node() == m.plan.Nodes[x.node].Name {
				owed[feed] = max(owed[feed], min(seq, has.Heads[feed]))
			}
		}
	}
	return owed
}

// has reports whether a node holds those of the owed ops that are in its spaces.
func (m *Meter) has(node int, holds []*Holdings, owed map[protocol.Feed]vclock.Seq) bool {
	if holds[node] == nil || owed == nil {
		return false
	}
	for feed, seq := range owed {
		if holds[node].Heads[feed] < seq && m.cluster.Carries(node, feed.Space) {
			return false
		}
	}
	return true
}

// delivered reports whether an edge's ops and files have reached the core. A core node has nothing to deliver.
func (m *Meter) delivered(x *member, group []*member, holds []*Holdings) bool {
	if m.plan.Nodes[x.node].Core {
		return true
	}
	if slices.ContainsFunc(x.had.Unsent, func(f protocol.File) bool { return slices.Contains(holds[x.node].Unsent, f) }) {
		return false
	}
	own := m.owed([]*member{x}, holds)
	return !slices.ContainsFunc(group, func(c *member) bool { return m.plan.Nodes[c.node].Core && !m.has(c.node, holds, own) })
}

// record keeps a member's time where it is the longest so far.
func (m *Meter) record(c *catchUp, x *member) {
	if site := &m.sites[x.node]; site.CatchUp == nil || x.time.Took > site.CatchUp.Took {
		site.CatchUp = &x.time
	}
	n := &m.plan.Nodes[x.node]
	if c.Slowest == "" || x.time.Took > c.Took || x.time.Took == c.Took && !n.Core { // the core waits for that edge
		c.Took, c.Slowest = x.time.Took, n.Name
	}
	c.Unfinished = c.Unfinished || x.time.Unfinished
}

func (m *Meter) close(c *catchUp) {
	for _, x := range c.members {
		m.record(c, x)
	}
	c.members = nil
}

// End ends the measurement, and returns its result.
func (m *Meter) End() *Impact {
	for _, c := range m.open {
		m.close(c)
	}
	impact := &Impact{Stretched: stretchedBy(m.plan), length: m.plan.Length}
	for i, site := range m.sites {
		if !m.plan.Nodes[i].Core {
			site.Sent, site.Received = m.cluster.Traffic(i)
			impact.Sites = append(impact.Sites, site)
		}
		if r, ok := m.cutShort[i]; ok && m.groups[i] == alone {
			impact.cutShort = append(impact.cutShort, r)
		}
	}
	for _, c := range m.catchUps[:m.begun] {
		if c.Slowest != "" {
			impact.Recoveries = append(impact.Recoveries, c.Recovery)
		}
	}
	return impact
}
