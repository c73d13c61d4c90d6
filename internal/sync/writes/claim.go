package writes

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/protocol"
)

// claim decides who runs a tool call, and commits the claim if it is to be written. The node's store decides first,
// then the core. If the core cannot be asked, this node decides, and the outcome says so.
func (w Write) claim(h Host, do session.ClaimTool) (Outcome, error) {
	do.Arbitrated = false // only the core's verdict may set this
	w.Cmd.Do = do

	var out Outcome
	ask, settled, err := w.lookUpClaim(h, &do)
	if err == nil {
		if settled {
			out, err = w.commitAndWait(h)
		} else {
			out, err = w.arbitrate(h, do, ask)
		}
	}

	// A call that is done already is no error: the client is shown its result.
	if refused, ok := errors.AsType[*views.ToolError](err); ok && errors.Is(err, session.ErrToolDone) {
		done := Outcome{}
		done.Tool = &refused.Tool
		done.Replayed = true
		return done, nil
	}
	return out, err
}

// lookUpClaim reads what the node's store knows of a tool call. It returns the question for the core, and reports
// whether the store has settled the claim, so that the core need not be asked.
func (w Write) lookUpClaim(h Host, do *session.ClaimTool) (ask protocol.ClaimAsk, settled bool, err error) {
	err = h.View(func(r session.Reader) (err error) {
		settled, err = views.KnownKey(r, w.Cmd)
		if err != nil {
			return err
		}
		if settled { // a retry
			return nil
		}
		tool, err := views.ToolOf(r, w.Cmd.Space, w.Cmd.Session, *do)
		if err != nil {
			return err
		}
		ask = protocol.ClaimAsk{Space: w.Cmd.Space, Session: w.Cmd.Session, Key: tool.Key, By: do.By, Strict: do.CoreOnly}
		ask.After, err = views.ClaimedAfter(r, ask.Space, ask.Session, ask.Key)
		if err != nil {
			return err
		}
		settled, err = tool.CheckClaim(do)
		return err
	})
	return ask, settled, err
}

// arbitrate asks the core and carries out its verdict.
func (w Write) arbitrate(h Host, do session.ClaimTool, ask protocol.ClaimAsk) (Outcome, error) {
	h.ReleaseAdmission() // the wait must not keep other requests out, and the commit after it is small
	if do.Over != nil {
		ask.Over = do.Over.String()
	}
	var told *protocol.ClaimTold
	fallback := h.Breaker().ask(h, w.Cmd.Space, func() coreReply {
		told = h.AskClaim(ask)
		if told == nil {
			return coreSilent
		}
		return coreDone
	})
	if told != nil && told.Outcome == protocol.ClaimRegional {
		fallback = RegionAway
	}

	verdict := arbiter.JudgeTold(do, ask.Key, told, do.CoreOnly)
	if !verdict.Write {
		err := verdict.Err
		if errors.Is(err, arbiter.ErrNoArbiter) {
			err = fmt.Errorf("claim %.140q: %w: %w (%s)", ask.Key, refusal.ErrNoArbiter, err, fallback)
		}
		out := Outcome{Core: true}
		out.Tool = verdict.Tool
		out.Replayed = true
		return out, err
	}

	do.Arbitrated = verdict.Arbitrated
	w.Cmd.Do = do
	out, err := w.commitAndWait(h)
	if err != nil {
		return out, err
	}
	if verdict.Degraded {
		out.Fallback = fallback
	}
	return out, nil
}
