package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/causeway-sync/causeway/internal/session/approvals"
)

// printApproval shows an approval with a line for each step.
func printApproval(out io.Writer, a *approvals.Approval) error {
	var text strings.Builder
	line := func(words ...string) {
		text.WriteString(plain(strings.TrimSpace(strings.Join(words, ""))) + "\n")
	}
	optional := func(before string, value []byte) string {
		if len(value) == 0 {
			return ""
		}
		return before + string(value)
	}
	status := a.Status
	if a.Redacted {
		status += ", redacted"
	}
	line("approval of call ", a.Call, " (", status, ")")
	line(printTime(a.AskedAt), "  proposed:", optional(" ", []byte(a.Tool)), optional(" ", a.Arguments), optional(" question ", a.Question))
	if !a.Deadline.IsZero() {
		line(printTime(a.Deadline), "  deadline")
	}
	for _, d := range a.Decisions {
		by := cmp.Or(d.By, "nobody named") + optional(" with the token of ", []byte(d.Subject))
		counts := ""
		if len(a.Decisions) > 1 && d.Node == a.Decision.Node && d.At.Equal(a.Decision.At) {
			counts = " (counts)"
		}
		line(printTime(d.At), "  ", by, " at ", d.Node, counts, ": ", d.Verdict, optional(" ", d.Arguments), optional(" because ", d.Reason))
	}
	if g := a.Granted; g != nil {
		line(printTime(g.At), "  granted at ", g.Node)
	}
	if f := a.Failure; f != nil {
		line(printTime(f.At), "  failed at ", f.Node, optional(": ", f.Reason))
	}
	for _, o := range append([]*approvals.Outcome{a.Outcome}, a.OtherOutcomes...) {
		if o != nil && !o.At.IsZero() {
			line(printTime(o.At), "  outcome", optional(" at ", []byte(o.Node)), ": ", o.State, optional(" ", o.Arguments))
		}
	}
	_, err := fmt.Fprint(out, "\n", text.String())
	return err
}
