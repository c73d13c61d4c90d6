package exporter

import (
	"bufio"
	"context"
	"io"
	"sync/atomic"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session/excerpt"
	"github.com/causeway-sync/causeway/protocol"
)

// readAheadSessions is how many sessions are read while one is written.
const readAheadSessions = 8

// The formats of an export, besides those that [excerpt.IsRowFormat] accepts.
const (
	FormatCauseway = "causeway" // whole sessions, which an import reads
	FormatOpenAI   = "openai"   // what was said, in OpenAI's chat format
)

// Options say what to export, and from which node. The caller checks them.
type Options struct {
	Client *client.Client // tries a call several times
	Once   *client.Client // asks the same node, but tries a call only once

	Format  string
	Space   string        // empty: all spaces
	Label   string        // KEY=VALUE; only the sessions with this label, and no other asker's turns
	Session string        // only this session; it needs a Space, and does not go with a Label
	Dates   excerpt.Range // only the messages of this time
	NoWait  bool          // do not wait for sessions and files that the node lacks

	// OnWait, unless it is nil, is called when the export begins to wait for the node to get the rest of the space.
	OnWait func()
	// CheckEmpty, unless it is nil, is called if the export has found no session. Its error fails the export, so that an
	// earlier output file stays.
	CheckEmpty func(context.Context) error
}

// LeftOut names what the format leaves out of every session. It is empty if the format has whole sessions.
func (o *Options) LeftOut() []string {
	switch {
	case o.Format == FormatOpenAI:
		return []string{"labels", "context", "texts", "metadata", "dates", "reasoning", "side questions", "replaced branches"}
	case excerpt.IsRowFormat(o.Format) && o.Label == "":
		return []string{"labels", "context", "texts", "metadata"}
	}
	return nil
}

// Result says what an export has written, and what it lacks.
type Result struct {
	Conversations, Turns int64
	Unfit                int // sessions that are left out, because they have no message that the format takes

	service.ExportGaps                 // where more sessions may be
	AwaySessions       []string        // sessions that are left out, because the node could not fetch their history
	MissingFiles       []protocol.File // attachments and large values that the node could not get
	SkippedFiles       int             // attachments that are left out, because [ToWriter] has no directory for them

	// An export by a label leaves these out on purpose.
	Shared   int      // sessions of which the output has only the person's turns
	Expired  int      // sessions that have expired, and cannot be read
	Withheld []string // see [service.ExportList]
}

// IsWhole reports whether the export has all that was asked for.
func (r *Result) IsWhole() bool {
	return !r.Behind && len(r.NotCovered)+len(r.AwaySessions)+len(r.MissingFiles)+r.SkippedFiles == 0
}

// ToWriter writes an export to w, without its attachments. Gaps are no error: see [Result.IsWhole].
func ToWriter(ctx context.Context, o Options, w io.Writer) (*Result, error) {
	return export(ctx, o, func(ex *exporter) error { return ex.write(ctx, w) })
}

// ToFile writes an export to a file, whole or not at all, and its attachments into [FilesDir]. It compresses the file if the
// name ends in .gz. Gaps are no error: see [Result.IsWhole].
func ToFile(ctx context.Context, o Options, name string) (*Result, error) {
	return export(ctx, o, func(ex *exporter) error { return ex.writeWithFiles(ctx, name) })
}

// export waits until the node can list all sessions, and then calls write.
func export(ctx context.Context, o Options, write func(*exporter) error) (*Result, error) {
	ex := &exporter{opts: o}
	ex.noWait.Store(o.NoWait)
	if o.Session == "" {
		if err := ex.awaitWholeList(ctx); err != nil {
			return nil, err
		}
	}
	ex.result.ExportGaps = ex.firstPage.ExportGaps
	if err := write(ex); err != nil {
		return nil, err
	}
	return &ex.result, nil
}

// exporter holds the state of one export. It writes the sessions sorted by space and id.
type exporter struct {
	opts      Options
	result    Result
	firstPage service.ExportList // of the list of sessions; it says what the export may lack
	noWait    atomic.Bool        // the export does not wait for what the node lacks
	filesDir  string             // empty: files are left out
	saved     map[string]bool    // the files of this export, by id; true if an earlier export had left the file
}

// fetched is a session that was read, or the reason why it was not.
type fetched struct {
	chatfile.Conversation
	entry excerpt.Entry
	chat  *chatfile.Chat // in OpenAI's format; Conversation then has only the id
	rows  []excerpt.Row  // in a flat format
	gone  bool           // erased or expired since it was listed, outside the range of dates, or state of the node
	unfit bool           // has no message that the format takes
	away  bool           // the node could not fetch the history; err says more
	err   error
}

// line returns the session with the files that it names, and its number of messages.
func (f *fetched) line() (line any, turns int) {
	switch {
	case f.chat != nil:
		return f.chat, len(f.chat.Messages)
	case f.rows != nil:
		return &f.Conversation, excerpt.CountMessages(f.rows)
	}
	return &f.Conversation, len(f.Turns)
}

// writeSession writes a session in the format of the export.
func (ex *exporter) writeSession(ctx context.Context, w io.Writer, f *fetched) error {
	line, turns := f.line()
	if err := ex.saveFiles(ctx, f.entry.Space, &f.Conversation, line); err != nil {
		return err
	}
	ex.result.Conversations++
	ex.result.Turns += int64(turns)
	if f.entry.Shared {
		ex.result.Shared++
	}
	var encoded []byte
	var err error
	if f.rows == nil {
		encoded, err = rawjson.MarshalLine(line)
	} else {
		encoded, err = excerpt.EncodeRows(ex.opts.Format, f.rows)
	}
	if err != nil {
		return err
	}
	_, err = w.Write(encoded)
	return err
}

func (ex *exporter) write(ctx context.Context, w io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	results, wait := ex.readAhead(ctx)
	defer wait()
	defer cancel()
	buffered := bufio.NewWriterSize(w, 64<<10)
	if _, err := buffered.WriteString(excerpt.RowHeader(ex.opts.Format)); err != nil {
		return err
	}
	for slot := range results {
		f := <-slot
		if f.away {
			ex.result.AwaySessions = append(ex.result.AwaySessions, f.ID)
		} else if f.err != nil {
			return f.err
		}
		if f.unfit {
			ex.result.Unfit++
		}
		if f.gone || f.away || f.unfit {
			continue
		}
		if err := ex.writeSession(ctx, buffered, &f); err != nil {
			return err
		}
	}
	if ctx.Err() != nil { // the list of sessions may have been cut off
		return context.Cause(ctx)
	}
	if ex.result.Conversations == 0 && len(ex.result.AwaySessions) == 0 && ex.opts.CheckEmpty != nil {
		if err := ex.opts.CheckEmpty(ctx); err != nil {
			return err
		}
	}
	return buffered.Flush()
}

// readAhead reads sessions a few at a time, and sends them in the order of their names. Writes do not change that order.
// wait returns when every reader has ended.
func (ex *exporter) readAhead(ctx context.Context) (results <-chan chan fetched, wait func()) {
	queue := make(chan chan fetched, readAheadSessions) // closed by the goroutine below
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer close(queue)
		for entry, err := range ex.listSessions(ctx) {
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
