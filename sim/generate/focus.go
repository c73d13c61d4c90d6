package generate

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// details adds rare conditions: small windows and frames, reused keys, conditional writes of every kind, a skewed mix
// of calls, burst loss, and uneven links.
func (d *generator) details() {
	p, l := &d.plan, d.plan.Workload
	if d.oneIn(4) {
		p.Window = 1 + d.rng.IntN(3)
	}
	if d.oneIn(6) {
		p.Budget = 1 + d.rng.IntN(3)
	}
	if d.oneIn(4) {
		l.Reuse = d.rng.Float64() * 0.3
	}
	if d.oneIn(4) {
		l.Match = d.rng.Float64() * 0.3
	}
	if d.oneIn(4) {
		l.Mix[plan.CallOpen] = 3
	}
	if d.oneIn(2) {
		kinds := [...]plan.CallKind{plan.CallEdit, plan.CallRedact, plan.CallAdd, plan.CallInsert, plan.CallRemove, plan.CallMove, plan.CallErase, plan.CallOpen}
		l.Mix[kinds[d.rng.IntN(len(kinds))]] *= 12
	}
	if d.oneIn(6) {
		p.Net.Burst = d.burst()
	}
	if p.Net.Reorder.P > 0 && d.oneIn(2) {
		p.Net.ReorderGap = 2 + d.rng.IntN(5)
	}
	if d.oneIn(5) {
		d.links()
	}
}

func (d *generator) burst() plan.Burst {
	return plan.Burst{Enter: d.rng.Float64() * 0.02, Leave: 0.05 + d.rng.Float64()*0.3, Bad: 0.3 + d.rng.Float64()*0.7}
}

// links draws links that are slower and worse than the others.
func (d *generator) links() {
	for range 1 + d.rng.IntN(2) {
		q := d.plan.Net
		q.Delay += d.upTo(500 * time.Millisecond)
		q.Jitter = d.upTo(q.Delay)
		q.Loss.P = min(q.Loss.P+d.rng.Float64()*0.1, 1)
		if d.oneIn(2) {
			q.Bandwidth = 20000 + d.rng.IntN(200000)
		}
		link := plan.LinkPlan{Nodes: []string{d.edge()}, Direction: [...]plan.Direction{plan.Both, plan.To, plan.From}[d.rng.IntN(3)], Quality: q}
		d.plan.Links = append(d.plan.Links, link)
	}
}

// focuses each repeat one kind of trouble many times. Half of the seeds get one, because independent faults hardly ever
// trigger a bug that takes three steps.
//
// Source: the idea is that of buggification in FoundationDB (Zhou et al., SIGMOD
// 2021), with a plan in place of switches in the code.
var focuses = [...]func(*generator){
	(*generator).calm, (*generator).forks, (*generator).forks, (*generator).forks, (*generator).damage, (*generator).leaders, (*generator).streamLosses,
	(*generator).erasures, (*generator).expiries, (*generator).lateRetries, (*generator).transitions, (*generator).clocks, (*generator).losses,
	(*generator).disks, (*generator).coreNodeLeaves, (*generator).slowStores,
	(*generator).batches, (*generator).coreLosesAll,
}

func (d *generator) focus() {
	if d.oneIn(2) {
		focuses[d.rng.IntN(len(focuses))](d)
	}
}

// addFaults adds up to times faults of a kind, and lets change adjust each.
func (d *generator) addFaults(kind plan.FaultKind, times int, change func(*plan.Fault)) {
	i := slices.IndexFunc(recipes, func(r recipe) bool { return r.kind == kind })
	for range 1 + d.rng.IntN(times) {
		if f := d.fault(recipes[i]); f != nil && change != nil {
			change(f)
		}
	}
}

// calm removes all faults. Nothing may then be requested or sent twice, and all nodes must agree at once.
func (d *generator) calm() {
	p := &d.plan
	p.Faults, p.Links, p.Net = nil, nil, plan.Quality{Delay: d.upTo(50 * time.Millisecond)}
	p.Net.Jitter = d.upTo(p.Net.Delay)
	for i := range p.Nodes {
		p.Nodes[i].Join = 0
	}
	for i := range p.Time.Servers {
		p.Time.Servers[i].Conduct, p.Time.Servers[i].Loss = plan.Honest, 0
	}
	p.Expect.Within, p.Expect.Without = calmWithin, troubles[:]
}

