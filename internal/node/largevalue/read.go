// Package largevalue stores and reads the values that are too large for an op, such as a long tool result. A [Writer]
// puts them into files of the session and leaves references in the ops. A [Reader] replaces the references by the
// values, and fetches the files that are not here. Clients see neither step, unless a file does not come: see [Read].
//
// Package large decides which values go into a file, and has the format of a reference.
package largevalue

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Reader gives one client's read the values that lie in files; see package large. It never waits inside a view of
// the store: a file that is not here is fetched after the read, and then the read begins again.
type Reader struct {
	files   *filekeeper.Keeper
	space   string
	reserve func(bytes int) error  // is asked before a value is read; may be nil
	fetched map[protocol.File]bool // true also if the fetch failed
	pending *Writer                // the commit that reads, whose files may not be on the disk yet; may be nil
	marks   *service.Marks         // nil: a missing value fails the read
	missed  []protocol.File        // files that the present attempt has marked, and that were not fetched yet

	taken, reserved int // bytes of the present attempt; the most of any attempt
}

// fileAway ends a read that needs a file which is not here.
type fileAway struct {
	protocol.File
	fetched bool // in vain
}

func (e fileAway) Error() string {
	return fmt.Sprintf("a large value of session %s is in %s: %v", e.Session, e.ID, refusal.ErrFileAway)
}

func (e fileAway) Is(target error) bool {
	return target == refusal.ErrFileAway || target == large.ErrFetchFirst && !e.fetched
}

// largeWait is how long a read waits for a file that is on its way from another edge to the core.
const largeWait = 5 * time.Second

// Read calls read until it has the files that it needs, or these cannot be fetched. Under [service.WithMarks] a
// placeholder then stands for each missing value. Otherwise the read fails with [refusal.ErrFileAway].
func Read(ctx context.Context, files *filekeeper.Keeper, space string, read func(*Reader) error) error {
	x := &Reader{files: files, space: space, reserve: service.Reserver(ctx), marks: service.MarksOf(ctx)}
	if x.marks != nil {
		return x.readOrMark(ctx, read)
	}
	return x.readOrFail(ctx, read)
}

// readOrMark fetches all files that an attempt has missed at once, and reads again if one of them comes in time.
func (x *Reader) readOrMark(ctx context.Context, read func(*Reader) error) error {
	for ; ; x.taken, x.missed = 0, nil {
		if err := read(x); err != nil || len(x.missed) == 0 {
			return err
		}
		if x.fetched == nil {
			x.fetched = map[protocol.File]bool{}
		}
		for _, f := range x.missed {
			x.fetched[f] = true
			defer x.files.Pin(f)()
			x.files.Demand(f)
		}
		begun := time.Now()
		wait, cancel := context.WithTimeout(ctx, x.marks.Patience)
		x.files.AwaitDemanded(wait, x.missed)
		cancel()
		x.marks.Patience -= time.Since(begun)
		if !slices.ContainsFunc(x.missed, x.files.Holds) {
			return nil
		}
	}
}

// readOrFail fetches the file that has ended an attempt, and reads again.
func (x *Reader) readOrFail(ctx context.Context, read func(*Reader) error) error {
	for begun := (time.Time{}); ; x.taken = 0 {
		err := read(x)
		away, ok := errors.AsType[fileAway](err)
		if !ok || away.fetched {
			return err
		}
		if x.fetched == nil {
			x.fetched, begun = map[protocol.File]bool{}, time.Now()
			var cancel func()
			ctx, cancel = context.WithTimeout(ctx, filekeeper.FetchWait)
			defer cancel()
		}
		x.fetched[away.File] = true
		defer x.files.Pin(away.File)()
		if err := x.files.FetchSoon(ctx, away.File, begun.Add(largeWait)); errors.Is(err, refusal.ErrDiskReserve) {
			return err
		} // after other failures the read decides: the value may have been replaced meanwhile
	}
}

