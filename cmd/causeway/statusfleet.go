package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/fleetview"
)

const (
	longList    = 50 // spaces, sessions or members that the status lists in full, unless the fleet is large
	shownOfList = 3  // of a list that is shortened
	shownCounts = 6  // releases, models or modes on one line
)

// clusterView is the answer of /v1/cluster.
type clusterView struct {
	Role    string               `json:"role"`
	Members []service.Member     `json:"members"`
	Edges   []service.EdgeStatus `json:"edges"`
	Unheard int                  `json:"unheard"`
	Gaps    []service.EdgeGap    `json:"gaps"`
}

// askCluster gets all edges.
func askCluster(ctx context.Context, c *client.Client) (cluster clusterView, err error) {
	err = apiGet(ctx, c, "/v1/cluster", &cluster)
	return cluster, err
}

// brevity decides which lists of a status are shortened.
type brevity struct {
	all   bool // none is
	large bool // the fleet is large, so all are
}

// shortens reports whether a list of so many items is shortened.
func (b brevity) shortens(items int) bool {
	return !b.all && (items > longList || b.large && items > shownOfList)
}

// printOmitted ends a shortened list.
func printOmitted(out io.Writer, omitted int, what string) error {
	if omitted == 0 {
		return nil
	}
	_, err := fmt.Fprintf(out, "not listed: %s; --all lists them\n", plural(omitted, what))
	return err
}

// bindSelection adds the flags that select edges.
func bindSelection(fs *flag.FlagSet, q *fleetview.Query) {
	fs.StringVar(&q.Condition, "condition", "", "`NAME` list only the edges in this condition: "+strings.Join(fleetview.Conditions, ", "))
	fs.StringVar(&q.Release, "release", "", "`VERSION` list only the edges that run this release")
	fs.StringVar(&q.Model, "model", "", "`NAME` list only the edges at which this model answers")
	fs.StringVar(&q.Mode, "mode", "", "`NAME` list only the edges in this degraded mode")
	fs.StringVar(&q.Region, "region", "", "`NAME` list only the edges in this region")
	fs.StringVar(&q.Search, "search", "", "`WORDS` list only the edges that have this in their name or site")
}

func checkSelection(q fleetview.Query) error {
	if q.Condition != "" && !slices.Contains(fleetview.Conditions, q.Condition) {
		return usagef("status: --condition is %q, want one of %s", q.Condition, strings.Join(fleetview.Conditions, ", "))
	}
	return nil
}

// showSelection prints all edges that q selects, the worst first.
func showSelection(ctx context.Context, c *client.Client, q fleetview.Query, asJSON bool, out io.Writer) error {
	cluster, err := askCluster(ctx, c)
	if err != nil {
		return err
	}
	if cluster.Role != "core" {
		return errors.New("only a core node lists edges; name one with --node, --data or --config")
	}
	v := fleetview.Select(cluster.Edges, q)
	if asJSON {
		return printJSON(out, &struct {
			fleetview.View
			Gaps []service.EdgeGap `json:"gaps,omitempty"`
		}{v, cluster.Gaps})
	}
	fmt.Fprintf(out, "%d of %s\n", v.Matching, plural(v.Total, "edge"))
	printGaps(out, cluster.Gaps)
	return printEdges(out, v.Edges)
}

// printGaps names the regions whose edges are missing or old.
func printGaps(out io.Writer, gaps []service.EdgeGap) {
	for _, gap := range gaps {
		fmt.Fprintf(out, "\nregion %s %s\n", plain(gap.Region), plain(gap.Detail))
	}
}

// printFleet prints the counts of a large fleet, and its worst edges.
func printFleet(out io.Writer, v *fleetview.View, unheard int) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "\nedges\t%s\n", v.Summary)
	if unheard > 0 {
		fmt.Fprintf(w, "no report\t%d more have joined; see causeway cluster nodes\n", unheard)
	}
	printCounts(w, "condition", v.Conditions, len(v.Conditions))
	printCounts(w, "region", v.Regions, len(v.Regions))
	printCounts(w, "release", v.Releases, shownCounts)
	printCounts(w, "model", v.Models, shownCounts)
	printCounts(w, "mode", v.Modes, shownCounts)
	if err := w.Flush(); err != nil {
		return err
	}
	if err := printEdgeTable(out, v.Edges); err != nil {
		return err
	}
	if more := v.Matching - len(v.Edges); more > 0 {
		fmt.Fprintf(out, "and %d more that need a look\n", more)
	}
	_, err := fmt.Fprintln(out, "list edges with --condition, --release, --model or --mode NAME, with --search WORDS, or with --all")
	return err
}

func printCounts(out io.Writer, name string, counts []fleetview.Count, most int) {
	var parts []string
	for _, c := range counts[:min(len(counts), most)] {
		parts = append(parts, fmt.Sprintf("%s: %d", plain(c.Name), c.Edges))
	}
	if more := len(counts) - len(parts); more > 0 {
		parts = append(parts, fmt.Sprintf("and %d more", more))
	}
	if len(parts) > 0 {
		fmt.Fprintf(out, "%s\t%s\n", name, strings.Join(parts, ", "))
	}
}
