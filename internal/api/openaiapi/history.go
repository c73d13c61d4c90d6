package openaiapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"net/http"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/said"
)

// view says what the model of a turn is told: a part of the session, and then further messages.
type view struct {
	stored   bool   // it has a part of the session
	branch   string // the message to which that part leads; "": all that is not replaced
	before   string // the message before which that part ends; "": it has all
	unsaved  []session.Draft
	past     plainPast         // belongs among unsaved
	fitted   bool              // the earliest turns may be left out for every model, not only for a fallback
	question []json.RawMessage // see [modelserver.Added]
	without  []string          // the unanswered questions that are left out after a refusal
	hasPins  bool              // unsaved has the pinned messages of the session
	memories string            // see [session.Query].Memories

	cutsInput bool // of the last read; see [session.ModelPage]
	needed    int  // of the last read; see [modelserver.Request].Needed
}

// added tells the model's servers what they need to know about a view with stored messages. For other views it is nil.
func (v *view) added() *modelserver.Added {
	if !v.stored {
		return nil
	}
	inputLinks := func() (links []string) {
		for _, d := range v.unsaved {
			links = slices.Concat(links, responses.StoredLinks(d.Content), responses.StoredLinks(d.More))
		}
		return links
	}
	return &modelserver.Added{CutsInput: func() bool { return v.cutsInput }, InputLinks: inputLinks, Question: v.question}
}

// mediaBudget bounds the earlier pictures and files of a turn. The input of a background response is stored before the
// model gets it, and stays whole like any other input.
func (e *Endpoint) mediaBudget(t *turn) *session.MediaBudget {
	most := e.o.Budget.Size() / mediaShare
	return &session.MediaBudget{Bytes: min(MediaBytes, most), LastTwo: min(LastTwoMediaBytes, most), Exempt: t.rec.Input}
}

var errLongRules = refuse(http.StatusBadRequest, "context_length_exceeded", "input", "the system messages are too long")

// viewBehind returns the view of the branch that leads to the closing message base, of further messages, and of an input.
// base may be empty.
func viewBehind(base string, msgs []session.Message, input []session.Draft) view {
	v := view{stored: base != "", branch: base, before: base}
	calls := map[string]bool{}
	for i := range msgs {
		for _, item := range itemsOf("", &msgs[i]) {
			call := item.text("call_id")
			calls[call] = calls[call] || isCall(item)
			if call == "" || calls[call] || base != "" { // else its call was deleted
				v.unsaved = append(v.unsaved, draftOf(item, msgs[i].ID, givenID(&msgs[i])))
			}
		}
	}
	v.unsaved = append(v.unsaved, input...)
	return v
}

