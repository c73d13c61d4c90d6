package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strconv"

	"github.com/causeway-sync/causeway/session"
)

// ModelPage is the end of a conversation in the form that a model's API takes.
type ModelPage struct {
	Messages json.RawMessage    `json:"messages"`       // a list; the API takes it as it is
	System   json.RawMessage    `json:"system"`         // the instructions, where the API has them apart
	LastRole string             `json:"last_role"`      // "assistant": there is nothing to answer
	Open     []session.OpenCall `json:"open"`           // tool calls to run before the model is asked
	Held     []session.OpenCall `json:"held,omitempty"` // tool calls that an approval keeps from running
	Tokens   int                `json:"tokens"`         // a guess, rather high

	// MissingFiles hold large values that the node lacks. A text that says so stands for each value.
	MissingFiles []string `json:"missing_files,omitempty"`
}

// ModelQuery says how a conversation is read for a model.
type ModelQuery struct {
	API    string // "openai" (chat completions), "responses", "anthropic", "gemini" or "interactions"
	Tokens int    // the page has at most about so many

	// Step lets a full page be up to so many tokens shorter. The page then begins with the same turn for a long time,
	// which keeps the prompt cache of the model's server. Half of Tokens is a good value.
	Step int
	// SystemInPlace keeps later system messages in the conversation, for Anthropic's and Gemini's models that take that.
	SystemInPlace bool
}

// ForModel is [Session.ModelView] with an API and a number of tokens.
func (s *Session) ForModel(ctx context.Context, api string, tokens int) (ModelPage, error) {
	return s.ModelView(ctx, ModelQuery{API: api, Tokens: tokens})
}

// ModelView reads the end of the conversation for a model.
func (s *Session) ModelView(ctx context.Context, query ModelQuery) (ModelPage, error) {
	var page ModelPage
	return page, s.get(ctx, "/messages?"+query.encode(), &page)
}

func (query ModelQuery) encode() string {
	q := url.Values{"view": {"model"}, "for": {query.API}, "tokens": {strconv.Itoa(query.Tokens)}}
	if query.Step != 0 {
		q.Set("step", strconv.Itoa(query.Step))
	}
	if query.SystemInPlace {
		q.Set("system", "in_place")
	}
	return q.Encode()
}

// AppendAnswer appends what a model's API gave, as it came: a message, or a list of
// such.
func (s *Session) AppendAnswer(ctx context.Context, answer json.RawMessage) error {
	call, err := s.appendingAnswer(answer)
	if err != nil {
		return err
	}
	return s.client.Do(ctx, call.withoutEcho(), nil)
}

func (s *Session) appendingAnswer(answer json.RawMessage) (Call, error) {
	var body any = answer
	if len(answer) > 0 && answer[0] == '[' {
		body = map[string]json.RawMessage{"messages": answer}
	}
	return s.post("/messages", body)
}

// ErrViewFailed says that an append is stored, but the conversation could not be read after it. The error also wraps
// the cause. Call [Session.ModelView] later, and do not append again.
var ErrViewFailed = errors.New("the messages are stored, but the conversation could not be read")

// AppendForModel is [Session.Append] and then [Session.ModelView], in one request. If the node's read fails,
// a second request reads the page. If that fails too, the error is [ErrViewFailed].
func (s *Session) AppendForModel(ctx context.Context, d Draft, query ModelQuery) (ModelPage, error) {
	call, err := s.appending(d)
	if err != nil {
		return ModelPage{}, err
	}
	return s.appendAndView(ctx, call, query)
}

// AppendAnswerForModel is [Session.AppendForModel] for what [Session.AppendAnswer] takes.
func (s *Session) AppendAnswerForModel(ctx context.Context, answer json.RawMessage, query ModelQuery) (ModelPage, error) {
	call, err := s.appendingAnswer(answer)
	if err != nil {
		return ModelPage{}, err
	}
	return s.appendAndView(ctx, call, query)
}

func (s *Session) appendAndView(ctx context.Context, call Call, query ModelQuery) (ModelPage, error) {
	call = call.withoutEcho()
	call.Path += "&" + query.encode()
	got, writeErr := s.client.do(ctx, call, s.client.Tries)
	if !isStored(writeErr) {
		return ModelPage{}, writeErr
	}
	var answer struct{ View *ModelPage }
	if got.decode(&answer) == nil && answer.View != nil {
		return *answer.View, writeErr
	}
	page, err := s.ModelView(ctx, query)
	if err != nil {
		return ModelPage{}, errors.Join(writeErr, fmt.Errorf("%w: %w", ErrViewFailed, err))
	}
	return page, writeErr
}
