package openaiapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// A turn is one commit at its end, so a power cut would lose the question that a slow model is answering. Such a question gets a
// record in the node's own part of the store, which the end of the turn deletes. No client and no other node sees that record, so a
// question that is stopped or filtered leaves nothing. The next start stores what is left as questions without an answer.

const (
	pendingPrefix = "n/asked/"
	slowTurn      = 2 * time.Second  // after which the question of a turn gets its record
	recoveryPause = 10 * time.Second // between two tries to store the questions of an earlier process
)

// Records is the store of a node, without the rules of sessions.
type Records interface {
	View(func(session.Reader) error) error
	Update(context.Context, func(session.Tx) error) error
}

// pendingQuestion is the record of a question that a model is answering.
type pendingQuestion struct {
	Space, Session string
	Actor, Subject string
	Began          time.Time
	Closer         string // the message with which the turn is stored
	Messages       []pendingMessage
	Askers         map[string]string // see [asker].naming
}

type pendingMessage struct {
	ID, Role, Name          string
	Content, More, Metadata json.RawMessage `json:",omitempty"`
}

// ownPendingPrefix begins the keys of the records that this process has written.
func (e *Endpoint) ownPendingPrefix() []byte { return []byte(pendingPrefix + e.process + "/") }

// recordIfSlow gives the question of a turn a record once the turn has become slow. The caller calls end when the turn is over.
// With keep, the record stays for the next start.
func (e *Endpoint) recordIfSlow(t *turn) (end func(keep bool)) {
	if e.o.Records == nil || !t.store || isChain(t.at.session) || len(t.input) == 0 || t.parent != "" || t.aside {
		return func(bool) {}
	}
	q := pendingQuestion{Space: t.cmd.Space, Session: t.cmd.Session, Actor: t.cmd.Actor, Subject: t.cmd.Subject, Began: t.began, Closer: t.at.message}
	input, who := slices.Clone(t.input), t.asker
	key, written := append(e.ownPendingPrefix(), t.cmd.Space+"/"+t.at.String()...), make(chan struct{})
	update := func(change func(session.Tx) error) {
		ctx, cancel := context.WithTimeout(context.Background(), storeTime)
		defer cancel()
		if err := e.o.Records.Update(ctx, change); err != nil {
			e.o.Log.Warn("the record of a slow turn's question was not updated", slog.String("space", q.Space), slog.Any("error", err))
		}
	}
	timer := time.AfterFunc(slowTurn, func() {
		defer close(written)
		q.add(input, who)
		update(func(tx session.Tx) error { return tx.Put(key, encode(q)) })
	})
	return func(keep bool) {
		if timer.Stop() {
			return
		}
		<-written
		if !keep {
			update(func(tx session.Tx) error { return tx.Delete(key) })
		}
	}
}

// add gives the record the input of its turn, as it is stored without an answer.
func (q *pendingQuestion) add(input []session.Draft, who asker) {
	for _, d := range (marks{asker: who.tag}).on(input) {
		if !session.IsResent(d.ID) {
			d.ID = session.AsUnanswered(d.ID)
		}
		q.Messages = append(q.Messages, pendingMessage{d.ID, d.Role, d.Name, d.Content, d.More, d.Metadata})
	}
	for _, cmd := range who.naming {
		q.Askers = cmd.Do.(session.PatchLabels).Set
	}
}

// RecoverQuestions stores the questions that models were answering when an earlier process ended, and puts their sessions on the
// waiting list. It returns when all are stored, or when ctx ends.
func (e *Endpoint) RecoverQuestions(ctx context.Context) {
	for e.o.Records != nil {
		err := e.recoverQuestionsOnce(service.WithAnswers(service.WithClient(ctx, nil)))
		if err == nil || ctx.Err() != nil {
			return
		}
		e.o.Log.Warn("questions from before the start are not stored yet", slog.Any("error", err))
		if lifecycle.Sleep(ctx, recoveryPause) != nil {
			return
		}
	}
}

func (e *Endpoint) recoverQuestionsOnce(ctx context.Context) error {
	var left []session.Entry
	failed := e.o.Records.View(func(r session.Reader) error {
		for entry, err := range r.Scan([]byte(pendingPrefix), nil, false) {
			if err != nil {
				return err
			}
			if !bytes.HasPrefix(entry.Key, e.ownPendingPrefix()) {
				left = append(left, session.Entry{Key: bytes.Clone(entry.Key), Value: bytes.Clone(entry.Value)})
			}
		}
		return nil
	})
	for _, entry := range left {
		var q pendingQuestion
		err := json.Unmarshal(entry.Value, &q)
		if err == nil {
			err = e.storePendingQuestion(ctx, &q)
		}
		if err == nil {
			err = e.o.Records.Update(ctx, func(tx session.Tx) error { return tx.Delete(entry.Key) })
		}
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("space %s: %w", q.Space, err))
		}
	}
	return failed
}

// storePendingQuestion returns nil also if the session has the turn already, or takes no such question any more.
func (e *Endpoint) storePendingQuestion(ctx context.Context, q *pendingQuestion) error {
	if host := e.node.Host(); host != nil { // the visit of the space may have ended while the node was off
		_, leave, err := host.Visit(ctx, q.Space, q.Session)
		if err != nil {
			return err
		}
		defer leave()
	}
	_, err := e.node.MessageByID(service.WithBrief(ctx), q.Space, q.Session, q.Closer)
	if errors.Is(err, session.ErrNoMessage) {
		commands := q.commands()
		_, err = e.node.WriteAll(ctx, commands, service.Local)
		if errors.Is(err, session.ErrTooBig) { // the session has no room for labels
			_, err = e.node.WriteAll(ctx, commands[:1], service.Local)
		}
	}
	if err == nil || errors.Is(err, session.ErrMessageExists) || absent(err) || gone(err) {
		return nil
	}
	if e.Explain(err).Status < http.StatusTooManyRequests { // such as a session that has ended
		e.o.Log.Warn("a question from before the start is refused", slog.String("space", q.Space), slog.Any("error", err))
		return nil
	}
	return err
}

// commands returns the writes of the question. They state its age, so that an erasure since then covers the question.
func (q *pendingQuestion) commands() []session.Command {
	var drafts []session.Draft
	for _, m := range q.Messages {
		drafts = append(drafts, session.Draft{ID: m.ID, Role: m.Role, Name: m.Name, Content: m.Content, More: m.More, Metadata: m.Metadata})
	}
	actions := []session.Action{session.Append{Messages: drafts}, waiting.Failed.Patch()}
	if q.Askers != nil {
		actions = append(actions, session.PatchLabels{Set: q.Askers})
	}
	var commands []session.Command
	for _, do := range actions {
		commands = append(commands, session.Command{Space: q.Space, Session: q.Session, Actor: q.Actor, Subject: q.Subject, Do: do,
			Retold: true, Waited: session.Waited{Age: max(time.Since(q.Began), 0)}})
	}
	return commands
}
