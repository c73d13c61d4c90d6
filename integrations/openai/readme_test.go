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

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// TestReadme runs the README's program against causeway dev, and compares the output with the README.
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

	moved := strings.NewReplacer(":7000", ":"+strconv.Itoa(port), ":7101", ":"+strconv.Itoa(port+101))
	cmd := exec.CommandContext(ctx, python, "-c", moved.Replace(program))
	cmd.Stderr = t.Output()
	if got, err := cmd.Output(); err != nil || string(got) != want {
		t.Errorf("the program printed %q (error: %v), want %q", got, err, want)
	}
}
