package writes

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Writing is a commit in the making. Reads see what was written in it before.
type Writing interface {
	session.Reader
	// Write adds what a command says. One that is refused has written nothing; the others
	// may go on. Claims of tool calls are decided here, without the core. The answer does
	// not show the session.
	Write(cmd session.Command) (Answer, error)
}

// Batch is the [Writing] of one run of a transaction.
type Batch struct {
	session.Reader
	Answers []Answer // of the commands that have ops

	tx  session.Tx
	rep *replica.Replica
	now replica.Now
}

// NewBatch returns a batch that writes to tx.
func NewBatch(tx session.Tx, rep *replica.Replica, now replica.Now) *Batch {
	return &Batch{Reader: tx, tx: tx, rep: rep, now: now}
}

// Write implements [Writing].
func (b *Batch) Write(cmd session.Command) (a Answer, err error) {
	if a.Written, err = b.rep.Write(b.tx, b.now, cmd); err == nil {
		err = a.Place(b.tx, cmd, b.rep.Origin())
	}
	if err == nil && len(a.Ops) > 0 {
		b.Answers = append(b.Answers, a)
	}
	return a, err
}
