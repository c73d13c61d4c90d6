package writes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Transaction runs in a commit of the node's store. It may run more than once.
type Transaction func(tx session.Tx, rep *replica.Replica, now replica.Now) error

// Host is the node as one write sees it. [Write.Do], [Commit] and [AwaitLevel] call it. It is implemented by writeHost
// in internal/node and by writeHost in sim.
//
// Update, Mend, Pause, and the methods that begin with Await or Ask block. A real node blocks the goroutine of the request.
// The simulator suspends the coroutine of the write.
type Host interface {
	// View reads from the store.
	View(read func(session.Reader) error) error
	// Update commits a transaction. It returns nil when the transaction is durable.
	Update(do Transaction) error
	// Mend has a damaged record repaired. It returns after the repair, or when the time is up.
	Mend(c *session.CorruptError)

	// Tried is called in the transaction of a [Write], which may still fail or run again.
	Tried(tx session.Reader, cmd *session.Command, a *Answer, err error)
	// Written is called after the commit, for each command that was not a repeat.
	Written(a *Answer)
	// ReleaseAdmission lets the next request in. It is called after the commit, and before a claim waits for the core.
	ReleaseAdmission()
	// ClientWaits reports whether the client still waits for the answer.
	ClientWaits() bool

	// Breaker returns the node's breaker, which decides whether the core is asked.
	Breaker() *Breaker
	// Reaches reports whether the region that the node uses now admits a space.
	Reaches(space string) bool
	// AwaitAck waits until the core's quorum has all ops of a version. It reports false when the time is up.
	AwaitAck(space string, version vclock.Vector) (held bool)
	// AwaitFiles waits until the core has the files of the write's large values. It reports false when the time is up.
	AwaitFiles() (stored bool)
	// AskRemote adds the files of the write's large values to the question, and sends it to the node's core node.
	// The fallback is empty if a second region has the ops and the files.
	AskRemote(ask RemoteAsk) (fallback string)
	// AskClaim asks the core nodes who runs a tool call. It returns nil if no core node answers in time.
	AskClaim(ask protocol.ClaimAsk) *protocol.ClaimTold
	// Pause waits for some time, or until the client has gone.
	Pause(d time.Duration)
}

// Write is one command and the durability that its client wants. A node fills it in and calls [Write.Do].
type Write struct {
	Cmd    session.Command
	Core   bool // wait until the core's quorum has the write
	Remote bool // after that, wait until a second region has it too

	Brief bool // the answer need not show the session

	// precondition runs first in the transaction, and may refuse the write. It may be nil.
	precondition func(tx session.Reader, rep *replica.Replica) error
}

// Outcome is the result of [Write.Do]: the answer, and how durable the write is. The node renders it for the client.
type Outcome struct {
	Answer
	Core     bool   // the core's quorum has the write
	Remote   bool   // a second region has it too
	Fallback string // why the core did not do what was asked; empty if it did, or if nothing was asked
	// ClaimedBefore says that the core had already granted this claim to the same executor, at another node.
	ClaimedBefore bool
}

// Do takes all steps of a write: it has the claim of a tool call decided, commits, and waits for the write's level.
func (w Write) Do(h Host) (Outcome, error) {
	if do, isClaim := w.Cmd.Do.(session.ClaimTool); isClaim {
		return w.claim(h, do)
	}
	return w.commitAndWait(h)
}

// commitAndWait commits the command, completes the answer, and waits for the level that the write asks for.
func (w Write) commitAndWait(h Host) (Outcome, error) {
	written, err := Commit(h, true, func(tx session.Tx, rep *replica.Replica, now replica.Now) ([]Answer, error) {
		one := make([]Answer, 1)
		err := w.apply(tx, rep, now, &one[0])
		h.Tried(tx, &w.Cmd, &one[0], err)
		return one, err
	})
	if err != nil {
		return Outcome{}, err
	}

	answer := written[0] // a copy: Show may move its version on, and the wait is for the version that was written
	if answer.Large && !w.Brief {
		answer, err = showLarge(h, w.Cmd.Space, answer)
		if err != nil {
			return Outcome{}, err
		}
	}

	out := Outcome{Answer: answer}
	if !w.Core {
		return out, nil
	}
	return AwaitLevel(h, written, w.Remote, out)
}

