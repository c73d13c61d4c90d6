package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/protocol/peers"
)

const defaultNode = "http://127.0.0.1:7101"

// envNode names the node that commands talk to if they are not told.
const envNode = "CAUSEWAY_NODE"

// nodeFlags are the flags of every command that talks to a node.
type nodeFlags struct {
	node, space string
	usual       string // node, if nobody says it
	credentialFlags
	operator *flag.FlagSet // see bindOperator
}

func (n *nodeFlags) bind(fs *flag.FlagSet) {
	usual := cmp.Or(os.Getenv(envNode), defaultNode)
	fs.StringVar(&n.node, "node", usual, "`URL,...` address of the node's API, or of several nodes; also read from $"+envNode)
	n.usual = usual
	n.credentialFlags.bind(fs)
}

func (n *nodeFlags) bindSpace(fs *flag.FlagSet) {
	n.bind(fs)
	fs.StringVar(&n.space, "space", "default", "`NAME` space to work in")
}

// tries bounds how often a call is made: some seconds in all.
const tries = 8

// client dials nothing yet.
func (n *nodeFlags) client() (*client.Client, error) {
	n.useService(peers.Edge, peers.Core)
	node := n.node
	if node == n.usual && n.data != "" {
		node = "" // that of the directory
	}
	c, err := n.credentialFlags.client(node)
	if err != nil {
		return nil, err
	}
	c.Tries = tries
	return c, nil
}

// parse is [parseArgs] followed by client, for commands that check nothing in between.
func (n *nodeFlags) parse(fs *flag.FlagSet, args []string, least, most int) (*client.Client, []string, error) {
	rest, err := parseArgs(fs, args, least, most)
	if err != nil {
		return nil, nil, err
	}
	c, err := n.client()
	return c, rest, err
}

// apiGet reads a path of the node's API, and decodes the answer unless that is nil.
func apiGet(ctx context.Context, c *client.Client, path string, answer any) error {
	return c.Do(ctx, client.Call{Method: http.MethodGet, Path: path}, answer)
}

// printJSON writes v as one line of JSON, as it is for programs.
func printJSON(w io.Writer, v any) error {
	line, err := rawjson.MarshalLine(v)
	if err != nil {
		return err
	}
	_, err = w.Write(line)
	return err
}

// printTime shows a time in the reader's zone, to the second.
func printTime(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.Local().Format("2006-01-02 15:04:05")
}

// printSince shows a time and how long ago it was by the reader's clock.
func printSince(t time.Time) string {
	ago := time.Since(t)
	shown := printTime(t)
	if ago < 24*time.Hour {
		shown = t.Local().Format(time.TimeOnly)
	}
	if unit := howLong(ago); unit != "now" {
		return shown + " (" + unit + " ago)"
	}
	return shown + " (now)"
}

// howLong writes a time that has passed in its largest unit.
func howLong(d time.Duration) string {
	for _, unit := range []struct {
		name string
		size time.Duration
	}{{"d", 24 * time.Hour}, {"h", time.Hour}, {"min", time.Minute}, {"s", time.Second}} {
		if n := d / unit.size; n > 0 {
			return fmt.Sprintf("%d %s", n, unit.name)
		}
	}
	return "now"
}
