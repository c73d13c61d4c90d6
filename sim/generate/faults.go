package generate

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// recipe is a kind of fault with how it is drawn.
type recipe struct {
	kind plan.FaultKind
	in   int // one seed in so many has it
	most int // times
	draw func(d *generator, f *plan.Fault) bool
}

var recipes = []recipe{
	{plan.Partition, 2, 4, (*generator).partition},
	{plan.Degrade, 4, 2, (*generator).degrade},
	{plan.Clog, 5, 2, (*generator).partition},
	{plan.Flap, 5, 1, (*generator).flapping},
	{plan.Crash, 2, 5, (*generator).crashing},
	{plan.Stop, 6, 2, (*generator).crashing},
	{plan.Pause, 4, 2, (*generator).pausing},
	{plan.Wipe, 5, 1, (*generator).storage},
	{plan.WipeStreams, 8, 1, (*generator).storage},
	{plan.Restore, 6, 1, (*generator).storage},
	{plan.LoseSynced, 6, 1, (*generator).storage},
	{plan.Clone, 4, 1, (*generator).cloning},
	{plan.BitFlip, 6, 3, (*generator).flipping},
	{plan.DiskFull, 8, 1, (*generator).oneNode},
	{plan.DiskReserve, 10, 1, (*generator).oneNode},
	{plan.SlowDisk, 6, 2, (*generator).slow},
	{plan.FsyncError, 8, 1, (*generator).oneNode},
	{plan.ClockStep, 5, 2, (*generator).stepping},
	{plan.ClockDrift, 6, 1, (*generator).drifting},
	{plan.StreamLoss, 6, 1, (*generator).losing},
	{plan.StreamAway, 12, 1, func(*generator, *plan.Fault) bool { return true }},
	{plan.Leave, 14, 1, (*generator).leaving},
	{plan.MoveLink, 5, 2, (*generator).moving},
	{plan.Upgrade, 10, 1, (*generator).oneNode},
}

func (d *generator) faults() {
	d.hurt = map[string]bool{}
	for _, r := range recipes {
		if !d.oneIn(r.in) {
			continue
		}
		for range 1 + d.rng.IntN(r.most) {
			d.fault(r)
		}
	}
}

// fault draws a fault of a kind and gives it, nil if there can be none.
func (d *generator) fault(r recipe) *plan.Fault {
	f := plan.Fault{Kind: r.kind, At: d.upTo(d.plan.Length), For: d.between(100*time.Millisecond, d.plan.Length/2)}
	if !r.draw(d, &f) {
		return nil
	}
	d.plan.Faults = append(d.plan.Faults, f)
	return &d.plan.Faults[len(d.plan.Faults)-1]
}

func (d *generator) oneNode(f *plan.Fault) bool {
	f.Nodes = []string{d.node()}
	return true
}

// someNodes draws a part of the nodes, never all of them.
func (d *generator) someNodes() []string {
	all := slices.Concat(d.cores, d.edges)
	d.rng.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	part := all[:1+d.rng.IntN(len(all)-1)]
	slices.Sort(part)
	return part
}

func (d *generator) partition(f *plan.Fault) bool {
	f.Nodes = d.someNodes()
	if d.oneIn(3) {
		f.Peers = []string{d.node()}
	}
	f.Direction = [...]plan.Direction{plan.Both, plan.Both, plan.To, plan.From}[d.rng.IntN(4)]
	return true
}

func (d *generator) flapping(f *plan.Fault) bool {
	f.Up, f.Down = d.between(200*time.Millisecond, 10*time.Second), d.between(200*time.Millisecond, 10*time.Second)
	return d.partition(f)
}

func (d *generator) degrade(f *plan.Fault) bool {
	d.partition(f)
	f.Quality = plan.Quality{Delay: d.upTo(2 * time.Second), Jitter: d.upTo(time.Second),
		Loss: plan.Chance{P: d.rng.Float64() * 0.5, Correlation: d.rng.Float64() / 2, MeanPreserving: true}}
	if d.oneIn(2) {
		f.Quality.Bandwidth = 2000 + d.rng.IntN(100000)
	}
	return true
}

