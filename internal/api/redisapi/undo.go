package redisapi

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/refusal"
)

// A command that fails has written nothing. The store cannot take back a part of a transaction. So when a
// command fails after it has written, the whole transaction ends without effect and runs again. In the
// next attempt that command returns its error at once, and the other commands are carried out.

// undo is what a transaction keeps for that rule.
type undo struct {
	calls  int         // commands that were begun, those of scripts included
	writes int         // writes that the store took
	half   *halfDone   // the first command that failed after it had written; the transaction must not commit
	failed []*halfDone // such commands of earlier attempts
}

// halfDone ends a transaction without effect because a command failed after it had written, such as
// MSET whose second value is too large.
type halfDone struct {
	index   int // of the command in its batch, or of the script that called it
	call    int // how many commands the transaction had begun before it
	request request
	session string // in which the command was refused
	err     error
}

func (h *halfDone) Error() string { return h.err.Error() }

// skippable reports whether the transaction may run again without the command. A missing right, a
// lack of memory or a script that ran out of time discards all of an EXEC.
func (h *halfDone) skippable() bool {
	return !lacksRight(h.err) && !errors.Is(h.err, refusal.ErrMemoryShare) && !errors.Is(h.err, errScriptTime)
}

// allOrNothing runs a command, and sees to it that its writes are not committed if it returns an error.
// A command whose writes are to stay although it fails, such as a script, returns a [failure] as its reply.
func (t *txn) allOrNothing(r request, do command) (any, error) {
	u := &t.undo
	if u.half != nil { // a script goes on after the failure, but nothing of it will be committed
		return nil, u.half.err
	}
	call, writes := u.calls, u.writes
	u.calls++
	for _, h := range u.failed {
		if h.call == call && h.request.name == r.name && slices.EqualFunc(h.request.args, r.args, slices.Equal) {
			return nil, h.err
		}
	}
	reply, err := do(t, r.args)
	if err != nil && u.writes > writes && u.half == nil {
		u.half = &halfDone{call: call, request: r, session: t.refused, err: err}
	}
	return reply, err
}
