package breaker

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// What an answer gives as its fallback: why the core did not do what was asked of it.
const (
	fallbackNoCore  = "no_core"          // the node is configured without one
	fallbackTimeout = "core_timeout"     // it did not answer in time
	fallbackOpen    = "core_unreachable" // the breaker is not closed: it was not asked
)

const (
	breakerTrips = 3               // failures in a row that open the breaker
	probeEvery   = time.Second     // between looks at whether the core is there again
	probeWait    = 2 * time.Second // for the answer to such a look
)

// coreGuard is the circuit breaker of the core: it keeps work that needs the core from waiting
// while the core does not answer. It opens after breakerTrips failures in a row, and closes as soon as
// the core is heard of again, whoever hears it.
type coreGuard struct {
	named func(open bool) // tells of a change; called in order

	mu       sync.Mutex
	failures int // in a row; guarded by mu
	probing  atomic.Bool

	// counts for the metrics, by outcome
	firm, fellBack atomic.Uint64
}

func (n *Node) newGuard() *coreGuard {
	return &coreGuard{named: func(open bool) {
		n.modes.Note(fallbackOpen, open,
			"the core did not take writes in time; those at level core are answered as local until it does again")
	}}
}

// state is the breaker's, in the terms of the pattern: it is half-open while the core is tried.
func (g *coreGuard) state() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case g.failures < breakerTrips:
		return "closed"
	case g.probing.Load():
		return "half-open"
	}
	return "open"
}

func (g *coreGuard) closed() bool { return g.state() == "closed" }

// note counts whether the core did what it was asked for.
func (g *coreGuard) note(ok bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	wasOpen := g.failures >= breakerTrips
	g.failures++
	if ok {
		g.failures = 0
	}
	if open := g.failures >= breakerTrips; open != wasOpen {
		g.named(open)
	}
}

// CoreAnswers notes that the core did something for this node: it attached the node, or took ops.
func (n *Node) CoreAnswers() { n.guard.note(true) }

// askCore runs what needs the core while the breaker is closed; fallback names
// why it did not succeed. Whether the core is there again is tried by watchCore
// alone: that is nothing that a client should wait for.
func (n *Node) askCore(ctx context.Context, ask func(context.Context, Requester) error) (fallback string) {
	defer func() {
		if fallback == "" {
			n.guard.firm.Add(1)
		} else {
			n.guard.fellBack.Add(1)
		}
	}()
	request := n.requester()
	if request == nil {
		return fallbackNoCore
	}
	if !n.guard.closed() {
		return fallbackOpen
	}
	err := ask(ctx, request)
	if err != nil {
		fallback = fallbackTimeout
	}
	if err == nil || ctx.Err() == nil { // else the client went away: that says nothing of the core
		n.guard.note(err == nil)
	}
	return fallback
}

// firmly waits until the core's quorum holds d, if it can be had in time.
func (n *Node) firmly(ctx context.Context, space string, d vclock.Dot) (fallback string) {
	if n.atCore(space, d) {
		n.guard.firm.Add(1)
		return ""
	}
	return n.askCore(ctx, func(ctx context.Context, _ Requester) error {
		if n.awaitCore(ctx, space, d) {
			return nil
		}
		return refusal.ErrUnavailable
	})
}

// watchCore closes the breaker when the core is there again although nobody
// asks for it.
func (n *Node) watchCore(ctx context.Context) error {
	tick := time.NewTicker(probeEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
		if !n.guard.closed() {
			n.guard.probing.Store(true)
			n.guard.note(n.probeCore(ctx) == nil)
			n.guard.probing.Store(false)
		}
	}
}

// probeCore looks whether the core answers while there are no ops for it to take: when it takes some, Acked
// says so.
func (n *Node) probeCore(ctx context.Context) error {
	behind, err := n.behindCore()
	if err != nil {
		return err
	}
	request := n.requester()
	if behind || request == nil {
		return refusal.ErrUnavailable
	}
	ask, err := protocol.AppendMessage(nil, protocol.ClockAsk{Node: n.cfg.Name})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, probeWait)
	defer cancel()
	_, err = request(ctx, protocol.ClockSubject(n.cfg.Name), ask)
	return err
}

// behindCore reports whether the node has ops that the core's quorum is not
// known to hold.
func (n *Node) behindCore() (bool, error) {
	behind, origin := false, n.Origin()
	err := n.View(func(r session.Reader) error {
		spaces, err := replica.Spaces(r)
		for _, space := range spaces {
			head, headErr := replica.HeadOf(r, protocol.Feed{Space: space, Origin: origin})
			err = errors.Join(err, headErr)
			behind = behind || head.Seq > 0 && !n.atCore(space, vclock.Dot{Origin: origin, Seq: head.Seq})
		}
		return err
	})
	return behind, err
}

// level is how firmly a write is acknowledged: as it asks, else by the policy.
func (n *Node) level(cmd *session.Command, asked service.Durability) service.Durability {
	if asked != "" {
		return asked
	}
	if n.live.Load().policy.Level(nil, cmd.Space, rolesOf(cmd)...) == intake.Core {
		return service.Core
	}
	return service.Local
}

// rolesOf gives what the policy goes by.
func rolesOf(cmd *session.Command) []string {
	switch do := cmd.Do.(type) {
	case session.OpenSession:
		return []string{intake.KindOpen}
	case session.Move, session.SetExpiry:
		return []string{intake.KindState}
	case session.PatchContext, session.AdjustContext:
		return []string{intake.KindContext}
	case session.EditText:
		return []string{intake.KindText}
	case session.ClaimTool, session.CompleteTool:
		return []string{intake.KindTool}
	case session.EraseSession, session.ClearLate, session.ClearSession:
		return []string{intake.KindErase}
	case session.Append:
		var roles []string
		for i := range do.Messages {
			roles = append(roles, do.Messages[i].Role)
		}
		return roles
	case session.EditMessage, session.RedactMessage:
		return []string{"*"} // of a message whose role is not looked up: rules for all roles count
	case session.ExpireSession, session.CarryLate, session.Import, session.Checkpoint: // no rule is for them
	}
	return nil
}

func (n *Node) coreStatus() *service.GuardStatus {
	return &service.GuardStatus{
		Breaker: n.guard.state(), Firm: n.guard.firm.Load(), FellBack: n.guard.fellBack.Load(),
	}
}