// calmWithin is how soon after its last call a cluster without faults must agree.
const calmWithin = plan.AgreementDelay + 2*time.Second

// troubles are the facts that must not occur in a run without faults.
var troubles = [...]string{
	"attachment_lost", "clone_suspected", "equivocation", "fenced", "forked", "fork_refused", "frame_dropped",
	"frame_refused",
	"gap_found", "message_dropped", "message_refused", "messages_missing", "op_lost", "ops_reissued", "origin_renewed",
	"record_damaged", "regressed", "store_replaced",
}

// forks clones an edge or restores an old copy of it, often during a partition, and sends writes to that edge.
func (d *generator) forks() {
	l, twice := d.plan.Workload, d.edge()
	l.Nodes = []string{twice}
	if d.oneIn(2) {
		l.Nodes = append(l.Nodes, d.edge())
	}
	l.Roam, l.Every = d.rng.Float64()*0.2, d.between(500*time.Millisecond, 2*time.Second)
	if d.oneIn(2) { // what is found in one space first changes what is found in the other
		d.twoSpaces(twice)
	}
	slow := d.oneIn(3)
	meet := d.oneIn(2) // others write to the same session, after what the machine has forgotten
	if meet {
		l.Nodes, l.Same, l.Every, l.Core = []string{twice, d.edge()}, 0.9, d.between(300*time.Millisecond, time.Second), 0.5
	}
	silent := func(f *plan.Fault) {
		f.Nodes, f.Silent = []string{twice}, !d.oneIn(4)
		if meet || slow {
			f.Ago = time.Second + d.upTo(2*time.Second)
		}
		if slow { // writes are under way when the machine learns what it has forgotten
			d.plan.Faults = append(d.plan.Faults, plan.Fault{Kind: plan.SlowDisk, At: f.At, For: f.For + 20*time.Second, Nodes: f.Nodes,
				Delay: time.Second + d.upTo(3*time.Second)})
		}
		if slow || !meet && d.oneIn(2) {
			return
		}
		d.plan.Faults = append(d.plan.Faults, plan.Fault{Kind: plan.Partition, At: max(f.At-d.upTo(2*time.Second), 0),
			For: d.between(time.Second, 20*time.Second), Nodes: []string{twice}})
	}
	if d.oneIn(2) {
		d.addFaults(plan.Clone, 2, silent)
	} else {
		kind := plan.Restore
		if d.oneIn(3) {
			kind = plan.LoseSynced
		}
		d.addFaults(kind, 3, func(f *plan.Fault) {
			f.For = d.between(100*time.Millisecond, 5*time.Second)
			silent(f)
		})
	}
	switch d.rng.IntN(4) {
	case 0:
		d.forkWithoutStreams(twice)
	case 1:
		d.addFaults(plan.StreamLoss, 2, func(f *plan.Fault) { f.Nodes, f.Cut = d.cores, false })
	}
}

// forkWithoutStreams forks an edge during a partition, deletes the streams, and restarts the core. Core nodes accept
// frames before they accept the attach that would reveal the fork, so they get new content under numbers that they
// hold.
func (d *generator) forkWithoutStreams(name string) {
	p, l := &d.plan, d.plan.Workload
	p.Length = 20*time.Second + p.Length/8
	for i := range p.Nodes {
		n := &p.Nodes[i]
		n.Join = 0
		if n.Name == name {
			n.Offset, n.Spaces = 0, []string{"*"}
		}
	}
	l.Nodes, l.AtCores, l.Clients, l.Every = []string{name}, false, max(l.Clients, 3), d.between(300*time.Millisecond, time.Second)
	at, kind, down := 5*time.Second+d.upTo(5*time.Second), plan.Restore, d.between(100*time.Millisecond, time.Second)
	if d.oneIn(3) {
		kind, down = plan.Clone, p.Length
	}
	p.Faults = []plan.Fault{
		{Kind: kind, At: at, For: down, Nodes: []string{name}, Silent: true, Ago: time.Second + d.upTo(4*time.Second)},
		{Kind: plan.Partition, At: at, For: 8*time.Second + d.upTo(3*time.Second), Nodes: []string{name}},
		{Kind: plan.StreamAway, At: at + 2*time.Second, For: time.Second},
		{Kind: plan.Crash, At: at + 3*time.Second, For: time.Second, Nodes: d.cores},
	}
}

