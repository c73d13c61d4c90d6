package client

import (
	"context"
	"fmt"
	"log/slog"
	"time"
)

// This file finds the work of an agent that no change announces.

const (
	lookBack = 7 * 24 * time.Hour // beyond MaxAge, for questions that were asked while no agent ran
	duePoll  = time.Second
)

// visitOlder reads one session at a time, so that new questions do not wait.
func (a *agent) visitOlder(ctx context.Context) error {
	for _, label := range []string{"waiting.failed=yes", "waiting.handoff=yes"} {
		for d, err := range a.client.Sessions(ctx, a.space, SessionFilter{Label: label}) {
			if err != nil {
				return fmt.Errorf("list %s: %w", label, err)
			}
			a.visit(ctx, d.ID)
		}
	}
	for d, err := range a.client.Sessions(ctx, a.space, SessionFilter{Label: a.Label}) {
		if err != nil {
			return fmt.Errorf("list space %s: %w", a.space, err)
		}
		beyond := time.Since(d.UpdatedAt) - a.MaxAge
		if beyond > lookBack || ctx.Err() != nil {
			break
		}
		if beyond > 0 && d.State != "ended" && a.hasQuestions(ctx, d.ID) {
			a.visit(ctx, d.ID)
		}
	}
	return nil
}

func (a *agent) hasQuestions(ctx context.Context, id string) bool {
	ctx, cancel := context.WithTimeout(ctx, stepPatience)
	defer cancel()
	s := a.client.Session(a.space, id)
	messages, err := s.History(ctx, questionWindow)
	var unsynced []string
	if err == nil {
		unsynced, err = s.unsyncedAtReply(ctx, messages)
	}
	if err != nil {
		return !gone(err) // the visit tries again, and reports the error
	}
	return len(openQuestions(messages, unsynced)) > 0
}

// revisit starts the search for older questions, and visits each listed session when its time is due.
func (a *agent) revisit(ctx context.Context) {
	a.running.Go(func() { a.lookBack(ctx) })
	for pause(ctx, duePoll) == nil {
		a.visitDue(ctx)
	}
}

func (a *agent) lookBack(ctx context.Context) {
	if err := a.visitOlder(ctx); err != nil && ctx.Err() == nil {
		a.Log.Warn("older questions were not looked for", slog.Any("error", err))
	}
}

func (a *agent) visitDue(ctx context.Context) {
	for id, value := range a.listed.Range {
		if due := value.(time.Time); !due.IsZero() && time.Now().After(due) {
			a.visit(ctx, id.(string))
		}
	}
}
