package client

import (
	"context"
	"encoding/json"
	"net/url"
	"strconv"

	"github.com/causeway-sync/causeway/session"
)

// ModelPage is the end of a conversation in the form that a model's API takes.
type ModelPage struct {
	Messages json.RawMessage    `json:"messages"`  // a list; the API takes it as it is
	System   json.RawMessage    `json:"system"`    // the instructions, where the API has them apart
	LastRole string             `json:"last_role"` // "assistant": there is nothing to answer
	Open     []session.OpenCall `json:"open"`      // tool calls to run before the model is asked
	Tokens   int                `json:"tokens"`    // a guess, rather high

	// MissingFiles hold large values that the node lacks. A text that says so stands for each value.
	MissingFiles []string `json:"missing_files,omitempty"`
}

// ForModel reads the conversation for a model whose API is "openai" (chat
// completions), "responses", "anthropic" or "gemini", at most about so many tokens.
func (s *Session) ForModel(ctx context.Context, api string, tokens int) (ModelPage, error) {
	q := url.Values{"view": {"model"}, "for": {api}, "tokens": {strconv.Itoa(tokens)}}
	var page ModelPage
	return page, s.get(ctx, "/messages?"+q.Encode(), &page)
}

// AppendAnswer appends what a model's API gave, as it came: a message, or a list of
// such.
func (s *Session) AppendAnswer(ctx context.Context, answer json.RawMessage) error {
	var body any = answer
	if len(answer) > 0 && answer[0] == '[' {
		body = map[string]json.RawMessage{"messages": answer}
	}
	call, err := s.post("/messages", body)
	if err != nil {
		return err
	}
	return s.client.Do(ctx, call.withoutEcho(), nil)
}
