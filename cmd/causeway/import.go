package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/importer"
)

// importSummary is the result of an import or an export.
type importSummary struct {
	Conversations int64       `json:"conversations"`
	Turns         int64       `json:"turns"`
	Seconds       float64     `json:"seconds"`
	TurnsPerS     float64     `json:"turns_per_s"`
	New           *importNews `json:"new,omitempty"` // of an import: what was not there before
	Faults        int         `json:"faults,omitempty"`
	MissingFiles  int64       `json:"missing_files,omitempty"` // attachments and large values of which an export has only the name
	Removed       int64       `json:"removed,omitempty"`       // messages that an import skipped because they were removed from their sessions
	OwnLabels     int64       `json:"own_labels,omitempty"`    // conversations whose file has another value for a key of --label

	LeftOut []string `json:"left_out,omitempty"` // what the format of an export has no place for
}

type importNews struct {
	Conversations int64 `json:"conversations"`
	Messages      int64 `json:"messages"`
	Changes       int64 `json:"changes"` // of context, state, texts and messages
}

func runImport(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	o := importer.Options{Labels: labels{}}
	fs := newFlags("import")
	node.bindSpace(fs)
	fs.Func("label", "`KEY=VALUE` label for each conversation that has none with this key, such as user=ann; may be repeated",
		func(s string) error { return addImportLabel(o.Labels, s) })
	fs.IntVar(&o.Workers, "workers", 16, "number of conversations to import in parallel")
	fs.BoolVar(&o.End, "ended", false, "end every session after its last turn")
	fs.BoolVar(&o.Reopen, "reopen", false, "import a conversation whose session was erased as a new session of the same name")
	fs.BoolVar(&o.AcceptGaps, "partial", false, "succeed even if a conversation is stored without some of its files or text")
	asJSON := fs.Bool("json", false, "print the summary as JSON")
	files, err := parseArgs(fs, args, 1, -1)
	if err != nil {
		return err
	}
	if o.Workers < 1 || o.Workers > 1024 {
		return usagef("import: --workers: got %d, want 1 to 1024", o.Workers)
	}
	if o.Client, err = node.client(); err != nil {
		return err
	}
	o.Space = node.space
	im := importer.New(o)
	begun := time.Now()
	stop := showImportProgress(std.err, im)
	result, err := im.ImportFiles(ctx, files)
	stop()
	s := importSummary{
		Conversations: result.Conversations, Turns: result.Turns, Seconds: time.Since(begun).Seconds(),
		New: &importNews{result.NewConversations, result.NewMessages, result.NewChanges}, Faults: result.Failed.Count,
		MissingFiles: result.MissingFiles, Removed: result.Removed, OwnLabels: result.OwnLabels,
	}
	s.TurnsPerS = float64(s.Turns) / max(s.Seconds, 1e-9)
	if accepted := joinImportFailures(result.Accepted); accepted != nil {
		for line := range strings.Lines(accepted.Error()) {
			fmt.Fprintln(std.err, "causeway: warning:", plain(strings.TrimSpace(line)))
		}
	}
	return errors.Join(printImportSummary(std.out, &s, *asJSON), joinImportFailures(result.Failed), err)
}

// addImportLabel adds the value of one --label to all.
func addImportLabel(all labels, s string) error {
	one := labels{}
	if err := one.set(s); err != nil {
		return err
	}
	for key, value := range one {
		if value == "" || all[key] != "" {
			return fmt.Errorf("got %q, want one value for each key, and no empty one", s)
		}
	}
	maps.Copy(all, one)
	return nil
}

// joinImportFailures returns an error with a line for each failure and a line with their number, or nil if there is no failure.
func joinImportFailures(failures importer.Failures) error {
	if failures.Count == 0 {
		return nil
	}
	var list []error
	for _, err := range failures.Errors {
		if _, erased := errors.AsType[*importer.ErasedError](err); erased {
			err = fmt.Errorf("%w. If the erasure was a mistake, use causeway unerase, or add --reopen", err)
		}
		list = append(list, err)
	}
	return errors.Join(append(list, fmt.Errorf("%d conversations were not imported, or not as a whole", failures.Count))...)
}

func printImportSummary(w io.Writer, s *importSummary, asJSON bool) error {
	if asJSON {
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

// showImportProgress shows the counts on a terminal until stop is called.
func showImportProgress(w io.Writer, im *importer.Importer) (stop func()) {
	if !isTerminal(w) {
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
				counts := im.Counts()
				fmt.Fprintf(w, "\r%d conversations, %d turns ", counts.Conversations, counts.Turns)
			case <-done:
				fmt.Fprint(w, "\r\x1b[K")
				return
			}
		}
	})
	return func() {
		close(done)
		wg.Wait()
	}
}
