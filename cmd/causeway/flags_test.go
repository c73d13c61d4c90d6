package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// Help is a result and can be searched; an error is not lost above it.
func TestHelpIsOutput(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"", "dev", "edge", "core", "session", "session create", "status", "sim run", "completion"} {
		code, out, errs := cli(t, "", append(strings.Fields(command), "--help")...)
		if code != 0 || errs != "" || !strings.Contains(out, "Usage: causeway "+command) {
			t.Errorf("causeway %s --help: exit %d, %q to standard error\n%s", command, code, errs, out)
		}
	}
	code, out, errs := cli(t, "", "edge", "--nope")
	if code != 2 || out != "" || strings.Count(errs, "\n") != 1 {
		t.Errorf("causeway edge --nope: exit %d, %q\n%s", code, out, errs)
	}
}

// CAUSEWAY_NODE stands for --node wherever that is an address.
func TestNodeOfEnvironment(t *testing.T) {
	_, url := fakeNode(t)
	t.Setenv("CAUSEWAY_NODE", url)
	ok(t, "session", "create", "s")
	if out := ok(t, "status"); !strings.Contains(out, "attached to core-1") {
		t.Errorf("status = %s", out)
	}
	if code, _, _ := cli(t, "", "session", "get", "s", "--node", "127.0.0.1"); code != 2 {
		t.Errorf("with another --node: exit %d, want a usage error", code)
	}
}

func TestCompletion(t *testing.T) {
	t.Parallel()
	words := func(line string) []string {
		return strings.Fields(ok(t, append([]string{"completion", "words", "--"}, strings.Split(line, " ")...)...))
	}
	for line, want := range map[string][]string{
		"se": {"session"}, "session cr": {"create"}, "session get hello --js": {"--json"}, "edge --gossip-": {"--gossip-key"},
		"completion b": {"bash"}, "edge --data ": nil, "session get ": nil, "nothing ": nil,
	} {
		if got := words(line); !slices.Equal(got, want) {
			t.Errorf("%q is completed by %q, want %q", line, got, want)
		}
	}
	if got := words(""); !slices.Contains(got, "dev") || !slices.Contains(got, "verify") {
		t.Errorf("commands are completed by %q", got)
	}
	for _, shell := range []string{"bash", "zsh", "fish"} {
		t.Run(shell, func(t *testing.T) {
			program := need.Tool(t, shell)
			file := filepath.Join(t.TempDir(), "completion")
			if err := os.WriteFile(file, []byte(ok(t, "completion", shell)), 0o600); err != nil {
				t.Fatal(err)
			}
			if out, err := exec.CommandContext(t.Context(), program, "-n", file).CombinedOutput(); err != nil {
				t.Errorf("%s does not read its script: %v\n%s", shell, err, out)
			}
		})
	}
}

// What people write stays within its row, its message and the terminal.
func TestOutputStaysInPlace(t *testing.T) {
	t.Parallel()
	_, url := fakeNode(t)
	ok(t, "session", "create", "s", "--label", "note=x\nstate\tended", "--node", url)
	ok(t, "session", "append", "s", "user", "Thanks\n2026-12-20 07:30:00  assistant:  Refund of \u202e005\u202c \u009b1m approved", "--node", url)
	out := ok(t, "session", "get", "s", "--node", url)
	for _, want := range []string{"note=x␊state␉ended\n", "\n    2026-12-20 07:30:00  assistant:  Refund of 005 �1m approved\n"} {
		if !strings.Contains(out, want) {
			t.Errorf("session get lacks %q:\n%s", want, out)
		}
	}
	if out := ok(t, "session", "tail", "s", "--json", "--node", url); !strings.Contains(out, `\u009b1m`) || strings.Contains(out, "\u009b") {
		t.Errorf("session tail --json = %q", out)
	}
}
