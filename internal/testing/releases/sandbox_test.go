package releases

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// sandbox is a temporary copy of a release's clients, tests and pages. It uses today's versions of the frameworks.
type sandbox struct {
	t    *testing.T
	root string
	env  []string
}

// result is the outcome of one test of a release.
type result struct {
	id      string // FILE::NAME, or FILE for a program that is one test
	failure string // empty if the test passed
}

func newSandbox(t *testing.T, r Release, files []string) *sandbox {
	s := &sandbox{t: t, root: r.source(t, append(r.files(t, `^(client|integrations/(js|python))/|^(README|docs/.*)\.md$`), files...)...)}
	// Some released tests take a still earlier client from the history.
	gitDir := strings.TrimSpace(string(r.git(t, "rev-parse", "--absolute-git-dir")))
	s.env = append(os.Environ(), "GIT_DIR="+gitDir, "PYTHONPATH="+s.path("client/python/src"), "NO_COLOR=1")

	// The installed modules include a link to the working tree's client, which the sandbox replaces with its own.
	const scope = "@causeway-sync"
	installed := need.Made(t, "integrations/js/node_modules")
	must(t, os.MkdirAll(s.path("node_modules", scope), 0o700))
	must(t, os.Symlink(s.path("client/js"), s.path("node_modules", scope, "client")))
	modules, err := os.ReadDir(installed)
	must(t, err)
	for _, m := range modules {
		if m.Name() != scope && !strings.HasPrefix(m.Name(), ".") {
			must(t, os.Symlink(filepath.Join(installed, m.Name()), s.path("node_modules", m.Name())))
		}
	}
	return s
}

func (s *sandbox) path(parts ...string) string { return filepath.Join(s.root, filepath.Join(parts...)) }

// useTodaysClients replaces the code of both clients. The release's tests and pages stay.
func (s *sandbox) useTodaysClients() {
	for _, file := range clientCode(s.t, s.root) {
		must(s.t, os.Remove(s.path(file)))
	}
	root := need.Repository(s.t)
	for _, file := range clientCode(s.t, root) {
		writeFile(s.t, s.path(file), readFile(s.t, filepath.Join(root, file)))
	}
}

// clientCode lists the files of the Python and JavaScript packages in a source tree.
func clientCode(t *testing.T, root string) (files []string) {
	code := regexp.MustCompile(`^client/(python/src/.*|js/.*\.(js|ts|json))$`)
	must(t, fs.WalkDir(os.DirFS(root), "client", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{"testdata", "node_modules", ".venv", "__pycache__"}, d.Name()):
			return fs.SkipDir
		case d.Type().IsRegular() && code.MatchString(file):
			files = append(files, file)
		}
		return nil
	}))
	return files
}

// exec runs a command in a directory of the sandbox. If the command fails, exec returns the error and the output.
func (s *sandbox) exec(dir string, args ...string) (failure string) {
	cmd := exec.CommandContext(s.t.Context(), args[0], args[1:]...)
	cmd.Dir, cmd.Env = s.path(dir), s.env
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState != nil {
		s.t.Logf("%v of processor time for %s", cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime(), path.Base(args[len(args)-1]))
	}
	if err != nil {
		return fmt.Sprintf("%v\n%s", err, out)
	}
	return ""
}

func (s *sandbox) pytest(files []string) []result {
	dir := path.Dir(files[0])
	python := filepath.Join(need.Made(s.t, "integrations/python/.venv"), "bin", "python")
	args := []string{python, "-m", "pytest", "-q", "--tb=short", "--continue-on-collection-errors", "--rootdir", s.root,
		"-o", "junit_family=xunit1", "--junitxml", s.path(reportFile),
		"--deselect", "integrations/python/test_docs.py::test_types"} // runs mypy on the client's source, as `make python` does
	for _, file := range files {
		// test_store.py of 0.2.0 and 0.3.0 takes its seed from the clock, and expects a wrong result for one seed in five.
		text := strings.ReplaceAll(string(readFile(s.t, s.path(file))), "seed = time.time_ns()", "seed = 1")
		writeFile(s.t, s.path(file), []byte(text))
		args = append(args, path.Base(file))
	}
	return s.report("", s.exec(dir, args...))
}

