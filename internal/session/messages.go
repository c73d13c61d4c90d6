package session

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/memo"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/vclock"
)

// Query selects a page of a session's messages. With none of After, Before and
// Tail the page begins at the first message.
type Query struct {
	Limit   int    // at most so many; 0 or less: all
	After   string // message id: the page begins behind it
	Before  string // message id: the page ends before it
	Tail    bool   // the page ends at the last message
	Tree    bool   // depth first, with Depth and Children
	Explain bool   // with Placing

	// Repair shows an interrupted call with a synthetic result, a result without
	// a call behind a synthetic call, and of several results of a call the first,
	// with the ids of the others. Groups of a call and its results are not cut:
	// a page may be longer than Limit.
	Repair bool
	// Model shows messages as chat completions want them: the last whole turns
	// before Before, or of the session. A turn begins with what is neither the
	// model's nor a tool's. A model accepts them only with Repair.
	Model  bool
	Last   int // Model: at most so many messages; one turn is shown even so
	Tokens int // Model: likewise by [Message.EstimateTokens]; that turn is cut
	// Step lets a page of Model that lacks earlier turns be up to so many tokens shorter. It then begins with the same turn
	// for a long time, so that a model's server can keep its prompt cache.
	Step int
	// SystemInPlace says that the model takes system messages in the middle of a conversation.
	SystemInPlace bool
	// Branch is a message that the model is to be shown, whatever replaced it. With
	// Model, After is the first message of the page: it sums up those before it.
	Branch string
	For    string // Model: the API whose form messages are to have; see [ModelView]
	// Files gives the files that messages name, to be put into messages of that form; nil: they
	// are only named.
	Files modelapi.Files
	// Allowance bounds the memory of the page; it may be nil.
	Allowance *Allowance
	// Unsaved, with Model, are messages that end the page although they are not stored. Each needs an id. A second result of a
	// call is shown with that call again; with Before it replaces the first result. Unsaved may be nil.
	Unsaved *Append
}

// pageRoom bounds the room that is made for a page before its messages are read.
const pageRoom = 4096

// Messages gives a page in the order of the session. next is empty at the end
// that the page walks to; else it is the id to go on from: as After when the
// page went forwards, as Before when Before or Tail was set. The cost is that
// of the page and of the session's branches, not of its history.
func Messages(r Reader, space, session string, q Query) (page []Message, next string, err error) {
	if q.Model {
		p, err := ModelView(r, space, session, q)
		return p.Messages, p.Next, err
	}
	m, err := shownMeta(r, space, session)
	if err != nil {
		return nil, "", err
	}
	back := q.Tail || q.Before != ""
	mark := q.After
	if back {
		mark = q.Before
	}
	rd := reading{r: r, space: space, session: session, m: m, tree: q.Tree, allowance: q.Allowance.begin()}
	if !q.Tree { // each reply changes its parent there
		rd.usePieces(nil)
	}
	slot, err := rd.marked(mark)
	if err != nil {
		return nil, "", err
	}
	switch {
	case q.Repair && !q.Tree:
		page, next, err = rd.repairedPage(slot, q, back)
	default:
		page, next, err = rd.page(slot, q, back)
	}
	if err == nil && q.Explain {
		err = rd.explain(page)
	}
	return page, next, err
}

// marked gives the slot of the message at which a page begins or ends, 0 if none is named.
func (rd *reading) marked(id string) (uint64, error) {
	if id == "" {
		return 0, nil
	}
	at, ok, err := locate(rd.r, rd.space, rd.session, rd.m, id)
	if err == nil && !ok {
		err = fmt.Errorf("message %.140q: %w", id, ErrNoMessage)
	}
	return at.slot, err
}

// page gives a page of the line, or of the tree.
func (rd *reading) page(slot uint64, q Query, back bool) (page []Message, next string, err error) {
	most := int(rd.m.messages)
	if q.Limit > 0 {
		most = min(most, q.Limit)
	}
	page = make([]Message, 0, min(most, pageRoom))
	walk := rd.line
	if q.Tree {
		walk = rd.from
	}
	for at, err := range walk(slot, back) {
		if err != nil {
			return nil, "", err
		}
		full := q.Limit > 0 && len(page) == q.Limit || len(page) > 0 && rd.allowance.Spent()
		msg, ok, err := rd.message(at, full)
		if err != nil {
			return nil, "", err
		}
		if ok && full {
			next = page[len(page)-1].ID
			break
		}
		if ok {
			page = append(page, msg)
		}
	}
	if back {
		slices.Reverse(page)
	}
	return page, next, nil
}

