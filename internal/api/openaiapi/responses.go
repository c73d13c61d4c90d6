package openaiapi

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

func (e *Endpoint) createResponse(c *Call) error {
	f, err := readBody(c.Body)
	if err != nil {
		return err
	}
	return e.respond(c, f)
}

// respond serves a request for a response.
func (e *Endpoint) respond(c *Call, f fields) error {
	// A turn counts among the writes until its history is read, so a node that lacks processor time refuses new turns.
	// A turn that waits for another node must not keep writes out.
	slow := time.AfterFunc(prepareTime, func() { service.Committed(c.ctx()) })
	defer slow.Stop()
	if c.headers.task {
		f["store"] = encode(false)
	}
	if err := c.checkRequest(f); err != nil {
		return err
	}
	err := e.serveTurn(c, f, true)
	if errors.Is(err, errChainBusy) {
		err = e.serveTurn(c, f, false)
	}
	return err
}

func (e *Endpoint) serveTurn(c *Call, f fields, mayContinue bool) error {
	t, err := e.newTurn(c, f, mayContinue)
	if err != nil {
		return err
	}
	if a := t.attempt; a != nil && a.rec != nil {
		return e.sendStored(c, a.at, a.rec, t.stream, 0)
	}
	joinable := c.Command.Key != "" || t.store && (t.exists || t.attempt != nil || t.labels[session.UserLabel] != "")
	r, err := e.start(c, t)
	if err != nil {
		return err
	}
	if r.stream {
		err = e.sendEvents(c, r, 0)
	} else {
		err = sendOutcome(c, r)
	}
	resumable := r.store && (r.stream && c.answered || r.background)
	if e.runs.leave(r) && !resumable && (c.answered || !joinable) { // nobody can ask for it again
		r.drop(errNotKept)
	}
	return err
}

func runsElsewhere(rec *record) error {
	return refuse(http.StatusConflict, "response_elsewhere", "", "the response is in progress at node %.140q", rec.Node)
}

// liveRun returns the run of a response that is to be stored, or nil.
func (e *Endpoint) liveRun(c *Call, at ref) *run {
	r := e.runs.find(runKey{c.space(), at})
	if r == nil || !r.store {
		return nil
	}
	e.dropIfRemoved(r)
	if r.life.Err() != nil {
		return nil
	}
	return r
}

// response reads the id of a response, in whose session the client needs a right, and sets c.Session. The run may be nil.
func (e *Endpoint) response(c *Call, id string, right token.Right) (ref, *run, error) {
	at, err := parseResponse(id)
	if err != nil {
		return at, nil, err
	}
	c.Session = at.session
	if err := service.Check(c.ctx(), service.Reach{Right: right, Space: c.space(), Session: at.session}); err != nil {
		return at, nil, err
	}
	return at, e.liveRun(c, at), nil
}

func (e *Endpoint) getResponse(c *Call) error {
	q, from := c.R.URL.Query(), 0
	stream, err := strconv.ParseBool(cmp.Or(q.Get("stream"), "false"))
	if err != nil {
		return invalid("stream", aBoolean)
	}
	if q.Has("starting_after") {
		after, err := strconv.ParseUint(q.Get("starting_after"), 10, 30)
		if err != nil || !stream {
			return invalid("starting_after", "the number of an event, and stream=true")
		}
		from = int(after) + 1
	}
	at, r, err := e.response(c, c.R.PathValue("response"), token.Read)
	if err != nil {
		return err
	}
	if r != nil {
		r.readers.Add(1)
		defer e.runs.leave(r)
		if stream && r.stream {
			return e.sendEvents(c, r, from)
		}
		p, err := r.await(c.ctx(), 0, func(p progress) bool { return !stream && p.response != nil })
		if err != nil {
			return err
		}
		if !stream && p.response != nil {
			return c.sendResponse(p.response)
		}
	}
	rec, err := e.awaitRecord(c, at)
	if err != nil {
		return err
	}
	return e.sendStored(c, at, rec, stream, from)
}

// stop cancels a run and waits for its end. It returns the response, or nil if r is nil or has none.
func stop(c *Call, r *run) (json.RawMessage, error) {
	if r == nil {
		return nil, nil
	}
	end := c.command(c.Session, session.Append{Messages: []session.Draft{{Role: modelapi.Assistant}}})
	if err := service.Check(c.ctx(), service.Write{Command: &end}); err != nil && r.retry.credential != c.Credential {
		return nil, err
	}
	service.Committed(c.ctx())
	r.cancel(errCancelled)
	p, err := r.await(c.ctx(), 0, func(progress) bool { return false })
	return p.response, err
}