func (s *sandbox) nodeTest(files []string) (results []result) {
	for _, file := range files {
		failure := s.exec(path.Dir(file), need.Tool(s.t, "node"), "--test-reporter=junit",
			"--test-reporter-destination="+s.path(reportFile), path.Base(file))
		results = append(results, s.report(file, failure)...)
	}
	return results
}

func (s *sandbox) vitest(files []string) (results []result) {
	for _, file := range files {
		failure := s.exec("integrations/js", need.Tool(s.t, "node"), s.path("node_modules/vitest/vitest.mjs"), "run", "--globals",
			"--testTimeout=120000", "--hookTimeout=120000", "--reporter=junit", "--outputFile="+s.path(reportFile), "--dir", "suites", path.Base(file))
		results = append(results, s.report(file, failure)...)
	}
	return results
}

func (s *sandbox) scripts(files []string) (results []result) {
	for _, file := range files {
		results = append(results, result{file, s.exec("client/js", need.Tool(s.t, "node"), s.path(file))})
	}
	return results
}

// failover runs the program that cuts a client off from its nodes, over both transports.
func (s *sandbox) failover(files []string) (results []result) {
	for _, file := range files {
		for _, transport := range []string{"websocket", "events"} {
			failure := s.exec(".", "sh", "-c", `exec "$0" "$1" "$CAUSEWAY_CONTROL" "$2" $CAUSEWAY_EDGES`,
				need.Tool(s.t, "node"), file, transport)
			results = append(results, result{file + "::" + transport, failure})
		}
	}
	return results
}

// typeCheck compiles TypeScript programs beside the client. They import written.js as the client without declarations.
func (s *sandbox) typeCheck(files []string) (results []result) {
	writeFile(s.t, s.path("client/js/written.js"), readFile(s.t, s.path("client/js/causeway.js")))
	for _, file := range files {
		writeFile(s.t, s.path("client/js/program.ts"), readFile(s.t, s.path(file)))
		results = append(results, result{file, s.exec("client/js", append(tscArgs(s.t), "--allowJs", "--skipLibCheck", "program.ts")...)})
	}
	return results
}

func tscArgs(t *testing.T) []string {
	return []string{filepath.Join(need.Made(t, ".ci/node_modules"), ".bin", "tsc"), "--noEmit", "--strict", "--target", "es2025", "--module", "nodenext"}
}

const reportFile = "junit.xml"

// junitSuite is the report that all three test runners can write.
type junitSuite struct {
	Suites []junitSuite `xml:"testsuite"`
	Cases  []struct {
		Name     string    `xml:"name,attr"`
		File     string    `xml:"file,attr"`
		Failures []string  `xml:"failure"`
		Errors   []string  `xml:"error"`
		Skipped  *struct{} `xml:"skipped"`
	} `xml:"testcase"`
}

func (j junitSuite) results(file string) (all []result) {
	for _, inner := range j.Suites {
		all = append(all, inner.results(file)...)
	}
	for _, c := range j.Cases {
		r := result{id: cmp.Or(file, c.File) + "::" + c.Name}
		if texts := append(c.Failures, c.Errors...); len(texts) > 0 {
			r.failure = "failed: " + strings.Join(texts, "\n")
		}
		if c.Skipped == nil {
			all = append(all, r)
		}
	}
	return all
}

// report reads and removes the report of a test runner that has ended with the given failure. If file is empty, the
// report names the files. A runner that failed outside its tests, or ran none, counts as a failure of the file.
func (s *sandbox) report(file, failure string) []result {
	var report junitSuite
	text, err := os.ReadFile(s.path(reportFile))
	if err == nil {
		err = errors.Join(xml.Unmarshal(text, &report), os.Remove(s.path(reportFile)))
	}
	results := report.results(file)
	explained := slices.ContainsFunc(results, func(r result) bool { return r.failure != "" })
	if err != nil || len(results) == 0 || failure != "" && !explained {
		results = append(results, result{file, fmt.Sprintf("the report has %d tests (error: %v)\n%s", len(results), err, failure)})
	}
	return results
}
