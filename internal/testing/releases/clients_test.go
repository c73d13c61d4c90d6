package releases

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// suite is a kind of client or adapter test in the source tree of a release.
type suite struct {
	name    string
	pattern string // regular expression for the paths of its test files
	cluster bool   // whether the tests run against nodes
	run     func(s *sandbox, files []string) []result
}

var suites = []suite{
	{"python-client", `^client/python/tests/test_\w+\.py$`, false, (*sandbox).pytest},
	{"python-adapters", `^integrations/python/test_\w+\.py$`, true, (*sandbox).pytest},
	{"js-client", `^client/js/testdata/[^/]+\.mjs$`, false, (*sandbox).scripts},
	{"js-failover", `/e2e/(follow/)?testdata/client\.mjs$`, true, (*sandbox).failover},
	{"js-adapters", `^integrations/js/[^/]+\.test\.mjs$`, true, (*sandbox).nodeTest},
	{"js-langgraph", `^integrations/js/suites/[^/]+\.test\.js$`, true, (*sandbox).vitest},
	{"js-types", `^(integrations/js|client/js/testdata)/types\.ts$`, false, (*sandbox).typeCheck},
}

// nodeChecks matches the released test files that run with the release's own clients: those of each client and each
// adapter. The other files take several minutes for each release, mostly for logic inside the clients.
var nodeChecks = regexp.MustCompile(`/(test_)?(client|files|langgraph|openai.agents|ai-sdk|store|serve|serving)(\.test)?\.(py|mjs)$`)

// The clients of the last release pass the release's tests against today's nodes.
func TestReleasedClientsWithTodaysNodes(t *testing.T) {
	t.Parallel()
	need.Full(t)
	for _, s := range suites {
		if s.cluster {
			s.check(t, Last, todaysNodes, slices.DeleteFunc(Last.files(t, s.pattern), func(file string) bool { return !nodeChecks.MatchString(file) }))
		}
	}
}

// The tests of the last release pass with today's clients. That finds only the breaks that those tests cover.
func TestReleasedTestsWithTodaysClients(t *testing.T) {
	t.Parallel()
	need.Full(t)
	changed := strings.Fields(string(Last.git(t, "diff", "--name-only", "--no-renames", "--diff-filter=a", Last.Commit)))
	changed = slices.DeleteFunc(changed, func(file string) bool { return lostOnlyFutureImport(t, file) })
	for _, s := range suites {
		s.check(t, Last, todaysClients, slices.DeleteFunc(Last.files(t, s.pattern), func(file string) bool {
			if strings.HasSuffix(file, "_upgrade.py") {
				t.Logf("%s is about workers older than the release, and today's file of that name reads their data", file)
				return true
			}
			same := !affected(file, string(Last.git(t, "show", Last.Commit+":"+file)), changed)
			if same {
				t.Logf("%s is unchanged, and runs as one of today's tests", file)
			}
			return same
		}))
	}
}

// lostOnlyFutureImport reports whether a test file of the Python adapters is that of the last release without its import from
// __future__, which changes nothing that these tests check.
func lostOnlyFutureImport(t *testing.T, file string) bool {
	t.Helper()
	if path.Dir(file) != "integrations/python" {
		return false
	}
	today, err := os.ReadFile(filepath.Join(need.Repository(t), file))
	released := string(Last.git(t, "show", Last.Commit+":"+file))
	return err == nil && string(today) == strings.Replace(released, "from __future__ import annotations\n\n", "", 1)
}

// affected reports whether a released test file with the given text may check something else than today's file of that
// name. That is so if the file has changed, or a helper, a table of cases or a page that it may read.
func affected(file, text string, changed []string) bool {
	return slices.ContainsFunc(changed, func(other string) bool {
		dir, name := path.Split(other)
		ext := path.Ext(name)
		switch beside := dir != "" && strings.HasPrefix(file, dir); {
		case other == file, beside && name == "conftest.py":
			return true
		case ext == ".md":
			return strings.HasPrefix(dir, "client/") && strings.Contains(text, ext) || strings.Contains(text, `"`+other+`"`)
		case ext == ".py":
			return beside && strings.Contains(text, strings.TrimSuffix(name, ext))
		default:
			return (ext == ".mjs" || dir == "client/testdata/") && strings.Contains(text, name)
		}
	})
}

