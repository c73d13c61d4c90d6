package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
)

// rolloutState lays out the node's answer. The words are the node's.
type rolloutState service.Rollout

func rolloutStatus(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("rollout status")
	node.bindSpace(fs)
	asJSON := fs.Bool("json", false, "print the node's answer as JSON")
	wait := fs.Duration("wait", 0, "wait up to this long for the newest version to complete; fail if it is rolled back")
	all := fs.Bool("all", false, "list every edge, also in a large fleet")
	using := fs.String("using", "", "`VERSION` list only the edges that use this version, or none")
	rest, err := parseArgs(fs, args, 0, 1)
	if err != nil {
		return err
	}
	if (*all || *using != "") && len(rest) == 0 {
		return usagef("rollout status: --all and --using need the name of a rollout")
	}
	if *using != "" && *asJSON {
		return usagef("rollout status: --json has all edges, so it takes no --using")
	}
	if *wait > 0 && len(rest) == 0 {
		return usagef("rollout status: --wait needs the name of a rollout")
	}
	c, err := node.client()
	if err != nil {
		return err
	}
	if len(rest) == 0 {
		return listRollouts(ctx, c, node.space, *asJSON, std.out)
	}
	for until := time.Now().Add(*wait); ; {
		var raw json.RawMessage
		if err := apiGet(ctx, c, rolloutPath(node.space, rest[0], ""), &raw); err != nil {
			return err
		}
		var at rolloutState
		if err := json.Unmarshal(raw, &at); err != nil {
			return fmt.Errorf("answer: %w", err)
		}
		going := len(at.Versions) > 0 && at.Versions[0].State != "complete" && at.Versions[0].State != "back"
		if *wait > 0 && going && time.Now().Before(until) {
			if err := lifecycle.Sleep(ctx, time.Second); err != nil {
				return err
			}
			continue
		}
		if *asJSON {
			err = printJSON(std.out, raw)
		} else {
			err = printRolloutLines(std.out, slices.Concat(at.versionLines(), at.edgeLines(*all, *using)))
		}
		if err == nil && *wait > 0 && (going || len(at.Versions) == 0 || at.Versions[0].State == "back") {
			return fmt.Errorf("the newest version of %s is not complete", rest[0])
		}
		return err
	}
}

func listRollouts(ctx context.Context, c *client.Client, space string, asJSON bool, out io.Writer) error {
	var raw json.RawMessage
	if err := apiGet(ctx, c, client.Path(space, "", "/rollouts"), &raw); err != nil {
		return err
	}
	if asJSON {
		return printJSON(out, raw)
	}
	var all struct{ Rollouts []rolloutState }
	if err := json.Unmarshal(raw, &all); err != nil {
		return fmt.Errorf("answer: %w", err)
	}
	if len(all.Rollouts) == 0 {
		_, err := fmt.Fprintf(out, "no rollouts in %s\n", plain(space))
		return err
	}
	for i := range all.Rollouts {
		r := &all.Rollouts[i]
		if len(r.Versions) > 1 { // the newest, and the one that edges are behind
			older := slices.DeleteFunc(r.Versions[1:], func(v service.RolloutVersion) bool { return len(v.Behind) == 0 })
			r.Versions = r.Versions[:1+len(older)]
		}
		if err := printRolloutLines(out, r.versionLines()); err != nil {
			return err
		}
	}
	return nil
}

// showRollout makes a call that answers with a rollout, and shows that.
func showRollout(ctx context.Context, c *client.Client, call client.Call, std streams) error {
	var at rolloutState
	if err := c.Do(ctx, call, &at); err != nil {
		return err
	}
	return printRolloutLines(std.out, at.versionLines())
}

func printRolloutLines(out io.Writer, lines []string) error {
	for _, line := range lines {
		if _, err := fmt.Fprintln(out, plain(line)); err != nil {
			return err
		}
	}
	return nil
}

// versionLines has a line for each version.
func (r *rolloutState) versionLines() (lines []string) {
	for _, v := range r.Versions {
		line := fmt.Sprintf("%s  %s  %s", r.Name, v.ID, cmp.Or(v.Summary, v.State))
		if v.Share > 0 && v.Since != nil {
			line += " (since " + printTime(*v.Since) + ")"
		}
		lines = append(lines, line)
	}
	return lines
}

const (
	rolloutEdgesListed = 20 // a rollout with more edges shows counts
	rolloutWorstListed = 10
)

// edgeLines has a line for each edge, or for each that uses a version. For a large fleet it has a summary, unless all is set.
func (r *rolloutState) edgeLines(all bool, using string) (lines []string) {
	if using == "" && !all && len(r.Edges) > rolloutEdgesListed {
		for _, g := range r.Groups {
			lines = append(lines, rolloutRow(cmp.Or(g.Version, "none"), g.Summary))
		}
		lines = append(lines, r.troubleLines()...)
		lines = append(lines, fmt.Sprintf("--using VERSION lists the edges of a version, and --all lists all %d", len(r.Edges)))
	} else {
		for _, e := range r.Edges {
			if using == "" || using == cmp.Or(e.Version, "none") {
				lines = append(lines, rolloutRow(e.Node, cmp.Or(e.Summary, e.Version)))
			}
		}
	}
	if using != "" && len(lines) == 0 {
		lines = append(lines, "no edge uses "+using)
	}
	return append(lines, r.Notes...)
}

// troubleLines lists the first edges that have refused the newest version, that wait, or that lack the complete version.
func (r *rolloutState) troubleLines() []string {
	var rows []string
	for _, trouble := range []string{"refused", "waits", "behind"} {
		for _, e := range r.Edges {
			if e.Trouble == trouble {
				rows = append(rows, rolloutRow(e.Node, e.Summary))
			}
		}
	}
	if len(rows) == 0 {
		return nil
	}
	if len(rows) > rolloutWorstListed {
		rows = append(rows[:rolloutWorstListed], fmt.Sprintf("  and %d more", len(rows)-rolloutWorstListed))
	}
	return append([]string{r.Trouble}, rows...)
}

func rolloutRow(name, text string) string { return fmt.Sprintf("  %-16s %s", name, text) }
