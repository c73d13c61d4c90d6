package largevalue

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// largeRead gives one client's read the values that lie in files; see package large. It never waits inside a view of
// the store: a file that is not here ends the read, is fetched, and the read begins again.
type largeRead struct {
	files   *fileKeeper
	space   string
	reserve func(bytes int) error  // is asked before a value is read; may be nil
	fetched map[protocol.File]bool // true also if the fetch failed
	pending *largeWrite            // the commit that reads, whose files may not be on the disk yet; may be nil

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

// withLarge calls read until it has the files that it needs, or one of them cannot be fetched.
func (n *Node) withLarge(ctx context.Context, space string, read func(*largeRead) error) error {
	x := largeRead{files: n.files, space: space, reserve: service.Reserver(ctx)}
	for begun := (time.Time{}); ; x.taken = 0 {
		err := read(&x)
		away, ok := errors.AsType[fileAway](err)
		if !ok || away.fetched {
			return err
		}
		if x.fetched == nil {
			x.fetched, begun = map[protocol.File]bool{}, time.Now()
			var cancel func()
			ctx, cancel = context.WithTimeout(ctx, fetchWait)
			defer cancel()
		}
		x.fetched[away.File] = true
		defer n.files.pin(away.File)()
		if err := n.files.getSoon(ctx, away.File, begun.Add(largeWait)); errors.Is(err, refusal.ErrDiskReserve) {
			return err
		} // after other failures the read decides: the value may have been replaced meanwhile
	}
}

// getSoon fetches a file. An op travels ahead of its file, so it asks again until a time if the core lacks the file.
func (k *fileKeeper) getSoon(ctx context.Context, f protocol.File, until time.Time) error {
	for pause := largePoll; ; pause = min(2*pause, time.Second/4) {
		err := k.get(ctx, f)
		if err == nil || k.disk.Holds(f) {
			return nil
		}
		cutOff := k.node.cfg.Cores == 0 && len(k.reachable()) == 0
		if cutOff || errors.Is(err, refusal.ErrDiskReserve) || time.Now().After(until) {
			return err
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return err
		}
	}
}

// value reads what a reference of a session refers to.
func (x *largeRead) value(id string, ref large.Ref) ([]byte, error) {
	f := protocol.File{Space: x.space, Session: id, ID: ref.File}
	if x.pending != nil && x.pending.needed[f] {
		if value, ok := x.pending.packer.Value(ref); ok {
			return value, nil
		}
	}
	if x.reserve != nil && x.files.disk.Holds(f) {
		if x.taken += ref.Size; x.taken > x.reserved {
			if err := x.reserve(x.taken - x.reserved); err != nil {
				return nil, err
			}
			x.reserved = x.taken
		}
	}
	value, _, err := x.files.disk.ReadPart(f, int64(ref.At), ref.Size)
	if errors.Is(err, files.ErrUnknown) || errors.Is(err, files.ErrDamaged) {
		return nil, fileAway{f, x.fetched[f]}
	}
	if err != nil {
		return nil, x.files.told(err)
	}
	x.files.used(f)
	return value, nil
}

// Expand implements [large.Expander].
func (x *largeRead) Expand(id string, text []byte) ([]byte, error) {
	_, err := x.expand(id, nil, (*json.RawMessage)(&text))
	return text, err
}

// expand replaces JSON texts of a session by what their clients wrote. spare says whether the answer may do without a
// file that is not here; it may be nil. Null stands for the values of such files, and missing lists them.
func (x *largeRead) expand(id string, spare func(protocol.File) (bool, error), texts ...*json.RawMessage) (missing []string, err error) {
	for _, text := range texts {
		if !large.Marked(*text) || isRollout(id) {
			continue
		}
		*text, err = large.Expand(*text, func(ref large.Ref) ([]byte, error) {
			value, err := x.value(id, ref)
			away, ok := errors.AsType[fileAway](err)
			if !ok || spare == nil {
				return value, err
			}
			if ok, err := spare(away.File); !ok || err != nil {
				return nil, cmp.Or(err, error(away))
			}
			if !slices.Contains(missing, ref.File) {
				missing = append(missing, ref.File)
			}
			return nil, nil
		})
		if err != nil {
			return nil, err
		}
	}
	return missing, nil
}

// expanding is a reader of the store with which package session shows the large values of messages.
type expanding struct {
	session.Reader
	*largeRead
}

// showLarge is [Node.show] with an [expanding] reader. The allowance of the page counts the memory.
func (n *Node) showLarge(ctx context.Context, space string, read func(session.Reader) error) error {
	return n.withLarge(ctx, space, func(x *largeRead) error {
		x.reserve = nil
		return n.show(ctx, func(r session.Reader) error { return read(expanding{r, x}) })
	})
}

// showAndExpand is [Node.show] for a read that expands what it has found by itself.
func (n *Node) showAndExpand(ctx context.Context, space string, read func(session.Reader, *largeRead) error) error {
	return n.withLarge(ctx, space, func(x *largeRead) error {
		return n.show(ctx, func(r session.Reader) error { return read(r, x) })
	})
}

func (x *largeRead) all(id string, texts []*json.RawMessage) error {
	_, err := x.expand(id, nil, texts...)
	return err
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

func toolTexts(t *session.Tool) []*json.RawMessage {
	texts := []*json.RawMessage{&t.Result}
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

// copy expands a part of a copy.
func (x *largeRead) copy(id string, part *session.Copy) (err error) {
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
			if c.Set[path], err = x.Expand(id, value); err != nil {
				return err
			}
		}
	}
	return x.all(id, texts)
}

// changes expands the changes of a session, or of the space if id is empty, and returns how many of them make the page.
// The page ends once its large values have so many bytes, and before a change whose file has to be fetched.
//
// Old changes refer to values that were replaced since, and whose files are removed. Null stands for those.
func (x *largeRead) changes(r session.Reader, id string, list []session.Change, most int) (n int, err error) {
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
		c.MissingFiles, err = x.expand(of, replaced, texts...)
		if _, away := errors.AsType[fileAway](err); away && i > 0 {
			return i, nil
		}
		if err != nil {
			return 0, err
		}
	}
	return len(list), nil
}

