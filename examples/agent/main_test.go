package main

import (
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// asAgent tells the test binary to be the agent.
const asAgent = "CAUSEWAY_EXAMPLE_AGENT"

func TestMain(m *testing.M) {
	if os.Getenv(asAgent) == "" {
		e2etest.Main(m)
		return
	}
	go func() { // ends when the test has gone
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(3)
	}()
	main()
}

// startAgent gives the function that kills it.
func startAgent(t testing.TB, node, errands string) (kill func()) {
	t.Helper()
	cmd := exec.Command(os.Args[0], "--nodes", node, "--errands", errands, "--pace", "1ms")
	cmd.Env = append(os.Environ(), asAgent+"=1")
	cmd.Stderr = t.Output()
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return func() {
		_ = stdin.Close()
		_ = cmd.Process.Kill()
		_ = cmd.Wait() // it was killed, which Wait says
	}
}

// The agent is killed again and again while users write: each message is answered
// once, and each errand run once.
func TestKilledAgent(t *testing.T) {
	t.Parallel()
	const messages = 24
	node := e2etest.NewCluster(t, 1).Sites[0]
	c, err := client.New(node.URL)
	if err != nil {
		t.Fatal(err)
	}
	s := c.Session("default", "hello")
	if _, err := s.Open(t.Context(), client.Opening{}); err != nil {
		t.Fatal(err)
	}
	errands := filepath.Join(t.TempDir(), "errands.txt")
	kill := startAgent(t, node.URL, errands)
	defer func() { kill() }()
	for i := range messages {
		if _, err := s.Append(t.Context(), client.Draft{Role: "user", Text: fmt.Sprintf("My parcel %d?", i)}); err != nil {
			t.Fatal(err)
		}
	}
	rng := rand.New(rand.NewPCG(1, 1))
	answers, results := map[string]int{}, 0
	for change, err := range s.Follow(t.Context(), "") {
		if err != nil {
			t.Fatal(err)
		}
		if m := change.Message; m != nil && m.Role == "tool" {
			results++
		} else if m != nil && strings.HasPrefix(m.ID, "answer-to-") {
			answers[m.ID]++
		}
		if len(answers) == messages {
			break
		}
		if rng.IntN(8) == 0 {
			<-time.After(time.Duration(rng.Int64N(int64(10 * time.Millisecond)))) // somewhere in what it does next
			kill()
			kill = startAgent(t, node.URL, errands)
		}
	}
	for id, n := range answers {
		if n != 1 {
			t.Errorf("%s came %d times", id, n)
		}
	}
	done, err := os.ReadFile(errands)
	if err != nil {
		t.Fatal(err)
	}
	lines := map[string]bool{}
	for line := range strings.Lines(string(done)) {
		lines[line] = true
	}
	if n := strings.Count(string(done), "\n"); len(lines) != messages || n != messages || results != messages {
		t.Errorf("%d errands, %d different, %d results; want %d of each", n, len(lines), results, messages)
	}
}
