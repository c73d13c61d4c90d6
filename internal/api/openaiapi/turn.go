package openaiapi

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/run/modelserver"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// turn is a request for a response that has passed all checks. Only the goroutine of its run uses it.
type turn struct {
	at      ref
	key     string          // from which the ids of its messages follow
	cmd     session.Command // has the space, the session and the author
	request fields
	digest  session.Digest // of the request, if it has an idempotency key
	rec     record
	view    view
	away    bool // a part of the history cannot be fetched

	input    []session.Draft // what is to be stored of the input; nil once it is
	unproven []string        // resent items that are neither stored nor to be stored
	attempt  *attempt        // if it is set, the request is a retry and the rest does not count

	exists  bool          // the session is open
	seen    vclock.Vector // of the session, when the turn began
	parent  string        // the message that the turn replies to; "": the last one
	mayFork bool          // parent is in a conversation, which may go on meanwhile
	aside   bool          // it is a side question, which later turns of the conversation do not see
	alone   bool          // it must be the only turn in progress in its chain
	left    func() bool   // reports whether the client has left a turn that is not in the background

	users   []string          // the names that the request has for its person
	labels  map[string]string // that the session is to get
	prepare []session.Command // open or label the session; nil once they are stored

	store, background, stream bool
}

// newTurn reads a checked request, and finds the session that it is about. mayContinue lets a resent history continue its chain.
func (e *Endpoint) newTurn(c *Call, f fields, mayContinue bool) (_ *turn, err error) {
	if err := service.Check(c.ctx(), service.Ask{Model: f.text("model"), Instructs: f.text("instructions") != ""}); err != nil {
		return nil, err
	}
	t := &turn{key: c.newKey(), request: maps.Clone(f), rec: record{Response: begun(f, time.Now())},
		store: string(f["store"]) != "false", background: f.isTrue("background"), stream: f.isTrue("stream")}
	delete(t.request, "input")
	input, err := e.readItems(c, f["input"], "input", t.key)
	if err != nil {
		return nil, err
	}
	if t.input = input; c.Command.Key != "" {
		t.digest, t.rec.Request = c.Command.Request, hex.EncodeToString(c.Command.Request[:])
	}
	t.rec.Asked = c.asked(t.request, len(input))
	if err := e.readTurnLabels(c, t); err != nil {
		return nil, err
	}
	if err := e.findSession(c, t, mayContinue); err != nil || t.attempt != nil {
		return t, err
	}
	if len(input) == 0 && !t.exists && f.text("instructions") == "" {
		return nil, invalid("input", "a string or at least one item")
	}
	t.at, t.cmd = ref{session: c.Session, message: responsePrefix + t.key}, c.command(c.Session, nil)
	for i := range input { // a customer must not put words into the place of a redacted answer
		if !slices.Contains(t.unproven, input[i].ID) || c.may(new(c.command(c.Session, session.Append{Messages: input[i : i+1]}))) {
			t.view.unsaved = append(t.view.unsaved, input[i])
		}
	}
	for i := range t.input {
		t.rec.Input = append(t.rec.Input, t.input[i].ID)
	}
	if t.store {
		err = e.label(c, t)
	}
	return t, cmp.Or(err, service.Check(c.ctx(), t.actions(input)...))
}

// findSession sets c.Session, and what the model is told of that session.
func (e *Endpoint) findSession(c *Call, t *turn, mayContinue bool) (err error) {
	switch {
	case c.chunks != nil && t.store:
		return e.useNamedSession(c, t)
	case t.request["conversation"] != nil:
		t.view.stored = true
		_, err = e.conversation(c, t.request.text("conversation"), token.Write)
	case t.request["previous_response_id"] != nil:
		err = e.continueResponse(c, t)
	default:
		return e.chooseChain(c, t, mayContinue)
	}
	if t.exists = true; err != nil || !t.store {
		return err
	}
	return e.findAttempt(c, t, c.Session)
}

// continueResponse makes a turn the reply to its previous response.
func (e *Endpoint) continueResponse(c *Call, t *turn) error {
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
		if errors.Is(err, session.ErrNoMessage) {
			return unfinished
		}
		if err == nil {
			previous, err = e.readRecord(c, at)
		}
		if err != nil {
			return err
		}
	}
	if t.aside = previous.Apart != nil && !isChain(at.session); !t.aside {
		t.parent, t.mayFork = previous.message, !isChain(at.session)
	}
	if previous.Apart != nil {
		return e.continueApart(c, t, previous)
	}
	t.view = view{stored: true, branch: previous.message, before: previous.message}
	return nil
}

// actions lists what the client must be allowed before the model is called. The right to ask covers the model's
// answer, unless the client could dictate that answer with a schema or a tool.
func (t *turn) actions(input []session.Draft) []service.Action {
	instructs := slices.ContainsFunc(input, func(d session.Draft) bool { return modelapi.RoleFor(d.Role) == modelapi.System })
	actions := []service.Action{service.Ask{Model: t.request.text("model"), Instructs: instructs}}
	if !t.store {
		return actions
	}
	add := t.cmd
	said := slices.Clip(t.input)
	if tools, _ := modelapi.Elements(t.request["tools"]); len(tools) > 0 ||
		cmp.Or(fieldsOf(fieldsOf(t.request["text"])["format"]).text("type"), "text") != "text" ||
		len(input) > 0 && input[len(input)-1].Role == modelapi.Assistant { // some servers continue such a message
		said = append(said, session.Draft{Role: modelapi.Assistant})
	}
	add.Do = session.Append{Messages: said}
	for i := range t.prepare {
		actions = append(actions, service.Write{Command: &t.prepare[i]})
	}
	return append(actions, service.Write{Command: &add})
}

func (e *Endpoint) modelRequest(t *turn) modelserver.Request {
	return modelserver.Request{Model: t.request.text("model"), Space: t.cmd.Space, Pinned: e.o.Pinned(t.cmd.Space), Fields: t.request,
		Shorten: t.request.text("truncation") == "auto"}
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
