package openaiapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/run/modelserver"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/modelview"
)

// turn is a request for a response that has passed all checks. Only the goroutine of its run uses it.
type turn struct {
	at      ref
	key     string          // from which the ids of its messages follow
	cmd     session.Command // has the space, the session and the author
	request fields
	input   []session.Draft // nil once it is stored
	rec     record

	parent  string            // the message that the turn replies to; "": the last one
	end     string            // the message before which the history ends; "": it has all
	exists  bool              // the session is open
	labels  map[string]string // that the session is to get
	prepare []session.Command // open or label the session; nil once they are stored

	store, background, stream bool
}

// newTurn reads a request, and finds the session that it is about.
func (e *Endpoint) newTurn(c *Call) (*turn, error) {
	f, err := readRequest(c.Body)
	if err != nil {
		return nil, err
	}
	if err := service.Check(c.ctx(), service.Ask{Model: f.text("model"), Instructs: f.text("instructions") != ""}); err != nil {
		return nil, err
	}
	t := &turn{key: c.newKey(), request: f, rec: record{Response: begun(f, time.Now())},
		store: string(f["store"]) != "false", background: f.isTrue("background"), stream: f.isTrue("stream")}
	if c.Command.Key != "" {
		t.rec.Request = hex.EncodeToString(c.Command.Request[:])
	}
	if t.labels, err = readLabels(f["metadata"]); err != nil {
		return nil, err
	}
	if user := cmp.Or(f.text("safety_identifier"), f.text("user")); user != "" {
		t.labels["user"] = user
	}
	switch {
	case f["conversation"] != nil:
		t.exists = true
		_, err = e.conversation(c, f.text("conversation"), token.Write)
	case f["previous_response_id"] != nil:
		err = e.continueChain(c, t)
	default:
		c.Session = chainPrefix + t.key
	}
	if err != nil {
		return nil, err
	}
	t.at, t.cmd = ref{session: c.Session, message: responsePrefix + t.key}, c.command(c.Session, nil)
	if t.input, err = e.readItems(c, f["input"], "input", t.key); err != nil {
		return nil, err
	}
	if err := e.label(c, t); err != nil {
		return nil, err
	}
	if len(t.input) == 0 && !t.exists && f.text("instructions") == "" {
		return nil, invalid("input", "a string or at least one item")
	}
	for i := range t.input {
		t.rec.Input = append(t.rec.Input, t.input[i].ID)
	}
	for _, name := range []string{"input", "conversation", "previous_response_id", "store", "background", "stream"} {
		delete(f, name)
	}
	return t, service.Check(c.ctx(), t.actions()...)
}

// continueChain makes a turn the reply to its previous response.
func (e *Endpoint) continueChain(c *Call, t *turn) error {
	at, r, err := e.response(c, t.request.text("previous_response_id"), token.Write)
	if err != nil {
		return err
	}
	unfinished := invalid("previous_response_id", "a response that has ended")
	if r != nil && !r.ended() {
		return unfinished
	}
	previous, err := e.awaitRecord(c, at)
	if err != nil {
		return err
	}
	if previous.status() == inProgress { // its end may be on the way
		err = e.await(c, at.session, func() error {
			_, err := e.node.MessageByID(service.WithBrief(c.ctx()), c.space(), at.session, at.message)
			return err
		})
		if previous.message = at.message; errors.Is(err, session.ErrNoMessage) {
			return unfinished
		}
	}
	t.exists, t.parent, t.end = true, previous.message, previous.message
	return err
}

// label plans the opening of a new chain, or the labels that a chain lacks, so that erasing a person finds the turn.
func (e *Endpoint) label(c *Call, t *turn) error {
	if !t.store || !strings.HasPrefix(c.Session, chainPrefix) {
		return nil
	}
	if c.source != "" {
		source, err := e.node.Session(service.WithBrief(c.ctx()), c.space(), c.source)
		if err != nil {
			return err
		}
		for name, value := range source.Labels {
			t.labels[name] = cmp.Or(t.labels[name], value)
		}
	}
	if !t.exists {
		t.prepare = []session.Command{c.command(c.Session, session.OpenSession{TTL: ChainTTL, Labels: t.labels})}
		return e.visit(c, c.Session)
	}
	doc, err := e.node.Session(service.WithBrief(c.ctx()), c.space(), c.Session)
	if err != nil {
		return err
	}
	for name, known := range doc.Labels {
		if name == "user" && cmp.Or(t.labels[name], known) != known {
			return invalid("safety_identifier", "the same user as in the previous response")
		}
		delete(t.labels, name)
	}
	if len(t.labels) > 0 {
		t.prepare = []session.Command{c.command(c.Session, session.PatchLabels{Set: t.labels})}
	}
	return nil
}

// actions lists what the client must be allowed before the model is called.
func (t *turn) actions() []service.Action {
	instructs := slices.ContainsFunc(t.input, func(d session.Draft) bool { return modelapi.RoleFor(d.Role) == modelapi.System })
	actions := []service.Action{service.Ask{Model: t.request.text("model"), Instructs: instructs}}
	if !t.store {
		return actions
	}
	add := t.cmd
	add.Do = session.Append{Messages: append(slices.Clip(t.input), session.Draft{Role: modelapi.Assistant})}
	for i := range t.prepare {
		actions = append(actions, service.Write{Command: &t.prepare[i]})
	}
	return append(actions, service.Write{Command: &add})
}

