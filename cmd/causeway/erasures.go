package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
)

// runErasures lists erasures, or shows the report on one. It fails unless all that it shows are finished.
func runErasures(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("erasures")
	node.bindSpace(fs)
	fs.String("session", "", "`ID` show only the erasures of this session")
	fs.String("label", "", "`KEY=VALUE` show only the erasures of this label")
	all := fs.Bool("all-spaces", false, "with --label: report on all spaces and regions")
	asJSON := fs.Bool("json", false, "print the result as JSON")
	ids, err := parseArgs(fs, args, 0, 1)
	if err != nil {
		return err
	}
	query := url.Values{}
	fs.Visit(func(f *flag.Flag) {
		if f.Name == "session" || f.Name == "label" {
			query.Set(f.Name, f.Value.String())
		}
	})
	filters := len(ids) + len(query)
	if filters > 1 {
		return usagef("erasures: give only one of ID, --session and --label")
	}
	if *all && (!query.Has("label") || given(fs, "space")) {
		return usagef("erasures: --all-spaces goes with --label, and without --space")
	}
	api, err := node.client()
	if err != nil {
		return err
	}
	if *all {
		return reportLabel(ctx, api, query, *asJSON, std.out)
	}
	if query.Has("label") && !given(fs, "space") {
		if err := checkOnlySpace(ctx, api, "erasures", node.space, query.Get("label")); err != nil {
			return err
		}
	}
	pointOutSpace(ctx, api, node.space, std.err)
	if query.Has("label") {
		fmt.Fprintf(std.err, "This report is about the space %s only; --all-spaces covers the cluster\n", node.space)
	}
	path, reports := "/v1/spaces/"+url.PathEscape(node.space)+"/erasures", make([]service.ErasureReport, 1)
	if len(ids) == 1 {
		err = apiGet(ctx, api, path+"/"+url.PathEscape(ids[0]), &reports[0])
	} else {
		reports, err = allErasures(ctx, api, path, query)
	}
	switch {
	case err != nil:
	case len(reports) == 0 && filters > 0:
		err = fmt.Errorf("the node knows of no such erasure in the space %s", node.space)
	case *asJSON && len(ids) == 1:
		err = printJSON(std.out, reports[0])
	case *asJSON:
		err = printJSON(std.out, reports)
	default:
		err = printErasures(std.out, reports, len(ids) == 1)
	}
	return cmp.Or(err, unfinishedErasures(reports))
}

func allErasures(ctx context.Context, api *client.Client, path string, query url.Values) ([]service.ErasureReport, error) {
	for all := []service.ErasureReport{}; ; {
		var page service.ErasuresPage
		if err := apiGet(ctx, api, path+"?"+query.Encode(), &page); err != nil {
			return nil, err
		}
		all = append(all, page.Erasures...)
		if page.Next == "" {
			return all, nil
		}
		query.Set("after", page.Next)
	}
}

// unfinishedErasures returns an error unless all erasures are finished.
func unfinishedErasures(reports []service.ErasureReport) error {
	open := slices.DeleteFunc(slices.Clone(reports), func(r service.ErasureReport) bool { return r.Finished })
	switch {
	case len(open) == 0:
		return nil
	case open[0].OnlyHere:
		return errors.New("an edge speaks only for itself; name a core node with --node")
	}
	return fmt.Errorf("%s not finished at all nodes", plural(len(open), "erasure"))
}

// reportLabel shows the report on a label in all spaces. It fails unless the erasure is finished.
func reportLabel(ctx context.Context, api *client.Client, query url.Values, asJSON bool, out io.Writer) error {
	var r service.LabelReport
	err := apiGet(ctx, api, "/v1/erasures?"+query.Encode(), &r)
	if err != nil || asJSON {
		return cmp.Or(orPrint(err, out, r), unfinishedLabel(&r))
	}
	if q := r.Request; q != nil {
		fmt.Fprintf(out, "Request %s for all spaces, label %s, by %s at %s\n", q.ID, plain(q.LabelKey), orDash(plain(q.Actor)), timeOrNothing(q.At))
	}
	r.Describe()
	fmt.Fprintf(out, "%s\n%s, as of %s\n", r.Summary, r.Verdict, timeOrNothing(r.Checked))
	for _, reason := range r.Reasons {
		fmt.Fprintln(out, reason)
	}
	for _, count := range r.NodeStates {
		fmt.Fprintf(out, "%d %s: %s\n", count.Nodes, count.State, count.Meaning)
	}
	fmt.Fprintln(out)
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	printNodes(w, r.Regions, r.Nodes)
	fmt.Fprintln(w)
	return cmp.Or(w.Flush(), printNotes(out, "NOT COVERED", r.NotCovered), unfinishedLabel(&r))
}

func unfinishedLabel(r *service.LabelReport) error {
	if !r.IsAsked() {
		return errors.New("the node knows of no erasure of this label")
	}
	return unfinishedErasures([]service.ErasureReport{{Finished: r.Finished, OnlyHere: r.OnlyHere}})
}

func printCells(w io.Writer, cells ...string) {
	for i := range cells {
		cells[i] = orDash(plain(cells[i]))
	}
	fmt.Fprintln(w, strings.Join(cells, "\t"))
}

func timeOrNothing(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Format(time.RFC3339)
}

func yesOrNo(yes bool) string {
	if yes {
		return "yes"
	}
	return "no"
}

func printNodes(w io.Writer, regions []service.ErasureRegion, nodes []service.ErasureNode) {
	printCells(w, "NAME", "KIND", "REGION", "STATE", "LAST HEARD")
	for _, r := range regions {
		printCells(w, r.Region, "region", r.Region, r.State, timeOrNothing(r.Heard))
	}
	for _, n := range nodes {
		if n.Key != "" {
			n.Node += " (earlier device, key " + n.Key + ")"
		}
		printCells(w, n.Node, n.Role, n.Region, n.State, timeOrNothing(n.Heard))
	}
}

func printErasures(out io.Writer, reports []service.ErasureReport, nodes bool) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	printCells(w, "ID", "ASKED", "BY", "WHAT", "FINISHED", "NODES")
	for _, r := range reports {
		by, what := r.Actor, "session "+r.Session
		if r.Subject != "" {
			by += " (token of " + r.Subject + ")"
		}
		if r.Session == "" {
			what = "label " + r.LabelKey + ", " + plural(r.Sessions, "session") + service.OnlyTurns(r.Shared)
		} else if r.Shared > 0 {
			what = "one asker's turns in " + what
		}
		var states []string
		for _, state := range slices.Sorted(maps.Keys(r.States)) {
			states = append(states, fmt.Sprint(r.States[state], " ", state))
		}
		printCells(w, r.ID, timeOrNothing(r.At), by, what, yesOrNo(r.Finished), strings.Join(states, ", "))
	}
	if nodes {
		printCells(w)
		printNodes(w, reports[0].Regions, reports[0].Nodes)
	}
	var spared []string
	for _, r := range reports {
		spared = append(spared, r.NotCovered...)
	}
	if len(spared) == 0 {
		return w.Flush()
	}
	printCells(w)
	slices.Sort(spared) // all requests for one label name the same sessions
	return cmp.Or(w.Flush(), printNotes(out, "NOT COVERED", slices.Compact(spared)))
}