// replaced returns a function that reports whether nothing that a session shows refers to a file.
func (x *largeRead) replaced(r session.Reader) func(protocol.File) (bool, error) {
	var named map[string]map[string]bool // by session
	return func(f protocol.File) (bool, error) {
		if named[f.Session] == nil {
			files, _, err := session.FilesNamed(r, f.Space, f.Session)
			if errors.Is(err, session.ErrSessionExpired) || errors.Is(err, session.ErrNoSession) {
				return x.fetched[f], nil // the session shows nothing, but the core may still have the file
			}
			if err != nil {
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
	found, err := opAt(r, space, dot)
	return found.Session, err
}

// cursorBehind returns the cursor of a follower who had since, and has got the changes.
func cursorBehind(since vclock.Vector, changes []session.Change) (vclock.Vector, error) {
	for i := range changes {
		dot, err := vclock.ParseDot(changes[i].Dot)
		if err != nil {
			return since, fmt.Errorf("change %s: %w", changes[i].Dot, err)
		}
		since = since.With(dot)
	}
	return since, nil
}

// expandAnswer puts the large values into the answer to a write in a session. The write is stored, so the answer does
// without a message or a value of the context whose file cannot be fetched. The result of a tool is never left out.
func (n *Node) expandAnswer(ctx context.Context, space, id string, a *service.Answer, failed error) error {
	tool := a.Tool
	if refused, ok := errors.AsType[*session.ToolError](failed); ok {
		tool = &refused.Tool
	}
	if service.Brief(ctx) {
		a.Document = nil
	}
	each := func(texts []*json.RawMessage, mayLack bool) (missing []string, err error) {
		for _, text := range texts {
			if !large.Marked(*text) {
				continue
			}
			stored := *text
			err = n.withLarge(ctx, space, func(x *largeRead) error {
				*text = stored
				some, err := x.expand(id, func(f protocol.File) (bool, error) { return mayLack && x.fetched[f], nil }, text)
				missing = append(missing, some...)
				return err
			})
			if err != nil {
				return nil, fmt.Errorf("the write is stored, but its answer cannot be read: %w", err)
			}
		}
		return missing, nil
	}
	var err error
	if tool != nil {
		_, err = each(toolTexts(tool), false)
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

// unsent reports whether the core may lack a file that holds values of a message.
func (k *fileKeeper) unsent(r session.Reader, space string, m *session.Message) (bool, error) {
	if m.Dot.IsZero() || len(m.Content)+len(m.ToolCalls)+len(m.Metadata)+len(m.More) < session.MaxMessageBytes/4 {
		return false, nil
	}
	op, err := opAt(r, space, m.Dot)
	if err != nil {
		return false, err
	}
	for f := range filesOf(&op) {
		if !k.atCore(f) {
			return true, nil
		}
	}
	return false, nil
}

// noteDurability says in messages how durable they are. A message is at the core when its op and its file are.
func (n *Node) noteDurability(r session.Reader, space string, msgs []session.Message) error {
	for i := range msgs {
		unsent, err := n.files.unsent(r, space, &msgs[i])
		if err != nil {
			return err
		}
		if msgs[i].Durability = n.durability(space, msgs[i].Dot); unsent {
			msgs[i].Durability = string(service.Local)
		}
	}
	return nil
}
