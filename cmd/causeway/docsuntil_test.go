package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

var devAddress = regexp.MustCompile(`127\.0\.0\.1:7(\d\d)(?:(\d)\b|\$(\d))`)

// moved has an example use ports from base on, also where a script counts nodes: 127.0.0.1:700$1.
func moved(t *testing.T, text string, base int) string {
	t.Helper()
	return devAddress.ReplaceAllStringFunc(text, func(address string) string {
		m := devAddress.FindStringSubmatch(address)
		tens, err := strconv.Atoi(m[1])
		if err != nil {
			t.Fatal(err)
		}
		if m[2] == "" {
			return fmt.Sprintf("127.0.0.1:$((%d+$%s))", base+10*tens, m[3])
		}
		return fmt.Sprintf("127.0.0.1:%d", base+10*tens+int(m[2][0]-'0'))
	})
}

const nodesOfAgent = "http://127.0.0.1:7101,http://127.0.0.1:7102"

// placed has the commands of an example work where a test runs: with this source, these nodes and free ports.
const placed = `
git() { command git clone -q "$SOURCE" causeway; }
make() { command make "$@" ARGS="--base-port $BASE"; }
go() { (cd "$SOURCE" && exec go "$@" --nodes "$AGENT_NODES"); }
`

// compile builds what an example is going to build, so that the example's time limit does not depend on the build cache.
func compile(t *testing.T, source string, e *example) {
	t.Helper()
	var cmd *exec.Cmd
	binary := filepath.Join(t.TempDir(), "binary")
	if program, ok := strings.CutPrefix(strings.TrimSpace(e.text), "go run "); ok {
		cmd = exec.CommandContext(t.Context(), "go", "build", "-o", binary, strings.Fields(program)[0])
	} else if strings.Contains(e.text, "make dev") {
		need.Tool(t, "git")
		// make has other build settings than a plain `go test`. Its first build takes minutes on two cores.
		if _, err := os.Stat(filepath.Join(source, "bin", "causeway")); err != nil {
			need.Missing(t, "an earlier build by make", "run `make build`")
		}
		cmd = exec.CommandContext(t.Context(), need.Tool(t, "make"), "build", "BIN="+binary)
	} else {
		return
	}
	cmd.Dir = source
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", e, err, out)
	}
}

// runUntil runs an example that goes on until somebody stops it, and does so when it has said what the page expects.
func runUntil(t *testing.T, bin string, e *example, nodes string) {
	t.Helper()
	source, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	compile(t, source, e)
	base := freeBase(t)
	cmd := exec.Command("bash", "-c", "set -euo pipefail"+placed+moved(t, e.text, base)+"\nwait")
	cmd.Dir = t.TempDir()
	cmd.Env = append(os.Environ(), "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"), "SOURCE="+source,
		"BASE="+strconv.Itoa(base), "AGENT_NODES="+nodes)
	p := nodetest.Start(t, e.String(), cmd)
	ctx, cancel := context.WithTimeout(t.Context(), exampleMax)
	defer cancel()
	printed := func() bool { return strings.Contains(p.Output(), e.until) }
	if err := p.Await(ctx, printed); !printed() {
		t.Errorf("%s has not printed %q: %v", e, e.until, err)
	}
	if err := p.Kill(); err != nil {
		t.Error(err)
	}
}
