package author

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/erase"
)

// A write that has waited at its client is treated like an offline edge's write. An erasure covers the write if the write
// was made first. A clearing covers it only if the clearing saw an earlier attempt. In doubt a write counts as new,
// unless its client says that it was made for the erased session.

// maxGenerations bounds the sessions of a name that are searched for an erasure.
const maxGenerations = 64

var errMadeBeforeErasure = fmt.Errorf("the write was made before an erasure: %w", session.ErrSessionErased)

// checkStale refuses a command that was made before an erasure of its name or its person. m may be nil.
func checkStale(r session.Reader, env build.Env, cmd *session.Command, m *session.Head) error {
	_, erases := cmd.Do.(session.EraseSession)
	_, redacts := cmd.Do.(session.RedactMessage)
	if cmd.Waited.Age == 0 || erases || redacts {
		return nil
	}
	w, err := delayedWriteOf(r, env, cmd)
	if err != nil {
		return err
	}
	var labels []session.Digest
	if do, opens := cmd.Do.(session.OpenSession); opens {
		labels = session.LabelHashesOf(&session.Op{Body: session.Open{Labels: do.Labels}})
	} else if m != nil {
		labels = m.LabelHashes()
	}
	if do, relabels := cmd.Do.(session.PatchLabels); relabels {
		labels = append(labels, session.LabelHashesOf(&session.Op{Body: session.Relabel{Set: do.Set}})...)
	}
	for _, label := range labels {
		requests, err := session.ErasureRequestsFor(r, cmd.Space, label)
		if err != nil {
			return err
		}
		requests = slices.DeleteFunc(requests, func(q session.ErasureRequest) bool { return !w.madeWithin(w.Age, q.Op.Dot, q.Body.At) })
		if len(requests) == 0 {
			continue
		}
		if back, err := cameBackFirst(r, w, cmd, label, requests); err != nil {
			return err
		} else if back {
			continue
		}
		departure, err := m.Departure(r, cmd.Space, label) // the write may be another asker's
		if err != nil {
			return err
		}
		if departure == nil {
			return errMadeBeforeErasure
		}
	}
	return checkEarlierSessions(r, w, cmd)
}

// cameBackFirst reports whether the session got a label in knowledge of the requests, and before the command was made. The command
// then follows the requests too, whatever their dates are.
func cameBackFirst(r session.Reader, w *delayedWrite, cmd *session.Command, label session.Digest, requests []session.ErasureRequest) (bool, error) {
	writes, err := session.LabelWrites(r, cmd.Space, cmd.Session, label)
	return slices.ContainsFunc(writes, func(op session.Op) bool {
		unknown := func(q session.ErasureRequest) bool { return !q.KnownTo(&op) }
		return !slices.ContainsFunc(requests, unknown) && (w.heard.Covers(op.Dot) || w.surelyAfter(op.Dot, op.Made()))
	}), err
}

// checkEarlierSessions goes back through the sessions of a name to the one that the command was made for. It refuses the
// command if that session was erased since, or has expired with an earlier attempt in it.
func checkEarlierSessions(r session.Reader, w *delayedWrite, cmd *session.Command) error {
	name, generation := session.NameOf(cmd.Session)
	retried := false // the first attempt was made before a later session began
	for back := range min(generation+1, maxGenerations) {
		id := session.SessionOf(name, generation-back)
		m, err := session.HeadAt(r, cmd.Space, id)
		switch {
		case err != nil:
			return err
		case m != nil && m.ErasedOnRequest():
			return checkErasures(r, w, cmd, id, m)
		case m == nil || m.Gone() || !m.Opened():
			continue
		}
		if retried && cmd.Key != "" && m.Expired() && addsContent(cmd) {
			earlier := session.Source{Reader: r, Space: cmd.Space, Session: id, Head: m}
			if err := checkNotIn(&earlier, cmd); err != nil {
				return err
			}
		}
		opened := m.Opens[0].Rank
		heard := func(o session.Opening) bool { return w.heard.Covers(o.Rank.Dot) }
		if slices.ContainsFunc(m.Opens, heard) || !w.madeBefore(opened.Dot, opened.Stamp) {
			return nil
		}
		retried = w.triedBefore(opened.Dot, opened.Stamp)
	}
	return nil
}

// checkNotIn refuses a command whose key an expired session has.
func checkNotIn(expired *session.Source, cmd *session.Command) error {
	if use, err := expired.LatestUse(cmd); len(use.Commands) == 0 || err != nil {
		return err
	}
	return fmt.Errorf("the write is in an earlier session of the name: %w", session.ErrSessionExpired)
}

// checkErasures refuses a command that was made before all requests that have erased a session. If the command was made
// for that session, only trusted clocks can show that it came later.
func checkErasures(r session.Reader, w *delayedWrite, cmd *session.Command, id string, m *session.Head) error {
	var refusal error
	for op, err := range erase.ErasuresOf(r, cmd.Space, id, m) {
		if err != nil {
			return err
		}
		x, dot, at := op.Body.(session.Erase), op.Dot, op.Made()
		if x.Forget {
			continue
		}
		if w.heard.Covers(dot) {
			return nil
		}
		if !x.Cause.IsZero() { // nodes may carry out an erasure by label long after the request
			request, found, err := erase.LabelErasureAt(r, cmd.Space, x.Cause)
			if !found || err != nil {
				return err
			}
			dot, at = request.Dot, request.Body.(session.LabelErasure).At
		}
		late := w.madeWithin(w.Age, dot, at) || w.madeFor(m) && !w.surelyAfter(dot, at)
		if !late {
			return nil
		}
		refusal = errMadeBeforeErasure
	}
	return refusal
}

// addsContent reports whether the command adds messages, values or text, and is no part of a replaced history.
func addsContent(cmd *session.Command) bool {
	switch cmd.Do.(type) {
	case session.Append, session.PatchContext, session.AdjustContext, session.EditText:
		return cmd.Rewrite == nil
	case session.OpenSession, session.Move, session.EditMessage, session.RedactMessage, session.ClaimTool, session.CompleteTool,
		session.ExpireSession, session.SetExpiry, session.EraseSession, session.ClearLate, session.ClearSession, session.RecordApproval,
		session.CarryLate, session.Import, session.Checkpoint, session.PatchLabels, session.EraseLabel, session.EraseDue:
	}
	return false
}
