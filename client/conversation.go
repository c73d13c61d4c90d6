package client

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/session"
)

const (
	answerTool     = "causeway.answer"
	questionWindow = 100 // messages at the end of a conversation in which questions are looked for
	maxAttempts    = 3
	retryPause     = time.Second
	stepPatience   = 30 * time.Second // for the reads of a step, so that an unreadable session does not keep a worker
)

// errIdle says that a conversation has no open question.
var errIdle = errors.New("client: no question is open")

// conversation answers the open questions of one session, or stands by while another agent does.
type conversation struct {
	agent   *agent
	session *Session
	changed chan struct{} // has a value after a change; only agent.wake sends
	began   time.Time
	settled []task // that are done, although no answer is here
	progress
}

// task is a question, or a retry of it. Each has a claim of its own.
type task struct{ question, retry string }

// progress is what this agent knows about the question that is next.
type progress struct {
	task
	since      time.Time
	attempts   int
	rival      holder
	rivalSince time.Time
}

// holder is who has a claim, and the claim's id. The id is empty while only the core knows of the claim.
type holder struct{ by, id string }

func holderOf(t session.Tool) holder {
	if t.Claim == nil {
		return holder{}
	}
	return holder{t.Claim.By, t.Claim.ID}
}

func gone(err error) bool {
	return IsCode(err, "session_not_found", "session_erased", "session_expired", "session_ended", "message_not_found", "space_not_found")
}

// run returns when no question is open. It fails if the token does not allow the work.
func (c *conversation) run(ctx context.Context) error {
	var token tokenWait
	for worked := time.Now(); ; {
		c.agent.workers <- struct{}{}
		wait, err := c.step(ctx)
		<-c.agent.workers
		switch p, refused := errors.AsType[*Problem](err); {
		case ctx.Err() != nil, errors.Is(err, errIdle), gone(err):
			return nil
		case token.again(ctx, c.agent.client, err):
			continue
		case refused && (p.Status == http.StatusUnauthorized || p.Status == http.StatusForbidden):
			return err
		case err != nil:
			c.report("session cannot be served now", err)
			if time.Since(worked) >= c.agent.MaxAge {
				return nil
			}
			wait = retryPause
		default:
			worked, token = time.Now(), tokenWait{}
		}
		c.rest(ctx, wait)
	}
}

func (c *conversation) rest(ctx context.Context, wait time.Duration) {
	select {
	case <-c.changed:
	case <-ctx.Done():
	case <-time.After(wait):
	}
}

func (c *conversation) report(what string, err error) {
	c.agent.Log.Warn(what, slog.String("session", c.session.ID), slog.Any("error", err))
}

func (c *conversation) served(d session.Document) bool {
	key, want, _ := strings.Cut(c.agent.Label, "=")
	value, has := d.Labels[key]
	return (key == "" || has && value == want) && d.State != "ended"
}

func (c *conversation) mine(t session.Tool) bool { return holderOf(t).by == c.agent.Name }

// history reads the window, or all messages if a marked question is outside it.
func (c *conversation) history(ctx context.Context, d session.Document) ([]session.Message, error) {
	messages, err := c.session.History(ctx, questionWindow)
	for id, m := range marks(d) {
		if len(messages) == questionWindow && m.followed() && !among(messages, id) {
			return c.session.History(ctx, 0)
		}
	}
	return messages, err
}

// review reads the session, and brings its marks and labels up to date.
func (c *conversation) review(ctx context.Context) (d session.Document, a agenda, err error) {
	ctx, cancel := context.WithTimeout(ctx, stepPatience)
	defer cancel()
	c.agent.listed.Delete(c.session.ID)
	if d, err = c.session.MarkedDocument(ctx); err != nil || !c.served(d) {
		return d, a, err
	}
	messages, err := c.history(ctx, d)
	if err != nil {
		return d, a, err
	}
	unsynced, err := c.session.unsyncedAtReply(ctx, messages)
	if err != nil {
		return d, a, err
	}
	a = agendaOf(d, messages, unsynced, time.Now().Add(-c.agent.MaxAge))
	if len(a.stale) > 0 {
		if err := c.writeMarks(ctx, a.stale, nil); err != nil {
			return d, a, err
		}
	}
	if len(a.held) > 0 {
		first := slices.MinFunc(a.held, func(x, y session.Message) int { return x.At.Compare(y.At) })
		c.agent.listed.Store(c.session.ID, first.At.Add(c.agent.MaxAge))
	} else if a.failed || a.handoff {
		c.agent.listed.Store(c.session.ID, time.Time{})
	}
	return d, a, c.session.list(ctx, d, a, c.agent.Log)
}

