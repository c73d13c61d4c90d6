package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
	"golang.org/x/term"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/tool/exporter"
)

type importOptions struct {
	nodeFlags
	labels  labels
	workers int
	ended   bool
	reopen  bool
	partial bool
	asJSON  bool
}

// job is one conversation and where it stands.
type job struct {
	chatfile.Document
	name string // of the file
	file int
	// nth counts the conversations that begin on the same line, from 1.
	nth    int
	beside *attachments
}

// maxImportBytes bounds the JSON of the conversations that the workers hold together. A larger conversation is imported alone.
const maxImportBytes = 16 << 20

// weight is the job's share of [maxImportBytes].
func (j *job) weight() int64 { return min(int64(len(j.JSON)), maxImportBytes) }

func (j *job) at() string { return fmt.Sprintf("%s:%d", j.name, j.Line) }

// importSummary is the result of an import or an export.
type importSummary struct {
	Conversations int64   `json:"conversations"`
	Turns         int64   `json:"turns"`
	Seconds       float64 `json:"seconds"`
	TurnsPerS     float64 `json:"turns_per_s"`
	New           *news   `json:"new,omitempty"` // of an import: what was not there before
	Faults        int     `json:"faults,omitempty"`
	MissingFiles  int64   `json:"missing_files,omitempty"` // attachments and large values of which an export has only the name
	Removed       int64   `json:"removed,omitempty"`       // messages that an import skipped because they were removed from their sessions
	OwnLabels     int64   `json:"own_labels,omitempty"`    // conversations whose file has another value for a key of --label
}

type news struct {
	Conversations int64 `json:"conversations"`
	Messages      int64 `json:"messages"`
	Changes       int64 `json:"changes"` // of context, state, texts and messages
}

func runImport(ctx context.Context, args []string, std streams) error {
	o := importOptions{labels: labels{}}
	fs := newFlags("import")
	o.bindSpace(fs)
	fs.Func("label", "`KEY=VALUE` label for each conversation that has none with this key, such as user=ann; may be repeated", o.setLabel)
	fs.IntVar(&o.workers, "workers", 16, "number of conversations to import in parallel")
	fs.BoolVar(&o.ended, "ended", false, "end every session after its last turn")
	fs.BoolVar(&o.reopen, "reopen", false, "import a conversation whose session was erased as a new session of the same name")
	fs.BoolVar(&o.partial, "partial", false, "succeed even if a conversation is stored without some of its files or text")
	fs.BoolVar(&o.asJSON, "json", false, "print the summary as JSON")
	files, err := parseArgs(fs, args, 1, -1)
	if err != nil {
		return err
	}
	if o.workers < 1 || o.workers > 1024 {
		return usagef("import: --workers: got %d, want 1 to 1024", o.workers)
	}
	client, err := o.client()
	if err != nil {
		return err
	}
	im := &importer{importOptions: o, client: client}
	begun := time.Now()
	stop := im.progress(std.err)
	err = im.files(ctx, files)
	stop()
	s := importSummary{
		Conversations: im.conversations.Load(), Turns: im.turns.Load(), Seconds: time.Since(begun).Seconds(),
		New: &news{im.opened.Load(), im.messages.Load(), im.changes.Load()}, Faults: im.faults.count,
		MissingFiles: im.missingFiles.Load(), Removed: im.removed.Load(), OwnLabels: im.ownLabels.Load(),
	}
	s.TurnsPerS = float64(s.Turns) / max(s.Seconds, 1e-9)
	if accepted := im.accepted.err(); accepted != nil {
		for line := range strings.Lines(accepted.Error()) {
			fmt.Fprintln(std.err, "causeway: warning:", plain(strings.TrimSpace(line)))
		}
	}
	return errors.Join(im.show(std.out, &s), im.faults.err(), err)
}

func (im *importer) show(w io.Writer, s *importSummary) error {
	if im.asJSON {
		return printJSON(w, s)
	}
	_, err := fmt.Fprintf(w, "imported %d conversations, %d turns in %.1f s: %.0f turns/s\n"+
		"new: %d conversations, %d messages, %d other changes\n",
		s.Conversations, s.Turns, s.Seconds, s.TurnsPerS, s.New.Conversations, s.New.Messages, s.New.Changes)
	if err == nil && s.MissingFiles > 0 {
		_, err = fmt.Fprintf(w, "%d attachments are not in the export; their messages name them\n", s.MissingFiles)
	}
	if err == nil && s.Removed > 0 {
		_, err = fmt.Fprintf(w, "%d messages were skipped because they are redacted, compacted or cleared\n", s.Removed)
	}
	if err == nil && s.OwnLabels > 0 {
		_, err = fmt.Fprintf(w, "%d conversations keep the value that their file has for a key of --label\n", s.OwnLabels)
	}
	return err
}

