package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// beCommand has the test binary be causeway, for the scripts of pages.
const beCommand = "CAUSEWAY_TEST_COMMAND"

func TestMain(m *testing.M) {
	if os.Getenv(beCommand) != "" {
		main()
		return
	}
	nodetest.Main(m)
}

// example is a block of code in a page.
type example struct {
	page, language, text string
	line                 int
	notRun               string // why: what stands in <!-- not run: … --> above it
	until                string // it goes on until it is stopped, which is when its output has this: <!-- until: … -->
	file                 string // it is this file of a program with several, which a test of its own runs: <!-- file: … -->
}

func (e *example) String() string { return fmt.Sprintf("%s:%d", e.page, e.line) }

var (
	opening = regexp.MustCompile("^```([a-z]*)$")
	reason  = regexp.MustCompile(`^<!-- (not run|until|file): (.+) -->$`)
)

func examplesOf(t *testing.T, page string) (list []example) {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(text), "\n")
	for i := 0; i < len(lines); i++ {
		m := opening.FindStringSubmatch(lines[i])
		if m == nil {
			continue
		}
		e := example{page: strings.TrimPrefix(page, "../../"), language: m[1], line: i + 1}
		if why := reason.FindStringSubmatch(lines[max(i-1, 0)]); why != nil && why[1] == "until" {
			e.until = why[2]
		} else if why != nil && why[1] == "file" {
			e.file = why[2]
		} else if why != nil {
			e.notRun = why[2]
		}
		for i++; lines[i] != "```"; i++ {
			e.text += lines[i] + "\n"
		}
		list = append(list, e)
	}
	return list
}

// pages returns all pages of the manual, also those of the simulator and the judge, the README and the guide for contributors.
func pages(t *testing.T) []string {
	t.Helper()
	list, err := filepath.Glob("../../docs/*/*.md")
	if err != nil || len(list) < 50 {
		t.Fatalf("%d pages, %v", len(list), err)
	}
	list = append(list, "../../sim/README.md", "../../sim/model.md", "../../sim/fault-coverage.md",
		"../../sim/scenario/README.md", "../../sim/scenario/facts.md",
		"../../judge/README.md", "../../judge/pairs/README.md", "../../judge/powercut/README.md")
	first := "../../docs/start/quickstart.md" // others go on with its session
	return append([]string{first}, append(slices.DeleteFunc(list, func(page string) bool { return page == first }),
		"../../docs/README.md", "../../README.md", "../../CONTRIBUTING.md")...)
}

