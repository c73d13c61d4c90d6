package writes

import (
	"errors"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// claim decides who runs a tool call, and commits the claim if it is to be written. The node's store decides first,
// then the core. If the core cannot be asked, this node decides if it may, and the outcome says so.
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
		done := Outcome{
			Tool:     &refused.Tool,
			Replayed: true}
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
		ask = protocol.ClaimAsk{Space: w.Cmd.Space, Session: w.Cmd.Session, Key: tool.Key, By: do.By, Strict: !do.Fallback}
		ask.After, err = views.ClaimedAfter(r, ask.Space, ask.Session, ask.Key)
		if err != nil {
			return err
		}
		settled, err = tool.CheckClaim(do)
		if err == nil { // the core remembers its grants, so it must not be asked for a call that may not run
			_, err = withVerdicts(r, w.Cmd, func(v *views.Verdicts) (*approvals.Approval, error) { return v.CheckClaim(&tool, do) })
		}
		if settled || err != nil {
			return err
		}
		if do.Over != nil {
			ask.Over = do.Over.String()
		}
		call, err := w.callOf(r, do, ask.Key)
		call.Describe(&ask)
		return err
	})
	return ask, settled, err
}

// withVerdicts reads an approval of a command's session as it is stored. The commit judges the deadline.
func withVerdicts(r session.Reader, cmd session.Command, read func(*views.Verdicts) (*approvals.Approval, error)) (*approvals.Approval, error) {
	m, err := session.ShownHead(r, cmd.Space, cmd.Session)
	if err != nil {
		return nil, err
	}
	return read(views.VerdictsOf(&session.Source{Reader: r, Space: cmd.Space, Session: cmd.Session, Head: m}, time.Time{}))
}

// arbitrate asks the core and carries out its verdict.
func (w Write) arbitrate(h Host, do session.ClaimTool, ask protocol.ClaimAsk) (Outcome, error) {
	h.ReleaseAdmission() // the wait must not keep other requests out, and the commit after it is small
	told, fallback := AskUntilDecided(h, ask)
	undecided := noArbiter(ask, told, fallback)
	waits := told != nil && told.Waits != ""

	verdict := arbiter.JudgeTold(do, ask.Key, told, do.CoreOnly || waits)
	if !verdict.Write {
		err := verdict.Err
		if errors.Is(err, arbiter.ErrNoArbiter) {
			err = undecided
		}
		out := Outcome{Core: true,
			Tool:     verdict.Tool,
			Replayed: true}
		return out, err
	}

	do.Arbitrated = verdict.Arbitrated
	w.Cmd.Do = do
	if verdict.Degraded && !do.Fallback && fallback != NoCore {
		w.precondition = func(tx session.Reader, rep *replica.Replica) error {
			decides, err := w.decidesAlone(tx, rep.Origin().Node(), &do, ask)
			if err == nil && !decides {
				return undecided
			}
			return err
		}
	}
	out, err := w.commitAndWait(h)
	if err != nil {
		return out, err
	}
	if verdict.Degraded {
		out.Fallback = fallback
	}
	out.ClaimedBefore = verdict.Arbitrated && told.Node != ""
	return out, nil
}

// decidesAlone reports whether this edge may grant a claim without the core.
func (w Write) decidesAlone(r session.Reader, edge string, do *session.ClaimTool, ask protocol.ClaimAsk) (bool, error) {
	call, err := w.callOf(r, do, ask.Key)
	if err != nil {
		return false, err
	}
	return arbiter.DecidesAlone(r, edge, ask, call)
}

// The pauses between the questions of [AskUntilDecided] double from the first to the last. They add up to 1.3 s.
const (
	firstAskPause = 10 * time.Millisecond
	lastAskPause  = 640 * time.Millisecond
)

// AskUntilDecided asks the core for a claim or a lock, and asks again for a while if the core waits for an edge. The
// fallback is empty if the core has decided. told is nil if the core has not answered.
func AskUntilDecided(h Host, ask protocol.ClaimAsk) (told *protocol.ClaimTold, fallback string) {
	fallback = h.Breaker().ask(h, ask.Space, func() coreReply {
		told = h.AskClaim(ask)
		for pause := firstAskPause; told != nil && told.Waits != "" && pause <= lastAskPause && h.ClientWaits(); pause *= 2 {
			h.Breaker().Heard() // the core answers, although it has not decided
			h.Pause(pause)
			if h.Breaker().Open() { // the core has left other requests without an answer meanwhile
				return coreSlow
			}
			told = h.AskClaim(ask)
		}
		if told == nil {
			return coreSilent
		}
		return coreDone
	})
	if told != nil && told.Outcome == protocol.ClaimRegional {
		fallback = RegionAway
	}
	return told, fallback
}

// noArbiter returns the refusal of a claim that nobody could decide.
func noArbiter(ask protocol.ClaimAsk, told *protocol.ClaimTold, fallback string) error {
	if told != nil && told.Waits != "" {
		return fmt.Errorf("claim %.140q: %w: edge %s decides it, and has not answered. If that edge stays away, an operator can run "+
			"causeway cluster handover %s --from %[3]s", ask.Key, refusal.ErrNoArbiter, told.Waits, ask.Space)
	}
	if ask.Author != "" {
		return fmt.Errorf("claim %.140q: %w: edge %s wrote the call, and the core cannot be asked (%s)", ask.Key, refusal.ErrNoArbiter, ask.Author, fallback)
	}
	return fmt.Errorf("claim %.140q: %w: the core cannot be asked (%s)", ask.Key, refusal.ErrNoArbiter, fallback)
}
