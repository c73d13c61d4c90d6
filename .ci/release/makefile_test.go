package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// fakeGo stands in for the go command. Its govulncheck ends with the given status, and its build fails if it sees a tag.
const fakeGo = `#!/bin/sh
case "$*" in
*govulncheck*) exit %d;;
build*) test -z "$(git tag)" && echo compiled;;
esac
`

// The Makefile runs in a repository of its own, whose only commit has a tag.
func TestMakeRelease(t *testing.T) {
	t.Parallel()
	const up, down = http.StatusOK, http.StatusServiceUnavailable
	for _, c := range []struct {
		name, command     string
		database, checker int // the status of the vulnerability database, and that of govulncheck
		released          bool
		says              string
	}{
		{"no findings", "make release", up, 0, true, "compiled"},
		{"no database", "make release", down, 0, false, "could not run"},
		{"waived", "make release WAIVE_VULN=1", down, 0, true, "SKIPPED"},
		{"zero is no waiver", "make release WAIVE_VULN=0", down, 0, false, "could not run"},
		{"the checker fails", "make release", up, 1, false, "Error 1"},
		{"findings cannot be waived", "make release WAIVE_VULN=1", up, 3, false, "Error 3"},
		{"the manual comes from the clone", "make release", up, 0, true, "mkdocs build -f dist/.source/"},
		{"the manual does not build", "make release MKDOCS=false", up, 0, false, "Error 1"},
		{"uncommitted change", "echo >>Makefile && make release", up, 0, false, "commit"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			database := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.WriteHeader(c.database)
			}))
			defer database.Close()
			dir := t.TempDir()
			writeFile(t, dir, "Makefile", string(readFile(t, checkout, "Makefile")))
			writeFile(t, dir, ".ci/stages.mk", string(readFile(t, checkout, ".ci/stages.mk")))
			writeFile(t, dir, "go", fmt.Sprintf(fakeGo, c.checker))
			writeFile(t, dir, ".ci/docs/requirements.txt", "")
			writeFile(t, dir, ".ci/docs/.venv/installed", "")
			cmd := exec.CommandContext(t.Context(), "sh", "-ec", `git init -q; git add .
				git -c user.name=test -c user.email=test@example.com commit -qm test; git tag v1.9.9; `+c.command)
			cmd.Dir = dir
			cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "GO=sh " + dir + "/go", "MKDOCS=echo mkdocs", "GOVULNDB=" + database.URL}
			out, err := cmd.CombinedOutput()
			compiled := strings.Contains(string(out), "compiled")
			if (err == nil) != c.released || compiled != c.released || !strings.Contains(string(out), c.says) {
				t.Errorf("%s: %v; want a release: %t, and %q in the output:\n%s", c.command, err, c.released, c.says, out)
			}
		})
	}
}
