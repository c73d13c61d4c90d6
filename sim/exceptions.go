package sim

import "fmt"

// Exception is a reason for which an oracle accepts that its law is broken. An oracle first judges the law, and looks for an
// exception only if the law does not hold. Each exception rests on what a fault of the plan has harmed; see harm.go.
type Exception struct {
	Name string // the key in [Result.Exceptions] or [Result.Issues]
	Says string // the reason in a sentence
}

var (
	recordDamaged        = Exception{"record_damaged", "A bit had flipped in a record that the law needs."}
	sessionHarmed        = Exception{"session_harmed", "A fault had destroyed or damaged ops of that session, or a fork had renumbered them."}
	coreLostFeed         = Exception{"core_lost_feed", "A core store had lost ops of that feed, after it may have confirmed them."}
	coreLostSince        = Exception{"core_lost_since", "A core node had lost data since that write, and may have had the write."}
	feedResumed          = Exception{"feed_resumed", "A memory snapshot had brought back the origin of that feed, so a number may name two ops."}
	receiptsNeverFit     = Exception{"receipts_never_fit", "An edge had lost ops of a space that it does not carry, or its clone wrote there. Its outbox stays."}
	arrivalOrderRepaired = Exception{"arrival_order_repaired", "A bit had flipped in a space, so the order in which a node lists that space's ops proves nothing."}
	sparedAndReported    = Exception{"spared_and_reported", "A wrong clock had dated a label after its erasure, and each node that shows the session names it in its report."}
)

// Exceptions returns all exceptions to the laws of the simulated world.
func Exceptions() []Exception {
	return []Exception{recordDamaged, sessionHarmed, coreLostFeed, coreLostSince, feedResumed, receiptsNeverFit, arrivalOrderRepaired,
		sparedAndReported}
}

// KnownIssues returns the faults of the product that a run recognises. Each has a row with its name in
// docs/reference/known-issues.md. A run counts these faults in [Result.Issues], and goes on to look for unknown ones.
// At present there is none.
func KnownIssues() []Exception { return nil }

// tally has the cases to which each exception was applied, by the name of the exception. An oracle may meet one case many times.
type tally map[string]map[string]bool

func (t tally) add(e Exception, which ...any) {
	if t[e.Name] == nil {
		t[e.Name] = map[string]bool{}
	}
	t[e.Name][fmt.Sprintln(which...)] = true
}

func (t tally) counts() map[string]int {
	counts := make(map[string]int, len(t))
	for name, cases := range t {
		counts[name] = len(cases)
	}
	return counts
}

// except counts an exception for the case that which describes. It returns true, so that it can end the condition that
// grants the exception.
func (w *world) except(e Exception, which ...any) bool {
	w.exceptions.add(e, which...)
	return true
}

// exceptHarmed reports whether a fault has harmed a session, at the node or everywhere, and counts that as an exception to a law.
func (n *node) exceptHarmed(law string, at topic) bool {
	harmed := n.lostOrRotted(at) || n.w.forkedIn(at) || len(n.w.lostIn(at)) > 0
	return harmed && n.w.except(sessionHarmed, law, n.lane, at)
}

// exceptDamage reports whether a flipped bit of the plan explains an error, and counts that.
func (n *node) exceptDamage(err error) bool {
	return n.rottedNear(err) && n.w.except(recordDamaged, n.lane, err)
}
