package openaiapi

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/session"
)

// createCompletion translates a request of Chat Completions, and serves it as a response.
func (e *Endpoint) createCompletion(c *Call) error {
	f, err := readBody(c.Body)
	if err != nil {
		return err
	}
	c.chunks = &responses.Chunks{Usage: fieldsOf(f["stream_options"]).isTrue("include_usage")}
	stores := c.headers.session != "" && string(f["store"]) != "false"
	if f["store"] != nil && f.isTrue("store") != stores {
		c.ignore("store")
	}
	if f["store"] = encode(stores); !stores {
		delete(f, "metadata")
	}
	if f, c.past, err = responses.FromChatRequest(f); err == nil {
		err = e.respond(c, f)
	}
	if err == nil || errors.Is(err, ErrClientGone) {
		return err
	}
	if told := *e.Explain(err); told.Param != responses.ChatName(told.Param) {
		told.Message = strings.Replace(told.Message, told.Param+":", responses.ChatName(told.Param)+":", 1)
		told.Param = responses.ChatName(told.Param)
		return &told
	}
	return err
}

// plainPast are the early messages of a long chat, which [responses.FromChatRequest] leaves out of the input. Usually they are
// only passed on to the model, and so are never decoded.
type plainPast []json.RawMessage

func (p plainPast) bytes() (size int) {
	for _, message := range p {
		size += len(message)
	}
	return size
}

// answers yields the texts of the assistant's messages.
func (p plainPast) answers(yield func(string) bool) {
	for _, message := range p {
		if item := fieldsOf(message); item.text("role") == modelapi.Assistant && !yield(item.text("content")) {
			return
		}
	}
}

// passedOn returns a history of Chat Completions with the past in its place.
func (p plainPast) passedOn(history []json.RawMessage) []json.RawMessage {
	if len(p) == 0 {
		return history
	}
	at := slices.IndexFunc(history, func(message json.RawMessage) bool { return fieldsOf(message).text("role") == modelapi.User })
	return slices.Insert(history, at, p...)
}

// decoded returns an input with the past in its place. The ids of the new messages follow from key.
func (p plainPast) decoded(input []session.Draft, key string) []session.Draft {
	if len(p) == 0 {
		return input
	}
	drafts := make([]session.Draft, len(p))
	for i := range p {
		item := fieldsOf(p[i])
		completeMessage(item)
		drafts[i] = draftOf(item, itemID("message", key, -1-i), "")
	}
	at := slices.IndexFunc(input, func(d session.Draft) bool { return d.Role == modelapi.User })
	return slices.Concat(input[:at], drafts, input[at:])
}
