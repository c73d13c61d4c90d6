package author

import (
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/vclock"
)

// A write that has waited at its client is treated like an offline edge's write. An erasure covers the write if the write
// was made first. A clearing covers it only if the clearing saw an earlier attempt. In doubt a write counts as new.

const (
	rounding       = 2 * time.Millisecond // of two stamps and an age
	driftDivisor   = 10_000               // a client's clock may run fast by 100 ppm
	maxGenerations = 64                   // sessions of a name that are searched for an erasure
)

var errMadeBeforeErasure = fmt.Errorf("the write was made before an erasure: %w", session.ErrSessionErased)

// within reports whether an op with this dot and stamp was surely made during the last span of time. A stamp in the
// node's future shows a wrong clock, and proves nothing.
func within(env build.Env, span time.Duration, dot vclock.Dot, stamp clocksync.Stamp) bool {
	span -= rounding + span/driftDivisor
	// A stamp with a counter may have its time from another node's clock, even if this node made the stamp.
	if dot.Origin != env.Next().Origin || stamp.Logical > 0 {
		span -= clocksync.MaxAhead
	}
	return span > 0 && stamp.Wall <= env.Wall && env.Wall-stamp.Wall < uint64(span.Milliseconds())
}

// checkStale refuses a command that was made before an erasure of its name or its person. m may be nil.
func checkStale(r session.Reader, env build.Env, cmd *session.Command, m *session.Head) error {
	_, erases := cmd.Do.(session.EraseSession)
	_, redacts := cmd.Do.(session.RedactMessage)
	if cmd.Waited.Age == 0 || erases || redacts {
		return nil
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
		since := func(q session.ErasureRequest) bool { return within(env, cmd.Waited.Age, q.Op.Dot, q.Body.At) }
		if !slices.ContainsFunc(requests, since) {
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
	return checkEarlierSessions(r, env, cmd)
}

// checkEarlierSessions goes back through the sessions of a name to the one that the command was made for. It refuses the
// command if that session was erased since, or has expired with an earlier attempt in it.
func checkEarlierSessions(r session.Reader, env build.Env, cmd *session.Command) error {
	name, generation := session.NameOf(cmd.Session)
	retried := false // the first attempt was made before a later session began
	for back := range min(generation+1, maxGenerations) {
		id := session.SessionOf(name, generation-back)
		m, err := session.HeadAt(r, cmd.Space, id)
		switch {
		case err != nil:
			return err
		case m != nil && m.ErasedOnRequest():
			return checkErasures(r, env, cmd, id, m)
		case m == nil || m.Gone() || !m.Opened():
			continue
		}
		if retried && m.Expired() && addsContent(cmd) {
			earlier := session.Source{Reader: r, Space: cmd.Space, Session: id, Head: m}
			if err := checkNotIn(&earlier, cmd); err != nil {
				return err
			}
		}
		opened := m.Opens[0].Rank
		if !within(env, cmd.Waited.Age, opened.Dot, opened.Stamp) {
			return nil
		}
		retried = within(env, cmd.Waited.Tried, opened.Dot, opened.Stamp)
	}
	return nil
}

// checkNotIn refuses a command of which an expired session has an attempt.
func checkNotIn(expired *session.Source, cmd *session.Command) error {
	key, _, err := expired.LastUseFor(cmd)
	if key == "" || err != nil {
		return err
	}
	// A stub does not tell whether the use was for this request. In that case the node fetches it, and asks again.
	if _, err := expired.Head.CommandsAt(expired.Reader, expired.Space, expired.Session, key); err != nil {
		return err
	}
	return fmt.Errorf("the write is in an earlier session of the name: %w", session.ErrSessionExpired)
}

// checkErasures refuses a command that was made before all requests that have erased a session.
func checkErasures(r session.Reader, env build.Env, cmd *session.Command, id string, m *session.Head) error {
	var refusal error
	for op, err := range erase.ErasuresOf(r, cmd.Space, id, m) {
		if err != nil {
			return err
		}
		x, dot, at := op.Body.(session.Erase), op.Dot, op.Made()
		if x.Forget {
			continue
		}
		if !x.Cause.IsZero() { // nodes may carry out an erasure by label long after the request
			request, found, err := erase.LabelErasureAt(r, cmd.Space, x.Cause)
			if !found || err != nil {
				return err
			}
			dot, at = request.Dot, request.Body.(session.LabelErasure).At
		}
		if !within(env, cmd.Waited.Age, dot, at) {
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
		session.ExpireSession, session.SetExpiry, session.EraseSession, session.ClearLate, session.ClearSession,
		session.CarryLate, session.Import, session.Checkpoint, session.PatchLabels, session.EraseLabel, session.EraseDue:
	}
	return false
}

// useKeys gives a command its stored idempotency keys. A clearing frees keys for new writes, but a late retry gets the
// key of its first attempt, and so is replayed.
func useKeys(src *session.Source, env build.Env, cmd *session.Command) error {
	if cmd.Waited.Tried == 0 || src.Head == nil || !src.Head.WasCleared() || !addsContent(cmd) {
		return src.UseStoredKeys(cmd)
	}
	key, attempts, err := src.LastUseFor(cmd)
	if err != nil {
		return err
	}
	late, err := clearedWithin(src, env, cmd.Waited.Tried, attempts)
	if err != nil {
		return err
	}
	if !late {
		return src.UseStoredKeys(cmd)
	}
	cmd.Key, cmd.KeyToo = key, ""
	return nil
}

// clearedWithin reports whether clearings have seen one of the ops, and all of those were made during the last span of time.
func clearedWithin(src *session.Source, env build.Env, span time.Duration, ops []vclock.Dot) (cleared bool, _ error) {
	all, err := src.Cleared()
	if err != nil || !slices.ContainsFunc(ops, all.Reset.Covers) {
		return false, err
	}
	for slot := src.Head.Removals.Slot; slot > 0; slot-- {
		op, err := src.OpInSlot(slot)
		if err != nil || op.Dot == ops[0] {
			return cleared, err
		}
		x, removes := op.Body.(session.Remove)
		if !removes || x.Scope < session.AllCleared || !slices.ContainsFunc(ops, op.Deps.Covers) {
			continue
		}
		if !within(env, span, op.Dot, op.Made()) {
			return false, nil
		}
		cleared = true
	}
	return cleared, nil
}
