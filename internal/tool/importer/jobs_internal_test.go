package importer

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sync/semaphore"
)

// The reader hands out no conversation for which there is no room, however many workers wait.
func TestImportIsBoundedByBytes(t *testing.T) {
	t.Parallel()
	const line = `{"id":"c","turns":[]}`
	file := filepath.Join(t.TempDir(), "conversations.json")
	if err := os.WriteFile(file, []byte(strings.Repeat(line+"\n", 10)), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	jobs, done := make(chan job, 10), make(chan error)
	go func() { done <- readFile(ctx, 0, file, jobs, semaphore.NewWeighted(3*int64(len(line)))) }()
	for range 3 {
		<-jobs
	}
	cancel()
	if err := <-done; err == nil || len(jobs) > 0 {
		t.Errorf("readFile = %v with %d further conversations, want it to wait after 3", err, len(jobs))
	}
	j := job{JSON: make([]byte, maxImportBytes+1)}
	if j.weight() != maxImportBytes {
		t.Errorf("weight of a large conversation = %d, want all the room", j.weight())
	}
}
