package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// rolloutState is what is shown of a rollout.
type rolloutState struct {
	Name     string
	Versions []rolloutVersion
	Edges    []rolloutEdge
	Others   int `json:"other_edges"`
}

type rolloutEdge struct {
	Node, Version, Refused, Why string
	Here, OK                    bool
}

type rolloutVersion struct {
	ID, State, Why string
	Share          int
	Since          time.Time
	Count          *struct{ Edges, Good, Refused int }
	Behind         []string
}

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
			older := slices.DeleteFunc(r.Versions[1:], func(v rolloutVersion) bool { return len(v.Behind) == 0 })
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

// someNames lists the first few names, and counts the rest.
func someNames(names []string) string {
	const most = 5
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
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
		line := fmt.Sprintf("%s  %s  %s", r.Name, v.ID, v.State)
		if v.Share > 0 {
			line += fmt.Sprintf(" at %d %%, since %s", v.Share, printTime(v.Since))
		}
		if v.Count != nil && v.Share > 0 {
			line += fmt.Sprintf("; %d edges: %d good, %d refused", v.Count.Edges, v.Count.Good, v.Count.Refused)
		}
		if len(v.Behind) > 0 {
			line += "; not in use at " + someNames(v.Behind)
		}
		if v.Why != "" {
			line += ": " + v.Why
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
		lines = slices.Concat(r.countLines(), r.troubleLines())
		lines = append(lines, fmt.Sprintf("--using VERSION lists the edges of a version, and --all lists all %d", len(r.Edges)))
	} else {
		for _, e := range r.Edges {
			if using == "" || using == e.uses() {
				lines = append(lines, r.edgeLine(e))
			}
		}
	}
	if using != "" && len(lines) == 0 {
		lines = append(lines, "no edge uses "+using)
	}
	if r.Others > 0 {
		lines = append(lines, fmt.Sprintf("edges that do not follow this rollout: %d; each needs the space and model_settings", r.Others))
	}
	return lines
}

// countLines counts the edges of each version, the largest group first.
func (r *rolloutState) countLines() (lines []string) {
	edges, good, away := map[string]int{}, map[string]int{}, map[string]int{}
	for _, e := range r.Edges {
		edges[e.uses()]++
		if e.OK {
			good[e.uses()]++
		}
		if !e.Here {
			away[e.uses()]++
		}
	}
	largestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(edges[b], edges[a]), cmp.Compare(a, b)) }
	for _, v := range slices.SortedFunc(maps.Keys(edges), largestFirst) {
		lines = append(lines, fmt.Sprintf("  %-16s in use at %d: %d good, %d away", v, edges[v], good[v], away[v]))
	}
	return lines
}

// troubleLines lists the first edges that have refused the newest version, that wait, or that lack the complete version.
func (r *rolloutState) troubleLines() (lines []string) {
	behind := map[string]bool{}
	for _, v := range r.Versions {
		for _, node := range v.Behind {
			behind[node] = true
		}
	}
	var refusing, waiting, lacking []rolloutEdge
	for _, e := range r.Edges {
		switch {
		case len(r.Versions) > 0 && e.Refused == r.Versions[0].ID:
			refusing = append(refusing, e)
		case r.waits(e):
			waiting = append(waiting, e)
		case behind[e.Node]:
			lacking = append(lacking, e)
		}
	}
	worst := slices.Concat(refusing, waiting, lacking)
	if len(worst) == 0 {
		return nil
	}
	lines = append(lines, fmt.Sprintf("in trouble: %d refused the newest version, %d wait, %d more lack the complete version",
		len(refusing), len(waiting), len(lacking)))
	for _, e := range worst[:min(len(worst), rolloutWorstListed)] {
		lines = append(lines, r.edgeLine(e))
	}
	if len(worst) > rolloutWorstListed {
		lines = append(lines, fmt.Sprintf("  and %d more", len(worst)-rolloutWorstListed))
	}
	return lines
}

func (e rolloutEdge) uses() string { return cmp.Or(e.Version, "none") }

// waits reports whether an edge cannot try a version yet. In other rollouts, a reason without a refusal is an old one.
func (r *rolloutState) waits(e rolloutEdge) bool {
	return r.Name == rollout.Models && e.Refused == "" && e.Why != ""
}

func (r *rolloutState) edgeLine(e rolloutEdge) string {
	line := fmt.Sprintf("  %-16s %s", e.Node, e.uses())
	if e.OK {
		line += "  good"
	}
	if !e.Here {
		line += "  away"
	}
	if e.Refused != "" {
		line += "  refused " + e.Refused + ": " + e.Why
	}
	if r.waits(e) {
		line += "  " + e.Why
	}
	return line
}
