package node

import (
	"context"
	"errors"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// probeWait is how long the core may take to answer the probe of the breaker.
const probeWait = 2 * time.Second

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

// firmly waits until the core's quorum holds d, if it can be had in time.
func (n *Node) firmly(ctx context.Context, space string, d vclock.Dot) (fallback string) {
	if n.atCore(space, d) {
		n.breaker.Firm()
		return ""
	}
	return n.breaker.Do(ctx, func(ctx context.Context, _ Requester) error {
		if n.awaitCore(ctx, space, d) {
			return nil
		}
		return refusal.ErrUnavailable
	})
}

// CoreAnswers notes that the core did something for this node: it attached the node, or took ops.
func (n *Node) CoreAnswers() { n.breaker.Note(true) }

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
