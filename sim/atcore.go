package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/ledger"
)

// readableAtCore is the promise that is judged here.
const readableAtCore = "a write at level core is readable without any edge"

// promisedFile holds a large value of a write that got level core.
type promisedFile struct {
	protocol.File
	written time.Duration
}

// checkReadable is an oracle for the moment at which a write gets level core. Every edge may be lost right then, so the
// core nodes must have the write's ops, all ops that those follow, and the write's large values. write is that of the last op.
func (w *world) checkReadable(n *node, ops []session.Op, write *ledger.Write) {
	last := &ops[len(ops)-1]
	if write == nil {
		return
	}
	w.judged[readableAtCore]++
	for _, f := range valueFiles(ops...) {
		w.facts["value_at_core"]++
		w.values.atCore = append(w.values.atCore, promisedFile{f, write.At})
		if w.fileNeedsEdge(f, write.At) {
			w.problem(readableAtCore, n.lane, "%v of %s got level core, and no core node has its large value %.16s", last.Dot, last.Space, f.ID)
		}
	}
	for _, op := range w.ledger.WithCauses(last) {
		if w.needsEdge(n, op) {
			w.problem(readableAtCore, n.lane, "%v of %s got level core, and no core node has %v, which is needed to show it",
				last.Dot, last.Space, op.Dot)
			return
		}
	}
}

// needsEdge reports whether an op that n holds has never reached a store or a stream of the core. It is false if a fault
// may have taken the op from a stream.
func (w *world) needsEdge(n *node, op *ledger.Op) bool {
	if op.AtCore || w.grew > op.Write.At || slices.ContainsFunc(w.cores, func(c *node) bool { return w.holdsOp(n, c, op.Feed(), op.Dot.Seq) }) {
		return false
	}
	lostSince := func(c *node) bool { return max(c.lost, c.fell) > op.Write.At }
	return !(slices.ContainsFunc(w.cores, lostSince) && w.except(coreLostSince, op.Space, op.Dot))
}

// fileNeedsEdge reports whether no core node has a file, and none has lost its storage since the file was written.
func (w *world) fileNeedsEdge(f protocol.File, written time.Duration) bool {
	if slices.ContainsFunc(w.cores, func(c *node) bool { return c.holdsFile(f) }) {
		return false
	}
	return !(slices.ContainsFunc(w.cores, func(c *node) bool { return c.fell > written }) && w.except(coreLostSince, f.ID))
}

// checkValuesRemote is an oracle: two regions have the large values of a write that gets level remote.
func (w *world) checkValuesRemote(n *node, files []protocol.File, written time.Duration) {
	for _, f := range files {
		regions, fallen := 0, 0
		for _, a := range w.areas {
			if a.copiesOf(f) > 0 {
				regions++
			} else if slices.ContainsFunc(a.cores, func(c *node) bool { return c.fell > written }) {
				fallen++
			}
		}
		w.judged["level remote means that two regions have it"]++
		if regions < 2 && !(regions+fallen >= 2 && w.except(coreLostSince, f.ID)) {
			w.problem("level remote means that two regions have it", n.lane, "%d regions have the large value %.16s", regions, f.ID)
		}
	}
}

// spreading names a core node that still lacks a large value of a write at level core. The run does not end before each
// core node of the space has it, whichever edges are left.
func (w *world) spreading() string {
	destroyed := w.plan.CoreDestroyed()
	for _, p := range w.values.atCore {
		for _, c := range w.cores {
			if p.written > destroyed && !c.gone && c.serves(p.Space) && !c.holdsFile(p.File) {
				return fmt.Sprintf("%s lacks the large value %.16s of a write at level core in %s/%s", c.lane, p.ID, p.Space, p.Session)
			}
		}
	}
	return ""
}
