package sim

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/sim/trace"
	"github.com/causeway-sync/causeway/vclock"
)

// fault is a fault of the plan while it lasts.
type fault struct {
	*plan.Fault
	ended  bool
	clones []*node

	nodes, peers map[string]bool // the names, to look them up
}

// begun gives a fault that is about to begin.
func begun(f *plan.Fault) *fault {
	run := &fault{Fault: f, nodes: map[string]bool{}, peers: map[string]bool{}}
	for _, n := range f.Nodes {
		run.nodes[n] = true
	}
	for _, n := range f.Peers {
		run.peers[n] = true
	}
	return run
}

// befalls is [Fault.Befalls], quick for many names.
func (f *fault) befalls(from, to string) bool {
	faces := func(name string) bool {
		if len(f.peers) == 0 {
			return !f.nodes[name]
		}
		return f.peers[name]
	}
	return f.Direction != plan.From && f.nodes[from] && faces(to) || f.Direction != plan.To && f.nodes[to] && faces(from)
}

// image is a copy of a node's storage, taken before a fault that puts it back.
type image struct {
	mem      *memstore.Mem
	holds    ledger.Disk
	values   []storedFile
	waits    map[string]time.Duration // see noteWaits
	identity string
	taken    time.Duration
	shown    uint64 // the latest time that the node's clock had shown: stamps go on from there
	// process is nil for a copy of the disk alone.
	process *savedProcess
}

// Faults that put an old copy back take it so long before, unless they say.
const defaultAgo = 2 * time.Second

// await plans the beginning of a fault, and before it the copy that it needs.
func (w *world) await(f *plan.Fault) {
	run := begun(f)
	switch f.Kind {
	case plan.Restore, plan.Clone, plan.LoseSynced:
		ago := cmp.Or(f.Ago, defaultAgo)
		images := map[*node]*image{}
		w.after(f.At-ago, func() {
			for _, n := range w.named(f.Nodes) {
				if w.mixed(n) { // made again once already, its ops would be made again once more: a known gap
					continue
				}
				images[n] = &image{mem: n.disk.mem.Clone(), holds: n.disk.holds.Clone(), identity: n.disk.identity,
					taken: w.now, shown: n.latestTime, waits: maps.Clone(n.waitsSince)}
				images[n].values = n.copyValues()
				if f.Memory {
					images[n].process = n.process(f)
				}
			}
		})
		w.after(f.At, func() { w.beginFault(run, images) })
	default:
		w.after(f.At, func() { w.beginFault(run, nil) })
	}
}

func (w *world) named(names []string) []*node {
	var list []*node
	for _, name := range names {
		if n := w.byLane[name]; n != nil && !n.gone {
			list = append(list, n)
		}
	}
	return list
}

// beginFault begins a fault and sees to its end.
func (w *world) beginFault(f *fault, images map[*node]*image) {
	if w.phase != safety {
		return
	}
	w.say(trace.Event{Kind: trace.EvFault, What: f.Kind.String(), Detail: fmt.Sprintf("%v %v for %v", f.Nodes, f.Peers, f.For)})
	w.running = append(w.running, f)
	w.calm.since = w.now
	switch f.Kind {
	case plan.Partition, plan.Degrade, plan.Clog:
		w.active = append(w.active, f)
		w.net.reset()
	case plan.Flap:
		w.flap(f, false)
	case plan.StreamAway:
		w.loseStreams()
	case plan.StreamLoss:
		w.loseMessages(f)
	default:
		for _, n := range w.named(f.Nodes) {
			w.befall(f, n, images[n])
		}
	}
	if f.For > 0 {
		w.after(f.For, func() { w.end(f) })
	}
}

// loseMessages takes messages from the copies of core nodes, or of the leaders.
func (w *world) loseMessages(f *fault) {
	for _, s := range w.bus.streams {
		for _, n := range w.named(f.Nodes) {
			if n.area == s.area {
				s.lose(n, f.Count, f.Cut)
			}
		}
		if len(f.Nodes) == 0 && s.leader != nil {
			s.lose(s.leader, f.Count, f.Cut)
		}
	}
}

// flap cuts and mends a link in turns until the fault ends.
func (w *world) flap(f *fault, cut bool) {
	if f.ended {
		return
	}
	w.active = slices.DeleteFunc(w.active, func(o *fault) bool { return o == f })
	pause := f.Up
	if cut {
		w.active = append(w.active, f)
		pause = f.Down
	}
	w.net.reset()
	w.after(max(pause, time.Millisecond), func() { w.flap(f, !cut) })
}

