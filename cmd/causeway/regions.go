package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/protocol/peers"
)

const (
	placeEvery    = time.Second      // between two looks at a placing
	confirmWithin = 10 * time.Second // for the other regions to say that they have a placement
)

func clusterPlace(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster place")
	data := bindData(fs, peers.Core)
	var p region.Placing
	fs.BoolVar(&p.Pin, "pin", false, "allow only edges and tokens of the given regions to use the spaces")
	fs.BoolVar(&p.Unpin, "unpin", false, "allow pinned spaces to move to another region; they stay pinned only with --pin")
	fs.BoolVar(&p.Force, "force", false, "place the spaces even if a region that they need is down")
	var care careFlags
	care.bind(fs)
	rest, err := parseArgs(fs, args, 2, 2)
	if err != nil {
		return err
	}
	p.Pattern, p.Regions = rest[0], strings.Split(rest[1], ",")
	if proceed, err := care.proceed(ctx, std, administering(ctx, *data, trust.AdminAsk{Place: &p})); !proceed {
		return err
	}
	ask, said, placedAt := trust.AdminAsk{Place: &p}, "", time.Now()
	for {
		told, err := administer(ctx, *data, ask)
		switch {
		case err != nil:
			return err
		case told.Waits != "":
			placedAt = time.Now()
			if told.Waits != said {
				said = told.Waits
				fmt.Fprintln(std.err, "waiting:", said)
			}
		case len(unconfirmed(told)) == 0 || time.Since(placedAt) > confirmWithin:
			return showPlaced(std.out, p.Pattern, told)
		default:
			ask = trust.AdminAsk{Regions: true}
		}
		if err := lifecycle.Sleep(ctx, placeEvery); err != nil {
			return fmt.Errorf("the placing is not finished; run the same command again: %w", err)
		}
	}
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

func showPlaced(out io.Writer, pattern string, told trust.AdminTold) (err error) {
	m := told.Map
	fmt.Fprintf(out, "%s is %s. ", pattern, m.Describe(m.Rule(pattern)))
	if silent := unconfirmed(told); len(silent) == 0 {
		fmt.Fprintln(out, "All regions have confirmed")
	} else {
		fmt.Fprintf(out, "NOT confirmed by %s, where the old rule holds until a link is back\n", strings.Join(silent, ", "))
		if m.Rule(pattern).Pinned {
			err = errors.New("the pin is not in force everywhere; run the same command again when all regions are linked")
		}
	}
	for _, r := range m.Exceptions(pattern) {
		fmt.Fprintf(out, "EXCEPT %s, which has a rule of its own and is %s\n", r.Pattern, m.Describe(&r))
	}
	showUnserved(out, told)
	return err
}

// showUnserved names the edges that no region serves.
func showUnserved(out io.Writer, told trust.AdminTold) {
	for _, n := range told.Unserved {
		fmt.Fprintf(out, "No region serves all spaces of %s. If a removed region invited it and the spaces are placed here, "+
			"renew its certificate: causeway cluster grant %[1]s %s\n", n.Name, n.Spaces)
	}
}

func clusterRegions(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster regions")
	data := bindData(fs, peers.Core)
	asJSON := fs.Bool("json", false, "print the result as JSON")
	var care careFlags
	care.bind(fs)
	rest, err := parseArgs(fs, args, 0, 2)
	if err != nil {
		return err
	}
	ask := trust.AdminAsk{Regions: true}
	if len(rest) == 2 && rest[0] == "remove" {
		ask = trust.AdminAsk{RemoveRegion: rest[1]}
		if proceed, err := care.proceed(ctx, std, administering(ctx, *data, ask)); !proceed {
			return err
		}
	} else if len(rest) > 0 {
		return usageError{errors.New("want no argument, or remove REGION")}
	}
	told, err := administer(ctx, *data, ask)
	switch {
	case err != nil:
		return err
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
		fmt.Fprintf(std.out, "%s is %s\n", r.Pattern, told.Map.Describe(r))
	}
	if told.Map.Conflict != "" {
		fmt.Fprintf(std.out, "CONFLICT: %s. The rules above are their merge; cluster place with any rule confirms it\n", told.Map.Conflict)
	}
	showUnserved(std.out, told)
	return nil
}

func showRemoved(out io.Writer, name string, told trust.AdminTold) {
	fmt.Fprintf(out, "%s is removed. Its core nodes and the tokens that they made are revoked; its edges belong to %s\n", name, told.Map.Owner(name))
	for _, r := range told.Regions {
		if r.Name == name {
			fmt.Fprintf(out, "%s. Edges send what they have of that\n", describeLoss(r))
		}
	}
	for _, n := range told.Nodes {
		if n.State == "waiting" {
			fmt.Fprintf(out, "%s is not let in. If the key is that of your edge: causeway cluster approve %s %s\n", n.Name, n.Name, n.Key)
		}
	}
	printLapsedOrders(out, told.Lapsed)
}

// describeLoss says what a lost region had not passed on.
func describeLoss(r region.Status) string {
	switch {
	case r.Ahead.Unknown:
		return "This node does not know which of its writes had not crossed"
	case r.Ahead.Current:
		return fmt.Sprintf("Writes that had not crossed: %d", r.Ahead.Ops)
	}
	return fmt.Sprintf("Writes that had not crossed at the last count: %d, and any that it took in the %.0f s since", r.Ahead.Ops, r.Silent)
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
		return fmt.Sprintf("%d ops when last counted, up to %.0fs", l.Ops, l.Seconds)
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
