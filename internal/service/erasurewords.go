package service

import (
	"fmt"
	"slices"
)

// This file words the answers about the erasure of a label, for the command and the console alike.

// What an erasure or a report lacks, and why a report is not finished.
const (
	BeyondToken = "other regions, later spaces, and spaces that the token may not erase. They need a token with erase:*"
	notSent     = "the request has not left this edge, so other sites may still serve the sessions"
	onlyItself  = "an edge speaks only for itself, so only a core node can say that the erasure is finished"
)

// NodeState counts the nodes of a report that are in one state.
type NodeState struct {
	State   string `json:"state" enum:"finished,no_copy,pending,not_heard,too_old,revoked"`
	Nodes   int    `json:"nodes"`
	Meaning string `json:"meaning"`
}

// stateMeanings has the states of nodes, first those with the most left to do.
var stateMeanings = []NodeState{
	{State: "too_old", Meaning: "the core refuses the node's release, so no erasure reaches it; upgrade or revoke the node"},
	{State: "not_heard", Meaning: "the node is unreachable, and may still serve the sessions; bring it back, or revoke it"},
	{State: "pending", Meaning: "the node has yet to remove the bytes; wait for erase_within, or compact its store"},
	{State: "revoked", Meaning: "the node left the cluster before it finished; wipe its disk"},
	{State: "finished", Meaning: "the node has removed the bytes"},
	{State: "no_copy", Meaning: "the node stores nothing of these spaces"},
}

// IsAsked reports whether anybody has asked for the erasure of the label.
func (r *LabelReport) IsAsked() bool { return r.Spaces > 0 || r.Request != nil }

// DescribeCount sets the summary for the preview of an erasure.
func (r *LabelReport) DescribeCount() {
	where := "all spaces"
	if r.OnlyPermitted {
		where = "the spaces of this region that the token may erase"
	} else if r.OnlyHere {
		where = "all spaces of this edge"
	}
	r.Summary = fmt.Sprintf("this erases %s for good, in %s%s", plural(r.Left, "session"), where, OnlyTurns(r.LeftShared))
}

// Describe fills in the texts of a report: its summary, verdict, reasons and counts of nodes.
func (r *LabelReport) Describe() {
	r.Summary = fmt.Sprintf("%s erased in %s%s; %d with the label now; %s still to be gone through", plural(r.Sessions, "session"),
		plural(r.Spaces, "space"), OnlyTurns(r.Shared), r.Left, plural(r.Open, "space"))
	switch {
	case !r.Finished:
		r.Verdict = "Finished: no"
	case r.OnlyPermitted:
		r.Verdict = "Finished: only in the spaces of this region that the token may erase"
	default:
		r.Verdict = "Finished: yes"
	}
	r.Reasons, r.NodeStates = nil, nil
	if r.Unsent {
		r.Reasons = append(r.Reasons, notSent)
	}
	if r.OnlyHere {
		r.Reasons = append(r.Reasons, onlyItself)
	}
	for _, count := range stateMeanings {
		count.Nodes = len(slices.DeleteFunc(slices.Clone(r.Nodes), func(n ErasureNode) bool { return n.State != count.State }))
		if count.Nodes > 0 {
			r.NodeStates = append(r.NodeStates, count)
		}
	}
}

// maxSparedNamed bounds the sessions of one space that a report names. The rest is counted.
const maxSparedNamed = 100

// SparedByDates returns the lines of a report for the sessions of a space that only their dates spare from an erasure.
func SparedByDates(space string, names []string) (lines []string) {
	const why = "dated after the request by a node that did not know of it. Unless the person has come back, erase the label again"
	for _, name := range names[:min(len(names), maxSparedNamed)] {
		lines = append(lines, fmt.Sprintf("the session %q in %s, %s", name, space, why))
	}
	if more := len(names) - maxSparedNamed; more > 0 {
		lines = append(lines, fmt.Sprintf("%s in %s, %s", plural(more, "further session"), space, why))
	}
	return lines
}

// NamelessChains returns the line of a report about the chains of a space that name nobody, if there may be any.
func NamelessChains(space string, count int, more bool) []string {
	if count == 0 && !more {
		return nil
	}
	counted := plural(count, "chain")
	if more {
		counted += " or more"
	}
	return []string{fmt.Sprintf("%s of the OpenAI endpoint in %s without a person's name. Have programs send Causeway-Task with side requests "+
		"and with an adapter, or else Causeway-User. A search finds such a chain, and it expires after 30 idle days", counted, space)}
}

// OnlyTurns returns the text that follows a count of erased sessions. It says in how many shared sessions only the
// person's turns are erased.
func OnlyTurns(shared int) string {
	if shared == 0 {
		return ""
	}
	return fmt.Sprintf("; in %s only the person's turns", plural(shared, "shared session"))
}

func plural(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}