// value reads what a reference of a session refers to.
func (x *Reader) value(id string, ref large.Ref) ([]byte, error) {
	f := protocol.File{Space: x.space, Session: id, ID: ref.File}
	if x.pending != nil && x.pending.needed[f] {
		if value, ok := x.pending.packer.Value(ref); ok {
			return value, nil
		}
	}
	if x.reserve != nil && x.files.Holds(f) {
		x.taken += ref.Size
		if x.taken > x.reserved {
			if err := x.reserve(x.taken - x.reserved); err != nil {
				return nil, err
			}
			x.reserved = x.taken
		}
	}
	value, err := x.files.ReadPart(f, int64(ref.At), ref.Size)
	if errors.Is(err, refusal.ErrNoFile) || errors.Is(err, refusal.ErrFileDamaged) {
		return nil, fileAway{f, x.fetched[f]}
	}
	return value, err
}

// Expand implements [large.Expander]. It never gives a placeholder.
func (x *Reader) Expand(id string, text []byte) ([]byte, error) {
	if !large.Marked(text) || rollout.Is(id) {
		return text, nil
	}
	return large.Expand(text, func(ref large.Ref) ([]byte, error) { return x.value(id, ref) })
}

// ExpandItem implements [large.Marker].
func (x *Reader) ExpandItem(id string, texts ...*json.RawMessage) (missing []string, err error) {
	return x.expand(id, nil, texts...)
}

// expand replaces JSON texts of a session by what their clients wrote, and returns the files that it had to do without.
// Null stands for the values of an absent file for which replaced is true. replaced may be nil.
func (x *Reader) expand(id string, replaced func(protocol.File) (bool, error), texts ...*json.RawMessage) (missing []string, err error) {
	value := func(ref large.Ref) ([]byte, error) {
		value, err := x.value(id, ref)
		away, ok := errors.AsType[fileAway](err)
		if !ok {
			return value, err
		}
		if !slices.Contains(missing, ref.File) {
			missing = append(missing, ref.File)
		}
		if replaced != nil {
			if gone, err := replaced(away.File); gone || err != nil {
				return nil, err
			}
		}
		if x.marks == nil {
			return nil, away
		}
		if !away.fetched && !slices.Contains(x.missed, away.File) {
			x.missed = append(x.missed, away.File)
		}
		return nil, large.ErrMissing
	}
	for _, text := range texts {
		if !large.Marked(*text) || rollout.Is(id) {
			continue
		}
		if *text, err = large.Expand(*text, value); err != nil {
			return nil, err
		}
	}
	return missing, nil
}

// expanding is a reader of the store with which package session shows the large values of messages.
type expanding struct {
	session.Reader
	large.Marker
}

// Over returns r with the large values of messages in place. The result is a [large.Marker] too.
func (x *Reader) Over(r session.Reader) session.Reader { return expanding{r, x} }

// Unreserved stops reserving memory for the values, for a read whose page has an allowance that counts them.
func (x *Reader) Unreserved() { x.reserve = nil }

// Message expands a message of a session.
func (x *Reader) Message(id string, m *session.Message) (err error) {
	m.MissingFiles, err = x.ExpandItem(id, messageTexts(m)...)
	return err
}

// Document expands the context of a session, and its conflicts.
func (x *Reader) Document(id string, doc *session.Document) (err error) {
	doc.MissingFiles, err = x.ExpandItem(id, documentTexts(doc)...)
	return err
}

// Tool expands the results of a tool call. It fails if one is missing, because the caller would act on a placeholder.
func (x *Reader) Tool(id string, t *views.Tool) error {
	for _, text := range toolTexts(t) {
		whole, err := x.Expand(id, *text)
		if err != nil {
			return err
		}
		*text = whole
	}
	return nil
}

// Approvals expands the arguments and questions of approvals.
func (x *Reader) Approvals(id string, list []approvals.Approval) error {
	for i := range list {
		if _, err := x.ExpandItem(id, list[i].Texts()...); err != nil {
			return err
		}
	}
	return nil
}

func messageTexts(m *session.Message) []*json.RawMessage {
	return []*json.RawMessage{&m.Content, &m.ToolCalls, &m.Metadata, &m.More}
}

func documentTexts(doc *session.Document) []*json.RawMessage {
	texts := []*json.RawMessage{&doc.Context}
	for i := range doc.Conflicts {
		c := &doc.Conflicts[i]
		texts = append(texts, &c.Shown.Value)
		for j := range c.Others {
			texts = append(texts, &c.Others[j].Value)
		}
	}
	return texts
}

