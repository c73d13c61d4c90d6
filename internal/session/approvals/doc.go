// Package approvals reads the record of approvals: what a model proposed, who decided what and when, and what was run.
// Package author writes the record, and docs/reference/approvals.md describes it for users.
//
// The record lies in the ledger of claims, under a [session.ApprovalKey]. Each step is a claim and its completion:
//
//	Claim{By: "ask", Tool: "order"}      Complete{"arguments": {"mg": 4750}}
//	Claim{By: "change", Over: the ask}   Complete{"arguments": {"mg": 125}, "reason": "child"}
//	Claim{By: "ran", Over: the change}   Complete{"arguments": {"mg": 125}}
//
// A note, which is a grant or a failure, takes over the request, and no step takes over a note. [Approval.CheckRun] is the rule by
// which a node offers and grants a call that has an approval.
//
// Ledgers only grow, so the steps of two sites stand side by side. A clearing, an export and an import treat the steps like any
// claim. A redaction of the message empties the completions, and leaves who took which step and when.
package approvals