// twoSpaces has clients write in two spaces, which a node carries.
func (d *generator) twoSpaces(name string) {
	d.plan.Workload.Spaces = []string{"default", "store-42"}
	d.plan.Workload.Clients = max(d.plan.Workload.Clients, 4)
	for i := range d.plan.Nodes {
		if n := &d.plan.Nodes[i]; n.Name == name {
			n.Spaces = []string{"*"}
		}
	}
}

// coreLosesAll wipes all core nodes and streams, and no other storage. The edges must bring the data back, including
// the writes of an edge that has left.
func (d *generator) coreLosesAll() {
	for i := range d.plan.Nodes { // a guest's copy may be old, and nobody asks for it
		if n := &d.plan.Nodes[i]; n.Guests > 0 {
			n.Guests, n.Spaces = 0, []string{"*"}
		}
	}
	harm := []plan.FaultKind{plan.Wipe, plan.WipeStreams, plan.Restore, plan.LoseSynced, plan.Clone, plan.BitFlip, plan.StreamLoss, plan.StreamAway}
	d.plan.Faults = slices.DeleteFunc(d.plan.Faults, func(f plan.Fault) bool { return slices.Contains(harm, f.Kind) })
	if d.oneIn(2) { // of a space that one edge alone carries nobody else has anything
		only := d.edge()
		for i := range d.plan.Nodes {
			d.plan.Nodes[i].Spaces = nil
		}
		d.twoSpaces(only)
	}
	at := d.plan.Length/2 + d.upTo(d.plan.Length/2)
	if len(d.edges) > 1 && d.oneIn(2) {
		d.plan.Faults = append(d.plan.Faults, plan.Fault{Kind: plan.Leave, At: at, Nodes: []string{d.edge()}, Permanent: true})
	}
	d.plan.Faults = append(d.plan.Faults, plan.Fault{Kind: plan.StreamAway, At: at, For: time.Second},
		plan.Fault{Kind: plan.Wipe, At: at, For: d.between(time.Second, 10*time.Second), Nodes: d.cores})
}

// damage flips bits in many records while nodes crash and sessions are erased. Either some repair requests get forged
// answers, or batches run into damaged records.
func (d *generator) damage() {
	d.addFaults(plan.BitFlip, 8, nil)
	d.addFaults(plan.BitFlip, 4, func(f *plan.Fault) { f.Class = "op" })
	d.addFaults(plan.Crash, 4, nil)
	if p := &d.plan; d.oneIn(2) {
		p.Messages, p.Net.Corrupt.P = true, 0.001+d.rng.Float64()*0.02
	} else {
		d.addFaults(plan.BitFlip, 16, func(f *plan.Fault) { f.Class = "session" })
		p.Workload.Batch, p.Workload.Sessions = 4+d.rng.IntN(4), 1+d.rng.IntN(2)
	}
	if d.oneIn(2) {
		d.plan.Workload.Mix[plan.CallErase] = 3
	}
	d.addFaults(plan.Partition, 3, nil) // who was cut off lacks what is damaged meanwhile
}

// leaders has core nodes go and come back while clients ask for level core.
func (d *generator) leaders() {
	d.plan.Workload.Core = 0.5 + d.rng.Float64()/2
	one := func(f *plan.Fault) { f.Nodes, f.For = []string{d.core()}, d.between(time.Second, 20*time.Second) }
	d.addFaults(plan.Crash, 6, one)
	d.addFaults(plan.Partition, 4, func(f *plan.Fault) {
		one(f)
		f.Peers = nil
		if d.oneIn(2) {
			f.Peers = slices.DeleteFunc(slices.Clone(d.cores), func(c string) bool { return c == f.Nodes[0] })
		}
	})
	if d.oneIn(2) {
		d.addFaults(plan.Pause, 3, one)
	}
}

// streamLosses has the streams lose what they acknowledged, while some core node has
// not read it yet.
func (d *generator) streamLosses() {
	d.plan.Workload.Core = d.rng.Float64()
	d.addFaults(plan.StreamLoss, 3, func(f *plan.Fault) {
		f.Nodes, f.Cut = d.cores, false
		if d.oneIn(3) {
			f.Nodes, f.Cut = nil, d.oneIn(2) // not all copies: where all are cut, new numbers stand below all positions
		}
		f.Count = 1 + d.rng.IntN(8)
		ahead := min(f.At, d.between(time.Second, 20*time.Second))
		d.plan.Faults = append(d.plan.Faults, plan.Fault{Kind: plan.Crash, At: f.At - ahead, For: ahead + d.upTo(5*time.Second),
			Nodes: []string{d.core()}})
	})
	if d.oneIn(3) {
		d.addFaults(plan.WipeStreams, 1, nil)
	}
	if d.oneIn(3) {
		d.addFaults(plan.StreamAway, 1, nil)
	}
}

