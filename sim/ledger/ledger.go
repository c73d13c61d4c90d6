// Package ledger keeps the simulator's own record of every write, and decides which losses are allowed.
//
// An [Excuse] is a reason for which the checkers accept a missing write, skip a read, or accept that something happens
// twice. It is always based on a fault or a call of the plan, compared with the ledger. What a node's store holds can
// rule an excuse out, but never gives one.
package ledger

import (
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Ledger records where each write was made, and to which disks the network brought it. Only a fault of the plan removes
// a copy. If a node drops an op by mistake, the ledger still says that the node has the op, so the loss is not excused.
type Ledger struct {
	writes []*Write // in the order in which they were made
	byName map[string]*Write
	byHash map[protocol.Hash]*Op
	at     map[opName][]*Op // more than one where a feed forked
	ahead  map[opName]bool  // the places of ops that were written ahead of a command's ops; see [Ledger.NoteOpsAhead]
	remote map[int]bool     // the calls that were answered at level remote
}

// Write is one op as its author meant it. It has several ops if it was stored again after a fork.
type Write struct {
	author Node // nil for an op that no node wrote
	At     time.Duration
	Ops    []*Op
	Calls  []int   // that were answered with this write, or wait for that answer
	Excuse *Excuse // from a give-up, which is noted when it happens

	InConflict bool // a node has listed this edit among the conflicts of its text
}

// Op is a write at one place of a feed.
type Op struct {
	session.Op
	hash   protocol.Hash
	Write  *Write
	by     process // zero for an op that was stored again
	AtCore bool    // a core node has confirmed it at some time
}

// Node is the author of a write. Its values must be comparable.
type Node interface {
	Departed() bool // reports whether the node has left the cluster for good
}

// process names one run of a node.
type process struct {
	node Node
	boot int
}

// opName names the place of an op.
type opName struct {
	protocol.Feed
	seq vclock.Seq
}

func placeOf(op *session.Op) opName {
	return opName{protocol.Feed{Space: op.Space, Origin: op.Dot.Origin}, op.Dot.Seq}
}

// Disk lists the ops that a disk has committed. It is copied, restored and destroyed with the disk.
type Disk struct{ Wrote, Received []*Op }

// Clone returns a copy that does not change when c grows.
func (c Disk) Clone() Disk { return Disk{slices.Clip(c.Wrote), slices.Clip(c.Received)} }

// Has reports whether the disk has committed an op.
func (c Disk) Has(op *Op) bool {
	return slices.Contains(c.Wrote, op) || slices.Contains(c.Received, op)
}

// New returns an empty ledger.
func New() *Ledger {
	return &Ledger{
		byName: map[string]*Write{}, byHash: map[protocol.Hash]*Op{},
		at: map[opName][]*Op{}, ahead: map[opName]bool{}, remote: map[int]bool{},
	}
}

// writeName names a write by what stays the same when the write is stored again under another origin.
func writeName(op *session.Op) string {
	return fmt.Sprintf("%s/%s %s %v %q %q %T %q", op.Space, op.Session, op.Dot.Origin.Node(), op.Stamp, op.Actor, op.ClientKey(), op.Body, ValuesOf(op))
}

// add enters an op as one of a write.
func (l *Ledger) add(op *Op, write *Write) {
	if len(write.Ops) == 0 {
		l.writes = append(l.writes, write)
		l.byName[writeName(&op.Op)] = write
	}
	op.Write, write.Ops = write, append(write.Ops, op)
	l.byHash[op.hash] = op
	l.at[placeOf(&op.Op)] = append(l.at[placeOf(&op.Op)], op)
}

// WriteByHash returns the write of a stored op, or nil. An op keeps its hash when it is emptied, and only the hash tells
// such an op from its twin: two copies of a process whose clock is behind give the same dot and stamp to different ops.
func (l *Ledger) WriteByHash(op *session.Op, hash protocol.Hash) *Write {
	if known := l.byHash[hash]; known != nil {
		return known.Write
	}
	return l.WriteOf(op)
}

// Values returns the values that the author gave to a write. It returns nil for a nil write, and for one that the
// ledger has only seen emptied.
func (l *Write) Values() []string {
	if l == nil || l.Ops[0].Fate != session.Intact {
		return nil
	}
	return ValuesOf(&l.Ops[0].Op)
}

// WriteOf returns the write that an op belongs to, or nil. For an op that may have been emptied, prefer [Ledger.WriteByHash].
func (l *Ledger) WriteOf(op *session.Op) *Write {
	if write := l.byName[writeName(op)]; write != nil {
		return write
	}
	for _, known := range l.at[placeOf(op)] {
		if known.Stamp == op.Stamp {
			return known.Write
		}
	}
	return nil
}

// NewOp returns an op that a node is writing, in the run of the node with the number boot.
func NewOp(op session.Op, hash protocol.Hash, author Node, boot int) *Op {
	return &Op{Op: op, hash: hash, by: process{author, boot}}
}

// Feed returns the feed of the op.
func (op *Op) Feed() protocol.Feed { return placeOf(&op.Op).Feed }

// Commit enters an op that its author's disk has committed, and returns the ledger's entry for the op.
func (l *Ledger) Commit(op *Op, now time.Duration) *Op {
	if known := l.byHash[op.hash]; known != nil { // two copies of a process wrote the same bytes
		return known
	}
	l.add(op, &Write{author: op.by.node, At: now})
	return op
}

// NoteOpsAhead records the numbers between an op that a disk commits and the last op of that feed on the disk. A feed has no
// gaps, so the author has used those numbers for ops that no answer lists, such as [session.Saw].
func (l *Ledger) NoteOpsAhead(op *Op, disk Disk) {
	for seq := op.Dot.Seq - 1; seq > 0; seq-- {
		place := opName{op.Feed(), seq}
		if slices.ContainsFunc(l.at[place], disk.Has) {
			return
		}
		l.ahead[place] = true
	}
}

// Writes returns all writes, oldest first. The caller must not change the slice.
func (l *Ledger) Writes() []*Write { return l.writes }

// OpsAt returns the ops that were written under a dot. There are several if the feed has forked.
func (l *Ledger) OpsAt(space string, d vclock.Dot) []*Op {
	return l.at[opName{protocol.Feed{Space: space, Origin: d.Origin}, d.Seq}]
}

// UsedTwice reports whether two ops were written under a dot. One of the two may be an op that no answer lists; see
// [Ledger.NoteOpsAhead]. Such an op is in [Ledger.OpsAt] only after the network has carried it, and then has no process.
func (l *Ledger) UsedTwice(space string, d vclock.Dot) bool {
	place := opName{protocol.Feed{Space: space, Origin: d.Origin}, d.Seq}
	listedInAnswer := func(op *Op) bool { return op.by != process{} }
	return len(l.at[place]) > 1 || l.ahead[place] && slices.ContainsFunc(l.at[place], listedInAnswer)
}

// NoteRemote records that a call was acknowledged at level remote.
func (l *Ledger) NoteRemote(call int) { l.remote[call] = true }

// Carried returns the op in an entry of a frame, or nil if the entry holds none. An op that was stored again after a
// fork enters the ledger here, when it is first seen on the network.
func (l *Ledger) Carried(e protocol.Entry) *Op {
	if known := l.byHash[e.Hash]; known != nil {
		return known
	}
	decoded, err := session.DecodeOp(e.Bytes)
	if err != nil {
		return nil
	}
	op, write := &Op{Op: decoded, hash: e.Hash}, l.byName[writeName(&decoded)]
	if write == nil {
		write = &Write{}
	}
	l.add(op, write)
	return op
}

// NoteCall ties a client's call to the ops that it is answered with.
func (l *Ledger) NoteCall(id int, ops []session.Op) {
	for i := range ops {
		if write := l.WriteOf(&ops[i]); write != nil {
			write.Calls = append(write.Calls, id)
		}
	}
}

// Disputed returns the ops behind a fork of whose other branch a core node has confirmed an op.
func (l *Ledger) Disputed() map[*Op]bool {
	forks := map[protocol.Feed]vclock.Seq{} // the first number that was used twice
	for place, ops := range l.at {
		if first, known := forks[place.Feed]; len(ops) > 1 && (!known || place.seq < first) {
			forks[place.Feed] = place.seq
		}
	}
	disputed := map[*Op]bool{}
	for f, first := range forks {
		var behind []*Op
		for seq := first; len(l.at[opName{f, seq}]) > 0; seq++ {
			behind = append(behind, l.at[opName{f, seq}]...)
		}
		atCore := map[process]bool{}
		for _, op := range behind {
			if op.AtCore {
				atCore[op.by] = true
			}
		}
		for _, op := range behind {
			if len(atCore) > 1 || len(atCore) == 1 && !atCore[op.by] {
				disputed[op] = true
			}
		}
	}
	return disputed
}

// Renumbered returns the values for [check.History].Renumbered.
func (l *Ledger) Renumbered() map[string]bool {
	values := map[string]bool{}
	for _, write := range l.writes {
		if op := &write.Ops[0].Op; len(write.Ops) > 1 || len(l.at[placeOf(op)]) > 1 || l.ahead[placeOf(op)] {
			for _, v := range ValuesOf(op) {
				values[v] = true
			}
		}
	}
	return values
}

// WithCauses returns an op and all ops that must be applied before it. It leaves out numbers that a fork has given to
// two ops, because the ledger cannot tell which of the two is meant.
func (l *Ledger) WithCauses(op *session.Op) (ops []*Op) {
	seen := map[opName]bool{}
	add := func(place opName) {
		if !seen[place] && len(l.at[place]) == 1 {
			seen[place], ops = true, append(ops, l.at[place][0])
		}
	}
	add(placeOf(op))
	for i := 0; i < len(ops); i++ {
		if _, erases := ops[i].Body.(session.Erase); erases { // an erasure waits for nothing
			continue
		}
		for origin, seq := range ops[i].Deps.All() {
			add(opName{protocol.Feed{Space: op.Space, Origin: origin}, seq})
		}
	}
	return ops
}

// Latest returns the last of the write's ops that is left, or nil.
func (l *Write) Latest(left map[*Op]bool) *Op {
	for _, op := range slices.Backward(l.Ops) {
		if left[op] {
			return op
		}
	}
	return nil
}