func TestAffected(t *testing.T) {
	t.Parallel()
	const file, text = "integrations/python/test_a.py", `from test_b import x; read("names.json", f"{page}.md", "docs/reference/http.md"); node("across.mjs")`
	for changed, want := range map[string]bool{
		file: true, "integrations/python/conftest.py": true, "integrations/python/test_b.py": true,
		"client/testdata/names.json": true, "client/python/README.md": true, "integrations/js/across.mjs": true,
		"integrations/python/test_c.py": false, "client/python/tests/conftest.py": false, "README.md": false,
		"docs/reference/http.md": true, "docs/reference/cli.md": false,
	} {
		if have := affected(file, text, []string{changed}); have != want {
			t.Errorf("a change of %s affects the test: %v, want %v", changed, have, want)
		}
	}
}

// A renamed folder must not make a suite disappear when the next release is added.
func TestSuitesFindTheirFiles(t *testing.T) {
	t.Parallel()
	need.Full(t)
	for _, s := range suites {
		if len(Last.files(t, s.pattern)) == 0 {
			t.Errorf("no file belongs to the suite %s", s.name)
		}
	}
}

// The types that the last release declared in causeway.d.ts fit today's.
func TestTypeScriptDeclarations(t *testing.T) {
	t.Parallel()
	need.Full(t)
	dir, args := t.TempDir(), tscArgs(t)
	writeFile(t, filepath.Join(dir, "package.json"), []byte(`{"type": "module"}`))
	// Shim for 0.8.0: its outcomes have three states. The upgrade notes tell programs that read the state to expect three more.
	// They also tell programs that read conflicts to expect the kind "label".
	const states, kinds = `"ran" | "refused" | "dropped"`, `kind: "context" | "state"`
	released := strings.NewReplacer(states+";", states+` | "unknown" | "handed" | "expired";`, `Outcome["state"]`, states, kinds, kinds+` | "label"`).
		Replace(string(Last.git(t, "show", Last.Commit+":client/js/causeway.d.ts")))
	for name, text := range map[string][]byte{
		"causeway.d.ts":   []byte(released),
		"today.d.ts":      readFile(t, filepath.Join(need.Repository(t), "client/js/causeway.d.ts")),
		"declarations.ts": readFile(t, "testdata/declarations.ts"),
	} {
		writeFile(t, filepath.Join(dir, name), text)
	}
	args = append(args, "declarations.ts")
	run(t, dir, args[0], args[1:]...)
}

// files returns the paths in the release's source tree that match a regular expression.
func (r Release) files(t *testing.T, pattern string) []string {
	t.Helper()
	wanted := regexp.MustCompile(pattern)
	all := strings.Fields(string(r.git(t, "ls-tree", "-r", "--name-only", r.Commit)))
	return slices.DeleteFunc(all, func(file string) bool { return !wanted.MatchString(file) })
}

// check runs test files of the suite in a subtest, and compares the results with the list of exceptions.
func (s suite) check(t *testing.T, r Release, with string, files []string) {
	listed := exceptionsOf(t, r, with, s)
	if len(files) == 0 && len(listed) == 0 {
		return
	}
	t.Run(s.name, func(t *testing.T) {
		t.Parallel()
		var results []result
		if len(files) > 0 {
			box := newSandbox(t, r, files)
			if with == todaysClients {
				box.useTodaysClients()
			}
			if s.cluster {
				box.env = append(box.env, e2etest.ProgramEnv(t, 2)...)
			}
			results = s.run(box, files)
		}
		t.Logf("%d tests in %d files, %d listed exceptions", len(results), len(files), len(listed))
		for _, fault := range judge(results, listed) {
			t.Error(fault)
		}
	})
}
