package author

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// Each question that waits for a person writes its waiting label, even if the session has that label. A removal at another site
// takes only the writes that it had seen, so the session stays on the list. This file has the two rules that complete this.

// keepLabelsOfUnseenQuestions returns a patch without the removals that its client may not make. A question can reach the node after
// the client has read the session, and the removal would then cover that question's write of the label.
func (w *author) keepLabelsOfUnseenQuestions(do session.PatchLabels) (session.PatchLabels, error) {
	if do.Seen.Version == "" || !slices.ContainsFunc(do.Remove, waiting.IsKeyOfQuestions) {
		return do, nil
	}
	unseen, err := w.hasUnseenQuestion(do.Seen)
	if unseen {
		do.Remove = slices.DeleteFunc(slices.Clone(do.Remove), waiting.IsKeyOfQuestions)
	}
	return do, err
}

// hasUnseenQuestion reports whether the session has a message of a user that the client had not seen.
func (w *author) hasUnseenQuestion(seen session.Seen) (bool, error) {
	version, err := session.ParseVersion(seen.Version)
	if err != nil {
		return false, errors.Join(session.ErrInvalid, err)
	}
	covered, err := version.Vector(w.Tx, w.Cmd.Space)
	if errors.Is(err, session.ErrNoCheckpoint) {
		return true, nil // the node cannot tell what the client had seen
	}
	if err != nil {
		return false, err
	}
	for dot, err := range merge.UncoveredOps(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, covered) {
		if err != nil {
			return false, err
		}
		op, _, err := session.OutlineAt(w.Tx, w.Cmd.Space, dot)
		if err != nil {
			return false, err
		}
		put, _ := op.Body.(session.Put)
		if put.Role == session.RoleUser && !slices.Contains(seen.Messages, session.MessageID(&op)) {
			return true, nil
		}
	}
	return false, nil
}

// keepWaitingTime dates back an op that only writes a waiting label again. The list takes the waiting time from the label's date,
// so a customer who asks again keeps her place.
func (w *author) keepWaitingTime(ops []session.Op) {
	do, _ := w.Cmd.Do.(session.PatchLabels)
	if len(ops) != 1 || len(do.Set) != 1 || len(do.Remove) > 0 {
		return
	}
	for _, reason := range waiting.Reasons {
		if reason.In(do.Set) && reason.In(w.Head.AllLabels()) {
			session.DateBack(&ops[0], reason.Began(w.Head))
		}
	}
}