// importer writes conversations, several at a time.
type importer struct {
	generations map[string]uint64 // see generationsAfter
	nameLocks   [1024]sync.Mutex  // by a hash of the conversation's name

	importOptions
	client                    *client.Client
	conversations, turns      atomic.Int64
	opened, messages, changes atomic.Int64
	missingFiles, removed     atomic.Int64
	ownLabels                 atomic.Int64
	faults                    faults
	accepted                  faults // the gaps that --partial accepts
}

// faults are conversations that were not imported, and why.
type faults struct {
	mu    sync.Mutex // guards what follows
	list  []fault
	count int
}

type fault struct {
	file, line int
	err        error
}

// maxFaults bounds how many faults are shown.
const maxFaults = 10_000

func (f *faults) add(j *job, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.count++; f.count <= maxFaults {
		f.list = append(f.list, fault{j.file, j.Line, fmt.Errorf("%s: %w", j.at(), err)})
	}
}

// err lists the faults in the order of the files; nil if there are none.
func (f *faults) err() error {
	if f.count == 0 {
		return nil
	}
	slices.SortStableFunc(f.list, func(a, b fault) int {
		return cmp.Or(cmp.Compare(a.file, b.file), cmp.Compare(a.line, b.line))
	})
	list := make([]error, 0, len(f.list)+1)
	for _, one := range f.list {
		list = append(list, one.err)
	}
	return errors.Join(append(list, fmt.Errorf("%d conversations were not imported, or not as a whole", f.count))...)
}

// progress shows counts on a terminal until the function it gives is called.
func (im *importer) progress(w io.Writer) (stop func()) {
	f, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return func() {}
	}
	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		tick := time.NewTicker(200 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				fmt.Fprintf(f, "\r%d conversations, %d turns ", im.conversations.Load(), im.turns.Load())
			case <-done:
				fmt.Fprint(f, "\r\x1b[K")
				return
			}
		}
	})
	return func() {
		close(done)
		wg.Wait()
	}
}