// TestDocs runs the examples of all pages beside one cluster. What a page marks as not run, and what is for several
// machines (console), is read by TestCommandsInDocs.
// The programs of docs/integrate and client, which need packages of others, are run by the tests in integrations.
//
//test:norace runs the simulator and builds programs
func TestDocs(t *testing.T) {
	t.Parallel()
	need.Tool(t, "curl")
	dir := t.TempDir()
	base := freeBase(t)
	defer dev(t, base, filepath.Join(dir, "data"))()
	here := func(text string) string { return moved(t, text, base) }
	bin := filepath.Join(dir, "bin")
	commandHere(t, bin)
	if err := os.WriteFile(filepath.Join(dir, "my.yaml"), []byte(examplesOf(t, "../../sim/scenario/README.md")[0].text), 0o600); err != nil {
		t.Fatal(err)
	}
	run, left := 0, 0
	for _, page := range pages(t) {
		if strings.HasPrefix(page, "../../docs/integrate/") {
			continue
		}
		var script strings.Builder
		var endless []example
		script.WriteString(preamble)
		for i, e := range examplesOf(t, page) {
			all := examplesOf(t, page)
			switch {
			case e.file != "" && e.page == loginPage: // TestLoginExample runs it
			case e.language == "console" && e.page == loginPage: // TestSecurityOfDocs runs it
			case e.language == "console" && e.page == "docs/"+recoveryPage+".md": // TestRecoveryOfDocs runs it
			case e.language == "console" && e.page == "docs/reference/recovery.md": // TestSoakRestoreWithOneKey runs it
			case e.language == "console" && e.page == "docs/"+networkPage+".md": // TestNetworkOfDocs runs it
			case e.language == "console" && e.page == "docs/secure/erasure.md": // TestMistakesOfDocs runs it
			case e.language == "console" && e.page == "docs/operate/regions.md": // TestRegionsOfDocs runs it
			case e.file != "" && e.page == "docs/develop/testing.md": // integrations/openai runs it
			case e.language == "js" && e.page == "docs/develop/serving.md": // integrations/js runs it
			case e.file != "" && e.page == "docs/secure/tablet.md": // integrations/network runs it
			case e.language == "console" && e.page == "docs/operate/cluster.md": // integrations/network and docstwo_test.go run it
			case e.language == "console" && e.page == "README.md": // repeats commands of that page and of the simulator's guide
			case e.page == "docs/operate/install.md" && strings.Contains(e.text, "found acme"): // TestKubernetesOfDocs runs it
			case e.page == "docs/operate/install.md" && strings.HasSuffix(e.notRun, "make kubernetes-test runs it"):
			case strings.HasSuffix(e.notRun, "the systemd stage runs it"):
			case e.notRun != "":
				left++
				t.Logf("%s is not run: %s", &e, e.notRun)
			case e.language == "console":
				left++
				t.Logf("%s is not run here: it is for several machines", &e)
			case e.until != "":
				run++
				endless = append(endless, e)
			case e.language == "sh":
				run++
				script.WriteString("at=" + e.String() + "\n" + here(e.text))
			case e.language == "go" || e.language == "js":
				run++
				want := ""
				if i+1 < len(all) && all[i+1].language == "text" {
					want = all[i+1].text
				}
				runProgram(t, &e, here(e.text), want)
			}
		}
		if script.String() != preamble {
			runScript(t, dir, bin, here("http://127.0.0.1:7101"), script.String())
		}
		for _, e := range endless {
			t.Run(filepath.Base(e.String()), func(t *testing.T) { runUntil(t, bin, &e, here(nodesOfAgent)) })
		}
	}
	if run < 16 || left > 9 {
		t.Errorf("%d examples run and %d do not, want at least 16, and at most 9", run, left)
	}
}

// commandHere makes a directory with the command causeway, which is this test.
func commandHere(t *testing.T, dir string) (path string) {
	t.Helper()
	itself, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	path = filepath.Join(dir, "causeway")
	command := fmt.Sprintf("#!/bin/sh\n%s=1 exec %q \"$@\"\n", beCommand, itself)
	if err := errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(path, []byte(command), 0o700)); err != nil {
		t.Fatal(err)
	}
	return path
}

// exampleMax ends the examples of a page, or a program, that hang: clients go on trying while no node answers.
// The simulator's examples need several minutes under the race detector on a busy machine.
const exampleMax = 10 * time.Minute

// preamble has a script end at the first command that fails, calls that are refused included.
const preamble = `set -euo pipefail
trap 'code=$?; [ $code = 0 ] || echo "failed in $at"; kill $(jobs -p) 2>/dev/null || true' EXIT
curl() { command curl -sS --fail-with-body "$@"; }
`

func runScript(t *testing.T, dir, bin, node, script string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), exampleMax)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", script)
	cmd.WaitDelay = time.Second
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"), "CAUSEWAY_NODE="+node)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// runProgram runs a program in Go or JavaScript and compares what it prints.
func runProgram(t *testing.T, e *example, text, want string) {
	t.Helper()
	dir := t.TempDir()
	file, args := filepath.Join(dir, "main.go"), []string{filepath.Join(dir, "main")}
	if e.language == "js" {
		client, err := filepath.Abs("../../client/js/causeway.js")
		if err != nil {
			t.Fatal(err)
		}
		file = filepath.Join(dir, "main.mjs")
		args = []string{"node", file}
		text = strings.ReplaceAll(text, `"@causeway-sync/client"`, strconv.Quote("file://"+client))
		text = strings.ReplaceAll(text, `"@causeway-sync/client/serve"`, strconv.Quote("file://"+filepath.Join(filepath.Dir(client), "serve.js")))
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if e.language == "go" {
		if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", args[0], file).CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", e, err, out)
			return
		}
	}
	if _, err := exec.LookPath(args[0]); err != nil {
		t.Run(e.language, func(t *testing.T) { need.Tool(t, args[0]) }) // the other examples of the page go on
		return
	}
	ctx, cancel := context.WithTimeout(t.Context(), exampleMax)
	defer cancel()
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.WaitDelay = time.Second
	cmd.Stderr = t.Output()
	if out, err := cmd.Output(); err != nil || string(out) != want {
		t.Errorf("%s: %v, it prints\n%s\nwant\n%s", e, err, out, want)
	}
}

