package sim

import (
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/internal/sync/streams"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/sim/plan"
)

// Ordinary plans are too small to reach the limits of sync. Two kinds of drawn plans get there: plans in which the
// limits are small, and plans with so much work that they reach the limits as they ship.

// The limits that the simulator sees reached in what nodes send and commit.
const (
	attachments      limits.Name = "MaxAttachments"
	answerBytes      limits.Name = "MaxAnswerBytes"
	answerRecords    limits.Name = "MaxAnswerRecords"
	compressAbove    limits.Name = "CompressAbove"
	coreIngestOps    limits.Name = "MaxCoreIngestOps"
	deliverFrames    limits.Name = "MaxDeliverFrames"
	deliverOps       limits.Name = "MaxDeliverOps"
	edgeIngestOps    limits.Name = "MaxEdgeIngestOps"
	firstFrameBytes  limits.Name = "FirstFrameBytes"
	frameBytesBudget limits.Name = "FrameBytesBudget"
	frameOps         limits.Name = "MaxFrameOps"
	giveUpAfter      limits.Name = "GiveUpAfter"
	moveAfter        limits.Name = "MoveAfter"
)

// Limits returns the names of the limits that drawn plans reach, sorted. They are the keys of [Result.Limits].
func Limits() []string {
	var list []string
	for _, name := range slices.AppendSeq([]limits.Name{
		attachments, answerBytes, answerRecords, compressAbove, coreIngestOps, deliverFrames, deliverOps, edgeIngestOps, firstFrameBytes,
		frameBytesBudget, frameOps, giveUpAfter, moveAfter,
		limits.CreditWindow, limits.FirstWindow, limits.PurgeBatch, limits.SweepBatch,
	}, maps.Keys(plan.SmallLimits)) {
		list = append(list, string(name))
	}
	slices.Sort(list)
	return list
}

func limitsOf(p *plan.Plan) *limits.Set {
	if p.SmallLimits {
		return &limits.Set{Small: plan.SmallLimits}
	}
	return &limits.Set{}
}

// reached returns how often the run has reached each limit.
func (w *world) reached() map[string]int {
	counts := map[string]int{}
	for name, n := range w.limits.Reached {
		counts[string(name)] = n
	}
	return counts
}

// fewAttachments is the limit of attachments in a plan with small limits. A majority of the core has room for all edges,
// and for one visiting core node each.
func fewAttachments(p *plan.Plan) int {
	cores := 0
	for _, n := range p.Nodes {
		if n.Core {
			cores++
		}
	}
	majority := cores/2 + 1
	return (len(p.Nodes)-cores+majority-1)/majority + 1
}

// measureFact counts the limits that a fact tells of.
func (w *world) measureFact(f protocol.Fact) {
	if f, ok := f.(protocol.AttachDenied); ok {
		w.limits.Note(attachments, f.Code == protocol.CodeOverloaded)
	}
}

// measureAnswer counts an answer that is too large to be made in its commit, or to be kept for a retry.
func (w *world) measureAnswer(a *writes.Answer) {
	w.limits.Note(answerRecords, a.Large)
	keyed := len(a.Ops) > 0 && a.Ops[0].Key != ""
	w.limits.Note(answerBytes, keyed && !a.Large && a.Document != nil && len(a.Document.Context) > writes.MaxAnswerBytes)
}

// measurePublished counts the limit at which a frame on its way to the core has ended.
func (w *world) measurePublished(p protocol.Publish, f *protocol.Frame) {
	w.limits.Full(frameOps, len(f.Entries), protocol.MaxFrameOps)
	if f.To() < p.Through && len(f.Entries) < p.MaxOps && protocol.OpBytes([]*protocol.Frame{f}) > p.MaxBytes/2 {
		w.limits.Note(firstFrameBytes, p.MaxBytes == protocol.FirstFrameBytes)
		w.limits.Note(frameBytesBudget, p.MaxBytes == protocol.FrameBytesBudget)
	}
}

// measureDelivered counts the limits that a delivery has reached.
func (w *world) measureDelivered(asked protocol.ReadMissing, frames []*protocol.Frame) {
	w.limits.Full(deliverOps, opsIn(frames), protocol.MaxDeliverOps)
	w.limits.Note(deliverFrames, asked.MaxFrames == 0 && len(frames) >= protocol.MaxDeliverFrames)
	w.limits.Note(compressAbove, protocol.OpBytes(frames) > protocol.CompressAbove)
}

// measureIngested counts a commit of other nodes' ops that has no room for another full frame.
func (n *node) measureIngested(frames []*protocol.Frame) {
	if n.core == nil {
		n.w.limits.Full(edgeIngestOps, opsIn(frames), ingest.MaxEdgeIngestOps)
		return
	}
	n.w.limits.Note(coreIngestOps, opsIn(frames)+protocol.MaxFrameOps > streams.MaxCoreIngestOps)
}

func opsIn(frames []*protocol.Frame) (ops int) {
	for _, f := range frames {
		ops += len(f.Entries)
	}
	return ops
}
