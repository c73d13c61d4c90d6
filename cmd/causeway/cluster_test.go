package main

import (
	"bufio"
	"context"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// startNode runs a node by its command line and gives what it says first.
func startNode(t *testing.T, args ...string) (said string, stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	out, in := io.Pipe()
	ended, log := make(chan int, 1), nodetest.File(t, args[0]+"-"+filepath.Base(args[slices.Index(args, "--data")+1]))
	go func() {
		ended <- run(ctx, append(args, "--reserve", "0", "--log", nodetest.Level()), strings.NewReader(""), in, log)
		_ = in.Close() // never fails
	}()
	stop = sync.OnceFunc(func() { cancel(); <-ended })
	t.Cleanup(stop)
	lines := bufio.NewReader(out)
	for !strings.Contains(said, " at http") {
		line, err := lines.ReadString('\n')
		if said += line; err != nil {
			t.Fatalf("causeway %s ended: %s", strings.Join(args, " "), said)
		}
	}
	go func() { _, _ = io.Copy(io.Discard, lines) }() // until the node ends
	return said, stop
}

var apiURL = regexp.MustCompile(`https?://[^\s,]+`)

// TestInvitedNode goes the whole way: a cluster is founded, a node invited, what is said there
// is at the core; then it is revoked.
func TestInvitedNode(t *testing.T) {
	dir := t.TempDir()
	coreDir, edgeDir, deskDir := filepath.Join(dir, "core"), filepath.Join(dir, "edge"), filepath.Join(dir, "desk")
	if out := ok(t, "cluster", "found", "acme", "--data", coreDir, "--name", "core-1"); !strings.Contains(out, "founded acme, root ") {
		t.Errorf("found says %q", out)
	}
	if code, _, errs := cli(t, "", "cluster", "found", "acme", "--data", coreDir); code != exitFailed || !strings.Contains(errs, "as core-1. Start it: causeway core --data") {
		t.Errorf("found again: exit %d, %s", code, errs)
	}
	said, _ := startNode(t, "core", "--data", coreDir, "--api", "127.0.0.1:0", "--nats", "127.0.0.1:0")
	atCore := apiURL.FindString(said)
	within(t, "the core node can be administered", func() bool { code, _, _ := cli(t, "", "cluster", "nodes", "--data", coreDir); return code == 0 })

	line := ok(t, "cluster", "invite", "till-7", "--spaces", "store-42,customers-eu:read", "--data", coreDir)
	if out := ok(t, "cluster", "join", strings.TrimSpace(line), "--data", edgeDir); !strings.Contains(out, "joined acme as till-7, key ") ||
		!strings.Contains(out, "It writes store-42 and reads customers-eu.") {
		t.Errorf("join says %q", out)
	}
	if code, _, errs := cli(t, "", "cluster", "join", strings.TrimSpace(line), "--data", deskDir); code != exitFailed || !strings.Contains(errs, "invitation_used") {
		t.Errorf("a second node with the line: exit %d, %s", code, errs)
	}
	said, _ = startNode(t, "edge", "--data", edgeDir, "--api", "127.0.0.1:0")
	if !strings.HasPrefix(said, "edge till-7 ") {
		t.Errorf("the edge says %q", said)
	}
	ok(t, "session", "create", "--node", apiURL.FindString(said), "--space", "store-42", "hello")
	within(t, "the core node has the session", func() bool {
		code, _, _ := cli(t, "", "session", "get", "--node", atCore, "--space", "store-42", "hello")
		return code == 0
	})

	// In a container the line comes with the environment, and the name from the machine.
	many := ok(t, "cluster", "invite", "desk-*", "--uses", "2", "--spaces", "store-42", "--data", coreDir)
	t.Setenv(envInvitation, many)
	if said, _ := startNode(t, "edge", "--name", "desk-1", "--data", deskDir, "--api", "127.0.0.1:0"); !strings.HasPrefix(said, "joined acme as desk-1\n") {
		t.Errorf("a node with %s says %q", envInvitation, said)
	}
	within(t, "both edges are connected", func() bool {
		return strings.Count(ok(t, "cluster", "nodes", "--data", coreDir), "connected") == 3
	})
	if out := ok(t, "cluster", "nodes", "--data", coreDir); !regexp.MustCompile(`\ntill-7 +edge +\w{4}-\w{4} +customers-eu:read,store-42 +now +connected\n`).MatchString(out) {
		t.Errorf("the list says %s", out)
	}
	if out := ok(t, "cluster", "nodes", "--unseen", "90d", "--data", coreDir); strings.Count(out, "\n") != 1 {
		t.Errorf("the list of those who were away for 90 days says %s", out)
	}
	if out := ok(t, "cluster", "grant", "till-7", "store-43,store-42:read", "--data", coreDir); out != "till-7 may use customers-eu:read,store-42,store-43, 1 of 1 core nodes know\n" {
		t.Errorf("grant says %q", out)
	}
	if out := ok(t, "cluster", "revoke", "till-7", "--data", coreDir); !strings.Contains(out, "1 of 1 core nodes know") {
		t.Errorf("revoke says %q", out)
	}
	if out := ok(t, "cluster", "nodes", "--data", coreDir); !regexp.MustCompile(`till-7 .* revoked\n`).MatchString(out) {
		t.Errorf("the list says %s", out)
	}
}

var within = nodetest.Await