// TestCommandsInDocs reads what no test runs: commands in examples and between backquotes have only flags that there
// are, configurations only keys that there are, and JSON can be read.
func TestCommandsInDocs(t *testing.T) {
	t.Parallel()
	clients, err := filepath.Glob("../../client/*/*.md")
	if err != nil || len(clients) < 2 {
		t.Fatalf("%d pages of clients, %v", len(clients), err)
	}
	checked := 0
	for _, page := range append(pages(t), clients...) {
		for _, e := range examplesOf(t, page) {
			switch e.language {
			case "sh", "console":
				for line := range strings.Lines(strings.ReplaceAll(e.text, "\\\n", " ")) {
					checked += checkCommands(t, e.String(), line)
				}
			case "yaml":
				if !strings.HasSuffix(page, "sim/scenario/README.md") { // read by the tests of package scenario
					checkConfiguration(t, &e)
				}
			case "json":
				if !json.Valid([]byte(e.text)) {
					t.Errorf("%s is no JSON", &e)
				}
			case "go", "js", "python", "text", "":
			default:
				t.Errorf("%s: no test knows what %q is", &e, e.language)
			}
		}
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile("`(causeway [^`]+)`").FindAllStringSubmatch(fences.ReplaceAllString(string(text), ""), -1) {
			checked += checkCommands(t, page, m[1])
		}
	}
	if checked < 70 {
		t.Errorf("%d commands were checked, want 70 or more", checked)
	}
}

func checkConfiguration(t *testing.T, e *example) {
	t.Helper()
	asEdge, asCore, asRollout := edge.DefaultConfig(), core.DefaultConfig(), wanted{}
	err := config.Parse(e.String(), []byte(e.text), &asEdge)
	if strings.HasPrefix(e.text, "rollout: ") {
		err = config.Parse(e.String(), []byte(e.text), &asRollout)
	}
	if err2 := config.Parse(e.String(), []byte(e.text), &asCore); err != nil && err2 != nil {
		t.Errorf("no configuration of an edge: %v; nor of a core node: %v", err, err2)
	}
}

var (
	causewayCommand = regexp.MustCompile(`(?:^|[\s(|;&])causeway ([^|;&#)>]*)`)
	commandWord     = regexp.MustCompile(`^[a-z]+$`)
	flagLine        = regexp.MustCompile(`(?m)^  --?(\S+)`)
)

// checkCommands looks at each causeway command of a line.
func checkCommands(t *testing.T, where, line string) (count int) {
	t.Helper()
	for _, m := range causewayCommand.FindAllStringSubmatch(line, -1) {
		var path []string
		help, words := "", strings.Fields(m[1])
		for len(words) > 0 && commandWord.MatchString(words[0]) {
			code, out, _ := cli(t, "", append(append([]string{}, path...), words[0], "--help")...)
			if code != 0 || !strings.HasPrefix(out, "Usage: causeway "+strings.Join(append(path, words[0]), " ")) {
				break // an argument
			}
			path, words, help = append(path, words[0]), words[1:], out
		}
		if help == "" {
			t.Errorf("%s: there is no command causeway %s", where, m[1])
			continue
		}
		count++
		known := map[string]bool{"-help": true}
		for _, f := range flagLine.FindAllStringSubmatch(help, -1) {
			known["-"+f[1]] = true
		}
		for _, word := range words {
			flag, _, _ := strings.Cut(strings.Trim(word, "[](),.'\""), "=")
			if strings.HasPrefix(flag, "--") && !known[flag[1:]] {
				t.Errorf("%s: causeway %s has no flag %s", where, strings.Join(path, " "), flag)
			}
		}
	}
	return count
}