func (d *generator) crashing(f *plan.Fault) bool {
	f.Nodes = []string{d.node()}
	if d.oneIn(8) {
		f.Nodes = slices.Clone(d.cores)
	}
	return true
}

func (d *generator) pausing(f *plan.Fault) bool {
	f.Suspend = d.oneIn(2)
	return d.oneNode(f)
}

// storage chooses whose storage is harmed: any edge, or a minority of the core.
func (d *generator) storage(f *plan.Fault) bool {
	name := d.node()
	if f.Kind == plan.WipeStreams {
		name = d.core()
	}
	if !d.mayHurt(name) {
		return false
	}
	f.Nodes = []string{name}
	f.Ago = d.between(time.Second, time.Minute)
	// Not a core node: it hands out what it writes before the others have it, so
	// that a copy that does not know itself for one leaves two contents of its
	// feed behind. A known gap.
	f.Silent = d.oneIn(2) && slices.Contains(d.edges, name)
	return true
}

func (d *generator) mayHurt(name string) bool {
	if !slices.Contains(d.cores, name) || d.hurt[name] {
		return true
	}
	if len(d.hurt) >= (len(d.cores)-1)/2 {
		return false
	}
	d.hurt[name] = true
	return true
}

func (d *generator) cloning(f *plan.Fault) bool {
	f.Nodes, f.Ago, f.Silent = []string{d.edge()}, d.between(time.Millisecond, 20*time.Second), d.oneIn(2)
	f.For = d.plan.Length/4 + d.upTo(d.plan.Length/4) // so long that both are written to
	return true
}

func (d *generator) flipping(f *plan.Fault) bool {
	f.Class = [...]string{"op", "session", "any"}[d.rng.IntN(3)]
	f.Nodes = []string{d.node()}
	return d.mayHurt(f.Nodes[0])
}

func (d *generator) slow(f *plan.Fault) bool {
	f.Delay = d.between(10*time.Millisecond, 5*time.Second)
	return d.oneNode(f)
}

// stepping has somebody set a clock, and now and then set it right again.
func (d *generator) stepping(f *plan.Fault) bool {
	f.Delay = d.clockError()
	d.oneNode(f)
	if d.oneIn(2) {
		d.plan.Faults = append(d.plan.Faults, plan.Fault{Kind: plan.ClockStep, At: f.At + d.upTo(d.plan.Length-f.At), Nodes: f.Nodes,
			Delay: -f.Delay})
	}
	return true
}

func (d *generator) drifting(f *plan.Fault) bool {
	f.PPM = float64(d.rng.IntN(2000) - 1000)
	return d.oneNode(f)
}

// losing chooses which copy of the streams loses messages: one core node's, or the leaders'. Only a later reader
// notices a loss at the leaders, so one core node is down at that time.
func (d *generator) losing(f *plan.Fault) bool {
	f.Count, f.Cut = 1+d.rng.IntN(100), d.oneIn(3)
	name := d.core()
	if d.oneIn(2) {
		ahead := min(f.At, d.between(time.Second, 20*time.Second))
		d.plan.Faults = append(d.plan.Faults, plan.Fault{Kind: plan.Crash, At: f.At - ahead, For: ahead + d.upTo(time.Second), Nodes: []string{name}})
		return true
	}
	if !d.mayHurt(name) {
		return false
	}
	f.Nodes = []string{name}
	return true
}

func (d *generator) leaving(f *plan.Fault) bool {
	if len(d.edges) < 2 {
		return false
	}
	f.Nodes, f.Permanent = []string{d.edge()}, true
	return true
}

func (d *generator) moving(f *plan.Fault) bool {
	f.Nodes, f.Peers = []string{d.edge()}, []string{d.core()}
	return true
}
