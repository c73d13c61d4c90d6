package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/vclock"
)

// This file has the work of [Plan.Corrections]: a cut-off edge labels sessions with the wrong user, writes more than one frame
// holds, and corrects the labels. Meanwhile a core node erases the wrong user.

// correctionSpared is the promise that is judged here.
const correctionSpared = "an erasure waits for the correction of a label"

const (
	wrongUser = "mistaken"
	rightUser = "corrected"
)

// correcting is what the world knows of the corrections.
type correcting struct {
	edge      *node
	published map[protocol.Feed]vclock.Seq // the last op of each feed that was in a frame
	// unsent has the corrections that were made before the wrong label had left the edge. Each frame with that label names them.
	unsent []session.Op
}

// scheduleCorrections plans the work for the first partition that cuts a single edge off from everybody.
func (w *world) scheduleCorrections() {
	w.correcting.published = map[protocol.Feed]vclock.Seq{}
	for _, f := range w.plan.Faults {
		i := slices.IndexFunc(w.nodes, func(n *node) bool { return !n.plan.Core && slices.Equal(f.Nodes, []string{n.name}) })
		if w.plan.Corrections == 0 || i < 0 || f.Kind != plan.Partition || len(f.Peers) > 0 || f.Direction != plan.Both {
			continue
		}
		w.correcting.edge = w.nodes[i]
		w.after(f.At+f.For/2, func() {
			w.correcting.edge.startWork((*node).correctLabels)
			w.cores[0].startWork((*node).eraseWrongUser)
		})
		return
	}
}

func (n *node) startWork(work func(*node)) {
	if !n.gone && !n.retired && n.serves("default") {
		n.run(func() { n.spawn(func() { work(n) }) })
	}
}

// writeOrSkip returns the ops of a command, or nil if the node has refused the command.
func (n *node) writeOrSkip(id string, do session.Action) []session.Op {
	cmd := session.Command{Space: "default", Session: id, Do: do}
	out, err := writes.Write{Cmd: cmd}.Do(writeHost{node: n, class: forClient, to: topic{cmd.Space, id}})
	if err != nil {
		n.w.mustBeCoded(n, codeOf(err), err)
		return nil
	}
	return out.Ops
}

func (n *node) eraseWrongUser() {
	later := sweepHost{n}.Wholeness("default").HoldsUp(labelPatience) != ""
	n.writeOrSkip(session.ErasureSession, session.EraseLabel{Label: labelKey + "=" + wrongUser, Later: later})
}

func (n *node) correctLabels() {
	w, isolated := n.w, n.isolated()
	var opens []session.Op
	for i := range w.plan.Corrections {
		open := session.OpenSession{Labels: map[string]string{labelKey: wrongUser}}
		opens = append(opens, n.writeOrSkip(fmt.Sprint(labelledPrefix, "wrongly-", i), open)...)
	}
	const filler, batch = labelledPrefix + "filler", 8
	n.writeOrSkip(filler, session.OpenSession{})
	frameOps := protocol.MaxFrameOps
	if w.plan.Budget > 0 {
		frameOps = w.plan.Budget
	}
	for written := 0; written <= frameOps; written += batch {
		n.writeOrSkip(filler, session.Append{Messages: slices.Repeat([]session.Draft{{Role: "user", Content: []byte(`"more"`)}}, batch)})
	}
	for i, open := range opens {
		patch := session.PatchLabels{Set: map[string]string{labelKey: rightUser}}
		if i%2 == 1 {
			patch = session.PatchLabels{Remove: []string{labelKey}}
		}
		ops := n.writeOrSkip(open.Session, patch)
		sent := w.correcting.published[protocol.Feed{Space: open.Space, Origin: open.Dot.Origin}] >= open.Dot.Seq
		if isolated && n.isolated() && !sent {
			w.correcting.unsent = append(w.correcting.unsent, ops...)
		}
	}
}

// isolated reports whether a node reaches no other node.
func (n *node) isolated() bool {
	return !slices.ContainsFunc(n.w.nodes, func(other *node) bool { return other != n && n.w.net.open(n, other) })
}

// judgeCorrections is an oracle: each node shows the sessions whose labels were corrected before they had left the edge. The oracle
// needs the correction to outlast the run, so it leaves out the runs that take the edge out of the cluster or damage records.
func (w *world) judgeCorrections() {
	edge := w.correcting.edge
	loses := func(f plan.Fault) bool {
		kinds := []plan.FaultKind{plan.Wipe, plan.Restore, plan.Clone, plan.LoseSynced, plan.Leave, plan.Revoke}
		return f.Kind == plan.BitFlip || slices.Contains(kinds, f.Kind) && slices.Contains(f.Nodes, edge.name)
	}
	if edge == nil || edge.gone || slices.ContainsFunc(w.plan.Faults, loses) {
		return
	}
	for _, op := range w.correcting.unsent {
		for _, n := range w.healthy() {
			w.judged[correctionSpared]++
			_, err := n.labelledSession(op.Session)
			if errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrSessionExpired) {
				w.problem(correctionSpared, n.lane, "%s had lost its wrong label by %v: %v", op.Session, op.Dot, err)
			}
		}
	}
}

// maySend implements [sweep.Backlogs.MaySend]. An operator has revoked the nodes that are gone.
func (n *node) maySend(name string, wait sweep.FreeingWait) bool {
	return slices.ContainsFunc(n.w.nodes, func(other *node) bool {
		h, reported := n.reports[other.lane]
		return other.name == name && !other.gone && wait.MaySend(h, reported, time.UnixMilli(n.w.now.Milliseconds()))
	})
}

func isExpiry(op session.Op) bool {
	_, is := op.Body.(session.Expire)
	return is
}
