package importer

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/tool/exporter"
)

// Options say where an import writes, and how. The caller checks them.
type Options struct {
	Client *client.Client
	Space  string

	Labels     map[string]string // each conversation gets these labels, unless it has a label with the key
	Workers    int               // how many conversations [Importer.ImportFiles] imports in parallel; at least 1
	End        bool              // end every session after its last turn
	Reopen     bool              // import a conversation whose session was erased as a new session of the same name
	AcceptGaps bool              // a conversation that lacks some of its files or text counts as imported
}

// Counts say what an importer has done so far.
type Counts struct {
	Conversations, Turns int64 // all that were imported, also those that the node had already

	NewConversations, NewMessages int64
	NewChanges                    int64 // of context, state, texts and messages

	MissingFiles int64 // attachments and large values of which the files have only the name
	Removed      int64 // messages that were skipped, because they were removed from their sessions
	OwnLabels    int64 // conversations that have another value for a key of [Options.Labels]
}

// Result is the outcome of [Importer.ImportFiles].
type Result struct {
	Counts
	Failed   Failures
	Accepted Failures // the gaps that [Options.AcceptGaps] accepts
}

// Importer writes conversations into one space of a node.
type Importer struct {
	opts        Options
	generations map[string]uint64 // see generationsAfter
	nameLocks   [1024]sync.Mutex  // by a hash of the conversation's name

	// See [Counts].
	conversations, turns      atomic.Int64
	opened, messages, changes atomic.Int64
	missingFiles, removed     atomic.Int64
	ownLabels                 atomic.Int64

	failed, accepted failureList
}

// New returns an importer.
func New(o Options) *Importer { return &Importer{opts: o} }

// Counts returns the counts so far. It may be called while an import runs.
func (im *Importer) Counts() Counts {
	return Counts{
		Conversations: im.conversations.Load(), Turns: im.turns.Load(),
		NewConversations: im.opened.Load(), NewMessages: im.messages.Load(), NewChanges: im.changes.Load(),
		MissingFiles: im.missingFiles.Load(), Removed: im.removed.Load(), OwnLabels: im.ownLabels.Load(),
	}
}

// ImportFiles imports the conversations of some files. It goes on after a file or a conversation that is damaged or refused,
// and stops when the node takes no more. The error names such files, and the reason for a stop. The result is valid also
// with an error: what was written stays, and another run goes on from there.
func (im *Importer) ImportFiles(ctx context.Context, names []string) (Result, error) {
	err := im.runWorkers(ctx, names)
	return Result{Counts: im.Counts(), Failed: im.failed.sorted(), Accepted: im.accepted.sorted()}, err
}

// runWorkers reads the files, and hands their conversations to the workers.
func (im *Importer) runWorkers(ctx context.Context, names []string) (err error) {
	if im.generations, err = generationsAfter(names); err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	jobs := make(chan job) // closed by this function
	room := semaphore.NewWeighted(maxImportBytes)
	var wg sync.WaitGroup
	for range im.opts.Workers {
		wg.Go(func() {
			for j := range jobs {
				err := im.importDocument(ctx, &j)
				room.Release(j.weight())
				switch {
				case err == nil:
					im.conversations.Add(1)
				case im.opts.AcceptGaps && isGap(err):
					im.conversations.Add(1)
					im.accepted.add(&j, err)
				case IsConversationError(err):
					im.failed.add(&j, err)
				default:
					cancel(fmt.Errorf("%s: %w", j.position(), err))
					return
				}
			}
		})
	}
	for i := 0; i < len(names) && ctx.Err() == nil; i++ {
		if failed := readFile(ctx, i, names[i], jobs, room); ctx.Err() == nil {
			err = errors.Join(err, failed)
		}
	}
	close(jobs)
	wg.Wait()
	return errors.Join(err, context.Cause(ctx))
}

// importDocument imports one conversation of a file, with its attachments.
func (im *Importer) importDocument(ctx context.Context, j *job) error {
	if j.Err != nil {
		return j.Err
	}
	paths := map[string]string{} // of the attachments, by file id
	c, err := chatfile.Parse(j.JSON, j.defaultID(), j.attachments.finder(paths))
	grown := false
	if err == nil {
		im.addLabels(&c)
		grown, err = im.writeAfterEarlierSessions(ctx, &c)
	}
	otherChat := errors.Is(err, chatfile.ErrOtherChat)
	if (otherChat || client.IsCode(err, "message_exists")) && c.ID == j.defaultID() {
		return fmt.Errorf("conversation %s: %w. It has no id, so it is named after its line and its file, up to the first dot. "+
			"If another file gives the same name, rename this file", c.ID, err)
	}
	if otherChat {
		return fmt.Errorf("conversation %s: %w. Give it another id in the file, or import it into another space", c.ID, err)
	}
	if client.IsCode(err, "session_erased") {
		if !im.opts.Reopen {
			return &ErasedError{fmt.Errorf("conversation %s: %w", c.ID, err)}
		}
		c.ID, err = im.nextSession(ctx, c.ID)
		if err == nil {
			grown, err = im.writeSameChat(ctx, &c)
		}
	}
	var absent []string
	if err == nil {
		absent, err = im.uploadAttachments(ctx, &c, paths, exporter.FilesDir(j.name))
	}
	if err == nil && grown {
		err = im.checkBranch(ctx, &c)
	}
	if err == nil {
		err = im.checkGaps(&c, absent, exporter.FilesDir(j.name))
	}
	if err != nil && c.ID != "" {
		return fmt.Errorf("conversation %s: %w", c.ID, err)
	}
	return err
}