// MessageByID gives one message as it is shown.
func MessageByID(r Reader, space, session, id string) (Message, error) {
	m, err := shownMeta(r, space, session)
	if err != nil {
		return Message{}, err
	}
	rd := reading{r: r, space: space, session: session, m: m}
	return rd.byID(id)
}

// message shows the message at a slot; ok is false if there is none. With only
// set, nothing but ok is valid.
func (rd *reading) message(at stop, only bool) (msg Message, ok bool, err error) {
	if at.entry == nil {
		e, err := entryAt(rd.r, rd.space, rd.session, at.slot)
		if err != nil {
			return Message{}, false, err
		}
		at.entry = &e
	}
	e := at.entry
	if !e.message || only {
		return Message{}, e.message, nil
	}
	if rd.pieces.table == nil || rd.pieces.computing {
		msg, err = rd.readMessage(at)
		return msg, err == nil, err
	}
	kept, err := piece(rd, memo.Key{Kind: pieceMessage, Slot: at.slot}, func() (Message, int, error) {
		msg, _, err := rd.message(stop{slot: at.slot}, false) // reads the entry again, since the piece depends on it
		size := rd.detach(&msg)
		return msg, size, err
	})
	return *kept, err == nil, err
}

// readMessage shows the message at a stop whose entry was read.
func (rd *reading) readMessage(at stop) (Message, error) {
	op, _, err := opAt(rd.r, rd.space, at.entry.shown)
	if err != nil {
		return Message{}, err
	}
	return rd.show(at, &op)
}

// show is the message that op puts, at a stop whose entry was read.
func (rd *reading) show(at stop, op *Op) (msg Message, err error) {
	e := at.entry
	if err := Widen(rd.r, op); err != nil {
		return Message{}, err
	}
	msg = messageAt(op, rd.m.shownVersion(op))
	if msg.Overtaken, err = rd.overtaken(op); err != nil {
		return Message{}, err
	}
	if e.root {
		msg.Parent = ""
	}
	if e.edited {
		done, err := editsAt(rd.r, rd.space, rd.session, msg.ID)
		if err != nil {
			return Message{}, err
		}
		if err := rd.date(&done); err != nil {
			return Message{}, err
		}
		done.onto(&msg)
	}
	if rd.tree {
		msg.Depth = at.depth
		if msg.Children, err = rd.children(at.slot); err != nil {
			return Message{}, err
		}
	}
	if err := rd.take(msg.weight()); err != nil {
		return msg, err
	}
	if _, expands := rd.r.(large.Expander); expands && msg.marked() {
		whole := msg // only this copy goes to the heap
		whole.MissingFiles, err = rd.expand(&whole.Content, &whole.ToolCalls, &whole.Metadata, &whole.More)
		return whole, err
	}
	return msg, nil
}