// befall begins a fault of one node.
func (w *world) befall(f *fault, n *node, copied *image) {
	if copied != nil && n.remade > copied.taken { // as above: the copy would make the same ops again once more
		copied = nil
	}
	if copied != nil && f.Kind == plan.LoseSynced && n.fell > copied.taken { // another storage: nothing in it tells what is lost
		copied = nil
	}
	w.noteIdle(f, n, copied)
	switch f.Kind {
	case plan.Crash:
		w.kill(f, n)
	case plan.Stop:
		n.stop()
	case plan.Pause:
		n.pause()
	case plan.Wipe:
		n.crash()
		w.spareLastCopies(n)
		n.wipe()
	case plan.WipeStreams:
		n.crash()
		n.lost = w.now
		for _, s := range w.bus.streams {
			s.copies[n] = &replicaLog{}
		}
	case plan.Restore, plan.LoseSynced:
		w.putBack(f, n, copied)
	case plan.Clone:
		w.clone(f, n, copied)
	case plan.BitFlip:
		w.flipBit(f, n)
	case plan.DiskFull:
		n.disk.fill(true)
	case plan.DiskReserve:
		n.disk.hold(true)
	case plan.SlowDisk:
		n.disk.slow = f.Delay
	case plan.FsyncError:
		n.disk.failing = n.up
	case plan.ClockStep:
		before := n.clock.Reading(w.now).Wall
		n.clock.Step(f.Delay)
		n.time.stepped(time.Duration(n.clock.Reading(w.now).Wall - before))
	case plan.ClockDrift:
		n.clock.Drift(w.now, f.PPM)
	case plan.Leave:
		w.leave(n)
	case plan.Retire:
		w.retire(n)
	case plan.MoveLink:
		if n.core == nil && len(f.Peers) > 0 {
			n.link.moveOn(w.byLane[f.Peers[0]])
		}
	case plan.Upgrade:
		w.upgrade(n)
	case plan.Revoke:
		w.revoke(f, n)
	case plan.Trespass:
		w.trespass(n)
	}
}

// crashPatience is how long a crash waits for a write that it can break.
const crashPatience = time.Second

// kill is kill -9. Half of them come in the middle of a commit, if there is one
// soon: a commit is so short that chance alone would hardly ever hit it.
func (w *world) kill(f *fault, n *node) {
	if !n.up || w.chance.fault.IntN(2) == 0 {
		n.crash()
		return
	}
	patience := crashPatience
	if f.For > 0 {
		patience = min(patience, f.For/2)
	}
	n.disk.diesInCommit = true
	n.later(patience, n.die)
}

// startJoined starts a node again, unless it is to join later.
func (n *node) startJoined() {
	if n.w.now >= n.plan.Join {
		n.start()
	}
}

// die ends a process that is to be killed.
func (n *node) die() {
	if n.disk.diesInCommit {
		n.crash()
	}
}

// end ends a fault, once.
func (w *world) end(f *fault) {
	if f.ended {
		return
	}
	f.ended = true
	if !plan.Momentary(f.Kind) {
		w.calm.since = w.now
	}
	w.say(trace.Event{Kind: trace.EvHeal, What: f.Kind.String(), Detail: fmt.Sprint(f.Nodes)})
	switch f.Kind {
	case plan.Partition, plan.Degrade, plan.Clog, plan.Flap:
		w.active = slices.DeleteFunc(w.active, func(o *fault) bool { return o == f })
		w.net.reset()
	}
	for _, n := range w.named(f.Nodes) {
		switch f.Kind {
		case plan.Crash, plan.Stop, plan.Wipe, plan.WipeStreams, plan.Restore, plan.LoseSynced:
			n.die() // if it still waits for a commit to die in
			n.startJoined()
		case plan.Pause:
			n.resume(f.Suspend)
		case plan.DiskFull:
			n.disk.fill(false)
		case plan.DiskReserve:
			n.disk.hold(false)
		case plan.SlowDisk:
			n.disk.slow = 0
		case plan.FsyncError:
			n.crash()
			n.startJoined()
		case plan.Revoke:
			w.readmit(n)
		}
	}
	for _, c := range f.clones {
		w.leave(c)
	}
}

// putBack replaces a node's storage by an older copy.
func (w *world) putBack(f *fault, n *node, copied *image) {
	n.crash()
	if copied == nil {
		return
	}
	w.spareLastCopies(n)
	defer n.noteLosses(n.allHeads())
	n.disk.holds = copied.holds
	n.latestTime = max(n.latestTime, copied.shown)
	n.thawed = copied.process
	if f.Kind == plan.LoseSynced {
		n.disk.mem.LoseSynced(copied.mem)
	} else {
		n.disk.mem, n.disk.identity = copied.mem.Clone(), copied.identity
		n.disk.moved = f.noticed()
		n.putValuesBack(copied.values)
	}
	w.fellBack(n)
}

