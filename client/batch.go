package client

import (
	"context"

	"github.com/causeway-sync/causeway/session"
)

type drafts struct {
	Messages []Draft `json:"messages"`
}

// AppendAll appends up to [session.MaxAppendMessages] messages in one commit: all or none.
func (s *Session) AppendAll(ctx context.Context, list []Draft) ([]session.Message, error) {
	var answer struct{ Messages []session.Message }
	err := s.write(ctx, "/messages", drafts{list}, &answer)
	return answer.Messages, err
}

// Replace clears the session and appends up to [session.MaxAppendMessages] messages in one commit. After an error or a
// crash the node has the old history or the new one. Clearing also removes the context and the texts, and needs the
// right to erase. To shorten a conversation, use [Session.Compact].
//
// Replace first waits until the client's outboxes have sent what they hold for the session.
func (s *Session) Replace(ctx context.Context, list []Draft) error {
	type write struct {
		Session string  `json:"session"`
		Type    string  `json:"type"`
		Body    *drafts `json:"body,omitempty"`
	}
	writes := []write{{Session: s.ID, Type: "clear"}}
	if len(list) > 0 {
		writes = append(writes, write{s.ID, "append", &drafts{list}})
	}
	call, err := s.post("", map[string][]write{"writes": writes})
	if err != nil {
		return err
	}
	if err := s.client.outboxes.awaitEarlier(ctx, s.path("")); err != nil {
		return err
	}
	call.Path = Path(s.Space, "", "/batch")
	return s.client.Do(ctx, call, nil)
}

// Compact replaces the messages with the ids in replaces by a summary, followed by the stored messages in keep. It is one
// commit, and needs the right to erase. Answers that those messages had regenerated go too. All other messages, the
// context and the deadline stay.
func (s *Session) Compact(ctx context.Context, replaces []string, summary []Draft, keep ...string) error {
	history := make([]any, 0, len(summary)+len(keep))
	for _, d := range summary {
		history = append(history, d)
	}
	for _, id := range keep {
		history = append(history, map[string]string{"keep": id})
	}
	return s.write(ctx, "/compact", map[string]any{"replaces": replaces, "messages": history}, nil)
}
