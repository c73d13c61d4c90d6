package openaiapi

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/resent"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// A chain becomes a working copy when an adapter stores its answer; see [session.CopyLabel]. A run that fails stores no
// answer. So a new chain is linked from its beginning to the session in which an adapter has just stored its question.

// adaptedFramework matches the User-Agent of the frameworks that have an adapter, and that use Responses by default.
var adaptedFramework = regexp.MustCompile(`\bAgents/|\bai-sdk[/-]`)

// matchQuestion makes a turn's new chain a working copy of the one session that waits for an answer to the same question.
// Equal words are no proof, so the link ends if a request continues the chain by previous_response_id.
func (e *Endpoint) matchQuestion(c *Call, t *turn) error {
	if t.request["previous_response_id"] != nil || t.exists || !isChain(c.Session) || len(t.labels) > 0 || c.isCustomer() ||
		t.lastQuestion == nil || !adaptedFramework.MatchString(c.R.UserAgent()) {
		return nil
	}
	ctx := service.WithAsStored(service.WithMarks(c.ctx(), 0))
	q := service.ListQuery{From: t.began.Add(-questionTime), Limit: recentQuestions, Allowance: c.Allowance}
	recent, _, err := e.node.Sessions(ctx, c.space(), q)
	if err != nil && !unavailable(err) {
		return err
	}
	var asking []session.Document
	for _, doc := range slices.DeleteFunc(recent, func(doc session.Document) bool { return isChain(doc.ID) || doc.MessageCount == 0 }) {
		waits, err := e.waitsForAnswer(ctx, c, t, doc.ID)
		if err != nil && !unavailable(err) {
			return err
		}
		if waits {
			asking = append(asking, doc)
		}
	}
	if len(asking) == 1 {
		t.labels = session.LabelsForCopy(nil, asking[0].ID, waiting.Without(asking[0].Labels))
		t.labels[session.MatchedLabel] = "question"
	}
	return nil
}

// waitsForAnswer reports whether a session has just got the last question of a turn. Many chats have a "yes", so the session must
// also have the question of the turn before, if the input has one.
func (e *Endpoint) waitsForAnswer(ctx context.Context, c *Call, t *turn, id string) (waits bool, _ error) {
	says := func(msg *session.Message, question []resent.Item) bool {
		return msg.Role == modelapi.User && slices.Equal(storedGists([]session.Message{*msg}), question)
	}
	for last, err := range e.backwards(ctx, c.space(), id, 1, c.Allowance) {
		if err != nil {
			return false, err
		}
		waits = time.Since(last.At) < questionTime && says(last, t.lastQuestion)
	}
	if !waits || t.answeredQuestion == nil {
		return waits, nil
	}
	for msg, err := range e.backwards(ctx, c.space(), id, latestMessages, c.Allowance) {
		if err != nil || says(msg, t.answeredQuestion) {
			return err == nil, err
		}
	}
	return false, nil
}

// releaseChain ends the link of the chain that a turn continues by previous_response_id. Such a program may keep the turn nowhere
// else. If it does write the answer into a session, that links the chain again.
func (e *Endpoint) releaseChain(c *Call, t *turn) error {
	if !t.store || !isChain(c.Session) {
		return nil
	}
	cmd := c.command(c.Session, nil)
	return e.node.ReleaseChain(c.ctx(), &cmd)
}

// savedByGraph reports whether LangGraph's checkpointer has stored the question of a chat completion in the named session, and no
// answer yet. The checkpointer then stores the answer too. It writes while the model answers, so this is asked afterwards.
func (e *Endpoint) savedByGraph(ctx context.Context, t *turn) (bool, error) {
	if !t.chat || !t.store || !t.exists {
		return false, nil
	}
	for msg, err := range e.backwards(service.WithAsStored(service.WithMarks(ctx, 0)), t.cmd.Space, t.cmd.Session, scanPage, &session.Allowance{Bytes: runBytes}) {
		if err != nil || fieldsOf(msg.Metadata)["langchain"] == nil {
			return false, err
		}
		switch {
		case msg.Role == modelapi.User:
			return slices.Equal(storedGists([]session.Message{*msg}), t.lastQuestion), nil
		case msg.Role == modelapi.Assistant && len(msg.ToolCalls) == 0:
			return false, nil
		}
	}
	return false, nil
}

// lastQuestionOf returns what the last message of the user in an input says, or nil.
func lastQuestionOf(input []session.Draft) []resent.Item {
	at := lastIndex(input, func(d session.Draft) bool { return d.Role == modelapi.User })
	if at < 0 {
		return nil
	}
	return gistsOf(input[at : at+1])
}

// answeredQuestionOf returns the question of the turn before the last question of an input, or nil.
func answeredQuestionOf(input []session.Draft) []resent.Item {
	for _, role := range []string{modelapi.User, modelapi.Assistant} {
		input = input[:max(lastIndex(input, func(d session.Draft) bool { return d.Role == role }), 0)]
	}
	return lastQuestionOf(input)
}

// chainIsGone reports whether the error of a read says that a chain has expired, or may say that it was cleared.
func chainIsGone(id string, err error) bool {
	return isChain(id) && (absent(err) || errors.Is(err, session.ErrSessionExpired))
}
