// Package need decides whether a test runs: by the suite that it belongs to, and by the tools that the machine has.
// `make test` ends with a list of the tests that were skipped, with the reasons given here.
//
// [Seed] and [Rand] give a randomized test its seed.
package need

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// IsFull reports whether this is a run of the slow suites, as with `make test FULL=1`.
func IsFull() bool { return os.Getenv("CAUSEWAY_FULL") != "" }

func isIntegrations() bool { return os.Getenv("CAUSEWAY_INTEGRATIONS") != "" }

// SlowSuite is the reason that a plain run gives for a slow test that it leaves out.
const SlowSuite = "slow suite: run `make test FULL=1`"

// Full marks a slow test, which runs only with `make test FULL=1`.
func Full(t testing.TB) {
	t.Helper()
	if !IsFull() {
		t.Skip(SlowSuite)
	}
}

// Integrations marks a test that needs large packages of other projects, and runs only with `make integrations`.
func Integrations(t testing.TB) {
	t.Helper()
	if !isIntegrations() {
		t.Skip("needs large packages of other projects: run `make integrations`")
	}
}

const onlyGoVariable = "CAUSEWAY_ONLY_GO"

// OnlyGo is the entry of the environment with which a plain `make test` runs its tests; see [System].
const OnlyGo = onlyGoVariable + "=1"

// System says that the test needs more than Go, such as a program or root. In a plain `make test` it fails the test,
// also on a machine that has the thing, so that `make test` keeps working on a machine that has only Go.
func System(t testing.TB, what string) {
	t.Helper()
	if os.Getenv(onlyGoVariable) != "" {
		t.Fatalf("needs %s: write `//test:system REASON` on the line before the test's function", what)
	}
}

// Missing ends a test because something that can be installed is absent. The remedy says how to get it.
// A plain run skips the test. A run of the slow suites, or of CI, fails it, so that no test is lost unnoticed.
func Missing(t testing.TB, what, remedy string) {
	t.Helper()
	if IsFull() || isIntegrations() || os.Getenv("CAUSEWAY_REQUIRE_TOOLS") != "" {
		t.Fatalf("needs %s: %s", what, remedy)
	}
	t.Skipf("needs %s: %s", what, remedy)
}

// debianPackages names the package of each program whose package has another name than the program.
var debianPackages = map[string]string{
	"chronyd": "chrony", "ip": "iproute2", "nft": "nftables", "promtool": "prometheus",
	"redis-cli": "redis-tools", "tc": "iproute2",
}

// notFromDebian names the programs that Debian lacks, or has in too old a version.
var notFromDebian = map[string]string{"node": "Node 26", "python3": "Python 3.14", "vault": "HashiCorp Vault or OpenBao"}

// Tool returns the path of a program, which may also have one of the other names. Without it, the test ends by [Missing].
func Tool(t testing.TB, name string, others ...string) string {
	t.Helper()
	System(t, name)
	for _, candidate := range append([]string{name}, others...) {
		if path, err := exec.LookPath(candidate); err == nil {
			return path
		}
	}
	pkg := cmp.Or(debianPackages[name], name)
	remedy := "install it, on Debian with `apt-get install " + pkg + "`"
	if program, ok := notFromDebian[name]; ok {
		remedy = "install " + program
	}
	Missing(t, name, remedy)
	return ""
}

// Made returns the absolute path of a target of the Makefile, such as "client/python/.venv". If the target has not
// been made, the test ends by [Missing].
func Made(t testing.TB, target string) string {
	t.Helper()
	System(t, target)
	path := filepath.Join(Repository(t), target)
	if _, err := os.Stat(path); err != nil {
		Missing(t, target, "run `make "+target+"`")
	}
	return path
}

// Root ends the test by [Missing] unless it runs as root.
func Root(t testing.TB) {
	t.Helper()
	System(t, "root")
	if os.Geteuid() != 0 {
		Missing(t, "root", "run the tests as root")
	}
}

// Repository returns the top directory of the checkout in which the test runs.
func Repository(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "CONTRIBUTING.md")); err == nil {
			return dir
		}
	}
	t.Fatal("the working directory is not in a checkout of causeway")
	return ""
}

// SoakEnd returns when a soak test that begins now should end: after CAUSEWAY_SOAK_FOR, or else after ten minutes.
func SoakEnd(t testing.TB) time.Time {
	t.Helper()
	span, err := time.ParseDuration(cmp.Or(os.Getenv("CAUSEWAY_SOAK_FOR"), "10m"))
	if err != nil {
		t.Fatalf("CAUSEWAY_SOAK_FOR: %v", err)
	}
	return time.Now().Add(span)
}
