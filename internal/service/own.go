package service

import (
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
)

// A node keeps state of its own in sessions: rollouts, the updates of their models, the positions of feeds,
// checkpoints, and the requests to erase by label. This file has the rules for them.

// feedPrefix begins the names of the sessions in which feeds keep their positions. Other sessions may begin so too.
const feedPrefix = "feed "

// HoldsOwnState reports whether a listed session belongs to a rollout or has the position of a feed, and so is no conversation.
func HoldsOwnState(name string, labels map[string]string) bool {
	return rolloutPrefix(name) != "" || strings.HasPrefix(name, feedPrefix) && labels["kind"] == "feed"
}

// mayOwn refuses a token that has no right to the node's own state under a prefix. The token must have no say, and its
// scope must give the right in the whole space or spell out the prefix.
func mayOwn(who *token.Claims, right token.Right, space, name, prefix string) error {
	if who.Say != nil {
		return fmt.Errorf("%.140q holds state of the node, which takes a token with all roles: %w", name, token.ErrRole)
	}
	if !who.Scope.Names(right, space, name, prefix) {
		return fmt.Errorf("%.140q holds state of the node: %w", name, lacks(who, place(right, space, name)))
	}
	return nil
}

func mayUseRollout(who *token.Claims, right token.Right, space, name string) error {
	if !strings.HasPrefix(name, rollout.Prefix) {
		return fmt.Errorf("%.140q is no rollout: %w", name, token.ErrMore)
	}
	return mayOwn(who, right, space, name, rollout.Prefix)
}

// rolloutPrefix returns the prefix of a session that belongs to a rollout, or "".
func rolloutPrefix(name string) string {
	switch {
	case strings.HasPrefix(name, rollout.Prefix):
		return rollout.Prefix
	case rollout.IsUpdates(name):
		return rollout.UpdatesPrefix
	}
	return ""
}

func mayUploadOwn(who *token.Claims, space, name string) error {
	if name == session.CheckpointSession || name == session.ErasureSession {
		return errNodesOnly
	}
	if prefix := rolloutPrefix(name); prefix != "" {
		return mayOwn(who, token.Write, space, name, prefix)
	}
	return nil
}

var errNodesOnly = fmt.Errorf("only nodes write this: %w", token.ErrMore)

// mayWriteOwn refuses a command that changes the node's own state through the routes of sessions.
func mayWriteOwn(who *token.Claims, space, name string, do session.Action) error {
	if _, erases := do.(session.EraseLabel); erases {
		if who.Say != nil {
			return fmt.Errorf("a label may mark state of the node, so erasing by label takes a token with all roles: %w", token.ErrRole)
		}
		return nil
	}
	_, checkpoint := do.(session.Checkpoint)
	_, carries := do.(session.CarryLate)
	_, due := do.(session.EraseDue)
	if checkpoint || carries || due || name == session.CheckpointSession || name == session.ErasureSession {
		return errNodesOnly
	}
	if prefix := rolloutPrefix(name); prefix != "" {
		return mayKeepRollout(who, space, name, prefix, do)
	}
	if strings.HasPrefix(name, session.MemoryPrefix) {
		return mayOwn(who, RightFor(do), space, name, session.MemoryPrefix)
	}
	if strings.HasPrefix(name, feedPrefix) && movesFeed(do) {
		return mayOwn(who, RightFor(do), space, name, feedPrefix)
	}
	return nil
}

// mayKeepRollout allows what has no route of its own: opening the session for the files of a version, removing the
// rollout, and restoring it from an export.
func mayKeepRollout(who *token.Claims, space, name, prefix string, do session.Action) error {
	switch do := do.(type) {
	case session.OpenSession:
		if do.TTL == 0 && len(do.Context) == 0 {
			return mayOwn(who, token.Write, space, name, prefix)
		}
	case session.EraseSession, session.ClearLate, session.ClearSession, session.ExpireSession, session.SetExpiry, session.Import:
		return mayOwn(who, token.Erase, space, name, prefix)
	case session.Move, session.Append, session.EditMessage, session.RedactMessage, session.PatchContext, session.AdjustContext,
		session.EditText, session.ClaimTool, session.CompleteTool, session.CarryLate, session.Checkpoint,
		session.PatchLabels, session.EraseLabel, session.EraseDue, session.RecordApproval:
	}
	return fmt.Errorf("%.140q changes only through the calls of rollouts: %w", name, token.ErrMore)
}

// movesFeed reports whether a command can change the position of a feed, stop the feed, or pass a session off as a
// position. The position is in the context, and the label kind=feed marks its session.
func movesFeed(do session.Action) bool {
	switch do := do.(type) {
	case session.OpenSession:
		return do.TTL != 0 || len(do.Context) > 0 || do.Labels["kind"] == "feed"
	case session.PatchLabels: // any label exposes the session to an erasure by label
	case session.Append, session.EditMessage, session.RedactMessage, session.EditText, session.ClaimTool, session.CompleteTool,
		session.RecordApproval:
		return false
	case session.Move, session.PatchContext, session.AdjustContext, session.SetExpiry, session.ExpireSession, session.EraseSession,
		session.ClearLate, session.ClearSession, session.CarryLate, session.Import, session.Checkpoint, session.EraseLabel, session.EraseDue:
	}
	return true
}
