package openai

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// TestReadme runs the README's shell lines and its program against causeway dev, and compares their output with the README.
func TestReadme(t *testing.T) {
	t.Parallel()
	need.Full(t)
	python := filepath.Join(need.Made(t, "integrations/python/.venv"), "bin", "python")
	page, err := os.ReadFile("../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)```python\n(.*?)```\n\n```text\n(.*?)```").FindStringSubmatch(string(page))
	if blocks == nil {
		t.Fatal("the README has no Python program with its output")
	}
	program, want := blocks[1], blocks[2]

	causeway := binary(t)
	nodetest.AwaitSlot(t)
	port := porttest.Base(t, 1, 101, 102, 201, 301, 401, 451, 452)
	dev := nodetest.Start(t, "dev", exec.Command(causeway, "dev", "--base-port", strconv.Itoa(port), "--data", t.TempDir()))
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	if err := dev.Await(ctx, func() bool { return strings.Contains(dev.Output(), "Stop with Ctrl-C") }); err != nil {
		t.Fatal(err)
	}

	moved := strings.NewReplacer(":7000", ":"+strconv.Itoa(port), ":7101", ":"+strconv.Itoa(port+101),
		":7102", ":"+strconv.Itoa(port+102))
	checkOutage(t, causeway, moved.Replace(string(page)))

	cmd := exec.CommandContext(ctx, python, "-c", moved.Replace(program))
	cmd.Stderr = t.Output()
	if got, err := cmd.Output(); err != nil || string(got) != want {
		t.Errorf("the program printed %q (error: %v), want %q", got, err, want)
	}
}

// checkOutage runs the README's lines that write at two sites. Both sites must then show what the README shows.
func checkOutage(t *testing.T, causeway, page string) {
	t.Helper()
	need.Tool(t, "curl")
	blocks := regexp.MustCompile("(?s)```sh\n(PATH=.*?)```.*?```text\n(.*?)```").FindStringSubmatch(page)
	if blocks == nil {
		t.Fatal("the README has no shell lines with their output")
	}
	lines := strings.Split(strings.TrimSpace(blocks[1]), "\n")
	times := regexp.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d:\d\d`)
	want := times.ReplaceAllString(blocks[2], "")
	shell := func(lines ...string) string {
		script := `causeway() { "$0" "$@"; }` + "\n" + strings.Join(lines, "\n")
		cmd := exec.CommandContext(t.Context(), "bash", "-e", "-c", script, causeway)
		cmd.Stderr = t.Output()
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%v in\n%s", err, script)
		}
		return times.ReplaceAllString(string(out), "")
	}
	shell(lines...)

	// The README pauses before its last line. On a busy machine the sync can take longer than that pause.
	last := lines[len(lines)-1]
	for _, read := range []string{last, strings.Replace(last, "$office", "$shop", 1)} {
		e2etest.Await(t, read+" to print\n"+want, func() bool { return shell(lines[0], read) == want })
	}
}
