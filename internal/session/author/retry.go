package author

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/vclock"
)

// After a clearing, a request under a used key is either a late retry, or a new write of a program that uses its keys again.
// The node must not compare the request with the cleared one; see session/removedrequest.go. To store it could undo the
// clearing, and to answer it as a retry could lose a new write in silence. So the node refuses it, unless its age proves a retry.

var errKeyCleared = fmt.Errorf("the write under this key was cleared, and is not written again: %w", session.ErrKeyReused)

// useKeys gives a command the stored form of its idempotency key, or refuses the command if a clearing has taken the write
// under that key.
func useKeys(src *session.Source, env build.Env, cmd *session.Command) error {
	if cmd.Key == "" || src.Head == nil || !src.Head.WasCleared() {
		return nil
	}
	if cmd.Said != nil { // an import is meant to bring content back
		key, err := src.ImportKey(cmd.Key)
		cmd.Key = key
		return err
	}
	use, err := src.LatestUse(cmd)
	if len(use.Commands) == 0 || err != nil {
		return err
	}
	cleared, err := isCleared(src, cmd, use.Commands)
	if err != nil {
		return err
	}
	late := false
	if cleared {
		late, err = isLateRetry(src, env, cmd, use.Attempts())
	}
	if err != nil {
		return err
	}
	if !cleared || late {
		cmd.Key, cmd.KeyToo, cmd.Uncompared = use.Key(), "", cmd.Uncompared || late
		return nil
	}
	if !isKeyedByID(cmd) {
		return errKeyCleared
	}
	expired, err := src.ExpiredPast()
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(use.Attempts(), expired.Covers) {
		return errKeyCleared
	}
	cmd.Key, cmd.KeyToo = use.NextKey(), ""
	return nil
}

// isKeyedByID reports whether a command has the key that the client libraries make of a message's id. The program has chosen
// only the id, and ids are free again when an expired name is opened anew.
func isKeyedByID(cmd *session.Command) bool {
	do, _ := cmd.Do.(session.Append)
	return len(do.Messages) == 1 && cmd.Key == session.IDKey(do.Messages[0].ID)
}

// isCleared reports whether a clearing has taken the write of some commands. A new history takes only what it does not keep.
// It does take an earlier clearing, whose batch would otherwise be written again.
func isCleared(src *session.Source, cmd *session.Command, known []session.KeyedCommand) (bool, error) {
	cleared, err := src.Cleared()
	if err != nil {
		return false, err
	}
	_, clears := cmd.Do.(session.ClearSession)
	for _, c := range known {
		if !cleared.Seen.Covers(c.First) {
			continue
		}
		if clears || c.InStub() || cleared.Reset.Covers(c.First) {
			return true, nil
		}
		if lost, err := src.HasLostContent(c); lost || err != nil {
			return lost, err
		}
	}
	return false, nil
}

// isLateRetry reports whether the command's age proves that its first attempt came before all clearings that have seen one of
// the stored attempts.
func isLateRetry(src *session.Source, env build.Env, cmd *session.Command, attempts []vclock.Dot) (late bool, _ error) {
	if cmd.Waited.Tried == 0 || !hasAnswerAfterClearing(cmd) {
		return false, nil
	}
	w, err := delayedWriteOf(src.Reader, env, cmd)
	if err != nil {
		return false, err
	}
	for slot := src.Head.Removals.Slot; slot > 0; slot-- {
		op, err := src.OpInSlot(slot)
		if err != nil || op.Dot == attempts[0] {
			return late, err
		}
		x, removes := op.Body.(session.Remove)
		if !removes || x.Scope == session.OnlyMessages || !slices.ContainsFunc(attempts, op.Deps.Covers) {
			continue
		}
		if !w.triedBefore(op.Dot, op.Made()) && !w.mayHaveMade(attempts, &op) {
			return false, nil
		}
		late = true
	}
	return late, nil
}

// hasAnswerAfterClearing reports whether the retry of a cleared command can be answered with success. The answer about a
// cleared message or tool call would be untrue, and so would that about a history which a later one has replaced.
func hasAnswerAfterClearing(cmd *session.Command) bool {
	switch cmd.Do.(type) {
	case session.Append, session.PatchContext, session.AdjustContext, session.EditText, session.OpenSession, session.Move,
		session.SetExpiry, session.PatchLabels:
		return cmd.Rewrite == nil
	case session.EditMessage, session.RedactMessage, session.ClaimTool, session.CompleteTool, session.RecordApproval,
		session.ExpireSession, session.EraseSession, session.ClearLate, session.ClearSession, session.CarryLate, session.Import,
		session.Checkpoint, session.EraseLabel, session.EraseDue:
	}
	return false
}
