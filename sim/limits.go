package sim

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/limits"
	"github.com/causeway-sync/causeway/internal/sync/loop"
	"github.com/causeway-sync/causeway/protocol"
)

// Ordinary plans are too small to reach the limits of sync. Two kinds of drawn plans get there: plans in which the
// limits are small, and plans with so much work that they reach the limits as they ship.

// smallLimits are the values of [Plan.SmallLimits].
var smallLimits = map[limits.Name]int{
	limits.CreditBytes: 256, limits.Claims: 1, limits.FeedsPerAsk: 1, limits.IdleNotes: 2, limits.InFlight: 2,
	limits.Marks: 4, limits.ReadsInFlight: 1, limits.Receipts: 1, limits.Retired: 2, limits.Wants: 1,
	limits.FeedsPerAttach: 6, limits.FetchTries: 1, limits.GuestBurst: 1, limits.Guests: 2, limits.OpsPerAsk: 2, limits.SessionOps: 2,
}

// The limits that the simulator sees reached in what nodes send and commit.
const (
	attachments      limits.Name = "MaxAttachments"
	answerBytes      limits.Name = "MaxAnswerBytes"
	answerRecords    limits.Name = "MaxAnswerRecords"
	compressAbove    limits.Name = "CompressAbove"
	coreIngestOps    limits.Name = "MaxCoreIngestOps"
	deliverFrames    limits.Name = "MaxDeliverFrames"
	deliverOps       limits.Name = "MaxDeliverOps"
	edgeIngestOps    limits.Name = "MaxEdgeIngestOps"
	firstFrameBytes  limits.Name = "FirstFrameBytes"
	frameBytesBudget limits.Name = "FrameBytesBudget"
	frameOps         limits.Name = "MaxFrameOps"
	giveUpAfter      limits.Name = "GiveUpAfter"
	moveAfter        limits.Name = "MoveAfter"
)

// Limits returns the names of the limits that drawn plans reach, sorted. They are the keys of [Result.Limits].
func Limits() []string {
	var list []string
	for _, name := range slices.AppendSeq([]limits.Name{
		attachments, answerBytes, answerRecords, compressAbove, coreIngestOps, deliverFrames, deliverOps, edgeIngestOps, firstFrameBytes,
		frameBytesBudget, frameOps, giveUpAfter, moveAfter,
		limits.SpacesPerNode, limits.CreditWindow, limits.FirstWindow, limits.PurgeBatch, limits.SweepBatch,
	}, maps.Keys(smallLimits)) {
		list = append(list, string(name))
	}
	slices.Sort(list)
	return list
}

func limitsOf(p *Plan) *limits.Set {
	if p.SmallLimits {
		return &limits.Set{Small: smallLimits}
	}
	return &limits.Set{}
}

// reached returns how often the run has reached each limit.
func (w *world) reached() map[string]int {
	counts := map[string]int{}
	for name, n := range w.limits.Reached {
		counts[string(name)] = n
	}
	return counts
}

// fewAttachments is the limit of attachments in a plan with small limits. A majority of the core has room for all edges,
// and for one visiting core node each.
func (p *Plan) fewAttachments() int {
	cores := 0
	for _, n := range p.Nodes {
		if n.Core {
			cores++
		}
	}
	majority := cores/2 + 1
	return (len(p.Nodes)-cores+majority-1)/majority + 1
}

// measureFact counts the limits that a fact tells of.
func (w *world) measureFact(f protocol.Fact) {
	if f, ok := f.(protocol.AttachDenied); ok {
		w.limits.Note(attachments, f.Code == protocol.CodeOverloaded)
	}
}

// measureAnswer counts an answer that is too large to be made in its commit, or to be kept for a retry.
func (w *world) measureAnswer(a *loop.Answer) {
	w.limits.Note(answerRecords, a.Large)
	keyed := len(a.Ops) > 0 && a.Ops[0].Key != ""
	w.limits.Note(answerBytes, keyed && !a.Large && a.Document != nil && len(a.Document.Context) > loop.MaxAnswerBytes)
}