// commit stores what is not stored yet of a turn, and further messages, in one commit.
func (e *Endpoint) commit(ctx context.Context, t *turn, further ...session.Draft) error {
	drafts := slices.Concat(t.input, further)
	if !t.store || len(drafts) == 0 {
		return nil
	}
	if t.parent != "" {
		drafts[0].Parent = new(t.parent)
	}
	if err := e.appendItems(ctx, t.cmd, drafts, t.prepare...); err != nil {
		return err
	}
	if t.input, t.prepare, t.exists = nil, nil, true; t.parent != "" {
		t.parent = drafts[len(drafts)-1].ID
	}
	return nil
}

// begin stores what must be there before the model is called.
func (e *Endpoint) begin(ctx context.Context, t *turn) error {
	if err := e.mayAnswer(ctx, t); err != nil {
		return err
	}
	if len(t.prepare) > 0 && len(t.labels) > 0 { // an erasure by label must find the session while the model answers
		if _, err := e.node.WriteAll(ctx, t.prepare, service.Local); err != nil && !errors.Is(err, session.ErrSessionExists) {
			return err
		}
		t.prepare, t.exists = nil, true
	}
	if !t.background {
		return nil
	}
	t.rec.Node, t.end = e.o.Name, t.at.start()
	return e.commit(ctx, t, t.rec.draft(t.end))
}

// mayAnswer refuses a turn in a session that has ended, or that a person has taken over. That person gets the question.
func (e *Endpoint) mayAnswer(ctx context.Context, t *turn) error {
	if !t.exists {
		return nil
	}
	doc, err := e.node.Session(service.WithMarks(ctx, 0), t.cmd.Space, t.cmd.Session)
	if err != nil || !t.store {
		return err
	}
	if doc.State == session.Ended.String() {
		return session.ErrSessionEnded
	}
	for _, takeover := range modelapi.Members(fieldsOf(doc.Context)["takeovers"]) {
		if f := fieldsOf(takeover); f["by"] == nil || f.text("from") == "" || f.text("until") != "" {
			continue
		}
		if err := e.commit(ctx, t); err != nil && !errors.Is(err, session.ErrMessageExists) { // a retry has the same ids
			return err
		}
		return takenOverError()
	}
	return nil
}

func (e *Endpoint) modelRequest(t *turn) modelserver.Request {
	return modelserver.Request{Model: t.request.text("model"), Space: t.cmd.Space, Pinned: e.o.Pinned(t.cmd.Space), Fields: t.request}
}

// history returns what a model is told. With tokens above 0 it leaves out the earliest turns that do not fit.
func (e *Endpoint) history(ctx context.Context, t *turn, room *session.Allowance, api modelapi.API, tokens int) ([]json.RawMessage, error) {
	q := session.Query{
		Model: true, Repair: true, For: string(api), SystemInPlace: true, Before: t.end, Branch: t.parent,
		Unsaved:   &session.Append{Messages: t.input},
		Allowance: room,
	}
	if tokens > 0 {
		q.Tokens = max(tokens-modelapi.Tokens(len(t.request["instructions"])+len(t.request["tools"])), tokens/4, 1)
		q.Step = q.Tokens / 4
	}
	var page session.ModelPage
	var err error
	if t.exists {
		page, err = e.node.ModelView(service.WithMarks(ctx, service.PagePatience), t.cmd.Space, t.cmd.Session, q)
	} else {
		page, err = modelview.UnsavedPage(q)
	}
	switch {
	case err != nil:
		return nil, err
	case tokens == 0 && page.Next != "" && t.request.text("truncation") != "auto":
		return nil, refuse(http.StatusBadRequest, "context_length_exceeded", "truncation", "the history is too long; set truncation to auto")
	case api == modelapi.Responses:
		return withoutOwnIDs(page.Wire), nil
	}
	return page.Wire, nil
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
			if name == "id" && ownID.Match(bytes.Trim(value, `"`)) {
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

// outputID returns where the item at an index of the output is stored.
func (t *turn) outputID(kind string, index int) ref {
	return ref{session: t.at.session, message: itemID(kind, t.at.message, index)}
}

// shownID returns the id that the client gets for an item of the output. An item that is not stored keeps the id of the
// model's server, which wants it back with its reasoning.
func (t *turn) shownID(item fields, index int) json.RawMessage {
	if !t.store && item.text("id") != "" {
		return item["id"]
	}
	return encode(t.outputID(item.text("type"), index).String())
}

// finish stores the turn with the model's result, and returns its record and output.
func (e *Endpoint) finish(ctx context.Context, t *turn, result *modelserver.Result) (rec record, output []fields, err error) {
	if len(result.Output) > MaxItems {
		return rec, nil, modelserver.ErrBroken
	}
	rec = t.rec
	rec.Response = maps.Clone(rec.Response)
	maps.Copy(rec.Response, fields{"model": encode(result.Model), "status": encode(result.Status),
		"usage": encode(result.Usage), "incomplete_details": encode(result.IncompleteDetails)}.withoutNulls())
	if result.Status == completed {
		rec.Response["completed_at"] = encode(time.Now().Unix())
	}
	signed := slices.ContainsFunc(result.Output, func(item json.RawMessage) bool { return fieldsOf(item).text("encrypted_content") != "" })
	var drafts []session.Draft
	for i, raw := range result.Output {
		item, given := fieldsOf(modelapi.Whole(raw)), ""
		if signed {
			given = item.text("id")
		}
		d := draftOf(item, t.outputID(item.text("type"), i).message, given)
		d.Role, item["id"] = modelapi.Assistant, t.shownID(item, i) // a server speaks for no other role
		drafts, output, rec.Output = append(drafts, d), append(output, item), append(rec.Output, d.ID)
	}
	if err := e.mayAnswer(ctx, t); err != nil {
		return rec, nil, err
	}
	return rec, output, e.commit(ctx, t, append(drafts, rec.draft(t.at.message))...)
}
