// Package ledger keeps the simulator's own record of every write, and decides which losses are allowed.
//
// An [Excuse] is a reason for which the checkers accept a missing write, skip a read, or accept that something happens
// twice. It is always based on a fault or a call of the plan, compared with the ledger. What a node's store holds can
// rule an excuse out, but never gives one.
package ledger

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Ledger records which try made each write, and to which disks the network brought it. Only a fault of the plan removes
// a copy. If a node drops an op by mistake, the ledger still says that the node has the op, so the loss is not excused.
//
// The ledger knows an op by its hash. An op keeps its hash when it is emptied, and nothing else is unique: two copies of a
// process can give the same dot, stamp and key to different ops.
type Ledger struct {
	writes []*Write // in the order in which they were made
	tries  int      // that have run
	byHash map[protocol.Hash]*Op
	at     map[opName][]*Op // more than one where a feed forked
	remote map[int]bool     // the calls that were answered at level remote
}

// Write is one op as its author meant it. It has several ops if it was stored again after a fork.
type Write struct {
	author Node // nil for an op that no node wrote
	Try    int  // the number of the try that made it; 0 for an op that no node wrote
	At     time.Duration
	Ops    []*Op
	Calls  []int   // that were answered with this write, or wait for that answer
	Excuse *Excuse // from a give-up, which is noted when it happens

	Misled     bool // the author's system clock and its time sources agreed on a time more than a minute before At
	InConflict bool // a node has listed this edit among the conflicts of its text
}

// Op is a write at one place of a feed.
type Op struct {
	session.Op
	hash   protocol.Hash
	Write  *Write
	by     process // zero for an op that no node wrote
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
	return &Ledger{byHash: map[protocol.Hash]*Op{}, at: map[opName][]*Op{}, remote: map[int]bool{}}
}

// add enters an op, and its write if that is new.
func (l *Ledger) add(op *Op) {
	if len(op.Write.Ops) == 0 {
		l.writes = append(l.writes, op.Write)
	}
	op.Write.Ops = append(op.Write.Ops, op)
	l.byHash[op.hash] = op
	l.at[placeOf(&op.Op)] = append(l.at[placeOf(&op.Op)], op)
}

// OpOf returns the op with a hash, or nil.
func (l *Ledger) OpOf(hash protocol.Hash) *Op { return l.byHash[hash] }

// WriteOf returns the write of the op with a hash, or nil.
func (l *Ledger) WriteOf(hash protocol.Hash) *Write {
	if op := l.byHash[hash]; op != nil {
		return op.Write
	}
	return nil
}

// Values returns the values that the author gave to a write. It returns nil for a nil write, and for one that the
// ledger has only seen emptied.
func (l *Write) Values() []string {
	if l == nil || l.Ops[0].Fate != session.Intact {
		return nil
	}
	return ValuesOf(&l.Ops[0].Op)
}

// Feed returns the feed of the op.
func (op *Op) Feed() protocol.Feed { return placeOf(&op.Op).Feed }

// Writes returns all writes, oldest first. The caller must not change the slice.
func (l *Ledger) Writes() []*Write { return l.writes }

// OpsAt returns the ops that were written under a dot. There are several if the feed has forked.
func (l *Ledger) OpsAt(space string, d vclock.Dot) []*Op {
	return l.at[opName{protocol.Feed{Space: space, Origin: d.Origin}, d.Seq}]
}

// UsedTwice reports whether two ops were written under a dot.
func (l *Ledger) UsedTwice(space string, d vclock.Dot) bool { return len(l.OpsAt(space, d)) > 1 }

// ForkedAt returns the first number of a feed under which two ops were written, or 0.
func (l *Ledger) ForkedAt(f protocol.Feed) vclock.Seq {
	for seq := vclock.Seq(1); len(l.at[opName{f, seq}]) > 0; seq++ {
		if len(l.at[opName{f, seq}]) > 1 {
			return seq
		}
	}
	return 0
}

// NoteRemote records that a call was acknowledged at level remote.
func (l *Ledger) NoteRemote(call int) { l.remote[call] = true }

// Carried returns the op in an entry of a frame, or nil if the entry holds none. An op that no try has made, such as
// one of a later version, enters the ledger here.
func (l *Ledger) Carried(e protocol.Entry) *Op {
	if known := l.byHash[e.Hash]; known != nil {
		return known
	}
	decoded, err := session.DecodeOp(e.Bytes)
	if err != nil {
		return nil
	}
	op := &Op{Op: decoded, hash: e.Hash, Write: &Write{}}
	l.add(op)
	return op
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
		if op := &write.Ops[0].Op; len(write.Ops) > 1 || len(l.at[placeOf(op)]) > 1 {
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
		_, erases := ops[i].Body.(session.Erase)
		if _, byLabel := ops[i].Body.(session.LabelErasure); erases || byLabel { // an erasure waits for nothing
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