// showLarge returns the answer with the document of a session that was too large to be read in the commit.
func showLarge(h Host, space string, a Answer) (Answer, error) {
	err := h.View(func(r session.Reader) error { return a.Show(r, space) })
	return a, err
}

// apply writes the command's ops in tx, and fills in the answer.
func (w Write) apply(tx session.Tx, rep *replica.Replica, now replica.Now, a *Answer) (err error) {
	if w.precondition != nil {
		if err := w.precondition(tx, rep); err != nil {
			return err
		}
	}
	if a.Written, err = rep.Write(tx, now, w.Cmd); err != nil {
		return err
	}
	// A brief answer does not show the session. With a key it is read anyway, because a retry may ask for it.
	if document, _ := shown(w.Cmd.Do); document && w.Brief && w.Cmd.Key == "" {
		return a.Place(tx, w.Cmd, rep.Origin())
	}
	return a.Fill(tx, w.Cmd, rep.Origin())
}

// Answer is what a write did and what its client is shown. [Write.Do] and [Batch.Write] fill it in the transaction.
type Answer struct {
	session.Written
	Session  string              // the session that was written to; if a name is used again, the new session
	Grown    protocol.FeedHead   // the node's feed after the write; for [feedheads.Changes.Note], unless Replayed
	Document *session.Document   // the session, for commands whose answer shows it; else nil
	Large    bool                // the session is too large to be shown here: call Show after the commit
	Tool     *views.Tool         // the present state of the tool call, for a claim or a completion
	Approval *approvals.Approval // the present state of the approval, for one of its steps
}

// needs returns the ops that the core needs to show the write; see [backlog.AtCore.Has].
func (a *Answer) needs(h Host) (vclock.Vector, error) {
	if !a.Replayed {
		return a.withCauses(), nil
	}
	var applied vclock.Vector
	err := h.View(func(r session.Reader) (err error) {
		applied, err = backlog.HeldVersion(r, a.Grown.Space, a.Session)
		return err
	})
	if !applied.Covers(a.Ops[len(a.Ops)-1].Dot) { // the store lacks the session, which came ahead of its space
		return a.withCauses(), err
	}
	return backlog.Within(a.withCauses(), applied).With(a.Ops[len(a.Ops)-1].Dot), err
}

// withCauses returns a version that covers the ops of the write, and all that their author had seen in their sessions.
func (a *Answer) withCauses() vclock.Vector {
	all := a.Version
	for i := range a.Ops {
		op := &a.Ops[i]
		if !all.Covers(op.Dot) || !all.Includes(op.Deps) { // a write may span sessions
			all = all.Merge(op.Deps).With(op.Dot)
		}
	}
	return all
}

// WriteIn is [replica.Replica.Write] and [Answer.Fill].
func WriteIn(tx session.Tx, rep *replica.Replica, now replica.Now, cmd session.Command) (a Answer, err error) {
	err = Write{Cmd: cmd}.apply(tx, rep, now, &a)
	return a, err
}

// Fill adds the session or the tool call that the client is shown. It runs in the transaction of the write.
// If the command has a key, Fill stores the document, so that a retry gets the first answer again and not a later
// state. A retry at another node gets the present state.
func (a *Answer) Fill(tx session.Tx, cmd session.Command, origin vclock.Origin) (err error) {
	if err := a.Place(tx, cmd, origin); err != nil {
		return err
	}
	cmd.Session = a.Session
	if a.Document, a.Large, err = answerDocument(tx, cmd, a.Written); err != nil {
		return err
	}
	if do, ok := cmd.Do.(session.RecordApproval); ok {
		a.Approval, err = approvals.Written(tx, cmd.Space, cmd.Session, &do, a.Ops)
		return err
	}
	a.Tool, err = answerTool(tx, cmd, a.Written)
	return err
}

// Place fills in only where the command has written: the session, and the head of the feed.
func (a *Answer) Place(r session.Reader, cmd session.Command, origin vclock.Origin) (err error) {
	a.Session = cmd.Session
	if len(a.Ops) > 0 { // if a name is used again, the ops name the new session
		a.Session = cmp.Or(a.Ops[len(a.Ops)-1].Session, cmd.Session)
	}
	a.Grown.Feed = protocol.Feed{Space: cmd.Space, Origin: origin}
	a.Grown.Head, err = replica.HeadOf(r, a.Grown.Feed)
	return err
}

