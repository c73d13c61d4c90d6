package openaiapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session/said"
)

// A program sends the same instructions and tools with each turn. A record stores them only if they have changed, and
// otherwise names the closing message that has them.

// withoutRepeats returns a record without the long fields that one of the last records of the turn's session has too.
func (e *Endpoint) withoutRepeats(ctx context.Context, t *turn, rec record) (record, error) {
	long := slices.DeleteFunc(said.PromptPath(), func(name string) bool { return len(rec.Response[name]) <= repeatedBytes })
	if len(long) == 0 || !t.exists {
		return rec, nil
	}
	rec.Response, rec.Same = maps.Clone(rec.Response), map[string]string{}
	for msg, err := range e.latest(ctx, t.cmd.Space, t.cmd.Session) {
		if err != nil || len(rec.Same) == len(long) {
			return rec, err
		}
		if !said.IsClosing(msg.ID) {
			continue
		}
		earlier, _ := recordOf(msg) // empty if it is a large value, which fieldAt can read
		for _, name := range long {
			if rec.Same[name] != "" {
				continue
			}
			holder := cmp.Or(earlier.Same[name], msg.ID)
			value, err := e.fieldAt(ctx, t.cmd.Space, ref{session: t.cmd.Session, message: holder}, name)
			if err != nil {
				return rec, err
			}
			if bytes.Equal(encode(value), encode(rec.Response[name])) {
				rec.Same[name] = holder
				delete(rec.Response, name)
			}
		}
	}
	return rec, nil
}

// withRepeats puts the fields that [Endpoint.withoutRepeats] has left out back into a record of c.Session.
func (e *Endpoint) withRepeats(c *Call, rec *record) (err error) {
	for _, name := range said.PromptPath() {
		if holder := rec.Same[name]; holder != "" && err == nil {
			rec.Response[name], err = e.fieldAt(c.ctx(), c.space(), ref{session: c.Session, message: holder}, name)
		}
	}
	return err
}

// fieldAt returns a field of the record in a message, or nil if that message was deleted or is not at this node.
func (e *Endpoint) fieldAt(ctx context.Context, space string, at ref, name string) (json.RawMessage, error) {
	msg, err := e.node.MessageByID(service.WithMarks(ctx, 0), space, at.session, at.message)
	if err != nil && !unavailable(err) {
		return nil, err
	}
	rec, _ := recordOf(&msg)
	return rec.Response[name], nil
}

// shown returns a response as the client of the call may see it.
func (c *Call) shown(response json.RawMessage) json.RawMessage {
	if c.R.PathValue("response") == "" || service.ReadsPrompts(c.ctx()) { // without an id the client has sent the request itself
		return response
	}
	f := fieldsOf(response)
	for _, name := range said.PromptPath() {
		f[name] = json.RawMessage(requestFields[name].shown)
	}
	return encode(f)
}

// shownEvent is [Call.shown] for an event.
func (c *Call) shownEvent(event []byte) []byte {
	if !bytes.Contains(event, []byte(`"response":{`)) || service.ReadsPrompts(c.ctx()) {
		return event
	}
	_, data, _ := bytes.Cut(event, []byte("\ndata: "))
	response := fieldsOf(bytes.TrimSpace(data))["response"]
	if response == nil {
		return event
	}
	return bytes.Replace(event, response, c.shown(response), 1)
}