// files imports all files. It goes on after a file or conversation that is damaged or refused, and
// ends when no more can be written: what was written stays, and another run goes on from
// there.
func (im *importer) files(ctx context.Context, names []string) (err error) {
	if im.generations, err = generationsAfter(names); err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	jobs := make(chan job) // closed by this function
	room := semaphore.NewWeighted(maxImportBytes)
	var wg sync.WaitGroup
	for range im.workers {
		wg.Go(func() {
			for j := range jobs {
				err := im.document(ctx, &j)
				room.Release(j.weight())
				switch {
				case err == nil:
					im.conversations.Add(1)
				case im.partial && isGap(err):
					im.conversations.Add(1)
					im.accepted.add(&j, err)
				case isFault(err):
					im.faults.add(&j, err)
				default:
					cancel(fmt.Errorf("%s: %w", j.at(), err))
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

// isFault reports whether an error is that of one conversation; else the node takes none.
func isFault(err error) bool {
	p, refused := errors.AsType[*client.Problem](err)
	if refused {
		return p.Status < http.StatusInternalServerError && p.Status != http.StatusTooManyRequests
	}
	return !errors.Is(err, client.ErrUnreachable) && !errors.Is(err, context.Canceled)
}

// readFile sends the conversations of one file. It acquires the weight of each in room, and the receiver releases it.
func readFile(ctx context.Context, file int, name string, jobs chan<- job, room *semaphore.Weighted) error {
	f, err := os.Open(name)
	if err != nil {
		return fmt.Errorf("import: %w", err)
	}
	defer func() { _ = f.Close() }() // it was only read
	j := job{name: name, file: file, beside: attachmentsIn(filepath.Dir(name))}
	for doc, err := range chatfile.Documents(f) {
		if err != nil {
			return fmt.Errorf("%s:%d: %w", name, doc.Line, err)
		}
		if doc.Line != j.Line {
			j.nth = 0
		}
		j.Document, j.nth = doc, j.nth+1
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

// unnamed is the id of a conversation that has none: the file, the line, and the place in the line.
func (j *job) unnamed() string {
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

func (im *importer) document(ctx context.Context, j *job) error {
	if j.Err != nil {
		return j.Err
	}
	beside := map[string]string{} // paths by file id
	c, err := chatfile.Parse(j.JSON, j.unnamed(), j.beside.finder(beside))
	grown := false
	if err == nil {
		im.label(&c)
		grown, err = im.afterEarlier(ctx, &c)
	}
	otherChat := errors.Is(err, chatfile.ErrOtherChat)
	if (otherChat || client.IsCode(err, "message_exists")) && c.ID == j.unnamed() {
		return fmt.Errorf("conversation %s: %w. It has no id, so it is named after its line and its file, up to the first dot. "+
			"If another file gives the same name, rename this file", c.ID, err)
	}
	if otherChat {
		return fmt.Errorf("conversation %s: %w. Give it another id in the file, or import it into another space", c.ID, err)
	}
	if client.IsCode(err, "session_erased") {
		if !im.reopen {
			return fmt.Errorf("conversation %s: %w. If the erasure was a mistake, use causeway unerase, or add --reopen", c.ID, err)
		}
		if c.ID, err = im.nextSession(ctx, c.ID); err == nil {
			grown, err = im.sameChat(ctx, &c)
		}
	}
	var absent []string
	if err == nil {
		absent, err = im.upload(ctx, &c, beside, exporter.FilesDir(j.name))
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

// notExported is imported in place of a value that an export lacks. A placeholder would promise that the value arrives.
const notExported = `"[causeway: this content was missing from the export]"`

// withoutOpening returns a part of a copy for a session that somebody else has opened.
func withoutOpening(part []byte) ([]byte, error) {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(part, &members); err != nil {
		return nil, err
	}
	delete(members, "session")
	return rawjson.Marshal(members)
}

// upload stores the files that a conversation names. They are embedded in it, have a path in beside, or lie in dir.
// It returns the others.
func (im *importer) upload(ctx context.Context, c *chatfile.Conversation, beside map[string]string, dir string) (absent []string, _ error) {
	ids, err := im.filesToUpload(ctx, c)
	if err != nil {
		return nil, err
	}
	named, s := session.Among(ids), im.client.Session(im.space, c.ID)
	maps.DeleteFunc(c.Embedded, func(id string, _ []byte) bool { return !named(id) })
	maps.DeleteFunc(beside, func(id, _ string) bool { return !named(id) })
	if err := putAttachments(ctx, s, c.Embedded, beside); err != nil {
		return nil, err
	}
	return putFiles(ctx, s, dir, slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
		_, embedded := c.Embedded[id]
		return embedded || beside[id] != ""
	}))
}

// conversation writes what the session lacks, and reports whether it added messages to a session that was there. With merge,
// that session may be another one than the conversation's. The turns that were removed from the session are deleted from c,
// so that their files are not uploaded again.
func (im *importer) conversation(ctx context.Context, c *chatfile.Conversation, merge bool) (grown bool, err error) {
	opened := false
	var removed []string
	for part, err := range c.Parts() {
		if err == nil && merge {
			part, err = withoutOpening(part)
		}
		if err != nil {
			return false, err
		}
		done, err := im.write(ctx, c.ID, large.ReplacePlaceholders(part, notExported))
		if err != nil {
			return false, err
		}
		opened, grown = opened || done.Opened, grown || done.Messages > 0
		if done.Removed != nil {
			removed = append(removed, *done.Removed...)
		}
	}
	if !opened {
		if err := im.labelExisting(ctx, c); err != nil {
			return false, err
		}
	}
	im.turns.Add(int64(len(c.Turns)))
	im.removed.Add(int64(len(removed)))
	isRemoved := session.Among(removed)
	c.Turns = slices.DeleteFunc(c.Turns, func(t chatfile.Turn) bool { return isRemoved(t.ID) })
	return grown && !opened, im.finish(ctx, c)
}

// finish writes the texts of a conversation, and ends it if that is asked for.
func (im *importer) finish(ctx context.Context, c *chatfile.Conversation) error {
	names := slices.Sorted(maps.Keys(c.Texts))
	for _, change := range c.Changes {
		if _, listed := c.Texts[change.Text]; change.Text != "" && !listed { // the text is empty
			names = append(names, change.Text)
		}
	}
	for _, name := range names {
		if err := im.text(ctx, c, name); err != nil {
			return fmt.Errorf("text %s: %w", name, err)
		}
	}
	if !im.ended {
		return nil
	}
	err := im.client.Do(ctx, client.Call{Priority: "import",
		Method: http.MethodPost, Path: client.Path(im.space, c.ID, "/transitions"),
		Body: []byte(`{"to":"ended"}`), Key: "import:" + c.ID + ":ended",
	}, nil)
	if client.IsCode(err, "illegal_transition") { // it has ended
		return nil
	}
	return err
}

// importAnswer is what a node answers to a call of the import.
type importAnswer struct {
	session.Imported
	Version string `json:"version"`
}

// write makes a call of the import and counts what was new.
func (im *importer) write(ctx context.Context, id string, body []byte) (done importAnswer, err error) {
	err = im.client.Do(ctx, client.Call{Priority: "import",
		Method: http.MethodPost, Path: client.Path(im.space, id, "/import"), Body: body,
	}, &done)
	if err != nil {
		return done, err
	}
	if done.Opened {
		im.opened.Add(1)
	}
	im.messages.Add(int64(done.Messages))
	im.changes.Add(int64(done.Changes))
	return done, nil
}
