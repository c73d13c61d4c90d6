package ledger

import (
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// Try is one run of a request's transaction at a node. A request that is sent again has several tries, and each may make ops.
type Try struct {
	Number int           // from 1, in the order in which the transactions ran
	At     time.Duration // when the transaction ran
	// Answer has the hashes of the ops that the try is answered with. If the answer is replayed, an earlier try made those ops.
	Answer []protocol.Hash
	by     process
}

// BeginTry numbers a try of a node, in the run of the node with the number boot.
func (l *Ledger) BeginTry(author Node, boot int, now time.Duration) *Try {
	l.tries++
	return &Try{Number: l.tries, At: now, by: process{author, boot}}
}

// Made returns the entry for an op that the try is writing. [Ledger.Commit] enters it.
func (t *Try) Made(op session.Op, hash protocol.Hash) *Op {
	return &Op{Op: op, hash: hash, by: t.by, Write: &Write{author: t.by.node, Try: t.Number, At: t.At}}
}

// StoredAgain returns the entry for an op that a node is storing in the place of another op of the write, after a fork.
// [Ledger.Commit] enters it.
func (l *Write) StoredAgain(op session.Op, hash protocol.Hash, author Node, boot int) *Op {
	return &Op{Op: op, hash: hash, by: process{author, boot}, Write: l}
}

// Commit enters an op that its author's disk has committed, and returns the ledger's entry for the op.
func (l *Ledger) Commit(op *Op) *Op {
	if known := l.byHash[op.hash]; known != nil { // two copies of a process wrote the same bytes
		return known
	}
	l.add(op)
	return op
}

// AnsweredWith returns the writes that a committed try is answered with, in the order of the answer. A write is nil if the
// record of its op could not be read.
func (l *Ledger) AnsweredWith(t *Try) []*Write {
	writes := make([]*Write, len(t.Answer))
	for i, hash := range t.Answer {
		writes[i] = l.WriteOf(hash)
	}
	return writes
}