// measurePublished counts the limit at which a frame on its way to the core has ended.
func (w *world) measurePublished(p protocol.Publish, f *protocol.Frame) {
	w.limits.Full(frameOps, len(f.Entries), protocol.MaxFrameOps)
	if f.To() < p.Through && len(f.Entries) < p.MaxOps && opBytes(f) > p.MaxBytes/2 {
		w.limits.Note(firstFrameBytes, p.MaxBytes == protocol.FirstFrameBytes)
		w.limits.Note(frameBytesBudget, p.MaxBytes == protocol.FrameBytesBudget)
	}
}

// measureDelivered counts the limits that a delivery has reached.
func (w *world) measureDelivered(asked protocol.ReadMissing, frames []*protocol.Frame) {
	w.limits.Full(deliverOps, opsIn(frames), protocol.MaxDeliverOps)
	w.limits.Note(deliverFrames, asked.MaxFrames == 0 && len(frames) >= protocol.MaxDeliverFrames)
	w.limits.Note(compressAbove, opBytes(frames...) > loop.CompressAbove)
}

// measureIngested counts a commit of other nodes' ops that has no room for another full frame.
func (n *node) measureIngested(frames []*protocol.Frame) {
	if n.core == nil {
		n.w.limits.Full(edgeIngestOps, opsIn(frames), loop.MaxEdgeIngestOps)
		return
	}
	n.w.limits.Note(coreIngestOps, opsIn(frames)+protocol.MaxFrameOps > loop.MaxCoreIngestOps)
}

func opsIn(frames []*protocol.Frame) (ops int) {
	for _, f := range frames {
		ops += len(f.Entries)
	}
	return ops
}

func opBytes(frames ...*protocol.Frame) (size int) {
	for _, f := range frames {
		for _, e := range f.Entries {
			size += len(e.Bytes)
		}
	}
	return size
}

// limits gives one plan in eight small limits, and one in fifty a pile of work. Plans of the first seeds have
// neither: tests name them. Calm plans are left alone, because they must agree at once, and so are those
// that have a pile of spaces already.
func (d *drawing) limits(seed uint64) {
	p := &d.plan
	if seed <= 100 || len(p.Expect.Without) > 0 || len(p.Calls) > protocol.MaxSpacesPerNode {
		return
	}
	p.SmallLimits = d.one(8)
	if !d.one(50) {
		if p.SmallLimits {
			d.crowd()
		}
		return
	}
	// With tiny frames, windows or links the pile would not get through in time.
	p.SmallLimits, p.Budget, p.Window, p.CommitOps, p.Links = false, 0, 0, 0, nil
	piles[d.rng.IntN(len(piles))](d, d.pileUp())
	slices.SortStableFunc(p.Calls, func(a, b Call) int { return int(a.At - b.At) })
}

// crowd adds what some small limits need: more spaces than an edge has room for as guests, and damaged ops in a row.
func (d *drawing) crowd() {
	p := &d.plan
	if l := p.Workload; slices.ContainsFunc(p.Nodes, func(n NodePlan) bool { return n.Guests > 0 }) {
		l.Spaces = append(l.Spaces, "store-43", "store-44")
		l.Clients = max(l.Clients, len(l.Spaces))
	}
	for i := range p.Faults {
		if f := &p.Faults[i]; f.Kind == BitFlip && f.Class == "op" {
			f.Class = "run"
			if p.Messages { // some answers are forged then
				p.Net.Corrupt.P = max(p.Net.Corrupt.P, 0.001)
			}
		}
	}
}

// piles add calls to a plan. Each is given a call with the time and place at which the pile begins.
var piles = [...]func(*drawing, Call){(*drawing).manyOps, (*drawing).manyBytes, (*drawing).manySessions, (*drawing).manyStarts}

// pileTime is how long a pile takes to be written.
const pileTime = 10 * time.Second

