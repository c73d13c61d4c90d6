// Package install runs the install commands of the docs outside the checkout. A local git repository stands in for GitHub.
package install

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

const published = "https://github.com/causeway-sync/causeway"

// user is a directory outside the checkout, and the environment in which commands run there.
type user struct {
	t          *testing.T
	dir        string
	env        []string
	repository string // the URL that stands in for the published one
}

// run runs a command of the shell, and returns what it printed to standard output.
func (u *user) run(command string) string {
	u.t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(u.t.Context(), "sh", "-ec", command)
	cmd.Dir, cmd.Env, cmd.Stderr = u.dir, append(os.Environ(), u.env...), &stderr
	out, err := cmd.Output()
	if err != nil {
		u.t.Fatalf("%s: %v\n%s%s", command, err, out, &stderr)
	}
	return string(out)
}

// publish makes a repository with the checkout's history and, as its last commit, the files as they are now.
// It returns a function that makes users of that repository.
func publish(t *testing.T) func(*testing.T) *user {
	t.Helper()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	setup := &user{t: t, dir: dir, env: []string{"ROOT=" + root}}
	setup.run(`git clone -q --bare --shared --single-branch "$ROOT" causeway.git
		export GIT_DIR="$PWD/causeway.git"
		git -C "$ROOT" --work-tree=. add -A
		git update-ref refs/heads/main "$(git -c user.name=test -c user.email=test@example.com commit-tree -p HEAD -m test "$(git write-tree)")"
		git symbolic-ref HEAD refs/heads/main # go needs a branch, and the checkout may have none`)
	repository := "file://" + filepath.Join(dir, "causeway.git")
	// Git takes the local repository for the published one, and may reach no other. Go gets a module cache of its
	// own, so that the test's commit does not stay in the real one.
	env := []string{
		"GIT_ALLOW_PROTOCOL=file", "GIT_CONFIG_COUNT=2",
		"GIT_CONFIG_KEY_0=url." + repository + ".insteadOf", "GIT_CONFIG_VALUE_0=" + published,
		"GIT_CONFIG_KEY_1=url." + repository + ".insteadOf", "GIT_CONFIG_VALUE_1=" + published + ".git",
		"GOPRIVATE=github.com/causeway-sync", "GOMODCACHE=" + filepath.Join(dir, "modules"),
		"GOFLAGS=-modcacherw -trimpath",
	}
	t.Cleanup(func() { _ = exec.Command("chmod", "-R", "u+w", dir).Run() }) // a toolchain is read-only; TempDir reports what stays
	return func(t *testing.T) *user { return &user{t: t, dir: t.TempDir(), env: env, repository: repository} }
}

// quote returns the first group of a pattern in a page.
func quote(t *testing.T, page, pattern string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../..", page))
	if err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile(pattern).FindSubmatch(text)
	if found == nil {
		t.Fatalf("%s has nothing like %s", page, pattern)
	}
	return string(found[1])
}

// install runs the first command of a page that begins so.
func (u *user) install(page, begins string) {
	u.t.Helper()
	command := quote(u.t, page, "(?m)(?:^|`)("+begins+"[^`\n]+)")
	if strings.HasPrefix(command, "npm") { // npm would fetch an archive from GitHub without asking git
		command = strings.ReplaceAll(command, published+".git", u.repository)
	}
	u.run(command)
}

// example runs the first program of a language in a page against a node, and compares its output with the page.
func (u *user) example(page, language, file, command string) {
	u.t.Helper()
	cluster, _ := e2etest.NewRedis(u.t, 1)
	program := quote(u.t, page, "(?s)```"+language+"\n(.*?)```")
	program = regexp.MustCompile(`http://127\.0\.0\.1:710\d`).ReplaceAllString(program, cluster.Sites[0].URL)
	if err := os.WriteFile(filepath.Join(u.dir, file), []byte(program), 0o600); err != nil {
		u.t.Fatal(err)
	}
	if got, want := u.run(command), quote(u.t, page, "(?s)```"+language+"\n.*?```text\n(.*?)```"); got != want {
		u.t.Errorf("the program of %s prints %q, want %q", page, got, want)
	}
}

func TestInstalls(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	newUser := publish(t)
	const quickstart = "docs/start/quickstart.md"
	t.Run("go", func(t *testing.T) {
		u := newUser(t)
		u.run("go mod init example.com/shop")
		u.install(quickstart, "go get ")
		u.example(quickstart, "go", "main.go", "go run .")
	})
	t.Run("program", func(t *testing.T) {
		u := newUser(t)
		u.env = append([]string{"GOBIN=" + u.dir, "CGO_ENABLED=0"}, u.env...) // as make build, whose compiled packages are in the cache
		u.install("docs/operate/install.md", "go install ")
		latest := strings.TrimSpace(u.run("go list -m -f '{{.Version}}' github.com/causeway-sync/causeway@latest"))
		want := process.Version()
		if parts := strings.Split(latest, "-"); len(parts) == 3 { // a pseudo-version, which ends with the commit
			want += "+" + parts[2]
		}
		if got := u.run("./causeway version"); !strings.HasPrefix(got, "causeway "+want+" ") {
			t.Errorf("the program says %q, want the version %q", got, want)
		}
	})
	t.Run("npm", func(t *testing.T) {
		u := newUser(t)
		u.run("npm init -y")
		u.install(quickstart, "npm install ")
		u.example(quickstart, "js", "main.mjs", "node main.mjs")
		// The adapters and the types are there, and the rest of the repository is not.
		u.run(`node --input-type=module -e 'await import("@causeway-sync/client/ai-sdk")'
			cd node_modules/@causeway-sync/client
			ls client/js/langgraph.js client/js/openai-agents.js client/js/causeway.d.ts
			test ! -e go.mod`)
	})
	t.Run("pip", func(t *testing.T) {
		const page = "client/python/README.md"
		u := newUser(t)
		u.run("python3 -m venv venv")
		u.env = append([]string{"PATH=" + filepath.Join(u.dir, "venv/bin") + ":" + os.Getenv("PATH")}, u.env...)
		u.install(page, "pip install ")
		u.example(page, "python", "main.py", "python main.py")
	})
	t.Run("dapr", func(t *testing.T) {
		u := newUser(t)
		u.env = append([]string{"GOBIN=" + u.dir}, u.env...)
		u.install("docs/integrate/README.md", `go install `)
		if help := u.run("./causeway-dapr -h 2>&1"); !strings.Contains(help, "state.causeway") {
			t.Errorf("the program says %q", help)
		}
	})
}
