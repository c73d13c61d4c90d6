package generate

import (
	"cmp"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/sim/plan"
)

// commitOps has stores take few ops of other nodes in one transaction.
func (d *generator) commitOps() {
	if d.oneIn(20) {
		d.plan.CommitOps = 1 + d.rng.IntN(8)
	}
}

// idle sometimes adds a long time without calls before the healing: sessions expire, message ids are forgotten, and
// links carry only heartbeats. The idle time grows with the length of the shape, so that small plans stay cheap.
func (d *generator) idle() {
	p := &d.plan
	if !d.oneIn(40) {
		return
	}
	p.Workload.Until = cmp.Or(p.Workload.Until, p.Length)
	p.Length += d.between(5*d.shape.Length, 30*d.shape.Length)
}

// ahead has sessions come ahead of their spaces in most plans. In some of these, edges are away and restart while
// deliveries bring one op at a time, so that they lag for long; it reports that.
func (d *generator) ahead() (lags bool) {
	p := &d.plan
	p.WholeSpaces = d.oneIn(4)
	if p.WholeSpaces {
		return false
	}
	lags = d.oneIn(8)
	if lags || !d.oneIn(4) {
		p.AheadOps = 1
	}
	if !lags || p.Expect.Within > 0 || d.shape.Backlog {
		return false
	}
	p.Budget, p.Links = 1, nil
	p.Net = plan.Quality{Delay: d.between(50*time.Millisecond, 150*time.Millisecond), Jitter: d.upTo(20 * time.Millisecond)}
	p.Workload.Roam = max(p.Workload.Roam, 0.3)
	for range 1 + d.rng.IntN(3) {
		away := plan.Fault{Kind: plan.Partition, At: d.upTo(p.Length / 2), For: d.upTo(p.Length / 2), Nodes: []string{d.edge()}}
		p.Faults = append(p.Faults, away)
		if back := away.At + away.For + d.upTo(15*time.Second); d.oneIn(2) && back < p.Length {
			p.Faults = append(p.Faults, plan.Fault{Kind: plan.Crash, At: back, For: time.Second + d.upTo(time.Second), Nodes: away.Nodes})
		}
	}
	return true
}

// checkpoints has the core of some plans write checkpoints for a few origins.
func (d *generator) checkpoints() {
	if d.plan.Wide == 0 && d.oneIn(3) {
		d.plan.Wide = 1 + d.rng.IntN(3)
	}
}

// files draws how many files people store.
func (d *generator) files() {
	if d.oneIn(3) {
		d.plan.Files = 1 + d.rng.IntN(20)
	}
}

// giveUps has an edge give up writes in one plan of thirty.
// Calm plans are left alone, and so are those with typists; see displaces.
func (d *generator) giveUps() {
	typists := slices.ContainsFunc(d.plan.Calls, func(c plan.Call) bool { return c.Kind == plan.CallText })
	if len(d.plan.Expect.Without) == 0 && !typists && d.oneIn(30) {
		d.damageUnsent()
	}
}

// damageUnsent cuts an edge off from the core, has a client write there, and damages one or two of the edge's writes.
func (d *generator) damageUnsent() {
	p, edge := &d.plan, d.edge()
	at, step := d.upTo(p.Length/2), p.Length/32
	p.Faults = append(p.Faults, plan.Fault{Kind: plan.Partition, At: at, For: 8 * step, Nodes: []string{edge}, Peers: slices.Clone(d.cores)})
	for range 3 {
		at += step
		p.Calls = append(p.Calls, plan.Call{At: at, Client: "unlucky", Node: edge, Space: "default", Session: "s0", Kind: plan.CallAppend, Keyed: d.oneIn(2)})
	}
	for range 1 + d.rng.IntN(2) {
		at += step
		p.Faults = append(p.Faults, plan.Fault{Kind: plan.BitFlip, At: at, Class: "unsent", Nodes: []string{edge}})
	}
	slices.SortStableFunc(p.Calls, func(a, b plan.Call) int { return int(a.At - b.At) })
}

// grow sometimes starts the core with one node. Acknowledged writes have only one copy until the other nodes have
// caught up, so no storage is harmed before then.
func (d *generator) grow() {
	p := &d.plan
	if len(d.cores) < 3 || p.Expect.Without != nil || !d.oneIn(60) {
		return
	}
	at := 5*time.Second + d.upTo(p.Length/4)
	p.Length += plan.GrowthTime
	for i := range p.Nodes {
		if n := &p.Nodes[i]; n.Core && n.Name != d.cores[0] {
			n.Join = at
		}
	}
	harms := [...]plan.FaultKind{plan.Wipe, plan.WipeStreams, plan.Restore, plan.LoseSynced, plan.Clone, plan.BitFlip, plan.StreamLoss, plan.StreamAway, plan.Leave, plan.FsyncError}
	p.Faults = slices.DeleteFunc(p.Faults, func(f plan.Fault) bool {
		return f.At < at+plan.GrowthTime && slices.Contains(harms[:], f.Kind)
	})
}