// history returns what a model is told, and whether that is all. With tokens above 0 it leaves out the earliest turns
// that do not fit. Unless the client forbids truncation, it also leaves out turns that cannot be fetched from the core.
func (e *Endpoint) history(ctx context.Context, t *turn, room *session.Allowance, api modelapi.API, tokens int) (_ []json.RawMessage, whole bool, err error) {
	if tokens > 0 || t.view.fitted || api != modelapi.OpenAI {
		t.view.unsaved, t.view.past = t.view.past.decoded(t.view.unsaved, t.key), nil
	}
	q := session.Query{
		Model: true, Repair: true, For: string(api), SystemInPlace: true, Before: t.view.before, Branch: t.view.branch,
		Unsaved: &session.Append{Messages: t.view.unsaved}, KeepInstructions: true, Allowance: room, Without: t.view.without,
		Memories: t.view.memories,
	}
	truncation := t.request.text("truncation")
	if tokens > 0 {
		q.Tokens = max(tokens-modelapi.Tokens(len(t.request["instructions"])+len(t.request["tools"])+len(gapNote)), tokens/4, 1)
		q.KeepQuestion = truncation != "auto"
		q.Step = q.Tokens / 4
	}
	if t.view.stored && (tokens > 0 || t.view.fitted) {
		q.Media = e.mediaBudget(t)
	}
	read := func() (session.ModelPage, error) {
		q.SkipAway = t.away
		if !t.view.stored {
			return modelview.UnsavedPage(q)
		}
		return e.node.ModelView(service.WithMarks(ctx, service.PagePatience), t.cmd.Space, t.cmd.Session, q)
	}
	page, err := read()
	if errors.Is(err, session.ErrHistoryAway) && !t.away && truncation != "disabled" {
		t.away = true
		page, err = read()
	}
	if err == nil && page.Next != "" && t.exists && !t.view.stored && !t.view.hasPins && (tokens > 0 || t.view.fitted) {
		if err = e.addPins(ctx, t, t.cmd.Session); err == nil && t.view.hasPins {
			q.Unsaved.Messages = t.view.unsaved
			page, err = read()
		}
	}
	switch {
	case err != nil:
		return nil, false, err
	case page.Left > 0:
		return nil, false, errLongRules
	case tokens == 0 && page.Next != "" && !t.view.fitted:
		return nil, false, refuse(http.StatusBadRequest, "context_length_exceeded", "truncation", "the history is too long; set truncation to auto")
	case api == modelapi.Responses:
		page.Wire = withoutOwnIDs(page.Wire)
	}
	all, instructions := page.Tokens+modelapi.Tokens(t.view.past.bytes()), modelapi.Tokens(len(t.request["instructions"]))
	t.view.cutsInput = page.CutsInput
	if t.view.stored {
		t.backlog.keptIDs = page.KeptIDs
	}
	switch truncation {
	case "auto":
	case "disabled":
		t.view.needed = instructions + all
	default:
		t.view.needed = instructions + page.Needed
	}
	hasGap := page.Next != "" || t.away || len(t.view.without) > 0
	if hasGap {
		page.Wire = withGapNote(page.Wire)
	}
	return t.view.past.passedOn(page.Wire), !hasGap && !page.Shortened && !page.LacksMedia, t.meter.admit(all)
}

// gapNote tells a model that it lacks messages. It has the same form in both APIs.
const gapNote = `{"role":"system","content":"[Some earlier messages of this conversation were left out.]"}`

// withGapNote puts the note behind the system messages with which a history begins.
func withGapNote(history []json.RawMessage) []json.RawMessage {
	at := 0
	for at < len(history) && modelapi.RoleFor(fieldsOf(history[at]).text("role")) == modelapi.System {
		at++
	}
	return slices.Insert(history, at, json.RawMessage(gapNote))
}

// apart is the history of a response that is not simply the branch before it: the client has resent its own history, or
// has asked a side question. It names messages, and has none of their text.
type apart struct {
	Base    string `json:"base,omitempty"`    // the message with whose branch the history begins
	Earlier []span `json:"earlier,omitempty"` // what follows, before the input
	Input   []span `json:"input,omitempty"`   // the whole input, if a part of it was stored before
}

// span is a row of messages, each of which replies to the one before it.
type span struct {
	Last  string `json:"last"`
	Count int    `json:"count"`
}

// spansOf packs a list of messages. A span may include closing messages, which show as nothing.
func spansOf(ids []string, parents map[string]string) (spans []span) {
	for _, id := range slices.Compact(ids) {
		last, parent, steps := len(spans)-1, parents[id], 1
		if last >= 0 && spans[last].Last != parent && said.IsClosing(parent) {
			parent, steps = parents[parent], 2
		}
		if last >= 0 && spans[last].Last == parent && !session.IsHearsay(id) && !session.IsHearsay(parent) { // a copy may go
			spans[last] = span{id, spans[last].Count + steps}
		} else {
			spans = append(spans, span{id, 1})
		}
	}
	return spans
}

