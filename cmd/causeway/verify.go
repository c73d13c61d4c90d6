package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/vclock"
)

// verified is what verify --json prints.
type verified struct {
	Node   string      `json:"node"`
	With   string      `json:"with"`
	Equal  bool        `json:"equal"` // in the end
	Spaces []*compared `json:"spaces"`

	Inventory []service.Checked `json:"inventory,omitempty"` // what the node found in its own data, by kind
	Unchecked string            `json:"unchecked,omitempty"` // why the node did not check its own data
}

// runVerify compares what a node shows with another node, by default with the
// core node that it is attached to. Then it has the node check all that it stores.
func runVerify(ctx context.Context, args []string, std streams) error {
	var node, with nodeFlags
	fs := newFlags("verify")
	node.bindOperator(fs)
	fs.StringVar(&with.node, "with", "", "`URL` API address of the node to compare with (default: the core, over the node's link)")
	fs.StringVar(&node.space, "space", "", "`NAME` compare only this space (default: all spaces, and check everything that the node stores)")
	wait := fs.Duration("wait", 10*time.Second, "how long to wait for writes that one side has not received yet")
	dry := fs.Bool("dry-run", false, "report the differences, and repair nothing")
	asJSON := fs.Bool("json", false, "print the result as JSON")
	if err := parseFlags(fs, args); err != nil {
		return err
	}
	if *wait < 0 {
		return usagef("verify: --wait is %v, want 0s or more", *wait)
	}
	c := &comparison{wait: *wait, dry: *dry, found: func(string, difference) {}}
	if !*asJSON {
		c.found = func(space string, d difference) { printDifference(std.out, space, d) }
	}
	if err := c.connect(ctx, node, with); err != nil {
		return err
	}
	out, err := c.spaces(ctx, node.space, func(one *compared) error {
		if *asJSON {
			return nil
		}
		err := c.print(std.out, one)
		one.Version, one.Lacks = "", nil // they grow with the feeds, and only JSON shows them later
		return err
	})
	if err != nil {
		return err
	}
	if node.space == "" {
		if err := out.checkInventory(ctx, c.node.c, *dry); err != nil {
			return err
		}
		if !*asJSON {
			out.printInventory(std.out)
		}
	}
	if *asJSON {
		if err := printJSON(std.out, out); err != nil {
			return err
		}
	}
	if !out.Equal {
		return errShown
	}
	return nil
}

// connect finds out whom to ask.
func (c *comparison) connect(ctx context.Context, node, with nodeFlags) error {
	api, err := node.client()
	if err != nil {
		return err
	}
	c.node, c.with = &side{c: api}, &side{c: api, at: "core"}
	if with.node != "" {
		c.with.at, with.token, with.root = "", node.token, node.root
		c.with.c, err = with.client()
		return err
	}
	for until := time.Now().Add(c.wait); ; {
		var s service.Status
		if err := apiGet(ctx, api, briefStatus, &s); err != nil {
			return err
		}
		switch {
		case s.Link == nil && (s.Core == nil || s.Core.Stores < 2):
			return usagef("verify: %s has no other core node to ask; name a node by --with", s.Node)
		case s.Link == nil || s.Link.State == "attached":
			return nil
		case !time.Now().Before(until):
			return fmt.Errorf("verify: the link of %s is %s since %s; try again later, or name a node by --with",
				s.Node, s.Link.State, printSince(s.Link.Since))
		}
		if err := lifecycle.Sleep(ctx, comparePause); err != nil {
			return err
		}
	}
}

// spaces compares the named space, or all that the node carries, and tells of each.
func (c *comparison) spaces(ctx context.Context, only string, tell func(*compared) error) (*verified, error) {
	names := []string{only}
	if only == "" {
		var err error
		if names, err = spacesOf(ctx, c.node.c); err != nil {
			return nil, err
		}
	}
	out := &verified{Equal: true}
	for _, name := range names {
		one, err := c.space(ctx, name)
		if client.IsCode(err, "space_not_found") && only == "" {
			one.Result, err = "not_carried", nil
		}
		if err != nil {
			return nil, fmt.Errorf("space %s: %w", name, err)
		}
		out.Spaces = append(out.Spaces, one)
		out.Equal = out.Equal && (one.Result == "equal" || one.Result == "not_carried")
		if err := tell(one); err != nil {
			return nil, err
		}
		one.goal = vclock.Vector{}
	}
	out.Node, out.With = c.node.name, c.with.name
	return out, nil
}

func printDifference(out io.Writer, space string, d difference) {
	if d.Repaired != "" {
		fmt.Fprintf(out, "%s: session %s differed and was built again at %s: equal now\n",
			plain(space), plain(d.Session), plain(d.Repaired))
		return
	}
	fmt.Fprintf(out, "%s: session %s DIFFERS: %s\n", plain(space), plain(d.Session), plain(d.Detail))
}

func (c *comparison) print(out io.Writer, one *compared) error {
	text := ""
	switch one.Result {
	case "equal":
		text = fmt.Sprintf("%s and %s are equal up to %s (%s)",
			c.node.name, c.with.name, describeVersion(one), plural(one.Sessions, "session"))
	case "not_carried":
		text = "only one of the nodes carries this space"
	case "lagging":
		text = "not equal yet: " + describeLacks(one)
	default:
		text = fmt.Sprintf("%s and %s differ in %d of %s",
			c.node.name, c.with.name, one.Different, plural(one.Sessions, "session"))
		if len(one.Lacks) > 0 {
			text += "; besides, " + describeLacks(one)
		}
	}
	if one.OrderUnchecked {
		text += "; the order of messages was not compared, because one of the nodes is older than 0.9.0"
	}
	_, err := fmt.Fprintf(out, "%s: %s\n", plain(one.Space), plain(text))
	return err
}

func plural(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

const namedOrigins = 4 // that a line for people names

// describeVersion names the last op of each origin, or counts.
func describeVersion(one *compared) string {
	var last []string
	ops := uint64(0)
	for o, seq := range one.goal.All() {
		last = append(last, fmt.Sprintf("%s.%d", o, seq))
		ops += uint64(seq)
	}
	switch {
	case len(last) == 0:
		return "nothing: both are empty"
	case len(last) > namedOrigins:
		return fmt.Sprintf("%d ops of %d origins", ops, len(last))
	}
	return strings.Join(last, ", ")
}

// describeLacks says which ops are still to come where.
func describeLacks(one *compared) string {
	var parts []string
	for i, g := range one.Lacks {
		if i == namedOrigins {
			parts = append(parts, fmt.Sprintf("and so on, of %d origins", len(one.Lacks)))
			break
		}
		part := fmt.Sprintf("%s lacks %s.%d", g.Node, g.Origin, g.From)
		if g.To > g.From {
			part += fmt.Sprintf(" to %d", g.To)
		}
		parts = append(parts, part)
	}
	if len(parts) == 0 {
		parts = append(parts, "sessions are being written to")
	}
	return fmt.Sprintf("%s; %s could not be compared, the others are equal",
		strings.Join(parts, ", "), plural(one.Pending, "session"))
}
