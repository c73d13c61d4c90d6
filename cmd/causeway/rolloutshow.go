package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// rolloutState is what is shown of a rollout.
type rolloutState struct {
	Name     string
	Versions []rolloutVersion
	Edges    []struct {
		Node, Version, Refused, Why string
		Here, OK                    bool
	}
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
	rest, err := parseArgs(fs, args, 0, 1)
	if err != nil {
		return err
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
			err = at.show(std.out)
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
		r.Edges = nil
		if len(r.Versions) > 1 { // the newest, and the one that edges are behind
			older := slices.DeleteFunc(r.Versions[1:], func(v rolloutVersion) bool { return len(v.Behind) == 0 })
			r.Versions = r.Versions[:1+len(older)]
		}
		if err := r.show(out); err != nil {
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
	at.Edges = nil
	return at.show(std.out)
}

// someNames lists the first few names, and counts the rest.
func someNames(names []string) string {
	const most = 5
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}

// show writes a line for each version and each edge.
func (r *rolloutState) show(out io.Writer) error {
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
		if _, err := fmt.Fprintln(out, plain(line)); err != nil {
			return err
		}
	}
	for _, e := range r.Edges {
		line := fmt.Sprintf("  %-16s %s", e.Node, e.Version)
		if e.OK {
			line += "  good"
		}
		if !e.Here {
			line += "  away"
		}
		if e.Refused != "" {
			line += "  refused " + e.Refused + ": " + e.Why
		}
		if _, err := fmt.Fprintln(out, plain(line)); err != nil {
			return err
		}
	}
	return nil
}