// guests draws clients who come to edges that do not carry their space.
func (d *generator) guests() {
	l := d.plan.Workload
	if l == nil || !d.oneIn(8) {
		return
	}
	l.Spaces = []string{"default", "store-42"}
	l.Clients = max(l.Clients, 3)
	l.Roam = max(l.Roam, d.rng.Float64()*0.6)
	for i := range d.plan.Nodes {
		if n := &d.plan.Nodes[i]; !n.Core && !d.oneIn(4) {
			n.Spaces, n.Guests = nil, d.between(2*time.Second, time.Minute)
		}
	}
}

// history has the edges of some plans leave out history, unless the core loses its data: they have no copy then.
func (d *generator) history() {
	p := &d.plan
	losesAll := slices.ContainsFunc(p.Faults, func(f plan.Fault) bool { return f.Kind == plan.Wipe && slices.Equal(f.Nodes, d.cores) })
	if d.oneIn(5) && !losesAll {
		p.History = d.between(time.Second, 15*time.Second)
	}
}

// revocations draws edges that are revoked, half of them while they or a core node are cut off, and
// edges that ask for what they may not have. One in three that are revoked stays out.
func (d *generator) revocations() {
	p := &d.plan
	if len(p.Faults) == 0 {
		return
	}
	if d.oneIn(8) {
		p.Faults = append(p.Faults, plan.Fault{Kind: plan.Trespass, At: d.upTo(p.Length), Nodes: []string{d.edge()}})
	}
	if !d.oneIn(6) {
		return
	}
	f := plan.Fault{Kind: plan.Revoke, At: d.upTo(p.Length), For: d.between(time.Second, p.Length/2), Nodes: []string{d.edge()}}
	if d.oneIn(2) {
		f.Peers = []string{d.core()}
	}
	if d.oneIn(3) && len(d.edges) > 1 {
		f.For, f.Permanent = 0, true
	}
	if d.oneIn(2) {
		away := plan.Fault{Kind: plan.Partition, At: f.At - min(f.At, d.upTo(10*time.Second)), For: d.between(time.Second, time.Minute)}
		away.Nodes = f.Nodes
		if d.oneIn(2) {
			away.Nodes = []string{d.core()}
		}
		p.Faults = append(p.Faults, away)
	}
	p.Faults = append(p.Faults, f)
}

// rollouts draws how many versions people start.
func (d *generator) rollouts() {
	if d.oneIn(4) {
		d.plan.Rollouts = 1 + d.rng.IntN(4)
	}
}

// memorySnapshots turns the unnoticed copies of two plans in three into memory snapshots.
func (d *generator) memorySnapshots() {
	if d.oneIn(3) {
		return
	}
	for i := range d.plan.Faults {
		if f := &d.plan.Faults[i]; f.Silent && (f.Kind == plan.Restore || f.Kind == plan.Clone) {
			f.Memory = true
		}
	}
}

// hardwareClocks decides whether the edges can notice the plan's memory snapshots. With neighbours or regions they can,
// as the guarantees assume. In other plans they cannot, so that the healing of forks is tried too.
func (d *generator) hardwareClocks() {
	assumed := slices.ContainsFunc(d.plan.Nodes, func(n plan.NodePlan) bool { return n.Site != "" || n.Region != "" })
	for i := range d.plan.Faults {
		switch f := &d.plan.Faults[i]; {
		case f.Memory && assumed:
			f.At, f.Ago = max(f.At, origins.ResumeGap), max(f.Ago, origins.ResumeGap)
		case f.Memory:
			f.NoRTC = true
		}
	}
}

// toolCalls draws how many tool calls are claimed.
func (d *generator) toolCalls() {
	if d.oneIn(4) {
		d.plan.ToolCalls = 1 + d.rng.IntN(20)
	}
}

// mixed adds a session with every kind of write to two plans in three.
func (d *generator) mixed() {
	if p := &d.plan; p.Budget == 0 && !d.oneIn(3) {
		p.Mixed = 20 + d.rng.IntN(20+int(d.shape.Length/time.Second)*2/3)
	}
}
