package e2etest

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/protocol"
)

// HideFiles moves the files of all sessions out of the data directories below dir, as if they had not arrived yet.
// restore puts them back.
func HideFiles(t testing.TB, dir string) (restore func()) {
	t.Helper()
	hidden := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !protocol.ValidFileID(entry.Name()) {
			return err
		}
		hidden[path] = filepath.Join(t.TempDir(), entry.Name())
		return os.Rename(path, hidden[path])
	})
	if err != nil || len(hidden) == 0 {
		t.Fatalf("%d files hidden in %s: %v", len(hidden), dir, err)
	}
	return func() {
		for path, at := range hidden {
			if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
				t.Error(err)
			}
			if err := os.Rename(at, path); err != nil {
				t.Error(err)
			}
		}
	}
}

// LargePage returns the large value that a [LackingNode] lacks.
func LargePage() string { return strings.Repeat("page ", 80_000) }

// LackingNode returns a node that lacks a photo, a large message and a large value of the context, all of session ann.
// A message in session bob follows them.
func LackingNode(t *testing.T) (node string, arrive func()) {
	t.Helper()
	c := NewCluster(t, 0)
	node = c.CoreURL
	for id, note := range map[string]string{"ann": LargePage(), "bob": ""} {
		Call(t, "POST", node+Sessions, map[string]any{"id": id, "context": map[string]string{"note": note}}, 201, nil)
	}
	Attach(t, node, "ann", "a photo")
	Say(t, node, "ann", "assistant", "Nice.")
	Say(t, node, "ann", "user", LargePage())
	Say(t, node, "bob", "user", "my parcel")
	return node, HideFiles(t, c.Dir)
}

// ServesAroundMissingValues checks that an agent answers a question when its content has arrived, and other questions
// meanwhile. The agent must answer "about " and the first nine letters of the question.
func ServesAroundMissingValues(t *testing.T, agent func(ctx context.Context, node string) error) {
	t.Helper()
	node, arrive := LackingNode(t)
	ctx, stop := context.WithCancel(Context(t))
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() {
		if err := agent(ctx, node); ctx.Err() == nil {
			t.Errorf("the agent ended: %v", err)
		}
	})
	answers := func(id, text string) {
		Await(t, text, func() bool { return strings.Contains(Page(t, node+Sessions+"/"+id+"/messages"), text) })
	}
	answers("bob", "about my parcel")
	Say(t, node, "ann", "user", "something else")
	answers("ann", "about something")
	arrive()
	answers("ann", "about page page")
}
