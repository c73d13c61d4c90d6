package sim

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/sim/ledger"
)

// nothingLeftBehind is the promise that is judged here.
const nothingLeftBehind = "a retired edge leaves nothing behind"

// retireEvery is the pause between two looks at whether a retired edge has sent everything, as in package edge.
const retireEvery = 2 * time.Second

// retire takes the clients away from an edge. The edge leaves for good as soon as it says that it has sent everything.
func (w *world) retire(n *node) {
	if n.core != nil || n.gone {
		return
	}
	n.retired = true
	w.after(w.scale(retireEvery), func() {
		if n.gone || !n.allSent() {
			w.retire(n)
			return
		}
		w.facts["node_retired"]++
		n.checkNothingLeft()
		w.leave(n)
	})
}

// leave takes a node out of the cluster for good, with its disk.
func (w *world) leave(n *node) {
	n.crash()
	w.spareLastCopies(n)
	n.gone = true
}

// allSent reports whether an edge is attached, and has no write under way, no backlog and no file to send.
func (n *node) allSent() bool {
	if !n.up || n.paused || n.half.loop.AttachedTo() == "" || len(n.disk.waiting) > 0 {
		return false
	}
	n.offerValues()
	sent := !slices.ContainsFunc(n.files.disk, func(s *storedFile) bool { return s.waits })
	err := n.view(func(r session.Reader) error {
		for _, space := range n.w.spaces() {
			heads, err := replica.Heads(r, space)
			if err != nil {
				return err
			}
			for _, h := range heads {
				sent = sent && n.acks.Stored(n.name, h.Feed, n.let[h.Feed]) >= h.Seq
			}
		}
		return nil
	})
	return sent && err == nil // a damaged record is being repaired
}

// checkNothingLeft is an oracle: the core has each write on the disk of an edge whose retirement ends, whoever wrote it.
func (n *node) checkNothingLeft() {
	n.w.judged[nothingLeftBehind]++
	w := n.w
	for _, op := range slices.Concat(n.disk.holds.Wrote, n.disk.holds.Received) {
		if op.Write.Excuse != nil || len(op.Write.Ops) > 1 || !w.needsEdge(n, op) || n.lostInCrash(op) {
			continue
		}
		if !(w.thawed[op.Dot.Origin] && w.except(feedResumed, nothingLeftBehind, op.Space, op.Dot)) {
			w.problem(nothingLeftBehind, n.lane, "it says that it has sent everything, and no core node has %v of %s", op.Dot, op.Space)
			return
		}
	}
}

// lostInCrash reports whether an op was in a commit that a crash has broken off. The ledger has such an op because it may survive.
func (n *node) lostInCrash(op *ledger.Op) (lost bool) {
	err := n.view(func(r session.Reader) error {
		_, held, err := session.RecordAt(r, op.Space, op.Dot)
		lost = !held && len(op.Write.Calls) == 0
		return err
	})
	return lost && err == nil
}

// retiring names an edge whose retirement has not ended.
func (w *world) retiring() string {
	for _, n := range w.healthy() {
		if n.retired {
			return n.lane + " is retired, and has not sent everything"
		}
	}
	return ""
}
