package loop

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// WriteHost does the work of a [Write].
type WriteHost interface {
	View(read func(session.Reader) error) error
	// Update runs do in one commit, with the replica and the time.
	Update(do func(tx session.Tx, rep *replica.Replica, now replica.Now) error, then func(error))
	// Mend has a damaged record repaired that is in the way; see [Mended].
	Mend(c *session.CorruptError, then func())
	// Tried is called in the transaction, which may fail or run again.
	Tried(tx session.Reader, now replica.Now, a *drive.Answer, err error)
	// Written is called after a commit that added ops to a session.
	Written(a *drive.Answer)
	// Stored is called when nothing is left to be written but what waits for the core.
	Stored()
	// Goes reports whether somebody still waits for the answer.
	Goes() bool
	// Breaker returns the node's breaker, which decides whether the core is asked.
	Breaker() *Breaker
	// AwaitAck tells when the core's quorum has an op, or that the time is up.
	AwaitAck(space string, d vclock.Dot, then func(held bool))
	// AwaitFiles tells when the core has the files of the write's large values, or that the time is up.
	AwaitFiles(then func(stored bool))
	// AskClaim asks the core nodes; told is nil if none answers in time.
	AskClaim(ask protocol.ClaimAsk, then func(told *protocol.ClaimTold))
}

// Write carries out a client's command.
type Write struct {
	Host WriteHost
	Cmd  session.Command
	Core bool // the answer is to wait for the core's quorum

	Brief bool // a large session is not read for the answer
}

// Outcome is what a client is told.
type Outcome struct {
	drive.Answer
	Core     bool   // the core's quorum has what was written
	Fallback string // why the core did not do what was asked of it; empty: it did, or nothing was
}

// Do carries it out. A claim of a tool call is decided by what is here, then by the core,
// then, if that cannot be asked, by this node, and the outcome says so.
func (w Write) Do(then func(Outcome, error)) {
	if do, claims := w.Cmd.Do.(session.ClaimTool); claims {
		w.decide(do, then)
		return
	}
	w.write(then)
}

// decide carries out a claim.
func (w Write) decide(do session.ClaimTool, then func(Outcome, error)) {
	do.Arbitrated = false // nobody but the core says so
	w.Cmd.Do = do
	known := func(out Outcome, err error) {
		if te, ok := errors.AsType[*session.ToolError](err); ok && errors.Is(err, session.ErrToolDone) {
			out, err = Outcome{}, nil
			out.Tool, out.Replayed = &te.Tool, true
		}
		then(out, err)
	}
	key, settled, err := w.ledger(&do)
	switch {
	case err != nil:
		known(Outcome{}, err)
	case settled:
		w.write(known)
	default:
		w.claim(do, key, known)
	}
}

// ledger gives the key of a claim, and whether there is nothing left to decide.
func (w Write) ledger(do *session.ClaimTool) (key string, settled bool, err error) {
	err = w.Host.View(func(r session.Reader) error {
		if settled, err = session.KnownKey(r, w.Cmd); err != nil || settled {
			return err
		}
		t, err := session.ToolOf(r, w.Cmd.Space, w.Cmd.Session, *do)
		if err != nil {
			return err
		}
		key = t.Key
		settled, err = t.CheckClaim(do)
		return err
	})
	return key, settled, err
}

// claim asks the core and carries out its verdict.
func (w Write) claim(do session.ClaimTool, key string, then func(Outcome, error)) {
	w.Host.Stored() // whoever waits for the core takes nobody's place; what is written then is small
	ask := protocol.ClaimAsk{Space: w.Cmd.Space, Session: w.Cmd.Session, Key: key, By: do.By}
	if do.Over != nil {
		ask.Over = do.Over.String()
	}
	var told *protocol.ClaimTold
	request := func(done func(bool)) {
		w.Host.AskClaim(ask, func(answer *protocol.ClaimTold) {
			told = answer
			done(told != nil)
		})
	}
	w.Host.Breaker().ask(w.Host, request, func(why string) {
		v := drive.JudgeTold(do, key, told, do.CoreOnly)
		if !v.Write {
			if errors.Is(v.Err, drive.ErrNoArbiter) {
				v.Err = fmt.Errorf("claim %.140q: %w: %w (%s)", key, refusal.ErrNoArbiter, v.Err, why)
			}
			out := Outcome{Core: true}
			out.Tool, out.Replayed = v.Tool, true
			then(out, v.Err)
			return
		}
		do.Arbitrated = v.Arbitrated
		w.Cmd.Do = do
		w.write(func(out Outcome, err error) {
			if v.Degraded && err == nil {
				out.Fallback = why
			}
			then(out, err)
		})
	})
}

// write has the command's ops written, again while a text has to be merged for it. In
// between, others have their turn.
//
// HAZARD: that goes for writes which the same client sent behind this one, too.
func (w Write) write(then func(Outcome, error)) {
	var out Outcome
	merged := func(then func(error)) {
		var err error
		repeat(func(more func(bool)) {
			w.Host.Update(func(tx session.Tx, rep *replica.Replica, now replica.Now) (err error) {
				if out.Written, err = rep.Write(tx, now, w.Cmd); err == nil {
					err = out.Fill(tx, w.Cmd, rep.Origin())
				}
				w.Host.Tried(tx, now, &out.Answer, err)
				return err
			}, func(e error) {
				err = e
				more(errors.Is(err, session.ErrTextBehind) && w.Host.Goes())
			})
		}, func() { then(err) })
	}
	Mended(merged, w.Host.Mend, func(err error) {
		w.Host.Stored()
		if err == nil && !out.Replayed {
			w.Host.Written(&out.Answer)
		}
		if err == nil && out.Large && !w.Brief {
			err = w.Host.View(func(r session.Reader) error { return out.Show(r, w.Cmd.Space) })
		}
		if err != nil {
			then(Outcome{}, err)
			return
		}
		if !w.Core || len(out.Ops) == 0 {
			then(out, nil)
			return
		}
		AwaitCore(w.Host, w.Cmd.Space, out.Ops[len(out.Ops)-1].Dot, func(fallback string) {
			out.Core, out.Fallback = fallback == "", fallback
			then(out, nil)
		})
	})
}