// answerTool returns the tool call if the answer shows it. A retry gets the present state, because a client that
// repeats a claim must learn that the call is done.
func answerTool(r session.Reader, cmd session.Command, w session.Written) (*views.Tool, error) {
	if _, tool := shown(cmd.Do); !tool {
		return nil, nil
	}
	t, err := views.ToolOfOp(r, &w.Ops[0])
	if do, claims := cmd.Do.(session.ClaimTool); claims && err == nil && t.Status == views.ToolClaimed {
		var a *approvals.Approval
		a, err = withVerdicts(r, cmd, func(v *views.Verdicts) (*approvals.Approval, error) { return v.OfClaim(&do) })
		if a != nil {
			t.Arguments = a.DecidedArguments()
		}
	}
	return &t, err
}

// shown reports whether the answer to a write shows the session, or a tool call.
func shown(do session.Action) (document, tool bool) {
	switch do.(type) {
	case session.OpenSession, session.Move, session.PatchContext, session.AdjustContext, session.ClearSession,
		session.SetExpiry, session.PatchLabels:
		return true, false
	case session.ClaimTool, session.CompleteTool:
		return false, true
	case session.Append, session.EditText, session.EditMessage, session.RedactMessage, session.EraseSession,
		session.ClearLate, session.CarryLate, session.ExpireSession, session.Import, session.Checkpoint,
		session.EraseLabel, session.EraseDue, session.RecordApproval:
	}
	return false, false
}

// Show puts the document of a large session into the answer, after the commit. The document and the version may
// include what others have written since.
func (a *Answer) Show(r session.Reader, space string) error {
	doc, err := views.View(r, space, a.Session)
	if err != nil {
		return fmt.Errorf("the write is stored; view session %s: %w", a.Session, err)
	}
	a.Document = &doc
	a.Version, err = vclock.ParseRecord(doc.Version)
	return err
}

// answerDocument returns the session if the answer shows it, or reports that the session is too large to be read now.
func answerDocument(tx session.Tx, cmd session.Command, w session.Written) (_ *session.Document, large bool, _ error) {
	if document, _ := shown(cmd.Do); !document {
		return nil, false, nil
	}
	if w.Replayed {
		kept, err := answerUnlessCleared(tx, cmd, w)
		if err != nil {
			return nil, false, err
		}
		if kept != nil {
			var doc session.Document
			if err := json.Unmarshal(kept, &doc); err != nil {
				return nil, false, fmt.Errorf("kept answer of session %s: %w", cmd.Session, err)
			}
			return &doc, false, nil
		}
	}
	doc, err := views.ViewWithin(tx, cmd.Space, cmd.Session, MaxAnswerRecords)
	if err != nil {
		return nil, false, fmt.Errorf("view session %s: %w", cmd.Session, err)
	}
	if doc == nil || cmd.Key == "" || w.Replayed {
		return doc, doc == nil, nil
	}
	b, err := json.Marshal(doc)
	if err != nil {
		return nil, false, fmt.Errorf("keep answer of session %s: %w", cmd.Session, err)
	}
	if len(b) > MaxAnswerBytes {
		return doc, false, nil
	}
	return doc, false, KeepAnswer(tx, cmd.Space, cmd.Session, cmd.Key, b)
}

// answerUnlessCleared is [StoredAnswer] for a retry. It returns nil if the first try was cleared or freed, because the stored
// answer may still show that content.
func answerUnlessCleared(r session.Reader, cmd session.Command, w session.Written) ([]byte, error) {
	m, err := session.HeadAt(r, cmd.Space, cmd.Session)
	if m == nil || err != nil {
		return nil, err
	}
	cleared, err := (&session.Source{Reader: r, Space: cmd.Space, Session: cmd.Session, Head: m}).Cleared()
	if err != nil || cleared.Seen.Covers(w.Ops[0].Dot) || session.IsHollow(&w.Ops[0]) {
		return nil, err
	}
	return StoredAnswer(r, cmd.Space, cmd.Session, cmd.Key)
}
