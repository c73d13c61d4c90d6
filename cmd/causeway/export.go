package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/excerpt"
	"github.com/causeway-sync/causeway/protocol"
)

// exportAhead is how many sessions are read while one is written.
const exportAhead = 8

func runExport(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("export")
	node.bindSpace(fs)
	out := fs.String("out", "", "`FILE` file to write, compressed if its name ends in .gz (default: standard output)")
	var gaps gapFlags
	gaps.bind(fs, "do not wait for sessions and files that the node lacks, and succeed without them")
	asJSON := fs.Bool("json", false, "print the summary as JSON")
	ex := &exporter{}
	fs.StringVar(&ex.label, "label", "", "`KEY=VALUE` export only the sessions with this label, and no other asker's turns")
	fs.StringVar(&ex.name, "session", "", "`ID` export only this session")
	all := fs.Bool("all-spaces", false, "export from all spaces")
	fs.Func("from", "`DATE` only messages from this day on (UTC), such as 2030-01-31, or from a time like 2030-01-31T12:00:00Z",
		dateFlag(&ex.dates.From, 0))
	fs.Func("until", "`DATE` only messages up to the end of this day, or up to this time", dateFlag(&ex.dates.Until, 24*time.Hour-1))
	fs.StringVar(&ex.format, "format", formatCauseway,
		"`causeway|openai|csv|rows` whole sessions; what was said, in OpenAI's chat format; or a row for each message, as CSV or JSON lines")
	err := parseFlags(fs, args)
	switch {
	case err != nil:
		return err
	case ex.format != formatCauseway && ex.format != formatOpenAI && !excerpt.IsRowFormat(ex.format):
		return usagef("export: --format: got %q, want causeway, openai, csv or rows", ex.format)
	case ex.label != "" && (ex.name != "" || labels{}.set(ex.label) != nil):
		return usagef("export: want either --label KEY=VALUE or --session NAME, or neither")
	case *all && (ex.name != "" || given(fs, "space")):
		return usagef("export: --all-spaces goes without --space and --session")
	case !ex.dates.Until.IsZero() && ex.dates.Until.Before(ex.dates.From):
		return usagef("export: --until is before --from")
	}
	if ex.client, err = node.client(); err != nil {
		return err
	}
	ex.hurried.Store(gaps.partial)
	if ex.once, err = node.client(); err != nil {
		return err
	}
	ex.once.Tries = 1
	if !*all {
		ex.space, ex.spaceImplied = node.space, !given(fs, "space")
		pointOutSpace(ctx, ex.once, ex.space, std.err)
	}
	if ex.label != "" && ex.spaceImplied {
		if err := checkOnlySpace(ctx, ex.client, "export", ex.space, ex.label); err != nil {
			return err
		}
	}
	summary := std.err
	begun := time.Now()
	if ex.name == "" {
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
	if err == nil && !gaps.accepted() && (ex.list.Behind || len(ex.list.NotCovered)+len(ex.away)+len(ex.missing)+ex.left > 0) {
		return errors.New("the export is not whole; --partial accepts that")
	}
	return err
}

// report names what was left out, and prints the summary.
func (ex *exporter) report(summary, warnings io.Writer, begun time.Time, asJSON bool) error {
	if err := ex.reportSelection(warnings); err != nil {
		return err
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

// exporter writes sessions, sorted by space and id.
type exporter struct {
	client       *client.Client
	once         *client.Client // tries a call once
	format       string
	space        string // empty: all
	spaceImplied bool   // no flag has chosen the space
	label, name  string // select sessions; empty: all
	dates        excerpt.Range
	withheld     []string // see [service.ExportList]

	list                 service.ExportList // the first page, which says what the export may lack
	hurried              atomic.Bool        // the export does not wait for what the node lacks
	away                 []string           // sessions that are left out, because their history is away
	missing              []protocol.File    // attachments and large values that the node could not get
	files                string             // directory for files; empty: they are left out
	left                 int                // files that were
	saved                map[string]bool    // the files of this export; true if an earlier one had left the file
	shared, expired      int                // sessions with the label
	conversations, turns int64
}

// fetched is one session read, or why not.
type fetched struct {
	chatfile.Conversation
	entry excerpt.Entry
	chat  *chatfile.Chat // in OpenAI's format; Conversation then has only the id
	rows  []excerpt.Row  // in a flat format
	gone  bool           // erased or expired since it was listed, or nothing for the format
	away  bool           // left out, since its history is; err says more
	err   error
}

// line returns the session with the files that it names, and its number of messages.
func (f *fetched) line() (line any, turns int) {
	switch {
	case f.chat != nil:
		return f.chat, len(f.chat.Messages)
	case f.rows != nil:
		return &f.Conversation, len(f.rows)
	}
	return &f.Conversation, len(f.Turns)
}

// print writes a session in the format of the export.
func (ex *exporter) print(ctx context.Context, w io.Writer, f *fetched) error {
	line, turns := f.line()
	if err := ex.addFiles(ctx, f.entry.Space, &f.Conversation, line); err != nil {
		return err
	}
	ex.conversations++
	ex.turns += int64(turns)
	if f.entry.Shared {
		ex.shared++
	}
	if f.rows == nil {
		return printJSON(w, line)
	}
	lines, err := excerpt.EncodeRows(ex.format, f.rows)
	if err == nil {
		_, err = w.Write(lines)
	}
	return err
}

func (ex *exporter) write(ctx context.Context, w io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	results, wait := ex.readAhead(ctx)
	defer wait()
	defer cancel()
	buffered := bufio.NewWriterSize(w, 64<<10)
	if _, err := buffered.WriteString(excerpt.RowHeader(ex.format)); err != nil {
		return err
	}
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
		if err := ex.print(ctx, buffered, &c); err != nil {
			return err
		}
	}
	if ctx.Err() != nil { // the list of sessions may have been cut off
		return context.Cause(ctx)
	}
	if ex.conversations+int64(len(ex.away)) == 0 && ex.spaceImplied && ex.label+ex.name == "" {
		if err := ex.checkEmptyDefault(ctx); err != nil {
			return err
		}
	}
	return buffered.Flush()
}

// readAhead reads sessions a few at a time and gives them in the order of their names, in
// which none moves while somebody writes. wait returns when every reader has ended.
func (ex *exporter) readAhead(ctx context.Context) (results <-chan chan fetched, wait func()) {
	queue := make(chan chan fetched, exportAhead) // closed by the goroutine below
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer close(queue)
		for entry, err := range ex.selected(ctx) {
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
			go func() { slot <- ex.fetch(ctx, entry) }()
		}
	}()
	return queue, func() {
		for slot := range queue {
			<-slot
		}
		<-ended
	}
}

func (ex *exporter) fetch(ctx context.Context, entry excerpt.Entry) fetched {
	read := ex.fetchCopy
	if ex.format == formatOpenAI {
		read = ex.fetchChat
	}
	f, err := read(ctx, entry)
	if err != nil {
		return ex.failed(entry.ID, err)
	}
	f.entry = entry
	return f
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

// fetchCopy reads a session for the formats that are made from its copy.
func (ex *exporter) fetchCopy(ctx context.Context, entry excerpt.Entry) (f fetched, _ error) {
	whole, err := ex.readCopy(ctx, entry)
	if err != nil {
		return f, err
	}
	if excerpt.IsRowFormat(ex.format) {
		f.rows = excerpt.RowsOf(entry.Space, &whole, ex.dates)
		if len(f.rows) == 0 || service.HoldsOwnState(entry.ID, whole.Session.Labels) {
			return fetched{gone: true}, nil
		}
	}
	if !ex.dates.Cut(&whole, entry.Shared) {
		return fetched{gone: true}, nil
	}
	if f.Conversation, err = chatfile.FromCopy(&whole); err != nil || f.rows != nil {
		return f, err
	}
	if ex.space == "" {
		f.Space = entry.Space
	}
	f.Texts, err = ex.texts(ctx, entry, whole.Session.Texts)
	return f, err
}

// readCopy reads a session part by part.
func (ex *exporter) readCopy(ctx context.Context, entry excerpt.Entry) (whole session.Copy, _ error) {
	query := url.Values{}
	if ex.label != "" {
		query.Set("label", ex.label)
	}
	if entry.Shared { // the node goes through a shared session for each part
		query.Set("limit", strconv.Itoa(service.MaxPage))
	}
	if excerpt.IsRowFormat(ex.format) {
		query.Set("origins", "true")
	}
	for {
		part, err := ex.part(ctx, client.Path(entry.Space, entry.ID, "/copy?"), query)
		if err != nil {
			return whole, err
		}
		whole.Append(&part)
		if part.Next == "" {
			return whole, nil
		}
		query.Set("after", part.Next)
	}
}

// part reads a part of a session. A hurried export does not wait for history: each of thousands of sessions would take
// seconds.
func (ex *exporter) part(ctx context.Context, path string, query url.Values) (part session.Copy, err error) {
	query.Set("missing", "mark")
	call := client.Call{Method: http.MethodGet, Path: path + query.Encode()}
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
	query.Set("missing", "fail")
	call.Path = path + query.Encode()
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
func (ex *exporter) texts(ctx context.Context, entry excerpt.Entry, names []string) (map[string]string, error) {
	var all map[string]string
	for _, name := range names {
		t, err := ex.client.Session(entry.Space, entry.ID).Text(ctx, name)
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