// readSpans reads messages of a session. It leaves out those that were cleared, with the rest of their span.
func (e *Endpoint) readSpans(c *Call, sessionID string, spans []span) (msgs []session.Message, err error) {
	for _, s := range spans {
		first := len(msgs)
		for id := s.Last; id != "" && len(msgs) < first+s.Count; {
			msg, err := e.node.MessageByID(c.ctx(), c.space(), sessionID, id)
			if errors.Is(err, session.ErrNoMessage) {
				break
			}
			if err == nil && len(msgs) > MaxValues {
				err = errTooManyValues
			}
			if err == nil {
				err = c.Allowance.Reserve(messageBytes + len(msg.Content) + len(msg.More) + len(msg.Metadata))
			}
			if err != nil {
				return nil, err
			}
			msgs, id = append(msgs, msg), msg.Parent
		}
		slices.Reverse(msgs[first:])
	}
	return msgs, nil
}

// continueApart gives a turn the history of a previous response that has an [apart], and the messages between the two.
func (e *Endpoint) continueApart(c *Call, t *turn, previous *record, between []session.Message) error {
	end := spansOf(append(previous.Output, previous.message), nil)
	msgs, err := e.readSpans(c, c.Session, slices.Concat(previous.Apart.Earlier, previous.wholeInput(), end))
	if err != nil {
		return err
	}
	msgs = append(msgs, between...)
	base := previous.Apart.Base
	t.view = viewBehind(base, msgs, t.input)
	ids, parents := []string{}, map[string]string{}
	for i := range msgs {
		ids, parents[msgs[i].ID] = append(ids, msgs[i].ID), msgs[i].Parent
	}
	t.rec.Apart = &apart{Base: base, Earlier: spansOf(ids, parents)}
	return nil
}

// backwards yields the last messages of a session in the order of its tree, the latest first. It ends early at messages
// that are only at the core. The messages are for comparing: fingerprints stand for their pictures and files.
func (e *Endpoint) backwards(ctx context.Context, space, id string, most int, room *session.Allowance) iter.Seq2[*session.Message, error] {
	return e.readBackwards(ctx, space, id, most, session.Query{Allowance: room, Fingerprints: true})
}

// readBackwards is [Endpoint.backwards] with the allowance of a query, and with fingerprints only if that asks for them.
func (e *Endpoint) readBackwards(ctx context.Context, space, id string, most int, q session.Query) iter.Seq2[*session.Message, error] {
	return func(yield func(*session.Message, error) bool) {
		q.Tail, q.Tree, q.Limit = true, true, min(most, scanPage)
		for most > 0 && q.Limit > 0 {
			msgs, next, err := e.node.Messages(ctx, space, id, q)
			if errors.Is(err, session.ErrHistoryAway) {
				ctx, q.Limit = service.WithAsStored(ctx), q.Limit/2
				continue
			}
			if err != nil {
				yield(nil, err)
				return
			}
			for i := range slices.Backward(msgs) {
				if !yield(&msgs[i], nil) {
					return
				}
			}
			q.Before, most = next, most-len(msgs)
			if next == "" {
				return
			}
		}
	}
}

// latest is [Endpoint.backwards] for a look at the ids and roles of the last few messages. It fetches nothing.
func (e *Endpoint) latest(ctx context.Context, space, id string) iter.Seq2[*session.Message, error] {
	return e.backwards(service.WithAsStored(ctx), space, id, latestMessages, &session.Allowance{Bytes: runBytes})
}

// withoutOwnIDs removes the ids that no model's server knows. Reasoning cannot be sent without an id, and is left out.
func withoutOwnIDs(items []json.RawMessage) []json.RawMessage {
	kept := make([]json.RawMessage, 0, len(items))
	for _, raw := range items {
		if !bytes.Contains(raw, []byte("_cw")) && !bytes.Contains(raw, []byte(`"content":null`)) {
			kept = append(kept, raw)
			continue
		}
		var item modelapi.Object
		own, reasons := false, false
		for name, value := range modelapi.Members(raw) {
			reasons = reasons || name == "type" && string(value) == `"reasoning"`
			if name == "id" && session.HasEndpointForm(bytes.Trim(value, `"`)) {
				own = true
			} else if name != "content" || kindOf(value) != "" { // an import writes null for no content
				item.Raw(name, value)
			}
		}
		if !own || !reasons {
			kept = append(kept, item.JSON())
		}
	}
	return kept
}
