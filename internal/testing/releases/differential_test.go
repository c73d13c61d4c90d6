package releases

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

const (
	// testerPorts is the number of ports that the random tester chooses from: PORTS in judge/pairs/network.py.
	testerPorts = 100
	reasonsFile = "testdata/differences.txt"
)

// Today's build answers random requests as the last release does, except where differences.txt gives a reason.
// A new member of an answer needs no reason.
func TestSameAnswers(t *testing.T) {
	t.Parallel()
	out, status := differential(t, today(t), reasonsFile, Last.Version+"="+Last.Binary(t), "--exact")
	if status != 0 {
		t.Fatalf("the comparison ends with status %d:\n%s", status, out)
	}
	t.Log(out)
}

func TestWideAndUnusedReasonsAreRefused(t *testing.T) {
	t.Parallel()
	const wide = "names no single difference"
	binary := Last.Binary(t)
	for entry, want := range map[string]string{
		"resend: state/messages/messages":                              wide,
		"resend: state/messages/messages: *":                           wide,
		"resend: state/messages/messages: lacks *":                     wide,
		"resend*: state/messages/messages: lacks this step's question": wide,
		"*: */metadata: adds the field *":                              wide,
		"*: */metadata: adds the field colour":                         "listed, and does not occur",
	} {
		reasons := filepath.Join(t.TempDir(), "differences.txt")
		writeFile(t, reasons, []byte("# A reason.\n["+Last.Version+"]\n"+entry+"\n"))
		out, status := differential(t, binary, reasons, Last.Version+"="+binary, "--exact", "--scripts", "0", "--visits", "1")
		if status == 0 || !strings.Contains(out, want) {
			t.Errorf("the entry %q gives status %d and %q, want a failure with %q", entry, status, out, want)
		}
	}
}

// printBreaks prints the differences between two answers, which are its arguments. The release describes the members
// redacted and node, and the new build adds node to the session too.
const printBreaks = `
import json, sys
from judge.pairs.comparison import breaks, known_members

def openapi(**schemas):
    described = {name: {"properties": dict.fromkeys(members)} for name, members in schemas.items()}
    return {"components": {"schemas": described}}

old = openapi(Session=["id"], Message=["redacted"], Owner=["node"])
new = openapi(Session=["id", "node"], Message=["redacted"], Owner=["node"], Other=["redacted"])
for d in breaks(json.loads(sys.argv[1]), json.loads(sys.argv[2]), known_members(old, new)):
    print(f"{d.path}: {d.change}")
`

func TestComparisonAcceptsOnlyNewMembers(t *testing.T) {
	t.Parallel()
	root := need.Repository(t)
	python := need.Tool(t, "python3")
	readFile(t, filepath.Join(root, "judge", "pairs", "comparison.py")) // so that a change ends Go's cached result
	for _, c := range []struct{ name, old, now, want string }{
		{"new member", `{"id": 1}`, `{"id": 1, "colour": 2}`, ""},
		{"new member in a list", `[{"id": 1}]`, `[{"id": 1, "colour": 2}]`, ""},
		{"new object", `{"id": 1}`, `{"id": 1, "paint": {"id": 2}}`, ""},
		{"new member with the name of another", `{"id": 1}`, `{"id": 1, "node": 2}`, ""},
		{"missing member", `{"id": 1, "colour": 2}`, `{"id": 1}`, ": lacks the field colour"},
		{"missing object", `{"id": 1, "paint": {"id": 2}}`, `{"id": 1}`, "/paint: lacks the field id"},
		{"renamed member", `{"color": 2}`, `{"colour": 2}`, ": lacks the field color"},
		{"changed value", `{"id": 1}`, `{"id": 2, "colour": 2}`, "/id: rises"},
		{"changed type", `{"id": 1}`, `{"id": "1"}`, "/id: changes"},
		{"known member", `{"id": 1}`, `{"id": 1, "redacted": true}`, ": adds the field redacted"},
		{"new error", `{"id": 1}`, `{"id": 1, "code": "gone"}`, ": becomes the error gone"},
		{"key of a context", `{"context": {}}`, `{"context": {"colour": 2}}`, "/context: adds the field colour"},
		{"member for a model", `{"model": {"messages": [{}]}}`, `{"model": {"messages": [{"colour": 2}]}}`,
			"/model/messages: adds the field colour"},
		{"words of a message", `{"id": 1}`, `{"id": 1, "title": "q0001x01az"}`, "/title: adds"},
	} {
		out := run(t, root, python, "-c", printBreaks, c.old, c.now)
		if got := strings.TrimSpace(string(out)); got != c.want {
			t.Errorf("%s: from %s to %s the comparison reports %q, want %q", c.name, c.old, c.now, got, c.want)
		}
	}
}

// differential runs judge/pairs/differential.py, and returns its output and its exit status.
func differential(t *testing.T, binary, reasons string, args ...string) (out string, status int) {
	t.Helper()
	root, python := need.Repository(t), need.Tool(t, "python3")
	need.Tool(t, "setpriv")
	reasons, err := filepath.Abs(reasons)
	must(t, err)

	// Go caches a test's result until a file that the test itself has read changes.
	readFile(t, reasons)
	_, err = os.ReadDir(filepath.Join(root, "judge", "pairs"))
	must(t, err)

	offsets := make([]int, testerPorts)
	for i := range offsets {
		offsets[i] = i
	}
	port := strconv.Itoa(porttest.Base(t, offsets...))
	cmd := exec.CommandContext(t.Context(), python, "-m", "judge.pairs.differential", "--first-port", port, binary, reasons)
	cmd.Args, cmd.Dir = append(cmd.Args, args...), root
	printed, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil { // it did not start
		t.Fatal(err)
	}
	return string(printed), cmd.ProcessState.ExitCode()
}
