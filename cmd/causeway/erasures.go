package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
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
	fs := newFlags("erasures", "[flags] [ID]", std)
	node.bindSpace(fs)
	fs.String("session", "", "only the erasures of the session with this `name`")
	fs.String("label", "", "only the erasures of this label, `key=value`")
	asJSON := fs.Bool("json", false, "print JSON")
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
	api, err := node.client()
	if err != nil {
		return err
	}
	path, reports := "/v1/spaces/"+url.PathEscape(node.space)+"/erasures", make([]service.ErasureReport, 1)
	if len(ids) == 1 {
		err = api.Do(ctx, client.Call{Method: http.MethodGet, Path: path + "/" + url.PathEscape(ids[0])}, &reports[0])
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
		if err := api.Do(ctx, client.Call{Method: http.MethodGet, Path: path + "?" + query.Encode()}, &page); err != nil {
			return nil, err
		}
		if all = append(all, page.Erasures...); page.Next == "" {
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

func printErasures(out io.Writer, reports []service.ErasureReport, nodes bool) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	row := func(cells ...string) {
		for i := range cells {
			cells[i] = orDash(plain(cells[i]))
		}
		fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	when := func(t time.Time) string {
		if t.IsZero() {
			return ""
		}
		return t.Format(time.RFC3339)
	}
	row("ID", "ASKED", "BY", "WHAT", "FINISHED", "NODES")
	for _, r := range reports {
		by, what, finished := r.Actor, "session "+r.Session, "no"
		if r.Subject != "" {
			by += " (token of " + r.Subject + ")"
		}
		if r.Session == "" {
			what = "label " + r.LabelKey + ", " + plural(r.Sessions, "session")
		}
		if r.Finished {
			finished = "yes"
		}
		var states []string
		for _, state := range slices.Sorted(maps.Keys(r.States)) {
			states = append(states, fmt.Sprint(r.States[state], " ", state))
		}
		row(r.ID, when(r.At), by, what, finished, strings.Join(states, ", "))
	}
	if nodes {
		row()
		row("NAME", "KIND", "REGION", "STATE", "LAST HEARD")
		for _, r := range reports[0].Regions {
			row(r.Region, "region", r.Region, r.State, when(r.Heard))
		}
		for _, n := range reports[0].Nodes {
			row(n.Node, n.Role, n.Region, n.State, when(n.Heard))
		}
	}
	return w.Flush()
}