// erasures has clients erase and redact while others write.
func (d *generator) erasures() {
	l := d.plan.Workload
	l.Sessions, l.Keyed = 4+d.rng.IntN(8), max(l.Keyed, 0.5)
	l.Mix[plan.CallErase], l.Mix[plan.CallRedact], l.Mix[plan.CallEdit] = 5, 8, 8
	d.addFaults(plan.Partition, 3, nil)
}

// expiries has sessions expire while others write.
func (d *generator) expiries() {
	l := d.plan.Workload
	l.TTL, l.Sessions, l.Every = d.between(2*time.Second, 20*time.Second), 4+d.rng.IntN(8), max(l.Every, 4*time.Second)
	d.addFaults(plan.Partition, 3, nil)
	d.plan.Faults = append(d.plan.Faults, plan.Fault{Kind: plan.SlowDisk, For: d.plan.Length, Nodes: d.edges, // between a look and the expiry
		Delay: 300*time.Millisecond + d.upTo(time.Second)})
}

// lateRetries stretches a run, so that partitions and retries outlast the time for which a stream remembers message
// ids.
func (d *generator) lateRetries() {
	p := &d.plan
	stretched := d.shape.Length * 5 / 2
	factor := max(int64(stretched/p.Length), 1)
	p.Length = stretched
	for i := range p.Faults {
		p.Faults[i].At *= time.Duration(factor)
		p.Faults[i].For *= time.Duration(factor)
	}
	l := p.Workload
	l.Every *= time.Duration(factor)
	l.Keyed, l.Late, l.Roam = max(l.Keyed, 0.7), 0.5, max(l.Roam, 0.2)
	d.addFaults(plan.Partition, 3, func(f *plan.Fault) { f.For = max(f.For, d.upTo(p.Length)) })
}

// transitions has clients at partitioned sites end and reopen the same sessions, and change their sets.
func (d *generator) transitions() {
	l := d.plan.Workload
	l.Sessions, l.Every = 1+d.rng.IntN(3), d.between(500*time.Millisecond, 3*time.Second)
	l.Mix[plan.CallMove], l.Mix[plan.CallInsert], l.Mix[plan.CallRemove], l.Mix[plan.CallOpen] = 40, 12, 12, 6
	d.addFaults(plan.Partition, 4, nil)
}

// clocks has many clocks go wrong, by years too, while nodes restart and
// sessions are opened.
func (d *generator) clocks() {
	for i := range d.plan.Nodes {
		if d.oneIn(2) {
			d.plan.Nodes[i].Offset = d.clockError()
		}
	}
	d.addFaults(plan.ClockStep, 6, nil)
	d.addFaults(plan.ClockDrift, 2, nil)
	d.addFaults(plan.Crash, 5, nil)
	d.plan.Workload.Mix[plan.CallOpen] = 10
	d.doubtfulTime()
	if d.oneIn(2) { // a way so short that it hides no error of the core's time
		d.plan.Net.Delay, d.plan.Net.Jitter = d.upTo(5*time.Millisecond), 0
	}
}

// losses adds random and burst loss of messages, with a small window.
func (d *generator) losses() {
	p := &d.plan
	p.Messages, p.Window = true, 1+d.rng.IntN(3)
	p.Net.Loss.P, p.Net.Burst = d.rng.Float64()*0.2, d.burst()
	p.Net.Duplicate.P, p.Net.Reorder.P = d.rng.Float64()*0.2, d.rng.Float64()*0.2
}

// disks adds full, slow and failing disks, and crashes during commits.
func (d *generator) disks() {
	d.addFaults(plan.DiskFull, 4, nil)
	d.addFaults(plan.SlowDisk, 3, nil)
	d.addFaults(plan.FsyncError, 3, nil)
	d.addFaults(plan.DiskReserve, 2, nil)
	d.addFaults(plan.Crash, 6, nil)
	d.addFaults(plan.LoseSynced, 2, nil)
}

