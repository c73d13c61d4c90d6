package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
)

const (
	placeEvery    = time.Second      // between two looks at a placing
	confirmWithin = 10 * time.Second // for the other regions to say that they have a placement
)

func clusterPlace(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster place", "[flags] SPACE|PREFIX* REGION,…", std)
	data := bindData(fs, core.DefaultConfig().Data)
	var p region.Placing
	fs.BoolVar(&p.Pin, "pin", false, "open the spaces only to edges and tokens of these regions")
	fs.BoolVar(&p.Unpin, "unpin", false, "allow that pinned spaces go to another region; they stay pinned only with --pin")
	rest, err := parseArgs(fs, args, 2, 2)
	if err != nil {
		return err
	}
	p.Pattern, p.Regions = rest[0], strings.Split(rest[1], ",")
	ask, said, placedAt := trust.AdminAsk{Place: &p}, "", time.Now()
	for {
		told, err := administer(ctx, *data, ask)
		switch {
		case err != nil:
			return err
		case told.Map == nil:
			return errNoRegions
		case told.Waits != "":
			if placedAt = time.Now(); told.Waits != said {
				said = told.Waits
				fmt.Fprintln(std.err, "waiting:", said)
			}
		case len(unconfirmed(told)) == 0 || time.Since(placedAt) > confirmWithin:
			return showPlaced(std.out, p.Pattern, told)
		default:
			ask = trust.AdminAsk{Regions: true}
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the placing is not finished; run the same command again: %w", ctx.Err())
		case <-time.After(placeEvery):
		}
	}
}

var errNoRegions = errors.New("the core node runs a version without regions; restart it with this one")

// checkKnowsRegions refuses an invitation with a region at an older core node, which would invite into its own region.
func checkKnowsRegions(ctx context.Context, data string, i trust.Invited) error {
	if i.Region == "" {
		return nil
	}
	told, err := administer(ctx, data, trust.AdminAsk{Regions: true})
	if err == nil && told.Map == nil {
		return errNoRegions
	}
	return err
}

// unconfirmed names the regions that are not known to have the newest placement.
func unconfirmed(told trust.AdminTold) (names []string) {
	for _, r := range told.Regions {
		if !r.Own && r.Nodes > 0 && r.Placement < told.Map.Number {
			names = append(names, r.Name)
		}
	}
	return names
}

func showPlaced(out io.Writer, pattern string, told trust.AdminTold) error {
	fmt.Fprintf(out, "%s is %s. ", pattern, describeRule(told.Map, told.Map.Rule(pattern)))
	if silent := unconfirmed(told); len(silent) > 0 {
		_, err := fmt.Fprintf(out, "NOT confirmed by %s, where the old rule holds until a link is back\n", strings.Join(silent, ", "))
		if told.Map.Rule(pattern).Pinned {
			err = errors.Join(err, errors.New("the pin is not in force everywhere; run the same command again when all regions are linked"))
		}
		return err
	}
	_, err := fmt.Fprintln(out, "All regions have confirmed")
	return err
}

func describeRule(m *region.Map, r *region.Rule) string {
	text := "in " + strings.Join(r.Regions, ",")
	if r.Pinned {
		text = "pinned to " + strings.Join(r.Regions, ",")
	}
	if !m.Has(r.Regions[0]) {
		text += ", which was removed"
	}
	if len(r.Joining) > 0 {
		text += ", and being copied to " + strings.Join(r.Joining, ",") + " until cluster place is run to its end"
	}
	return text
}

func clusterRegions(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster regions", "[flags] [remove REGION]", std)
	data := bindData(fs, core.DefaultConfig().Data)
	asJSON := fs.Bool("json", false, "print JSON")
	rest, err := parseArgs(fs, args, 0, 2)
	if err != nil {
		return err
	}
	ask := trust.AdminAsk{Regions: true}
	if len(rest) == 2 && rest[0] == "remove" {
		ask = trust.AdminAsk{RemoveRegion: rest[1]}
	} else if len(rest) > 0 {
		return usageError{errors.New("want no argument, or remove REGION")}
	}
	told, err := administer(ctx, *data, ask)
	switch {
	case err != nil:
		return err
	case told.Map == nil:
		return errNoRegions
	case *asJSON:
		return printJSON(std.out, map[string]any{"regions": told.Regions, "placement": told.Map})
	case ask.RemoveRegion != "":
		showRemoved(std.out, ask.RemoveRegion, told)
	default:
		if err := showRegions(std.out, told.Regions); err != nil {
			return err
		}
	}
	for i := range told.Map.Rules {
		r := &told.Map.Rules[i]
		fmt.Fprintf(std.out, "%s is %s\n", r.Pattern, describeRule(told.Map, r))
	}
	return nil
}

func showRemoved(out io.Writer, name string, told trust.AdminTold) {
	fmt.Fprintf(out, "%s is removed. Its core nodes and the tokens that they made are revoked; its edges belong to %s\n", name, told.Map.Owner(name))
	for _, r := range told.Regions {
		if r.Name == name {
			fmt.Fprintf(out, "It had not passed on: %s. Edges send what they have of that\n", describeLag(r.Ahead))
		}
	}
	for _, n := range told.Nodes {
		if n.State == "waiting" {
			fmt.Fprintf(out, "%s is not let in. If the key is that of your edge: causeway cluster approve %s %s\n", n.Name, n.Name, n.Key)
		}
	}
}

func showRegions(out io.Writer, regions []region.Status) error {
	if len(regions) == 0 {
		_, err := fmt.Fprintln(out, "The cluster has one region. Add one: causeway cluster invite NAME --core --region REGION")
		return err
	}
	if err := printRegions(out, regions); err != nil {
		return err
	}
	_, err := fmt.Fprintln(out)
	return err
}

func printRegions(out io.Writer, regions []region.Status) error {
	t := newTable(out, "REGION", "NODES", "SPACES", "BEHIND", "AHEAD", "HEARD")
	for _, r := range regions {
		spaces := fmt.Sprint(r.Spaces)
		if r.Leaving > 0 {
			spaces += fmt.Sprintf(" (%d leaving)", r.Leaving)
		}
		behind, ahead, heard := describeLag(r.Behind), describeLag(r.Ahead), describeHeard(r)
		if r.Own {
			behind, ahead, heard = "-", "-", "-"
		}
		t.row(r.Name, fmt.Sprint(r.Nodes), spaces, behind, ahead, heard)
	}
	return t.flush()
}

func describeLag(l region.Lag) string {
	if l.Unknown {
		return "not known"
	}
	if !l.Current {
		return fmt.Sprintf("%d ops or more, of %.0fs", l.Ops, l.Seconds)
	}
	return fmt.Sprintf("%d ops, %.1fs", l.Ops, l.Seconds)
}

func describeHeard(r region.Status) string {
	switch {
	case !r.Away:
		return "now"
	case r.Placement == 0:
		return "not since the start"
	}
	return fmt.Sprintf("%.0fs ago", r.Silent)
}
