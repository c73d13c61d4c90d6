package writes

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/answers"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Transaction runs in a commit of the node's store. It may run more than once.
type Transaction func(tx session.Tx, rep *replica.Replica, now replica.Now) error

// Host is a node as one write uses it. A real node blocks, and calls each callback before it returns. A simulated node
// calls it later.
type Host interface {
	View(read func(session.Reader) error) error
	// Update tells when a transaction is durable, or why it is not.
	Update(do Transaction, then func(error))
	// Mend has a damaged record repaired.
	Mend(c *session.CorruptError, then func())
	// Tried is called in the transaction of a [Write], which may still fail or run again.
	Tried(tx session.Reader, cmd *session.Command, a *Answer, err error)
	// Written is called after the commit, for each command that was not a repeat.
	Written(a *Answer)
	// Stored is called when nothing is left to be written but what waits for the core.
	Stored()
	// Goes reports whether somebody still waits for the answer.
	Goes() bool
	// Breaker returns the node's breaker, which decides whether the core is asked.
	Breaker() *Breaker
	// AwaitAck tells when the core's quorum has all ops of a version, or that the time is up.
	AwaitAck(space string, version vclock.Vector, then func(held bool))
	// AwaitFiles tells when the core has the files of the write's large values, or that the time is up.
	AwaitFiles(then func(stored bool))
	// Reaches reports whether the region that the node uses now admits a space.
	Reaches(space string) bool
	// AskRemote asks the node's core node, and adds the files of the write's large values to the question.
	AskRemote(ask RemoteAsk, then func(fallback string))
	// AskClaim asks the core nodes; told is nil if none answers in time.
	AskClaim(ask protocol.ClaimAsk, then func(told *protocol.ClaimTold))
}

// Write is a client's command on its way into the store.
type Write struct {
	Cmd    session.Command
	Core   bool // the answer is to wait for the core's quorum
	Remote bool // and then for a second region

	Brief bool // the answer need not show the session
}

// Outcome is what a client is told.
type Outcome struct {
	Answer
	Core     bool   // the core's quorum has what was written
	Remote   bool   // and so has a second region
	Fallback string // why the core did not do what was asked of it; empty: it did, or nothing was
}

// Do takes all steps of a write: it has the claim of a tool call decided, commits, and waits for the write's level.
func (w Write) Do(h Host, then func(Outcome, error)) {
	if do, claims := w.Cmd.Do.(session.ClaimTool); claims {
		w.claim(h, do, then)
	} else {
		w.commit(h, then)
	}
}

func (w Write) commit(h Host, then func(Outcome, error)) {
	Commit(h, true, func(tx session.Tx, rep *replica.Replica, now replica.Now) ([]Answer, error) {
		written := make([]Answer, 1)
		err := w.apply(tx, rep, now, &written[0])
		h.Tried(tx, &w.Cmd, &written[0], err)
		return written, err
	}, func(written []Answer, err error) {
		if err != nil {
			then(Outcome{}, err)
			return
		}
		w.finish(h, written[0], then)
	})
}

// claim decides who runs a tool call, and commits the claim if it is to be written. The node's store decides first,
// then the core. If the core cannot be asked, this node decides, and the outcome says so.
func (w Write) claim(h Host, do session.ClaimTool, then func(Outcome, error)) {
	do.Arbitrated = false // nobody but the core says so
	w.Cmd.Do = do
	known := func(out Outcome, err error) {
		if te, ok := errors.AsType[*views.ToolError](err); ok && errors.Is(err, session.ErrToolDone) {
			out, err = Outcome{}, nil
			out.Tool, out.Replayed = &te.Tool, true
		}
		then(out, err)
	}
	ask, settled, err := w.ledger(h, &do)
	switch {
	case err != nil:
		known(Outcome{}, err)
	case settled:
		w.commit(h, known)
	default:
		w.arbitrate(h, do, ask, known)
	}
}

// ledger gives the question for the core, and whether there is nothing left to decide.
func (w Write) ledger(h Host, do *session.ClaimTool) (ask protocol.ClaimAsk, settled bool, err error) {
	err = h.View(func(r session.Reader) error {
		if settled, err = views.KnownKey(r, w.Cmd); err != nil || settled {
			return err
		}
		t, err := views.ToolOf(r, w.Cmd.Space, w.Cmd.Session, *do)
		if err != nil {
			return err
		}
		ask = protocol.ClaimAsk{Space: w.Cmd.Space, Session: w.Cmd.Session, Key: t.Key, By: do.By, Strict: do.CoreOnly}
		if ask.After, err = views.ClaimedAfter(r, ask.Space, ask.Session, ask.Key); err != nil {
			return err
		}
		settled, err = t.CheckClaim(do)
		return err
	})
	return ask, settled, err
}

// arbitrate asks the core and carries out its verdict.
func (w Write) arbitrate(h Host, do session.ClaimTool, ask protocol.ClaimAsk, then func(Outcome, error)) {
	h.Stored() // whoever waits for the core takes nobody's place; what is written then is small
	if do.Over != nil {
		ask.Over = do.Over.String()
	}
	var told *protocol.ClaimTold
	request := func(done func(ok, silent bool)) {
		h.AskClaim(ask, func(answer *protocol.ClaimTold) {
			told = answer
			done(told != nil, told == nil)
		})
	}
	h.Breaker().ask(h, w.Cmd.Space, request, func(why string) {
		if told != nil && told.Outcome == protocol.ClaimRegional {
			why = RegionAway
		}
		v := arbiter.JudgeTold(do, ask.Key, told, do.CoreOnly)
		if !v.Write {
			if errors.Is(v.Err, arbiter.ErrNoArbiter) {
				v.Err = fmt.Errorf("claim %.140q: %w: %w (%s)", ask.Key, refusal.ErrNoArbiter, v.Err, why)
			}
			out := Outcome{Core: true}
			out.Tool, out.Replayed = v.Tool, true
			then(out, v.Err)
			return
		}
		do.Arbitrated = v.Arbitrated
		w.Cmd.Do = do
		w.commit(h, func(out Outcome, err error) {
			if v.Degraded && err == nil {
				out.Fallback = why
			}
			then(out, err)
		})
	})
}