// pileUp cuts an edge off while a pile is written there. One core node and one other edge are away until the pile has
// reached the core, so that they get it at once. In half of these plans the edge has just been put back to a memory
// snapshot, so that the whole pile is on a fork.
func (d *drawing) pileUp() Call {
	p, edge := &d.plan, d.edge()
	p.Length = max(p.Length, 6*pileTime)
	for i := range p.Nodes {
		if p.Nodes[i].Name == edge {
			p.Nodes[i].Join = 0
		}
	}
	at := pileTime + d.upTo(p.Length-6*pileTime)
	away := []string{d.core()}
	if i := slices.IndexFunc(d.edges, func(other string) bool { return other != edge }); i >= 0 {
		away = append(away, d.edges[i])
	}
	p.Faults = append(p.Faults, Fault{Kind: Partition, At: at, For: 2 * pileTime, Nodes: []string{edge}},
		Fault{Kind: Stop, At: at + pileTime, For: 3 * pileTime, Nodes: away})
	first := Call{At: at + time.Second, Client: "pile", Node: edge, Space: "default", Session: "pile", Kind: CallOpen, Keyed: true}
	if d.one(2) {
		forgotten := first
		forgotten.At, forgotten.Session = at-3*time.Second, "before-the-pile"
		p.Calls = append(p.Calls, forgotten)
		p.Faults = append(p.Faults, Fault{Kind: Restore, At: at, For: time.Second / 2, Ago: 4 * time.Second, Nodes: []string{edge}, Memory: true})
	}
	return first
}

// pile adds count calls that are spread over the time of a pile.
func (d *drawing) pile(first Call, count int, change func(i int, c *Call)) {
	for i := range count {
		c := first
		c.At += pileTime * time.Duration(i) / time.Duration(count)
		change(i, &c)
		d.plan.Calls = append(d.plan.Calls, c)
	}
}

// manyOps writes more ops than fit into a frame, a delivery or a commit, and erases some hundred of them.
func (d *drawing) manyOps(first Call) {
	const sessions, rounds, batch = 6, 12, 32
	d.pile(first, sessions*(rounds+2), func(i int, c *Call) {
		c.Session = fmt.Sprintf("pile-%d", i%sessions)
		switch round := i / sessions; {
		case round == 0:
		case round <= rounds:
			c.Kind, c.Batch = CallAppend, batch
		case i%sessions == 0:
			c.Kind, c.At = CallErase, first.At+4*pileTime
		default:
			c.Kind = CallPatch
		}
	})
}

// manyBytes writes more bytes than fit into a frame, and more counters than an answer shows at once. It also retries a
// patch whose answer is too large to be kept.
func (d *drawing) manyBytes(first Call) {
	d.plan.SmallLimits = true // for the bytes that wait for credit
	d.pile(first, 200, func(i int, c *Call) {
		switch {
		case i == 0:
		case i == 1:
			c.Kind, c.Bytes, c.Retries = CallPatch, loop.MaxAnswerBytes, []Retry{{After: time.Second, Always: true}}
		case i%5 == 0:
			c.Kind, c.Bytes = CallAppend, 32<<10
		default:
			c.Kind, c.Target = CallAdd, i
		}
	})
}

// manySessions opens more sessions at once than one pass of a sweep looks at, and lets them expire.
func (d *drawing) manySessions(first Call) {
	d.pile(first, loop.SweepBatch+20, func(i int, c *Call) {
		c.At, c.Session, c.TTL = first.At, fmt.Sprintf("pile-%d", i), 5*time.Second
	})
}

// manyStarts restarts the edge after each write, so that it has more origins than one delivery has frames.
func (d *drawing) manyStarts(first Call) {
	const starts = protocol.MaxDeliverFrames + 16
	const each = pileTime / starts
	d.pile(first, starts, func(i int, c *Call) {
		if i > 0 {
			c.Kind = CallAppend
		}
		d.plan.Faults = append(d.plan.Faults, Fault{Kind: Stop, At: c.At + each/2, For: each / 4, Nodes: []string{c.Node}})
	})
}
