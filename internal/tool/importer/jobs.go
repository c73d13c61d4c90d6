package importer

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sync/semaphore"

	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/session"
)

// job is one conversation and its place in the files.
type job struct {
	chatfile.Document
	name string // of the file
	file int    // the index of the file
	// nth counts the conversations that begin on the same line, from 1.
	nth         int
	attachments *attachments
}

// maxImportBytes bounds the JSON of the conversations that the workers hold together. A larger conversation is imported alone.
const maxImportBytes = 16 << 20

// weight is the job's share of [maxImportBytes].
func (j *job) weight() int64 { return min(int64(len(j.JSON)), maxImportBytes) }

func (j *job) position() string { return fmt.Sprintf("%s:%d", j.name, j.Line) }

// defaultID returns the id for a conversation that has none: the file, the line, and the place in the line.
func (j *job) defaultID() string {
	base, _, _ := strings.Cut(filepath.Base(j.name), ".")
	base = strings.TrimLeft(strings.Map(func(c rune) rune {
		if c < 0x80 && session.ValidName("a"+string(c)) {
			return c
		}
		return '-'
	}, base), "._~:-")
	id := fmt.Sprintf("%s-%d", cmp.Or(base[:min(len(base), 100)], "import"), j.Line)
	if j.nth > 1 {
		id += fmt.Sprintf("-%d", j.nth)
	}
	return id
}

// readFile sends the conversations of one file. It acquires the weight of each in room, and the receiver releases it.
func readFile(ctx context.Context, file int, name string, jobs chan<- job, room *semaphore.Weighted) error {
	f, err := os.Open(name)
	if err != nil {
		return fmt.Errorf("import: %w", err)
	}
	defer func() { _ = f.Close() }() // it was only read
	j := job{name: name, file: file, attachments: attachmentsIn(filepath.Dir(name))}
	for doc, err := range chatfile.Documents(f) {
		if err != nil {
			return fmt.Errorf("%s:%d: %w", name, doc.Line, err)
		}
		if doc.Line != j.Line {
			j.nth = 0
		}
		j.Document = doc
		j.nth++
		if room.Acquire(ctx, j.weight()) != nil {
			return context.Cause(ctx)
		}
		select {
		case jobs <- j:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}
