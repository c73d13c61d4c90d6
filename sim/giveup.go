package sim

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/trace"
	"github.com/causeway-sync/causeway/vclock"
)

// keepsChains is the promise that giving up an op forks no feed.
const keepsChains = "a give-up keeps the chain"

// Lost implements [origins.Rewriter]: it excuses what is lost. If another node still has a lost op, the nodes agree in the
// end only when all of them have it again.
func (h *uplinkHost) Lost(l origins.Loss) {
	n := h.n
	n.w.say(trace.Event{Kind: trace.EvFact, Node: n.lane, What: "op_lost", Detail: l.Problem().Detail})
	for _, op := range l.Ops {
		n.w.facts["op_lost"]++
		n.w.history.GivenUp = append(n.w.history.GivenUp, check.GivenUp{Space: op.Space, Origin: string(op.Origin), Seq: uint64(op.Seq)})
		n.w.excuseLost(string(session.OpKey(op.Space, op.Origin, op.Seq)))
	}
	n.w.limits.Note(giveUpAfter, true)
	n.checkChainsKept(l)
	n.disk.noteRemade(l.Heads)
	n.repairs.RetryGivenUp(l)
	n.committed("stand-in", l.Heads)
	for _, head := range l.Heads {
		n.touchHead(head)
	}
}

// gaveUp reports whether the author of an op has given it up.
func (w *world) gaveUp(space string, dot vclock.Dot) bool {
	return slices.Contains(w.history.GivenUp, check.GivenUp{Space: space, Origin: string(dot.Origin), Seq: uint64(dot.Seq)})
}

// checkChainsKept is an oracle: each stand-in has the chain that its op had. A feed may end before a lost op only if
// the node's store had no sound copy of that op's hash.
func (n *node) checkChainsKept(l origins.Loss) {
	for _, op := range l.Ops {
		n.w.judged[keepsChains]++
		was, known := n.w.rotted[rottedOp{n, op.FeedSeq}]
		got, held := n.w.chain(n, op.Feed, op.Seq)
		switch {
		case !known: // it lay in a damaged pack, or the damage came with a copy of a disk
		case held && got != was:
			n.w.problem(keepsChains, n.lane, "op %d of %s of %s has another chain", op.Seq, op.Origin, op.Space)
		case !held && l.Broken == nil:
			n.w.problem(keepsChains, n.lane, "op %d of %s of %s is gone", op.Seq, op.Origin, op.Space)
		}
	}
	if at := l.Broken; at != nil {
		n.w.facts["hash_lost"]++
		if !n.w.hashesRotted[n.name] && n.let[at.Feed] < at.Seq {
			n.w.problem(keepsChains, n.lane, "%s of %s ends before op %d, and no hash was damaged", at.Origin, at.Space, at.Seq)
		}
	}
}

// keepSeeking has the node ask for the ops of which it has stand-ins.
func (n *node) keepSeeking() {
	seeker := repair.Seeker{Host: repairHost{n}, Node: n.name, Core: n.core != nil}
	var standIns standInWatch
	var seeking bool // a task is in seeker.Tick
	var tick func()
	tick = func() {
		if standIns.possible(n) && !seeking {
			seeking = true
			n.spawn(func() {
				seeker.Tick()
				seeking = false
			})
		}
		n.later(n.w.scale(repair.SeekEvery), tick)
	}
	n.later(n.w.scale(repair.SeekEvery), tick)
}

// recovering names a node that seeks an op which a core node has: one that was given up and found again, or a freed one
// that has become current. The heads of the nodes agree meanwhile, so the run must wait for the node's next question.
func (w *world) recovering() string {
	for _, n := range w.healthy() {
		for _, op := range n.sought() {
			if n.carries(op.Space) && slices.ContainsFunc(w.cores, func(c *node) bool { return c.up && !c.gone && c.hasContent(op) }) {
				return fmt.Sprintf("%s seeks op %d of %s of %s, which a core node has", n.lane, op.Seq, op.Origin, op.Space)
			}
		}
	}
	return ""
}

// sought lists the ops whose content the node wants back.
func (n *node) sought() (ops []protocol.FeedSeq) {
	n.look(func(r session.Reader) error {
		space, dot, err := session.NextStandIn(r, "", vclock.Dot{})
		for ; err == nil && space != ""; space, dot, err = session.NextStandIn(r, space, dot) {
			wanted, err := replica.Sought(r, space, dot)
			if err != nil {
				return err
			}
			if wanted {
				ops = append(ops, protocol.FeedSeq{Space: space, Origin: dot.Origin, Seq: dot.Seq})
			}
		}
		return err
	})
	return ops
}