// step works on the next question, and gives the time until the next step. Without a question it gives errIdle.
func (c *conversation) step(ctx context.Context) (time.Duration, error) {
	d, a, err := c.review(ctx)
	if err != nil {
		return 0, err
	}
	open, known := slices.Concat(a.answer, a.overdue), marks(d)
	taskOf := func(m session.Message) task { return task{m.ID, known[m.ID].pendingRetry()} }
	c.settled = slices.DeleteFunc(c.settled, func(t task) bool { return !among(open, t.question) })
	if open = slices.DeleteFunc(open, func(m session.Message) bool { return slices.Contains(c.settled, taskOf(m)) }); len(open) == 0 {
		return 0, errIdle
	}
	if open = slices.DeleteFunc(open, func(m session.Message) bool { return m.Incomplete() && among(a.answer, m.ID) }); len(open) == 0 {
		return retryPause, nil // a question is answered when its content has arrived
	}
	if c.task != taskOf(open[0]) {
		c.progress = progress{task: taskOf(open[0]), since: time.Now()}
	}
	overdue, since, asked := among(a.overdue, c.question), c.since, slices.Concat(a.overdue, a.answer)
	if overdue {
		since = c.began
	}
	if left := c.agent.Grace - time.Since(since); left > 0 {
		if here, err := c.agent.askedHere(ctx, asked[len(asked)-1]); !here { // the person is at another site
			return left, err
		}
	}
	switch t, free, err := c.acquire(ctx); {
	case err != nil || !free:
		return c.agent.Patience / 3, err
	case t.Status == session.ToolDone:
		return 0, c.conclude(ctx, t.Failed, "failed") // agents before 0.5.0 do not mark their failures
	case overdue && len(openTakeovers(d)) > 0:
		return 0, c.conclude(ctx, true, "takeover")
	case overdue: // the claim stays open for an agent with a higher MaxAge
		return 0, c.conclude(ctx, true, "expired")
	case c.attempts == maxAttempts:
		c.endStream(ctx)
		return 0, c.settle(ctx, `"failed"`, true)
	default:
		return c.answer(ctx, &Turn{Session: c.session, Document: d, Question: open[0], ID: answerID(c.question)}, t)
	}
}

// claim claims the question, and gives the ledger's entry, whoever holds the claim.
func (c *conversation) claim(ctx context.Context, over string) (t session.Tool, err error) {
	arguments := map[string]string{"question": c.question}
	if c.retry != "" {
		arguments["retry"] = c.retry
	}
	body := map[string]any{"tool": answerTool, "arguments": arguments}
	if over != "" {
		body["over"] = over
	}
	err = c.session.write(ctx, "/tools/-/claim", body, &t)
	if p, refused := errors.AsType[*Problem](err); refused && p.Code == "tool_claimed" && p.Tool != nil {
		return *p.Tool, nil
	}
	return t, err
}

// acquire gives the ledger's entry. free is false while another agent keeps renewing its claim.
func (c *conversation) acquire(ctx context.Context) (t session.Tool, free bool, err error) {
	if t, err = c.claim(ctx, ""); err != nil || t.Status == session.ToolDone || c.mine(t) {
		return t, true, err
	}
	if c.rival != holderOf(t) {
		c.rival, c.rivalSince = holderOf(t), time.Now()
	}
	if time.Since(c.rivalSince) < c.agent.Patience {
		return t, false, nil
	}
	// If the core granted a claim that never arrived, there is nothing to replace. The answer's id still holds.
	if c.rival.id != "" {
		if t, err = c.claim(ctx, c.rival.id); err != nil || !c.mine(t) {
			return t, false, err
		}
	}
	c.tell(ctx, words{Stream: answerID(c.question)}) // takes the dead agent's words away
	return t, true, nil
}

// answer runs the handler beside the watch, and stores what it wrote.
func (c *conversation) answer(ctx context.Context, turn *Turn, t session.Tool) (time.Duration, error) {
	handling, stop := context.WithCancel(ctx)
	turn.Attempt, turn.stopped, turn.answer = c.attempts+1, handling.Err, c.session.Answer(handling, Draft{ID: turn.ID})
	var watching sync.WaitGroup
	watching.Go(func() {
		c.watch(handling, holderOf(t))
		stop()
	})
	c.session.answering.Store(new(turn.ID))
	err := c.agent.handle(handling, turn)
	c.session.answering.Store(nil)
	stopped := handling.Err() != nil
	stop()
	watching.Wait()
	turn.answer.talking.Wait()
	if !stopped {
		c.attempts++
		if err != nil {
			c.report("handler failed", err)
			return retryPause, nil
		}
	}
	wanted, err := c.wanted(ctx)
	if err == nil && !wanted {
		c.endStream(ctx)
	}
	if err != nil || !wanted || stopped { // an answer that is wanted and was stopped is another agent's now
		return 0, err
	}
	if err := c.store(ctx, turn.answer.text.String()); err != nil {
		return 0, err
	}
	return 0, c.settle(ctx, `"handled"`, false)
}

