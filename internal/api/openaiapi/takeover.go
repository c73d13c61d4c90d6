package openaiapi

import (
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
)

// mayAnswer refuses a turn in a session that has ended, or that a person has taken over. That person gets the question.
// It also prepares the next commit for the conversation's present labels and unanswered questions.
func (e *Endpoint) mayAnswer(ctx context.Context, t *turn) error {
	if !t.exists {
		return nil
	}
	doc, err := e.node.Session(service.WithMarks(ctx, 0), t.cmd.Space, t.cmd.Session)
	t.awaySites = doc.Away
	if err != nil || !t.store {
		return err
	}
	if doc.State == session.Ended.String() {
		return session.ErrSessionEnded
	}
	if err := e.findAsker(ctx, t, doc.Labels); err != nil {
		return err
	}
	if err := e.findUnansweredQuestions(ctx, t, &doc); err != nil || !takenOver(&doc) {
		return err
	}
	if err := e.commit(ctx, t, nil, nil, ""); err != nil && !errors.Is(err, session.ErrMessageExists) { // a retry has the same ids
		return err
	}
	if err := e.node.HandOff(ctx, t.cmd); err != nil { // the question is stored, so the client must not send it again
		e.o.Log.Warn("question during a takeover not listed as waiting", slog.String("space", t.cmd.Space), slog.Any("error", err))
	}
	return takenOverError()
}

// takenOver reports whether a person has taken over a session, and has not handed it back.
func takenOver(doc *session.Document) bool {
	for _, takeover := range modelapi.Members(fieldsOf(doc.Context)["takeovers"]) {
		if f := fieldsOf(takeover); f["by"] != nil && f.text("from") != "" && f.text("until") == "" {
			return true
		}
	}
	return false
}

// saidWithStaff returns what staff and the customer said to each other between a response and the next one. The customer's
// program has no id of these messages, so its next request still names the earlier response. The same holds for
// questions that no model has answered.
func (e *Endpoint) saidWithStaff(c *Call, previous string) (spoken []session.Message, _ error) {
	ctx := service.WithMarks(c.ctx(), 0)
	later, _, err := e.node.Messages(ctx, c.space(), c.Session, session.Query{Tree: true, After: previous, Limit: scanPage, Allowance: c.Allowance})
	if err != nil && !errors.Is(err, session.ErrHistoryAway) {
		return nil, err
	}
	below := map[string]bool{previous: true}
	for _, msg := range later {
		if !below[msg.Parent] {
			continue
		}
		if !said.IsClosing(msg.ID) {
			below[msg.ID] = true
			spoken = append(spoken, msg)
			continue
		}
		rec, _ := recordOf(&msg)
		spoken = slices.DeleteFunc(spoken, func(m session.Message) bool {
			return m.Redacted || slices.Contains(rec.Input, m.ID) || slices.Contains(rec.Output, m.ID) || fieldsOf(m.Metadata)["copy_of"] != nil
		})
	}
	staffs := func(m session.Message) bool { return fieldsOf(m.Metadata).isTrue("human") }
	answered := func(m session.Message) bool { return !session.IsUnanswered(m.ID) }
	if slices.ContainsFunc(spoken, staffs) || !slices.ContainsFunc(spoken, answered) {
		return spoken, nil
	}
	doc, err := e.node.Session(ctx, c.space(), c.Session)
	if err != nil || fieldsOf(doc.Context)["takeovers"] == nil {
		return nil, err
	}
	return spoken, nil
}
