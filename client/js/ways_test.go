package js

import (
	"os"
	"os/exec"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// TestWays: what the client keeps and follows, it keeps from those who are no nodes of its own.
func TestWays(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/ways.mjs", "causeway.js")
}

// TestAttempts: the client does what those in other languages do when nodes fail.
func TestAttempts(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/attempts.mjs", "causeway.js", "../testdata/attempts.json")
}

// TestRepeats: a follower tells a retried write once, as those in other languages do.
func TestRepeats(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/repeats.mjs", "causeway.js", "../testdata/repeats.json")
}

// TestServing: questions and takeovers are judged as in the other languages.
func TestServing(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/serving.mjs", "causeway.js", "questions.js", "agenda.js", "../testdata/serving.json")
}

// TestAnswers: answers join their words into few signals, and end without waiting for a pause.
func TestAnswers(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/answers.mjs", "src/answer.js", "src/text.js")
}

// TestPaths: no name leads a call to another path.
func TestPaths(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/paths.mjs", "causeway.js", "history.js")
}

// TestTokens: a token is trimmed, and a malformed one is refused without being shown.
func TestTokens(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/tokens.mjs", "causeway.js")
}

// TestBlocked: a client says why its writes wait.
func TestBlocked(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/blocked.mjs", "causeway.js")
}

// TestViews: an append gives the model view, as in the other languages.
func TestViews(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/views.mjs", "causeway.js", "../testdata/views.json")
}

// TestDurability: a level that the caller named and did not get is an error, and the queue counts the write as delivered.
func TestDurability(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/durability.mjs", "causeway.js")
}

// TestSearch: a search has its query in the body, and fails over like a read.
func TestSearch(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/search.mjs", "causeway.js")
}

// TestOutbox: in Node, writes in an outbox survive kill -9, and are sent in order under their keys.
func TestOutbox(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/outbox.mjs", "causeway.js", "node.js")
}

// TestAge: a queued write says how long it has waited.
func TestAge(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/age.mjs", "causeway.js")
}

// TestFaults: queues, deadlines, versions and labels hold when nodes, tokens and other workers fail.
func TestFaults(t *testing.T) {
	t.Parallel()
	runNode(t, "testdata/faults.mjs", "causeway.js", "node.js", "history.js", "../testdata/actions.json")
}

// dependOn tells the cache of go test that the result depends on these files and directories.
func dependOn(t *testing.T, paths ...string) {
	for _, path := range paths {
		file, err := os.Open(path)
		if err == nil {
			err = file.Close()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// runNode runs a program, which reads the files.
func runNode(t *testing.T, program string, files ...string) {
	node := need.Tool(t, "node")
	dependOn(t, append(files, program)...)
	if out, err := exec.CommandContext(t.Context(), node, program).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