func toolTexts(t *views.Tool) []*json.RawMessage {
	texts := []*json.RawMessage{&t.Result, &t.Arguments}
	if t.Claim != nil {
		texts = append(texts, &t.Claim.Result)
	}
	for i := range t.Others {
		texts = append(texts, &t.Others[i].Result)
	}
	return texts
}

func changeTexts(c *session.Change) []*json.RawMessage {
	texts := []*json.RawMessage{&c.Context}
	if c.Message != nil {
		texts = append(texts, messageTexts(c.Message)...)
	}
	if c.Tool != nil {
		texts = append(texts, &c.Tool.Result)
	}
	return texts
}

// Copy expands a part of a copy.
func (x *Reader) Copy(id string, part *session.Copy) (err error) {
	var texts []*json.RawMessage
	if part.Session != nil {
		texts = append(texts, &part.Session.Context)
	}
	for i := range part.Messages {
		texts = append(texts, messageTexts(&part.Messages[i].Message)...)
	}
	for i := range part.Changes {
		c := &part.Changes[i]
		if c.Edit != nil {
			texts = append(texts, &c.Edit.Content, &c.Edit.Metadata)
		}
		if c.Again != nil {
			texts = append(texts, messageTexts(&c.Again.Message)...)
		}
		if c.Tool != nil {
			texts = append(texts, &c.Tool.Result)
		}
		for _, elements := range c.Insert {
			for j := range elements {
				texts = append(texts, &elements[j])
			}
		}
		for path, value := range c.Set {
			missing, err := x.ExpandItem(id, &value)
			if err != nil {
				return err
			}
			c.Set[path], part.MissingFiles = value, append(part.MissingFiles, missing...)
		}
	}
	missing, err := x.ExpandItem(id, texts...)
	part.MissingFiles = slices.Compact(slices.Sorted(slices.Values(append(part.MissingFiles, missing...))))
	return err
}

// Changes expands the changes of a session, or of the space if id is empty, and returns how many of them make the page.
// The page ends once its large values have so many bytes. Without marks it also ends before a change whose file has to be fetched.
//
// Old changes refer to values that were replaced since, and whose files are removed. Null stands for those.
func (x *Reader) Changes(r session.Reader, id string, list []session.Change, most int) (n int, err error) {
	replaced, size := x.replaced(r), 0
	for i := range list {
		c, of := &list[i], id
		texts := changeTexts(c)
		if !slices.ContainsFunc(texts, func(text *json.RawMessage) bool { return large.Marked(*text) }) {
			continue
		}
		if size >= most {
			return i, nil
		}
		if of == "" { // the change has only the name, which several sessions may have had
			if of, err = sessionOf(r, x.space, c.Dot); err != nil {
				return 0, err
			}
		}
		for _, text := range texts {
			size += large.Size(*text)
		}
		if c.Early { // the session does not show the op yet, so nothing can have replaced its values
			c.MissingFiles, err = x.ExpandItem(of, texts...)
		} else {
			c.MissingFiles, err = x.expand(of, replaced, texts...)
		}
		if _, away := errors.AsType[fileAway](err); away && i > 0 {
			return i, nil
		}
		if err != nil {
			return 0, err
		}
		if m := c.Message; m != nil && len(c.MissingFiles) > 0 && large.HasPlaceholder(m.Content, m.ToolCalls, m.Metadata, m.More) {
			m.MissingFiles = c.MissingFiles // many followers pass on only the message
		}
	}
	return len(list), nil
}

// replaced returns a function that reports whether nothing that a session shows refers to a file.
func (x *Reader) replaced(r session.Reader) func(protocol.File) (bool, error) {
	var named map[string]map[string]bool // by session
	return func(f protocol.File) (bool, error) {
		if named[f.Session] == nil {
			files, _, err := views.FilesNamed(r, f.Space, f.Session)
			switch {
			case errors.Is(err, session.ErrSessionExpired):
				return x.fetched[f] && x.marks == nil, nil // the file may still come, and a change feed waits for it after a placeholder
			case errors.Is(err, session.ErrNoSession), errors.Is(err, session.ErrHistoryAway) && x.marks != nil:
				return false, nil // this node cannot tell
			case err != nil:
				return false, err
			}
			if named == nil {
				named = map[string]map[string]bool{}
			}
			named[f.Session] = files
		}
		return !named[f.Session][f.ID], nil
	}
}

