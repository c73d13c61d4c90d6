package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/chatfile"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// exportAhead is how many sessions are read while one is written.
const exportAhead = 8

// A node that is new, or was away, is given so long to get the rest of the space from the core.
const (
	wholeEvery    = 250 * time.Millisecond
	wholePatience = 10 * time.Minute
)

func runExport(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("export")
	node.bindSpace(fs)
	out := fs.String("out", "", "`FILE` file to write, compressed if its name ends in .gz (default: standard output)")
	var gaps gapFlags
	gaps.bind(fs, "do not wait for sessions and files that the node lacks, and succeed without them")
	asJSON := fs.Bool("json", false, "print the summary as JSON")
	label := fs.String("label", "", "`KEY=VALUE` export only the sessions with this label")
	name := fs.String("session", "", "`ID` export only this session")
	format := fs.String("format", formatCauseway, "`causeway|openai` whole sessions, or only what was said, in OpenAI's chat format")
	if err := parseFlags(fs, args); err != nil {
		return err
	}
	if *format != formatCauseway && *format != formatOpenAI {
		return usagef("export: --format: got %q, want %s or %s", *format, formatCauseway, formatOpenAI)
	}
	if *label != "" && (*name != "" || labels{}.set(*label) != nil) {
		return usagef("export: want either --label KEY=VALUE or --session NAME, or neither")
	}
	client, err := node.client()
	if err != nil {
		return err
	}
	ex := &exporter{client: client, space: node.space, label: *label, name: *name, format: *format}
	ex.hurried.Store(gaps.partial)
	if ex.once, err = node.client(); err != nil {
		return err
	}
	ex.once.Tries = 1
	if *label != "" && !given(fs, "space") {
		if err := checkOnlySpace(ctx, client, "export", node.space, *label); err != nil {
			return err
		}
	}
	pointOutSpace(ctx, ex.once, node.space, std.err)
	summary := std.err
	begun := time.Now()
	if *name == "" {
		if err := ex.awaitWhole(ctx, std.err); err != nil {
			return err
		}
	}
	if *out == "" {
		err = ex.write(ctx, std.out)
	} else {
		summary = std.out
		err = ex.writeWithFiles(ctx, *out)
	}
	if err != nil {
		return err
	}
	err = ex.report(summary, std.err, begun, *asJSON)
	if err == nil && !gaps.accepted() && (ex.behind || len(ex.away)+len(ex.missing)+ex.left > 0) {
		return errors.New("the export is not whole; --partial accepts that")
	}
	return err
}

// report names what was left out, and prints the summary.
func (ex *exporter) report(summary, warnings io.Writer, begun time.Time, asJSON bool) error {
	if ex.behind {
		fmt.Fprintln(warnings, "sessions or messages may not be in the output: the node has not got all of the space from the core or another region")
	}
	for _, id := range ex.away {
		fmt.Fprintf(warnings, "session %s is not in the output: the node could not fetch its older messages or large values from the core\n", id)
	}
	for _, f := range ex.missing {
		fmt.Fprintf(warnings, "session %s is in the output without file %s: the node could not get the file\n", f.Session, f.ID)
	}
	if ex.left > 0 {
		fmt.Fprintf(warnings, "the output lacks %s: only --out writes files, in a directory beside the output\n", plural(ex.left, "attachment"))
	}
	s := importSummary{Conversations: ex.conversations, Turns: ex.turns, Seconds: time.Since(begun).Seconds()}
	s.MissingFiles = int64(len(ex.missing))
	s.TurnsPerS = float64(s.Turns) / max(s.Seconds, 1e-9)
	if asJSON {
		return printJSON(summary, s)
	}
	_, err := fmt.Fprintf(summary, "exported %d conversations, %d turns in %.1f s: %.0f turns/s\n",
		s.Conversations, s.Turns, s.Seconds, s.TurnsPerS)
	return err
}

// exporter writes the sessions of a space, sorted by id.
type exporter struct {
	client               *client.Client
	once                 *client.Client  // tries a call once
	hurried              atomic.Bool     // the export no longer waits for what the node lacks
	behind               bool            // the node lacked a part of the space
	away                 []string        // sessions that are left out, because their history is away
	missing              []protocol.File // attachments and large values that the node could not get
	space, format        string
	label, name          string          // select sessions; empty: all
	files                string          // directory for files; empty: they are left out
	left                 int             // files that were
	saved                map[string]bool // the files of this export; true if an earlier one had left the file
	conversations, turns int64
}

// fetched is one session read, or why not.
type fetched struct {
	chatfile.Conversation
	chat *chatfile.Chat // in OpenAI's format; Conversation then has only the id
	gone bool           // erased or expired since it was listed, or nothing for the format
	away bool           // left out, since its history is; err says more
	err  error
}

// line returns what is written of the session, and its number of messages.
func (f *fetched) line() (line any, turns int) {
	if f.chat != nil {
		return f.chat, len(f.chat.Messages)
	}
	return &f.Conversation, len(f.Turns)
}

// awaitWhole waits until the node has all that the core has of the space. It notes if that does not happen in time.
func (ex *exporter) awaitWhole(ctx context.Context, say io.Writer) error {
	end := time.Now().Add(wholePatience)
	for told := false; ; told = true {
		var page struct{ Behind bool }
		err := apiGet(ctx, ex.client, client.Path(ex.space, "", "/sessions?limit=1"), &page)
		ex.behind = page.Behind
		if err != nil || !ex.behind || ex.hurried.Load() || time.Now().After(end) {
			return err
		}
		if !told {
			fmt.Fprintln(say, "a part of the space is still on its way from the core or another region: waiting for it (--partial does not)")
		}
		if lifecycle.Sleep(ctx, wholeEvery) != nil {
			return context.Cause(ctx)
		}
	}
}