func (rd *reading) children(slot uint64) ([]string, error) {
	if err := rd.loadLine(); err != nil {
		return nil, err
	}
	heads, inside := rd.m.line.Replies(slot)
	if inside {
		next, _, err := successor(rd.r, rd.space, rd.session, rd.m)(slot)
		if err != nil {
			return nil, err
		}
		heads = []uint64{next}
	}
	var ids []string
	for _, head := range heads {
		id, err := idAt(rd.r, rd.space, rd.session, head)
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, nil
}

// messageOf is the message as its put says it.
func messageOf(op *Op) Message { return messageAt(op, versionOf(op)) }

// messageAt is messageOf for a caller who has the version that the op made.
func messageAt(op *Op, version string) Message {
	put, ok := op.Body.(Put)
	if !ok {
		return Message{}
	}
	return Message{
		Dot: op.Dot, ID: MessageID(op), Role: put.Role, Content: modelapi.Whole(put.Content), Name: put.Name,
		ToolCalls: modelapi.Whole(put.ToolCalls), ToolCallID: put.ToolCallID, Parent: put.Parent,
		Metadata: modelapi.Whole(put.Metadata), More: modelapi.Whole(put.More), At: op.Stamp.Time(), Actor: op.Actor,
		Origin: string(op.Dot.Origin), Version: version, Prompt: put.Prompt,
	}
}

// onto shows msg as it is after the edits.
func (e *edits) onto(msg *Message) {
	if e.redacted {
		at := e.by.Stamp.Time()
		msg.Content, msg.ToolCalls, msg.Metadata, msg.More = nil, nil, nil, nil
		msg.Redacted, msg.EditedAt = true, &at
		return
	}
	var at time.Time
	if v, ok := e.content.Shown(); ok {
		msg.Content, at = modelapi.Whole(v.Data), v.Stamp.Time()
	}
	if v, ok := e.metadata.Shown(); ok {
		msg.Metadata = modelapi.Whole(v.Data)
		if v.Stamp.Time().After(at) {
			at = v.Stamp.Time()
		}
	}
	msg.EditedAt = &at
}

// putVariant describes a put in a list of conflicts.
func putVariant(op *Op) Variant {
	put, ok := op.Body.(Put)
	if !ok {
		return Variant{Origin: string(op.Dot.Origin), At: op.Stamp.Time()}
	}
	value := mustEncode(struct {
		Role       string          `json:"role"`
		Content    json.RawMessage `json:"content,omitempty"`
		Name       string          `json:"name,omitempty"`
		ToolCalls  json.RawMessage `json:"tool_calls,omitempty"`
		ToolCallID string          `json:"tool_call_id,omitempty"`
		Metadata   json.RawMessage `json:"metadata,omitempty"`
	}{
		put.Role, json.RawMessage(put.Content), put.Name,
		json.RawMessage(put.ToolCalls), put.ToolCallID, json.RawMessage(put.Metadata),
	})
	if len(put.More) > 0 {
		value = modelapi.Joined(value, further(put.More))
	}
	return Variant{Value: value, At: op.Stamp.Time(), Actor: op.Actor, Origin: string(op.Dot.Origin)}
}

// messageConflicts lists, by message id, edits that lost against others, then
// puts of one message that differ. Redacted messages have no conflicts.
func messageConflicts(r Reader, space, session string, m *meta) ([]Conflict, error) {
	var conflicts []Conflict
	redacted := map[string]bool{}
	if m.edits {
		done, err := scanNamed(r, space, session, recEdits, wholeEdits)
		if err != nil {
			return nil, err
		}
		for _, id := range sortedKeys(done) {
			e := done[id]
			redacted[id] = e.redacted
			for _, reg := range []conflict.Register{e.content, e.metadata} {
				if c, ok := registerConflict("message", id, reg); ok {
					conflicts = append(conflicts, c)
				}
			}
		}
	}
	if m.putAgain {
		puts, err := scanNamed(r, space, session, recPuts, wholeDots)
		if err != nil {
			return nil, err
		}
		for _, id := range sortedKeys(puts) {
			if redacted[id] {
				continue
			}
			c, err := putsConflict(r, space, id, puts[id])
			if err != nil {
				return nil, err
			}
			if len(c.Others) > 0 {
				conflicts = append(conflicts, c)
			}
		}
	}
	slices.SortStableFunc(conflicts, byPath)
	return conflicts, nil
}

const reasonPutAgain = "put again; a put of earlier stamp stands"

// putsConflict compares the puts of one message by rank; the first is shown.
func putsConflict(r Reader, space, id string, puts []vclock.Dot) (Conflict, error) {
	c := Conflict{Kind: "message", Path: id}
	ops := make([]Op, len(puts))
	for i, dot := range puts {
		var err error
		if ops[i], _, err = opAt(r, space, dot); err != nil {
			return Conflict{}, err
		}
	}
	slices.SortFunc(ops, func(a, b Op) int { return rankOf(&a).Compare(rankOf(&b)) })
	for i := range ops {
		v := putVariant(&ops[i])
		switch {
		case i == 0:
			c.Shown = v
		case !slices.ContainsFunc(append(c.Others, c.Shown), v.sameValue):
			v.Reason = reasonPutAgain
			c.Others = append(c.Others, v)
		}
	}
	return c, nil
}

func (v Variant) sameValue(w Variant) bool {
	return v.Deleted == w.Deleted && string(v.Value) == string(w.Value)
}
