package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/fleetview"
)

// printEdges lists what a core node knows of edges, then the reasons for their degraded modes, and their models.
func printEdges(out io.Writer, edges []service.EdgeStatus) error {
	if err := printEdgeTable(out, edges); err != nil {
		return err
	}
	var reasons strings.Builder
	for _, e := range edges {
		for _, d := range e.Degraded {
			if d.Detail != "" {
				fmt.Fprintf(&reasons, "%s at %s: %s\n", plain(d.Name), plain(e.Node), plain(d.Detail))
			}
		}
	}
	if reasons.Len() > 0 {
		if _, err := fmt.Fprint(out, "\n", reasons.String()); err != nil {
			return err
		}
	}
	return printEdgeModels(out, edges)
}

// printEdgeTable prints one line for each edge.
func printEdgeTable(out io.Writer, edges []service.EdgeStatus) error {
	if len(edges) == 0 {
		return nil
	}
	fmt.Fprintln(out)
	head := []string{"EDGE", "SITE", "VERSION", "HEARD", "BACKLOG", "SINCE", "UNSENT FILES", "SESSIONS", "FREE", "STATE", "DEGRADED", "SYNC", "REGION"}
	if edges[0].Region == "" {
		head = head[:len(head)-1]
	}
	t := newTable(out, head...)
	for _, e := range edges {
		since := "-"
		if e.BacklogSince != nil {
			since = printSince(*e.BacklogSince)
		}
		var modes []string
		for _, d := range e.Degraded {
			modes = append(modes, d.Name)
		}
		sessions, free, unsure := fmt.Sprint(e.Sessions), fmt.Sprintf("%.1f GB", float64(e.BytesFree)/1e9), e.Stale || e.Withheld
		if e.Withheld {
			sessions, free = "unknown", "unknown"
		}
		row := []string{e.Node, orDash(e.Site), orDash(e.Version), howLong(time.Since(e.Contact)), reported(fmt.Sprint(e.Backlog), unsure), since,
			reported(fmt.Sprint(e.Files), unsure), sessions, free, e.State, reported(orDash(strings.Join(modes, ", ")), unsure), describeSync(&e), e.Region}
		t.row(row[:len(head)]...)
	}
	return t.flush()
}

// describeSync says whether an edge has what the core has for it.
func describeSync(e *service.EdgeStatus) string {
	switch {
	case e.BehindSince != nil:
		return "behind since " + printSince(*e.BehindSince)
	case e.Sync == service.SyncLevel:
		return "in sync"
	}
	return "unknown"
}

// printEdgeModels says for each model of each edge which servers get new turns.
func printEdgeModels(out io.Writer, edges []service.EdgeStatus) error {
	if !slices.ContainsFunc(edges, func(e service.EdgeStatus) bool { return len(e.Models) > 0 }) {
		return nil
	}
	fmt.Fprintln(out)
	t := newTable(out, "EDGE", "MODEL", "ANSWERS NOW")
	for _, e := range edges {
		answering := fleetview.Answering(&e)
		for _, model := range slices.Sorted(maps.Keys(answering)) {
			t.row(e.Node, model, reported(strings.Join(answering[model], " and "), e.Stale))
		}
	}
	return t.flush()
}

// reported shows a value of an edge's last report.
func reported(value string, stale bool) string {
	switch {
	case !stale:
		return value
	case value == "0" || value == "-":
		return "unknown"
	}
	return "unknown (was " + value + ")"
}

// examineEdge prints an edge's status and log. If the edge does not answer, it prints what the core knows, and fails.
func examineEdge(ctx context.Context, c *client.Client, name string, asJSON bool, b brevity, out io.Writer) error {
	var x service.Examination
	err := apiGet(ctx, c, "/v1/cluster/nodes/"+url.PathEscape(name)+"/status", &x)
	switch {
	case err != nil:
		return err
	case asJSON:
		err = printJSON(out, &x)
	default:
		err = printExamination(out, &x, b)
	}
	if err == nil && x.Findings == nil {
		return fmt.Errorf("%s was not examined: %s", name, x.Unanswered)
	}
	return err
}

func printExamination(out io.Writer, x *service.Examination, b brevity) error {
	fmt.Fprintf(out, "%s: %s, last contact %s\n", plain(x.Edge.Node), plain(x.Edge.State), printSince(x.Edge.Contact))
	if a := x.Edge.Absence; a != nil {
		fmt.Fprintf(out, "last absence, %s to %s: %s\n", printTime(a.Since), printTime(a.Until), plain(a.Why))
	}
	f := x.Findings
	if f == nil {
		return printEdges(out, []service.EdgeStatus{x.Edge})
	}
	if x.Edge.BehindSince != nil {
		fmt.Fprintln(out, "the core finds it", describeSync(&x.Edge))
	}
	if ahead := (time.Duration(x.ClockAheadMS) * time.Millisecond).Round(time.Second); ahead != 0 {
		way := "ahead of"
		if ahead < 0 {
			way = "behind"
		}
		fmt.Fprintf(out, "its system clock shows %s, which is %s %s the core\n", printTime(f.SystemTime), howLong(ahead.Abs()), way)
	}
	for _, what := range f.Omitted {
		fmt.Fprintln(out, "left out:", plain(what))
	}
	fmt.Fprintln(out)
	if err := printStatus(out, &f.Status, b); err != nil {
		return err
	}
	if err := printMembers(out, f.Members, b); err != nil {
		return err
	}
	fmt.Fprintln(out, "\nRECENT LOG")
	for _, line := range f.Log {
		if _, err := fmt.Fprintln(out, plain(line)); err != nil {
			return err
		}
	}
	return nil
}
