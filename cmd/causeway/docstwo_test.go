package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// TestTwoMachinesOfDocs does what docs/operate/cluster.md says about two machines, in a directory for each: the core node
// is founded and started, invites an edge, and that attaches.
func TestTwoMachinesOfDocs(t *testing.T) {
	t.Parallel()
	m := newMachines(t)
	for _, step := range stepsOf(t, "operate/cluster", "cluster found", 6) {
		m.does(step)
	}
}

// TestSecurityOfDocs does what docs/operate/cluster.md and docs/secure/tokens.md say about nodes and tokens, with two
// machines. The edge is invited as the page says, and has a conversation before a token is made for it.
func TestSecurityOfDocs(t *testing.T) {
	t.Parallel()
	setUp, nodes := stepsOf(t, "operate/cluster", "cluster found", 6), stepsOf(t, "operate/cluster", "cluster retire", 5)
	for i := range nodes { // the page shows them at the core of three
		nodes[i] = strings.Replace(nodes[i], "core-1$ sudo", "core$", 1) + " --data core-1"
	}
	m := newMachines(t)
	setUp[2] = nodes[0]
	for _, step := range slices.Concat(setUp, nodes[1:3],
		[]string{"shop$ causeway session create hello --space store-42 --data till-7"},
		stepsOf(t, "secure/tokens", "token create", 4), nodes[3:]) {
		m.does(step)
	}
}

// TestRegionsOfDocs does what docs/operate/regions.md says: a region is added, spaces are placed, and the first region is lost.
func TestRegionsOfDocs(t *testing.T) {
	t.Parallel()
	const page = "operate/regions"
	us := newMachines(t)
	if !t.Run("while eu runs", func(t *testing.T) {
		eu := newMachines(t)
		for _, step := range slices.Concat(stepsOf(t, page, "cluster found", 7), stepsOf(t, page, "store-2", 1), stepsOf(t, page, "--pin", 1)) {
			on := *eu
			if strings.HasPrefix(step, "us-1") {
				if on.root, on.nats = us.root, us.nats; strings.Contains(step, "causeway core") {
					on.t = us.t // the node outlives eu
				}
			}
			on.does(strings.ReplaceAll(step, "'", ""))
			eu.invitation = on.invitation
		}
		if err := os.Rename(filepath.Join(eu.root, "eu-1/eu-1/trust/root.key"), filepath.Join(us.root, "us-1/us-1/trust/root.key")); err != nil {
			t.Fatal(err)
		}
	}) {
		return
	}
	us.does(stepsOf(t, page, "regions remove", 1)[0])
	const want = "* is in us\npatients-* is pinned to eu, which was removed\nstore-2* is in us\n"
	if got := us.succeeds("us-1", []string{"cluster", "regions", "--data", "us-1"}, ""); !strings.HasSuffix(got, want) {
		t.Errorf("after the removal:\n%swant\n%s", got, want)
	}
}

// stepsOf gives the lines of the example of a page that has the command.
func stepsOf(t *testing.T, page, command string, count int) (steps []string) {
	t.Helper()
	for _, e := range examplesOf(t, "../../docs/"+page+".md") {
		if e.language == "console" && strings.Contains(e.text, command) {
			steps = slices.Collect(strings.Lines(e.text))
		}
	}
	if len(steps) != count {
		t.Fatalf("%s.md has %d steps with %q, want %d", page, len(steps), command, count)
	}
	return steps
}

type machines struct {
	t                           *testing.T
	root, nats, api, invitation string
}

func newMachines(t *testing.T) *machines {
	t.Helper()
	return &machines{t: t, root: t.TempDir(), nats: porttest.Address(t), api: porttest.Address(t)}
}

func (m *machines) command(ctx context.Context, host string, args []string) *exec.Cmd {
	m.t.Helper()
	itself, err := os.Executable()
	if err != nil {
		m.t.Fatal(err)
	}
	cmd := exec.CommandContext(ctx, itself, args...)
	cmd.Dir = filepath.Join(m.root, host)
	if err := os.MkdirAll(cmd.Dir, 0o700); err != nil {
		m.t.Fatal(err)
	}
	cmd.Env = append(os.Environ(), beCommand+"=1")
	return cmd
}

// does carries out one line. Ports are such that are free here, and a node goes on until the test ends. Others are
// tried until they succeed, as the nodes are still starting; status has to say what the comment says. A file that a
// command writes is then on both machines.
func (m *machines) does(step string) {
	m.t.Helper()
	host, line, ok := strings.Cut(step, "$ ")
	if !ok {
		m.t.Fatalf("%q is no command", step)
	}
	line, comment, _ := strings.Cut(line, "#")
	line, output, _ := strings.Cut(line, ">")
	args := strings.Fields(line)[1:]
	for i, word := range args {
		// An API on loopback has no TLS.
		args[i] = strings.NewReplacer("0.0.0.0:7201", m.nats, "https://10.0.0.5:7101", "http://"+m.api, "cwi_…", m.invitation).
			Replace(word)
	}
	switch args[0] {
	case "core", "edge":
		api := map[string]string{"core": "127.0.0.1:0", "edge": m.api}[args[0]]
		nodetest.Start(m.t, host, m.command(m.t.Context(), host, append(args, "--api", api)))
		return
	case "status":
		args = append(args, "--data", "till-7")
	}
	out := m.succeeds(host, args, strings.Join(strings.Fields(comment), " "))
	if args[1] == "invite" {
		m.invitation = strings.TrimSpace(out)
	}
	if output = strings.TrimSpace(output); output != "" {
		for _, host := range []string{"core", "shop"} {
			if err := os.WriteFile(filepath.Join(m.root, host, output), []byte(out), 0o600); err != nil {
				m.t.Fatal(err)
			}
		}
	}
}

// succeeds gives what a command prints, when it succeeds and, for status, prints want.
func (m *machines) succeeds(host string, args []string, want string) string {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(m.t.Context(), fleetPatience)
	defer cancel()
	for {
		var errs strings.Builder
		cmd := m.command(ctx, host, args)
		cmd.Stderr = &errs
		out, err := cmd.Output()
		if err == nil && (args[0] != "status" || strings.Contains(strings.Join(strings.Fields(string(out)), " "), want)) {
			return string(out)
		}
		select {
		case <-time.After(200 * time.Millisecond):
		case <-ctx.Done():
			m.t.Fatalf("%s$ causeway %s: %v\n%s", host, strings.Join(args, " "), err, &errs)
		}
	}
}
