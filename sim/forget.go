package sim

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/vclock"
)

// level reports whether the node has read what the streams hold now.
func (c *coreHalf) level() bool {
	return c.Admits("") && !slices.ContainsFunc(c.readers, func(r *reader) bool {
		s := r.s
		return s.leader == nil || !s.leader.listens() || !s.w.net.open(c.n, s.leader) ||
			r.pos.Stream != s.id || r.pos.Seq < s.committed
	})
}

// checkLate is an oracle: an acknowledged write that was not held where its session was
// forgotten is kept by some core node. It may lack its text only if a client has redacted its message.
func (w *world) checkLate() {
	if !w.history.Frees() {
		return
	}
	kept := map[string]bool{} // values
	for _, n := range w.cores {
		n.eachRecord("l/", func(_, value []byte) {
			if op, err := session.DecodeOp(value); err == nil {
				for _, v := range ledger.ValuesOf(&op) {
					kept[v] = true
				}
				for _, v := range w.redactedValues(&op) {
					kept[v] = true
				}
			}
		})
	}
	w.facts["write_came_late"] += len(kept)
	for _, space := range w.spaces() {
		w.checkLateIn(space, kept)
	}
}

func (w *world) checkLateIn(space string, kept map[string]bool) {
	known := map[string]vclock.Vector{} // by session: what those held who forgot it
	wanted := map[string]bool{}         // erased by somebody
	n := w.healthy()[max(slices.IndexFunc(w.healthy(), func(n *node) bool { return n.carries(space) }), 0)]
	n.eachOp(space, func(op *session.Op, _ *session.Record) {
		if op.Freed() {
			w.facts["value_freed"]++
		}
		x, erase := op.Body.(session.Erase)
		if erase && x.Forget {
			known[op.Session] = known[op.Session].Merge(op.Deps)
		} else if erase {
			wanted[op.Session] = true
		}
	})
	n.eachOp(space, func(op *session.Op, rec *session.Record) {
		held, forgotten := known[op.Session]
		if !forgotten || wanted[op.Session] || held.Covers(op.Dot) {
			return
		}
		write := w.ledger.WriteOf(hashOf(rec))
		id, ok := w.callOf[write]
		if !ok || w.history.ExcusedCalls[id] || w.history.Calls[id].Outcome != check.OK {
			return
		}
		if w.anyClears(op) { // the session had expired at its edge too, and was opened again there
			return
		}
		for _, v := range write.Values() {
			w.judged["what came too late is kept"]++
			if !kept[v] && !w.history.Excused[v] {
				w.problem("what came too late is kept", n.lane,
					"%s of %v came to %s/%s after that had been forgotten, and no core node keeps it", v, op.Dot, space, op.Session)
			}
		}
	})
}

// redactedValues returns what a put or an edit said, if the op is blanked and a client may have redacted its message.
func (w *world) redactedValues(op *session.Op) (values []string) {
	message := session.MessageID(op)
	if x, edits := op.Body.(session.Edit); edits {
		message = x.Message
	}
	redacts := func(c check.Call) bool {
		return c.Do == check.Redact && c.Outcome != check.Refused && c.Space == op.Space && c.Session == op.Session && c.Target == message
	}
	if op.Fate != session.Blanked || message == "" || !slices.ContainsFunc(w.history.Calls, redacts) {
		return nil
	}
	// A late write is kept without its hash. After a fork, each op under its dot that is about this message is redacted with it.
	for _, written := range w.ledger.OpsAt(op.Space, op.Dot) {
		edit, _ := written.Body.(session.Edit)
		if written.Session == op.Session && (session.MessageID(&written.Op) == message || edit.Message == message) {
			values = append(values, written.Write.Values()...)
		}
	}
	return values
}

// noteFreed tells the checkers if an op has come to the node without its values, or without its redacted text.
func (n *node) noteFreed(e protocol.Entry, original *ledger.Write) {
	if !e.Hollow {
		return
	}
	call, known := n.w.callOf[original]
	if op, err := session.DecodeOp(e.Bytes); err != nil || !op.Freed() && op.Fate == session.Intact || !known {
		return
	}
	h := &n.w.history
	if h.CameFreed == nil {
		h.CameFreed = map[string][]int{}
	}
	h.CameFreed[n.lane] = append(h.CameFreed[n.lane], call)
}

// stored keeps how much the records of each node come to, if the plan bounds it.
func (w *world) stored() {
	most := w.plan.Expect.Stored
	if most == 0 {
		return
	}
	for _, n := range w.nodes {
		if size := n.disk.mem.Bytes(); size > n.most.Value {
			n.most = check.Sample{At: w.now, Node: n.lane, What: "bytes stored", Value: size, Max: most}
		}
	}
	w.after(max(w.plan.Length/1000, time.Second), w.stored)
}
