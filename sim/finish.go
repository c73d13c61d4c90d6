package sim

import (
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/outage"
)

// finish reads everything for the last time and has it judged.
func (w *world) finish() *Result {
	w.first = false // the checkers tell more
	if w.meter != nil {
		w.meter.Look(w.now)
	}
	w.checkForkFacts()
	if w.phase != agreed {
		w.excuse()
	}
	underWay := w.phase != agreed && w.stillCatchingUp()
	switch {
	case w.phase == agreed || !w.plan.Expect.Converge:
	case underWay:
		w.problem("all healed nodes agree (I8)", "", "still catching up %v after the healing; raise settle to see how long it takes", w.plan.Settle)
	default:
		w.problem("all healed nodes agree (I8)", "", "not within %v of the healing: %s", w.plan.Settle, w.lastReason())
		for _, n := range w.healthy() { // what can be read shows where they differ
			if f, err := n.final(w.spaces()); err == nil {
				w.history.Finals = append(w.history.Finals, f)
			}
		}
	}
	for _, n := range w.nodes {
		largest := n.largest
		// Each clone of a node gets the messages for all of them. Flow control bounds only its own share, and what
		// exceeds [uplink.MaxUplinkInputs] waits in the buffer of the NATS client.
		largest[queueInputs].Max *= len(w.byName[n.name])
		w.history.Samples = append(w.history.Samples, largest[:]...)
		if n.most.Max > 0 {
			w.history.Samples = append(w.history.Samples, n.most)
		}
	}
	w.history.Ended = w.now
	w.acceptConflicts()
	r := w.result()
	r.Verdicts = check.All(&r.History)
	if !w.plan.Expect.Converge || underWay {
		r.Verdicts = withoutAgreement(r.Verdicts)
	}
	for _, v := range r.Verdicts {
		r.Problems = append(r.Problems, v.Violations...)
	}
	r.Problems = append(r.Problems, outage.Missed(r.Impact, w.plan.Expect, &w.history, w.facts, w.now)...)
	slices.SortStableFunc(r.Problems, func(a, b check.Violation) int { return int(a.At - b.At) })
	return r
}

// withoutAgreement drops the verdicts that demand it.
func withoutAgreement(list []check.Verdict) []check.Verdict {
	return slices.DeleteFunc(list, func(v check.Verdict) bool {
		return strings.Contains(v.Promise, "I8") || strings.Contains(v.Promise, "I13")
	})
}

// result is what there is to tell so far.
func (w *world) result() *Result {
	var impact *outage.Impact
	if w.meter != nil {
		impact = w.meter.End()
	}
	return &Result{Plan: w.plan, Impact: impact, Seed: w.seed, Hash: w.log.Hash(), Events: w.steps, Simulated: w.now,
		Trace: w.log.Events(), History: w.history, Facts: w.facts, Judged: w.judged, Rates: w.net.measured(),
		Problems: w.problems, Notes: w.notes, Excused: w.excused, Limits: w.reached(),
		Exceptions: w.exceptions.counts(), Issues: w.issues.counts()}
}