func (e *Endpoint) cancelResponse(c *Call) error {
	if _, err := c.readBody(); err != nil {
		return err
	}
	at, r, err := e.response(c, c.R.PathValue("response"), token.Write)
	if err != nil {
		return err
	}
	response, err := stop(c, r)
	if err != nil {
		return err
	}
	if response != nil {
		return c.sendResponse(response)
	}
	rec, err := e.awaitRecord(c, at)
	if err != nil {
		return err
	}
	if rec.status() == inProgress {
		return runsElsewhere(rec)
	}
	return e.sendStored(c, at, rec, false, 0)
}

func (e *Endpoint) listInputItems(c *Call) error {
	p, err := readPaging(c)
	if err != nil {
		return err
	}
	at, _, err := e.response(c, c.R.PathValue("response"), token.Read)
	if err != nil {
		return err
	}
	rec, err := e.awaitRecord(c, at)
	if err != nil {
		return err
	}
	input, err := e.readSpans(c, c.Session, rec.wholeInput())
	if err != nil {
		return err
	}
	if p.backwards {
		slices.Reverse(input)
	}
	if p.after != "" {
		after, ok := parseRef(p.after)
		i := slices.IndexFunc(input, func(m session.Message) bool { return m.ID == after.message })
		if !ok || i < 0 {
			return notFound("the item of after was")
		}
		input = input[i+1:]
	}
	var items []fields
	for i := 0; i < len(input) && len(items) <= p.limit; i++ {
		items = append(items, itemsOf(c.Session, &input[i])...)
	}
	return c.reply(listOf(items, p.limit, false))
}

func (e *Endpoint) deleteResponse(c *Call) error {
	at, r, err := e.response(c, c.R.PathValue("response"), token.Write)
	if err != nil {
		return err
	}
	response, err := stop(c, r)
	if err != nil {
		return err
	}
	if status := fieldsOf(response).text("status"); r == nil || r.background || status != failed && status != cancelled {
		err = e.deleteStored(c, at)
	} else if question := r.read(0).stored; len(question) > 0 {
		err = e.redact(c, question)
	}
	if err != nil {
		return err
	}
	if r != nil {
		r.drop(notFound("response"))
	}
	return c.reply(object{"id": at.String(), "object": "response", "deleted": true})
}

// deleteStored redacts the messages of a response. It never erases the chain, which a cut-off site may have continued.
func (e *Endpoint) deleteStored(c *Call, at ref) error {
	rec, err := e.awaitRecord(c, at)
	if err != nil {
		return err
	}
	if rec.status() == inProgress {
		return runsElsewhere(rec)
	}
	from := 0
	if !isChain(at.session) {
		if from, err = e.lastQuestion(c, at, rec); err != nil {
			return err
		}
	}
	ids, err := e.messagesOf(c, at, rec, from)
	if err != nil {
		return err
	}
	return e.redact(c, ids)
}

// lastQuestion returns the index at which the question begins among the stored input of a response in a session. Earlier turns that
// came with the same request are not that response's, and could not be sent again after a removal.
func (e *Endpoint) lastQuestion(c *Call, at ref, rec *record) (int, error) {
	asked := false
	for i, id := range slices.Backward(rec.Input) {
		msg, err := e.node.MessageByID(service.WithBrief(c.ctx()), c.space(), at.session, id)
		if err != nil && !errors.Is(err, session.ErrNoMessage) {
			return 0, err
		}
		answers := modelapi.RoleFor(msg.Role) == modelapi.Assistant
		if answers && asked {
			return i + 1, nil
		}
		asked = asked || !answers
	}
	return 0, nil
}

// messagesOf lists the messages that were stored for a response and are not redacted, without the input before an index.
func (e *Endpoint) messagesOf(c *Call, at ref, rec *record, from int) (ids []string, err error) {
	add := func(id string) error {
		msg, err := e.node.MessageByID(service.WithBrief(c.ctx()), c.space(), at.session, id)
		if err == nil && !msg.Redacted && (msg.ID == id || msg.ID == session.AsMoved(id) || !session.IsResent(id)) { // the original of a copy is another response's
			ids = append(ids, msg.ID)
		}
		return err
	}
	for _, id := range slices.Concat(rec.Input[from:], rec.Output, []string{at.start(), at.message}) {
		if err := add(id); err != nil && !errors.Is(err, session.ErrNoMessage) {
			return nil, err
		}
	}
	for i := 0; len(rec.Input) > 0 && err == nil; i++ {
		err = add(repeatID(rec.Input[0], i))
	}
	if errors.Is(err, session.ErrNoMessage) {
		err = nil
	}
	return ids, err
}
