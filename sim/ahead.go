package sim

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/ahead"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/trace"
)

// AskSession implements [uplink.AheadHost].
func (h *uplinkHost) AskSession(core string, ask protocol.SessionAsk, then func(answer []byte, err error)) {
	n := h.n
	n.firstAnswer(storeread.SessionTimeout, func(answered func([]byte)) {
		n.w.bus.request(n, protocol.SessionSubject(core), ask, "session", n.w.byName[core], (*node).answerSession, answered)
	}, then)
}

func (n *node) answerSession(question []byte, reply func([]byte)) {
	answer, err := storeread.Value(n.view, func(r session.Reader) ([]byte, error) {
		return delivery.AnswerSessionWithin(r, question, n.w.limits)
	})
	if err == nil {
		reply(answer)
	} else if !errors.Is(err, session.ErrCorrupt) {
		n.w.facts["message_dropped"]++
	}
}

// Show implements [uplink.AheadHost].
func (h *uplinkHost) Show(set *ahead.Set, space, id string, dropped error) {
	if h.ahead.Of(space, id) == nil {
		h.n.w.facts["session_ahead"]++
	}
	h.ahead = set
	if dropped != nil {
		h.n.w.say(trace.Event{Kind: trace.EvFact, Node: h.n.lane, What: "session_dropped", Space: space, Session: id, Detail: dropped.Error()})
		h.fellBack()
	}
}

// fellBack notes that the node may show less of a session than it did. That never goes for what it wrote itself: see
// checkOwnShown.
func (h *uplinkHost) fellBack() {
	w := h.n.w
	w.facts["session_dropped"]++
	w.history.Resets = append(w.history.Resets, check.Reset{Node: h.n.lane, At: w.now})
}

// shown is view for what clients see.
func (n *node) shown(fn func(session.Reader) error) error {
	return n.view(func(r session.Reader) error { return fn(n.half.ahead.Over(r)) })
}

// noteAhead remembers an op that was acknowledged while sessions were shown ahead.
func (n *node) noteAhead(a *writes.Answer) {
	if n.half.ahead != nil && len(a.Ops) > 0 {
		op := &a.Ops[len(a.Ops)-1]
		n.w.facts["written_ahead"]++
		n.wroteAhead[topic{op.Space, op.Session}] = n.wroteAhead[topic{op.Space, op.Session}].With(op.Dot)
	}
}

const showsOwn = "a node shows what it has acknowledged (I6)"

// checkOwnShown is an oracle: a node shows a session with all that it wrote to it ahead of its space, or not at all.
// That holds across restarts, unless a fault has harmed the session.
func (n *node) checkOwnShown(c *check.Call) {
	wrote := n.wroteAhead[topic{c.Space, c.Session}]
	if wrote.IsEmpty() || c.Do != check.Read {
		return
	}
	n.w.judged[showsOwn]++
	shown, _ := versionOf(c.Seen.Version)
	if (c.Seen.Gone == "unknown" || c.Seen.Gone == "" && !shown.Includes(wrote)) && !n.exceptHarmed(showsOwn, topic{c.Space, c.Session}) {
		n.w.problem(showsOwn, n.lane, "%s of %s is shown at %q, without %s",
			c.Session, c.Space, c.Seen.Version, wrote)
	}
}