// apply writes the command's ops in tx, and fills in the answer.
func (w Write) apply(tx session.Tx, rep *replica.Replica, now replica.Now, a *Answer) (err error) {
	if a.Written, err = rep.Write(tx, now, w.Cmd); err != nil {
		return err
	}
	// A brief answer does not show the session. With a key it is read anyway, because a retry may ask for it.
	if document, _ := shown(w.Cmd.Do); document && w.Brief && w.Cmd.Key == "" {
		return a.Place(tx, w.Cmd, rep.Origin())
	}
	return a.Fill(tx, w.Cmd, rep.Origin())
}

// finish completes the answer of a committed write, and waits for the level that the write asks for.
func (w *Write) finish(h Host, written Answer, then func(Outcome, error)) {
	out := Outcome{Answer: written}
	if written.Large && !w.Brief {
		shown := written // Show moves the version on, and the wait is for the version that was written
		if err := h.View(func(r session.Reader) error { return shown.Show(r, w.Cmd.Space) }); err != nil {
			then(Outcome{}, err)
			return
		}
		out.Answer = shown
	}
	if !w.Core {
		then(out, nil)
		return
	}
	AwaitLevel(h, []Answer{written}, w.Remote, out, then)
}

// Answer is what a write did and what its client is shown.
type Answer struct {
	session.Written
	Session  string            // that was written to: of a name that is used again the new one
	Grown    protocol.FeedHead // our feed now; note it with [feedheads.Changes.Note] after the commit unless Replayed
	Document *session.Document // the session, for commands whose answer shows it; else nil
	Large    bool              // the session is too large to be shown here: call Show after the commit
	Tool     *views.Tool       // as it stands now, for claims of tool calls and their outcomes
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

// withCauses covers the ops of the write, and all that their author had seen in their sessions.
func (a *Answer) withCauses() vclock.Vector {
	all := a.Version
	for i := range a.Ops {
		if op := &a.Ops[i]; !all.Covers(op.Dot) || !all.Includes(op.Deps) { // a write may span sessions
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

// Fill renders what the client of cmd is shown of what was written, in the same transaction.
// With a key the session is kept as it is shown, so that a retry gets the first answer again,
// not a later state; at another node a retry gets the present state.
func (a *Answer) Fill(tx session.Tx, cmd session.Command, origin vclock.Origin) (err error) {
	if err := a.Place(tx, cmd, origin); err != nil {
		return err
	}
	cmd.Session = a.Session
	if a.Document, a.Large, err = answerDocument(tx, cmd, a.Written); err != nil {
		return err
	}
	a.Tool, err = answerTool(tx, cmd, a.Written)
	return err
}

// Place says only where the command has written.
func (a *Answer) Place(r session.Reader, cmd session.Command, origin vclock.Origin) (err error) {
	a.Session = cmd.Session
	if len(a.Ops) > 0 { // of a name that is used again it is the new session
		a.Session = cmp.Or(a.Ops[len(a.Ops)-1].Session, cmd.Session)
	}
	a.Grown.Feed = protocol.Feed{Space: cmd.Space, Origin: origin}
	a.Grown.Head, err = replica.HeadOf(r, a.Grown.Feed)
	return err
}

// answerTool shows a tool call. A retry is shown how it stands now: who repeats
// a claim must learn that it is done.
func answerTool(r session.Reader, cmd session.Command, w session.Written) (*views.Tool, error) {
	if _, tool := shown(cmd.Do); !tool {
		return nil, nil
	}
	t, err := views.ToolOfOp(r, &w.Ops[0])
	return &t, err
}

// shown tells whether the answer to a write shows the session, or a tool call.
func shown(do session.Action) (document, tool bool) {
	switch do.(type) {
	case session.OpenSession, session.Move, session.PatchContext, session.AdjustContext, session.ClearSession,
		session.SetExpiry, session.PatchLabels:
		return true, false
	case session.ClaimTool, session.CompleteTool:
		return false, true
	case session.Append, session.EditText, session.EditMessage, session.RedactMessage, session.EraseSession,
		session.ClearLate, session.CarryLate, session.ExpireSession, session.Import, session.Checkpoint, session.EraseLabel, session.EraseDue:
	}
	return false, false
}

// Show puts the document of a large session into the answer, after the commit. Both may
// have more than the write: what others wrote since.
func (a *Answer) Show(r session.Reader, space string) error {
	doc, err := views.View(r, space, a.Session)
	if err != nil {
		return fmt.Errorf("the write is stored; view session %s: %w", a.Session, err)
	}
	a.Document = &doc
	a.Version, err = vclock.ParseRecord(doc.Version)
	return err
}

// answerDocument gives the session if the answer shows it, or reports that it is too
// large to be read now.
func answerDocument(tx session.Tx, cmd session.Command, w session.Written) (_ *session.Document, large bool, _ error) {
	if document, _ := shown(cmd.Do); !document {
		return nil, false, nil
	}
	if w.Replayed {
		kept, err := answers.Get(tx, cmd.Space, cmd.Session, cmd.Key)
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
	return doc, false, answers.Keep(tx, cmd.Space, cmd.Session, cmd.Key, b)
}