func sessionOf(r session.Reader, space, op string) (string, error) {
	dot, err := vclock.ParseDot(op)
	if err != nil {
		return "", fmt.Errorf("change %s: %w", op, err)
	}
	found, err := OpAt(r, space, dot)
	return found.Session, err
}

func isMarked(text *json.RawMessage) bool { return large.Marked(*text) }

// ExpandTexts is [Read] for JSON texts that have been read from a session already. It returns the files that it had to do without.
func ExpandTexts(ctx context.Context, files *filekeeper.Keeper, space, id string, texts []*json.RawMessage) (missing []string, err error) {
	stored := make([]json.RawMessage, len(texts))
	for i, text := range texts {
		stored[i] = *text
	}
	err = Read(ctx, files, space, func(x *Reader) error {
		for i, text := range texts {
			*text = stored[i]
		}
		missing, err = x.ExpandItem(id, texts...)
		return err
	})
	return missing, err
}

// ExpandAnswer puts the large values into the answer to a write in a session. The write is stored, so the answer
// marks a message or a context whose file is missing. The result of a tool is never left out.
func ExpandAnswer(ctx context.Context, files *filekeeper.Keeper, space, id string, a *service.Answer, failed error) error {
	tool, approval := a.Tool, a.Approval
	if refused, ok := errors.AsType[*views.ToolError](failed); ok {
		tool, approval = &refused.Tool, refused.Approval
	}
	if a.Document != nil && service.Brief(ctx) {
		a.Document = nil
	}
	each := func(texts []*json.RawMessage, mayLack bool) ([]string, error) {
		if !slices.ContainsFunc(texts, isMarked) {
			return nil, nil
		}
		if mayLack && service.MarksOf(ctx) == nil {
			ctx = service.WithMarks(ctx, service.PagePatience)
		}
		missing, err := ExpandTexts(ctx, files, space, id, texts)
		if err != nil {
			return nil, fmt.Errorf("the write is stored, but its answer cannot be read: %w", err)
		}
		return missing, nil
	}
	var err error
	if tool != nil { // first, while ctx has no marks
		_, err = each(toolTexts(tool), false)
	}
	if approval != nil && err == nil {
		_, err = each(approval.Texts(), false)
	}
	if a.Document != nil && err == nil {
		a.Document.MissingFiles, err = each(documentTexts(a.Document), true)
	}
	for i := 0; i < len(a.Messages) && err == nil; i++ {
		a.Messages[i].MissingFiles, err = each(messageTexts(&a.Messages[i]), true)
	}
	if err != nil {
		return err
	}
	return failed
}

// Unsent reports whether the core may lack a file that holds values of a message.
func Unsent(files *filekeeper.Keeper, r session.Reader, space string, m *session.Message) (bool, error) {
	if m.Dot.IsZero() || len(m.Content)+len(m.ToolCalls)+len(m.Metadata)+len(m.More) < session.MaxMessageBytes/4 {
		return false, nil
	}
	op, err := OpAt(r, space, m.Dot)
	if err != nil {
		return false, err
	}
	for f := range filesOf(&op) {
		if files.Owed(f) {
			return true, nil
		}
	}
	return false, nil
}

// OpAt returns an op as it is stored, with references in place of its large values. A missing op counts as damage.
func OpAt(r session.Reader, space string, d vclock.Dot) (op session.Op, err error) {
	rec, ok, err := session.RecordAt(r, space, d)
	if err != nil {
		return op, err
	}
	if rec.InGap() {
		return op, rec.Away(space, d)
	}
	if !ok {
		err = errors.New("record is gone")
	} else if op, err = session.DecodeOp(rec.Known()); err == nil {
		return op, nil
	}
	return op, &session.CorruptError{Key: session.OpKey(space, d.Origin, d.Seq), Err: err}
}
