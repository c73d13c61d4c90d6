// Package js runs the adapters of client/js with the frameworks that they are for.
package js

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

var reads = []string{".", "suites", "token", "../../client/js", "../../client/js/threads"}

func needNode(t *testing.T) {
	t.Helper()
	need.Tool(t, "node")
	need.Made(t, "integrations/js/node_modules")
}

// program runs a program of node_modules beside a cluster.
func program(t *testing.T, args ...string) {
	t.Helper()
	needNode(t)
	e2etest.Program(t, reads, "node", args...)
}

// tokenPages has the main suites of each adapter, and the page that recommends the adapter's token.
var tokenPages = map[string]string{
	"suites":                 "docs/integrate/langgraph.md",
	"langgraph.test.mjs":     "docs/integrate/langgraph.md",
	"store.test.mjs":         "docs/reference/memory-format.md",
	"openai-agents.test.mjs": "docs/integrate/openai-agents.md",
	"ai-sdk.test.mjs":        "docs/integrate/ai-sdk.md",
	"ai-sdk-resume.test.mjs": "docs/integrate/ai-sdk.md",
}

// oldWorker begins the name of the test in suites that runs a worker of release 0.2.0, which needs other roles.
const oldWorker = "a thread that the adapter of 0d759e8 wrote"

func vitest(args ...string) []string {
	return append([]string{"node_modules/vitest/vitest.mjs", "run", "--globals", "--no-file-parallelism", "--dir", "suites"}, args...)
}

func TestThreadOfAnOldWorker(t *testing.T) {
	t.Parallel()
	need.Full(t)
	program(t, vitest("--testNamePattern", "^"+oldWorker, "threads.test.js")...)
}

// TestWithRecommendedToken: each adapter passes its main suite with the token that its page recommends.
func TestWithRecommendedToken(t *testing.T) {
	t.Parallel()
	need.Full(t)
	needNode(t)
	for file, page := range tokenPages {
		t.Run(file, func(t *testing.T) {
			args := []string{"--import", "./token/register.mjs", "--test", file}
			if file == "suites" { // LangGraph's validation suite for checkpointers, and the other tests for vitest
				args = vitest("--config", "token/vitest.config.mjs", "--testNamePattern", "^(?!"+oldWorker+")")
			}
			e2etest.ProgramWithToken(t, "../../"+page, reads, "node", args...)
		})
	}
}

// TestAdapters: programs go on while links are cut, and those of the documentation run.
func TestAdapters(t *testing.T) {
	t.Parallel()
	need.Full(t)
	tests, err := filepath.Glob("*.test.mjs")
	if err != nil {
		t.Fatal(err)
	}
	tests = slices.DeleteFunc(tests, func(file string) bool { return tokenPages[file] != "" })
	program(t, append([]string{"--test", "--test-concurrency=1"}, tests...)...)
}

// TestLongHistories runs the random histories of TestAdapters with fifteen times as many steps.
func TestLongHistories(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	program(t, "--test", "history.test.mjs")
}

// TestPackage: the package can be installed in an empty directory, and a program in TypeScript uses it.
func TestPackage(t *testing.T) {
	t.Parallel()
	need.Full(t)
	need.Tool(t, "npm")
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	run := func(dir, name string, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), name, args...)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
		}
		return strings.TrimSpace(string(out))
	}
	packed := t.TempDir()
	run("../../client/js", "npm", "pack", "--silent", "--pack-destination", packed)
	tarballs, err := filepath.Glob(filepath.Join(packed, "*.tgz"))
	if err != nil || len(tarballs) != 1 {
		t.Fatalf("packed: %v, %v", tarballs, err)
	}
	program, err := os.ReadFile("types.ts")
	if err != nil {
		t.Fatal(err)
	}
	for _, source := range []string{tarballs[0], filepath.Join(root, "client/js")} {
		dir, err := os.MkdirTemp(".", ".package-") // here, where the frameworks are found
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = os.RemoveAll(dir) })
		for name, text := range map[string][]byte{"types.ts": program, "package.json": []byte(`{"type": "module"}`)} {
			if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		run(dir, "npm", "install", "--no-audit", "--no-fund", "--omit=peer", "--install-links", source)
		if at, err := os.Lstat(filepath.Join(dir, "node_modules/@causeway-sync/client")); err != nil || !at.IsDir() {
			t.Errorf("%s is not installed: %v, %v", source, at, err)
		}
		run(dir, filepath.Join(root, ".ci/node_modules/.bin/tsc"), "--noEmit", "--strict", "--skipLibCheck",
			"--target", "es2025", "--module", "nodenext", "types.ts")
	}
}