// coreNodeLeaves has a core node leave for good: the others do its work.
func (d *generator) coreNodeLeaves() {
	name := d.core()
	if d.mayHurt(name) {
		leave := plan.Fault{Kind: plan.Leave, At: d.upTo(d.plan.Length), Nodes: []string{name}, Permanent: true}
		d.plan.Faults = append(d.plan.Faults, leave)
	}
}

// slowStores has all core stores be slow, and one lose what it had.
func (d *generator) slowStores() {
	d.plan.Faults = append(d.plan.Faults, plan.Fault{Kind: plan.SlowDisk, For: d.plan.Length, Nodes: d.cores,
		Delay: time.Second + d.upTo(6*time.Second)})
	name := d.core()
	if !d.mayHurt(name) {
		return
	}
	kind := [...]plan.FaultKind{plan.Wipe, plan.Restore, plan.LoseSynced}[d.rng.IntN(3)]
	d.plan.Faults = append(d.plan.Faults, plan.Fault{Kind: kind, At: d.upTo(d.plan.Length),
		For: d.between(50*time.Millisecond, 2*time.Second), Nodes: []string{name}, Ago: d.between(time.Second, time.Minute)})
}

// batches delivers batches one op at a time, so that a retry can reach a node that has only a part of its batch.
func (d *generator) batches() {
	p, l := &d.plan, d.plan.Workload
	p.Budget, p.Net.Delay = 1, max(p.Net.Delay, 100*time.Millisecond)
	l.Batch, l.Keyed, l.Every, l.Clients = 4+d.rng.IntN(4), 1, 4*time.Second, 2+d.rng.IntN(2)
	l.Mix[plan.CallAppend] = 150
	d.addFaults(plan.Partition, 4, nil)
	d.addFaults(plan.Flap, 1, nil)
}

func (d *generator) core() string { return d.cores[d.rng.IntN(len(d.cores))] }

// retention has sessions forgotten soon after they are over, and more of them end.
func (d *generator) retention() {
	if !d.oneIn(6) || d.plan.Expect.Within > 0 { // what is forgotten after the healing takes time too
		return
	}
	d.plan.Retention = d.between(2*time.Second, d.plan.Length/3)
	l := d.plan.Workload
	l.Mix[plan.CallMove] = max(l.Mix[plan.CallMove], 6)
	l.Mix[plan.CallOpen] = max(l.Mix[plan.CallOpen], 6)
	if d.oneIn(3) && l.TTL == 0 {
		l.TTL = d.between(5*time.Second, time.Minute)
	}
	if len(d.plan.Faults) > 0 && d.oneIn(2) { // somebody is away for longer
		away := plan.Fault{Kind: plan.Partition, At: d.upTo(d.plan.Length), For: 2*d.plan.Retention + d.upTo(d.plan.Retention), Nodes: []string{d.edge()}}
		d.plan.Faults = append(d.plan.Faults, away)
	}
}

// grace lets expired sessions and replaced values go within the run, in some plans without retention.
func (d *generator) grace() {
	if d.plan.Retention == 0 && d.plan.Expect.Within == 0 && d.oneIn(4) {
		d.plan.EraseWithin = d.between(10*time.Second, time.Minute)
	}
}

// site groups the edges of some plans into one or two sites, within which they sync directly. Unless the plan is calm,
// it also cuts edges off from the core.
func (d *generator) site() {
	if !d.oneIn(4) {
		return
	}
	p, two := &d.plan, d.oneIn(4)
	for i := range p.Nodes {
		if n := &p.Nodes[i]; !n.Core {
			n.Site = "shop"
			if two && d.oneIn(2) {
				n.Site = "yard"
			}
		}
	}
	if len(p.Expect.Without) > 0 {
		return
	}
	for range 1 + d.rng.IntN(3) {
		f := plan.Fault{Kind: plan.Partition, At: d.upTo(p.Length), For: d.between(3*time.Second, p.Length), Nodes: d.edges, Peers: d.cores}
		if d.oneIn(2) { // one of them has an uplink, or some
			f.Nodes = slices.Clone(d.edges)
			d.rng.Shuffle(len(f.Nodes), func(i, j int) { f.Nodes[i], f.Nodes[j] = f.Nodes[j], f.Nodes[i] })
			f.Nodes = f.Nodes[:1+d.rng.IntN(len(f.Nodes))]
			slices.Sort(f.Nodes)
		}
		p.Faults = append(p.Faults, f)
	}
	if d.oneIn(2) {
		d.restarts()
	}
}