// clone starts a copy of a node beside it.
func (w *world) clone(f *fault, n *node, copied *image) {
	if copied == nil || n.core != nil {
		return
	}
	lane := fmt.Sprintf("%s+%d", n.lane, len(w.nodes))
	c := newNode(w, n.plan, lane)
	c.host, c.who, c.asked = n.host, n.who, n.asked
	c.copyTrust(n)
	c.clock, c.boots = n.clock, n.boots
	c.latestTime = max(n.latestTime, copied.shown)
	c.disk.mem, c.disk.identity, c.disk.moved = copied.mem.Clone(), copied.identity, f.noticed()
	c.thawed, c.disk.holds, c.waitsSince = copied.process, copied.holds, maps.Clone(copied.waits)
	c.putValuesBack(copied.values)
	c.rotted = slices.Clone(n.rotted)
	c.trouble("record_damaged", c.rotten())
	w.add(c)
	n.clone = c
	f.clones = append(f.clones, c)
	c.start()
}

// fellBack notes that what a node shows may be older than before.
func (w *world) fellBack(n *node) {
	n.fell, n.stamped = max(w.now, 1), stamped{}
	w.history.Resets = append(w.history.Resets, check.Reset{Node: n.lane, At: w.now})
}

// flipBit damages a record of a class, if it can be repaired.
func (w *world) flipBit(f *fault, n *node) {
	key := n.disk.pick(f.Class, w.chance.disk)
	switch {
	case key == nil:
		w.idle(f, n, "it has no such record")
		return
	case f.Class != "unsent" && !w.mendable(n, key):
		w.idle(f, n, fmt.Sprintf("the record that was drawn, %q, could not be mended", key))
		return
	}
	w.rot(n, key)
	if f.Class == "run" {
		w.rotBefore(n, key)
	}
}

// runOps is how many ops in a row the class "run" damages at most.
const runOps = 5

// rotBefore damages the ops of a feed that lie before the op under a key, as long as they can be repaired.
func (w *world) rotBefore(n *node, key []byte) {
	what, err := repair.PlanFor(key)
	if err != nil || what.Op == nil {
		w.problem("no step fails", n.lane, "%q is not the key of an op: %v", key, err)
		return
	}
	for back := vclock.Seq(1); back < min(runOps, what.Op.Seq); back++ {
		before := session.OpKey(what.Op.Space, what.Op.Origin, what.Op.Seq-back)
		if n.disk.mem.Pick(before, w.chance.disk) == nil || !w.mendable(n, before) {
			return
		}
		w.rot(n, before)
	}
}

// rot flips a bit of the record under a key.
func (w *world) rot(n *node, key []byte) {
	n.rotted = append(n.rotted, n.scopeOfDamage(key))
	n.trouble("record_damaged", true)
	w.rememberDamaged(n, key)
	n.disk.mem.Rot(key, w.chance.disk)
	w.say(trace.Event{Kind: trace.EvFault, Node: n.lane, What: "rot", Detail: fmt.Sprintf("%q", key)})
}

// mendable reports whether a record that is damaged can be made good again. Two
// kinds cannot: the evidence of a fork, and an op that nobody else holds. A node
// gives such an op of its own up: a plan asks for that by the class "unsent".
func (w *world) mendable(n *node, key []byte) bool {
	what, err := repair.PlanFor(key)
	if err != nil {
		return false
	}
	return what.Op == nil ||
		w.heldElsewhere(n, what.Op.Feed) >= what.Op.Seq && w.readElsewhere(n, what.Op.Feed, what.Op.Seq)
}

// laterOrigin marks the origins under which upgraded nodes write.
const laterOrigin = "~later"

func isLater(o vclock.Origin) bool { return strings.Contains(string(o), laterOrigin) }

// upgrade has a node take an op of a kind that this version does not know, as
// a later version would have written it.
func (w *world) upgrade(n *node) {
	if !n.up {
		return
	}
	w.upgrades++
	f := protocol.Feed{Space: "default", Origin: vclock.Origin(fmt.Sprintf("%s%s%03d", n.name, laterOrigin, w.upgrades))}
	op := session.Op{Dot: vclock.Dot{Origin: f.Origin, Seq: 1}, Space: f.Space, Session: "s0", Stamp: clocksync.Stamp{Wall: n.now().Wall},
		Body: session.Unknown{Kind: 100, Raw: []byte{1, 2, 3}}}
	bytes, err := op.Append(nil)
	if err != nil {
		w.problem("encoding", n.lane, "op of a later kind: %v", err)
		return
	}
	e := protocol.Entry{Bytes: bytes, Hash: protocol.HashOp(bytes)}
	frame := &protocol.Frame{Feed: f, From: 1, Entries: []protocol.Entry{e}}
	frame.Last = protocol.Chain{}.Next(e.Hash)
	n.ingest([]*protocol.Frame{frame}, nil, func(refused []error, err error) {
		w.judged["an op of a later kind is kept"]++
		if err == nil && refused[0] != nil {
			w.problem("an op of a later kind is kept", n.lane, "%v", refused[0])
		}
	})
}