func (ex *exporter) write(ctx context.Context, w io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	results, wait := ex.readAhead(ctx)
	defer wait()
	defer cancel()
	buffered := bufio.NewWriterSize(w, 64<<10)
	for slot := range results {
		c := <-slot
		if c.away {
			ex.away = append(ex.away, c.ID)
		} else if c.err != nil {
			return c.err
		}
		if c.gone || c.away {
			continue
		}
		line, turns := c.line()
		if err := ex.addFiles(ctx, &c.Conversation, line); err != nil {
			return err
		}
		if err := printJSON(buffered, line); err != nil {
			return err
		}
		ex.conversations++
		ex.turns += int64(turns)
	}
	if ctx.Err() != nil { // the list of sessions may have been cut off
		return context.Cause(ctx)
	}
	return buffered.Flush()
}

// selected yields the sessions to export, by name.
func (ex *exporter) selected(ctx context.Context) iter.Seq2[session.Document, error] {
	if ex.name == "" {
		return ex.client.Sessions(ctx, ex.space, client.SessionFilter{Label: ex.label, ByName: true})
	}
	return func(yield func(session.Document, error) bool) {
		var doc session.Document
		err := apiGet(ctx, ex.client, client.Path(ex.space, ex.name, "?missing=mark"), &doc)
		yield(doc, err)
	}
}

// readAhead reads sessions a few at a time and gives them in the order of their names, in
// which none moves while somebody writes. wait returns when every reader has ended.
func (ex *exporter) readAhead(ctx context.Context) (results <-chan chan fetched, wait func()) {
	queue := make(chan chan fetched, exportAhead) // closed by the goroutine below
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer close(queue)
		for d, err := range ex.selected(ctx) {
			slot := make(chan fetched, 1)
			select {
			case queue <- slot:
			case <-ctx.Done():
				return
			}
			if err != nil {
				slot <- fetched{err: err}
				return
			}
			go func() { slot <- ex.fetch(ctx, &d) }()
		}
	}()
	return queue, func() {
		for slot := range queue {
			<-slot
		}
		<-ended
	}
}

func (ex *exporter) fetch(ctx context.Context, d *session.Document) fetched {
	if ex.format == formatOpenAI {
		return ex.fetchChat(ctx, d)
	}
	return ex.fetchCopy(ctx, d.ID)
}

// failed decides what becomes of a session that could not be read. After one session whose history is away, the export
// cannot be whole, so it does not wait for the others.
func (ex *exporter) failed(id string, err error) fetched {
	if isGone(err) {
		return fetched{gone: true}
	}
	if isAway(err) {
		ex.hurried.Store(true)
	}
	return fetched{Conversation: chatfile.Conversation{ID: id}, away: isAway(err), err: fmt.Errorf("session %s: %w", id, err)}
}

// fetchCopy reads a session part by part.
func (ex *exporter) fetchCopy(ctx context.Context, id string) fetched {
	var whole session.Copy
	for after := "?missing=mark"; after != ""; {
		part, err := ex.part(ctx, id, after)
		if err != nil {
			return ex.failed(id, err)
		}
		if whole.Session == nil {
			whole = part
		} else {
			whole.Messages = append(whole.Messages, part.Messages...)
			whole.MissingFiles = append(whole.MissingFiles, part.MissingFiles...)
		}
		if after = ""; part.Next != "" {
			after = "?missing=mark&after=" + url.QueryEscape(part.Next)
		}
	}
	c, err := chatfile.FromCopy(&whole)
	if err == nil {
		c.Texts, err = ex.texts(ctx, id, whole.Session.Texts)
	}
	if err != nil {
		return ex.failed(id, err)
	}
	return fetched{Conversation: c}
}

// part reads a part of a session. A hurried export does not wait for history: each of thousands of sessions would take
// seconds.
func (ex *exporter) part(ctx context.Context, id, query string) (part session.Copy, err error) {
	call := client.Call{Method: http.MethodGet, Path: client.Path(ex.space, id, "/copy"+query)}
	if ex.hurried.Load() {
		if err = ex.once.Do(ctx, call, &part); err == nil || isAway(err) {
			return part, err
		}
	}
	begun := time.Now()
	if err = ex.client.Do(ctx, call, &part); err != nil || len(part.MissingFiles) == 0 || !ex.worthWaiting(begun) {
		return part, err
	}
	var whole session.Copy
	call.Path = client.Path(ex.space, id, "/copy"+strings.Replace(query, "missing=mark", "missing=fail", 1))
	if err = ex.client.Do(ctx, call, &whole); client.IsCode(err, "file_away") {
		return part, nil
	}
	return whole, err
}

// worthWaiting reports whether to ask again for a file that a request has not brought. A node answers soon if no other
// node gives it the file. A long request means that the file is coming over a thin link.
func (ex *exporter) worthWaiting(asked time.Time) bool {
	return !ex.hurried.Load() && time.Since(asked) > 3*time.Second
}

func isAway(err error) bool { return client.IsCode(err, "history_away", "file_away") }

func isGone(err error) bool {
	p, ok := errors.AsType[*client.Problem](err)
	return ok && (p.Status == http.StatusGone || p.Status == http.StatusNotFound)
}

// texts reads the texts of a session that hold anything.
func (ex *exporter) texts(ctx context.Context, id string, names []string) (map[string]string, error) {
	var all map[string]string
	for _, name := range names {
		t, err := ex.client.Session(ex.space, id).Text(ctx, name)
		if err != nil {
			return nil, fmt.Errorf("text %s: %w", name, err)
		}
		if t.Text == "" {
			continue
		}
		if all == nil {
			all = map[string]string{}
		}
		all[name] = t.Text
	}
	return all, nil
}