func (c *conversation) wanted(ctx context.Context) (bool, error) {
	var question session.Message
	d, err := c.session.MarkedDocument(ctx)
	if err == nil {
		err = c.session.get(ctx, "/messages/"+c.question+"?missing=mark", &question)
	}
	if gone(err) {
		return false, nil
	}
	return !question.Redacted && c.served(d) && !stops(d, answerID(c.question)), err
}

// watch renews the claim. It returns when the answer is no longer wanted, or another agent has the claim.
func (c *conversation) watch(ctx context.Context, first holder) {
	every := c.agent.Patience / 3
	for renewed := time.Now(); ; {
		c.rest(ctx, every-time.Since(renewed))
		keep, err := c.wanted(ctx)
		if time.Since(renewed) >= every {
			if renewed = time.Now(); err == nil && keep {
				keep, err = c.renew(ctx, first)
			}
		}
		if ctx.Err() != nil || err == nil && !keep {
			return
		}
		if err != nil {
			c.report("claim was not renewed", err)
		}
	}
}

func (c *conversation) renew(ctx context.Context, first holder) (kept bool, err error) {
	t, err := c.claim(ctx, "")
	if err != nil || t.Status == session.ToolDone || !c.mine(t) && holderOf(t) != first {
		return false, err
	}
	_, err = c.claim(ctx, holderOf(t).id)
	return true, err
}

func (c *conversation) store(ctx context.Context, text string) error {
	messages, err := c.session.History(ctx, questionWindow)
	if err != nil {
		return err
	}
	unsynced, err := c.session.unsyncedAtReply(ctx, messages)
	if err != nil {
		return err
	}
	shown := among(messages, c.question)
	if text == "" || shown && !among(openQuestions(messages, unsynced), c.question) {
		c.endStream(ctx)
		return nil
	}
	d := Draft{ID: answerID(c.question), Role: "assistant", Text: text}
	if shown {
		d.Parent = new(parentFor(c.question, messages))
	}
	call, err := c.session.appending(d)
	if err != nil {
		return err
	}
	if err = c.session.client.Do(ctx, call.withoutEcho(), nil); IsCode(err, "message_exists", "idempotency_key_reused") {
		return nil // another agent was faster
	}
	return err
}

func (c *conversation) writeMarks(ctx context.Context, questions []string, fields map[string]any) error {
	_, err := c.session.patchEntries(ctx, "causeway_unanswered", questions, fields)
	if refusedWith(err, http.StatusForbidden, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity) {
		c.report("marks were not written", err) // a full context must not hold up later questions
		return nil
	}
	return err
}

// conclude ends the work on the task. If the question stays unanswered, it is marked with the reason.
func (c *conversation) conclude(ctx context.Context, unanswered bool, reason string) error {
	fields := map[string]any{}
	if c.retry != "" {
		fields["tried"], fields["reason"] = c.retry, nil
	}
	if unanswered {
		fields["reason"] = reason
	}
	if len(fields) > 0 {
		if err := c.writeMarks(ctx, []string{c.question}, fields); err != nil {
			return err
		}
	}
	c.settled = append(c.settled, c.task)
	return nil
}

func (c *conversation) settle(ctx context.Context, result string, failed bool) error {
	if err := c.conclude(ctx, failed, "failed"); err != nil {
		return err
	}
	t, err := c.claim(ctx, "")
	if err == nil && t.Status != session.ToolDone && c.mine(t) && holderOf(t).id != "" {
		_, err = c.session.Complete(ctx, Tool{Tool: t}, json.RawMessage(result), failed)
	}
	return err
}

func (c *conversation) endStream(ctx context.Context) {
	c.tell(ctx, map[string]any{"stream": answerID(c.question), "ended": true})
}

func (c *conversation) tell(ctx context.Context, signal any) {
	if err := c.session.say(ctx, signal); err != nil && !gone(err) && !IsCode(err, "stream_ended") {
		c.report("signal was not sent", err)
	}
}