// hasContent reports whether the node has an op as its author wrote it.
func (n *node) hasContent(op protocol.FeedSeq) (has bool) {
	n.look(func(r session.Reader) error {
		rec, held, err := session.RecordAt(r, op.Space, vclock.Dot{Origin: op.Origin, Seq: op.Seq})
		has = held && err == nil && rec.Fold == nil && !rec.Hollow
		return err
	})
	return has
}

// standInWatch saves the ticks of a seeker that can have no effect, which would take a fifth of a long run.
type standInWatch struct {
	seen bool   // a stand-in or a failure, in this run of the process
	from uint64 // the store is known to have no stand-in while it has fewer commits
}

func (s *standInWatch) possible(n *node) bool {
	s.seen = s.seen || n.rotten() || n.disk.failed
	if commits := n.disk.mem.Commits(); !s.seen && commits >= s.from {
		var space string
		err := n.disk.mem.View(func(r session.Reader) (err error) {
			space, _, err = session.NextStandIn(r, "", vclock.Dot{})
			return err
		})
		s.seen, s.from = err != nil || space != "", commits+1
	}
	return s.seen
}

// Recovered implements [repair.SeekHost].
func (h repairHost) Recovered(op protocol.FeedSeq, err error) {
	if err == nil {
		h.n.w.facts["op_recovered"]++
		h.n.w.say(trace.Event{Kind: trace.EvFact, Node: h.n.lane, What: "op_recovered", Detail: fmt.Sprintf("op %d of %s of %s", op.Seq, op.Origin, op.Space)})
	}
}

// pickUnsent chooses the record of an op that an edge wrote, and that neither a core node nor a stream holds. A neighbour
// may hold the op. It returns nil if there is none.
func (w *world) pickUnsent(n *node) []byte {
	var keys [][]byte
	for _, h := range w.ownHeads(n) {
		var sent vclock.Seq
		for _, c := range w.cores {
			sent = max(sent, w.headSeq(c, h.Feed))
		}
		for seq := w.heldByStream(n, h.Feed, sent) + 1; seq <= h.Seq; seq++ {
			key := session.OpKey(h.Space, h.Origin, seq)
			n.look(func(r session.Reader) error {
				if b, err := r.Get(key); b != nil && err == nil { // else the op is emptied, or damaged already
					keys = append(keys, key)
				}
				return nil
			})
		}
	}
	if len(keys) == 0 {
		return nil
	}
	return keys[w.chance.disk.IntN(len(keys))]
}

// rottedOp names an op whose record was damaged at a node.
type rottedOp struct {
	at *node
	protocol.FeedSeq
}

// rememberDamaged remembers an op before its record is damaged: nobody else may have it.
func (w *world) rememberDamaged(n *node, key []byte) {
	w.hashesRotted[n.name] = w.hashesRotted[n.name] || bytes.HasPrefix(key, []byte("c/"))
	what, err := repair.PlanFor(key)
	if err != nil || what.Op == nil {
		return
	}
	err = n.inspect(func(r session.Reader) error {
		rec, ok, err := session.RecordAt(r, what.Op.Space, vclock.Dot{Origin: what.Op.Origin, Seq: what.Op.Seq})
		if err != nil || !ok {
			return err
		}
		w.rotted[rottedOp{n, protocol.FeedSeq{Feed: what.Op.Feed, Seq: what.Op.Seq}}] = rec.Chain
		if rec.Bytes != nil {
			w.damagedOps[string(key)] = hashOf(&rec)
		}
		return nil
	})
	if err != nil && !errors.Is(err, session.ErrCorrupt) {
		w.facts["excuse_unreadable"]++
	}
}

// eachOp visits the ops of a space that can be read.
func (w *world) eachOp(r session.Reader, space string, visit func(*session.Op)) error {
	heads, err := replica.Heads(r, space)
	if err != nil {
		return err
	}
	for _, h := range heads {
		for seq := vclock.Seq(1); seq <= h.Seq; seq++ {
			rec, ok, err := session.RecordAt(r, space, vclock.Dot{Origin: h.Origin, Seq: seq})
			if err != nil || !ok {
				continue
			}
			if o, err := session.DecodeOp(rec.Bytes); err == nil {
				_ = session.Widen(r, &o) // beside a damaged base it keeps its short dependencies
				visit(&o)
			}
		}
	}
	return nil
}
