package openaiapi

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"math"
	"net/http"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/resent"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// If no model answers in a named session, the turn's input is stored alone, as during a takeover. Its ids get the mark of
// [session.AsUnanswered], and the session goes on the waiting list. A retry takes those messages as its input. The session
// leaves the list when a model has got each such question and has answered. Package copies does the same for a retry at a
// site that lacked the question.

// unansweredQuestions is what a turn knows of the unanswered questions of its session.
type unansweredQuestions struct {
	version   string          // of the session, when the questions were read
	listed    bool            // the session has the label of [waiting.Failed]
	hasRoom   bool            // for that label
	questions []string        // ids of messages
	covered   map[string]bool // those of the questions that the turn's answer deals with in any case
	inView    map[string]bool // those that the model gets, unless fitting leaves them out
	keptIDs   []string        // of the last history that was read; see [session.ModelPage]
	failed    bool            // no model has answered the turn

	captions map[string][]string // by question that has a picture or file: its texts
	noted    []string            // the texts of the messages in which the model has got a note for a picture or file
}

// remaining returns the questions that still wait once the response with this record is stored.
func (b *unansweredQuestions) remaining(rec *record) []string {
	if !b.listed && !b.failed { // staff have dealt with them
		return nil
	}
	ids := slices.DeleteFunc(slices.Clone(b.questions), func(id string) bool { return rec.answered() && b.answerCovers(id) })
	return ids[:min(len(ids), latestMessages)] // the oldest are enough to keep the session on the list
}

// answerCovers reports whether the turn's answer ends the wait of a question.
func (b *unansweredQuestions) answerCovers(id string) bool {
	return b.covered[id] || b.inView[id] && (b.keptIDs == nil || slices.Contains(b.keptIDs, id)) && !b.fileWasLeftOut(id)
}

// leaveOutUnanswered takes the earlier questions that no response has as its input out of a turn's view. A server may refuse such
// a question, and would then refuse every later turn. That also holds after staff have replied. A pinned question stays.
func (e *Endpoint) leaveOutUnanswered(ctx context.Context, t *turn) error {
	if !t.exists || isChain(t.at.session) || !t.view.stored && t.rec.Apart == nil {
		return nil
	}
	answered := map[string]bool{}
	for msg, err := range e.backwards(service.WithAsStored(ctx), t.cmd.Space, t.cmd.Session, math.MaxInt, &session.Allowance{Bytes: runBytes}) {
		if err != nil {
			return err
		}
		if rec, _ := recordOf(msg); said.IsClosing(msg.ID) && rec.answered() {
			for _, id := range rec.Input {
				answered[id] = true
			}
		}
		stays := answered[msg.ID] || slices.Contains(t.rec.Input, msg.ID) || modelapi.Pinned(msg.Metadata)
		if session.IsUnanswered(msg.ID) && msg.Role == modelapi.User && !msg.Redacted && !stays {
			t.view.without = append(t.view.without, msg.ID)
			delete(t.backlog.inView, msg.ID)
		}
	}
	return nil
}

// storeUnansweredQuestion stores the input of a turn for which all models have failed. It returns the error for the client.
func (e *Endpoint) storeUnansweredQuestion(r *run, t *turn, why error) error {
	stopped := r.left() || r.work.Err() != nil
	if !t.store || isChain(t.at.session) || stopped || e.Explain(why).Status < http.StatusInternalServerError {
		return why
	}
	ctx, cancel := context.WithTimeout(r.life, storeTime)
	defer cancel()
	if err := e.mayAnswer(ctx, t); err != nil {
		return err
	}
	if len(t.rec.Input) == 0 {
		return why
	}
	t.backlog.failed = true
	if t.background { // its input is stored, and its closing message follows
		t.backlog.questions = append(t.backlog.questions, t.rec.Input[len(t.rec.Input)-1])
		return why
	}
	t.markUnanswered(func(id string) string { return id })
	err := e.commit(ctx, t, nil, nil, "")
	if errors.Is(err, session.ErrMessageExists) { // the idempotency key has come with another question before
		t.markUnanswered(func(id string) string { return id[:len(id)-len(t.key)] + keyOf(rand.Text()) })
		err = e.commit(ctx, t, nil, nil, "")
	}
	if err != nil {
		return err
	}
	t.kept = t.rec.Input
	return why
}

// markUnanswered gives the current question of a turn the ids under which it is stored alone.
func (t *turn) markUnanswered(rename func(id string) string) {
	for i := range t.input {
		d := &t.input[i]
		if session.IsResent(d.ID) {
			continue
		}
		id := session.AsUnanswered(rename(d.ID))
		t.rec.Input[slices.Index(t.rec.Input, d.ID)], d.ID = id, id
	}
}

// waitingListCommands returns the command that puts a turn's session on the waiting list or takes it off. The caller commits
// the command with rec. The result is nil if the list does not change. rec may be nil.
func (e *Endpoint) waitingListCommands(ctx context.Context, t *turn, rec *record) []session.Command {
	b, patch := &t.backlog, t.cmd
	switch {
	case b.failed && !b.listed && !b.hasRoom:
		e.o.Log.Warn("unanswered question not listed as waiting: the session has too many labels", slog.String("space", t.cmd.Space))
		return nil
	case b.failed && (!b.listed || len(t.input) > 0 || t.background): // each new question writes the label; a retry has done so
		patch.Do = waiting.Failed.Patch()
	case b.listed && rec != nil && len(b.questions) > 0 && len(b.remaining(rec)) == 0:
		removal := waiting.Failed.Removal()
		removal.Seen = session.Seen{Version: b.version, Messages: t.rec.Input}
		patch.Do = removal
	default:
		return nil
	}
	if err := service.Check(service.WithAnswers(ctx), service.Write{Command: &patch}); err != nil { // the name is reserved for feeds
		e.o.Log.Warn("waiting list not updated", slog.String("space", t.cmd.Space), slog.Any("error", err))
		return nil
	}
	return []session.Command{patch}
}

// findUnansweredQuestions finds the unanswered questions of a turn's session, and removes from the turn's input what an
// earlier attempt has stored. It runs before the model is asked, and again before the commit, because a question may
// arrive from another site.
func (e *Endpoint) findUnansweredQuestions(ctx context.Context, t *turn, doc *session.Document) error {
	b := &t.backlog
	if isChain(t.at.session) || b.version == doc.Version {
		return nil
	}
	first := b.covered == nil
	if first {
		b.covered, b.inView, b.captions = map[string]bool{}, map[string]bool{}, map[string][]string{}
	}
	b.version, b.listed = doc.Version, waiting.Failed.In(doc.Labels)
	b.hasRoom = len(session.WithoutFallback(doc.Labels)) < session.MaxLabels
	ctx = service.WithAsStored(ctx)
	u, err := e.readUnanswered(ctx, t, b.listed)
	if err != nil {
		return err
	}
	b.questions = nil
	getsSession := first && t.view.stored && t.view.before == ""
	for i := range u.all {
		msg := &u.all[i]
		b.questions = append(b.questions, msg.ID)
		if msg.Redacted || u.replied[msg.ID] {
			b.covered[msg.ID] = true
		} else if getsSession || t.view.resends(msg) {
			b.inView[msg.ID] = true
			b.readCaptions(msg)
		}
	}
	if first && len(u.all) > 0 {
		for i := range t.input {
			t.view.question = append(t.view.question, encode(itemsOf("", messageOf(&t.input[i]))[0]))
		}
	}
	taken, err := e.dropStoredInput(ctx, t, u.open)
	if err != nil || len(taken) == 0 || !first {
		return err
	}
	t.view.dropRepeatedQuestion(taken, getsSession && slices.Equal(taken, u.last[max(len(u.last)-len(taken), 0):]))
	return nil
}

// dropRepeatedQuestion keeps a model from getting a retried question twice. taken are the stored messages that the
// input repeats, and endsView says that the view's part of the session ends with them.
func (v *view) dropRepeatedQuestion(taken []string, endsView bool) {
	v.unsaved = slices.DeleteFunc(v.unsaved, func(d session.Draft) bool { return slices.Contains(taken, d.ID) })
	if !endsView {
		return
	}
	first := slices.IndexFunc(v.unsaved, func(d session.Draft) bool { return !instructs(d) })
	if first >= 0 && v.unsaved[first].Role == modelapi.Tool { // a view that ends before a result lacks its call too
		v.unsaved = slices.Delete(v.unsaved, first, min(first+len(taken), len(v.unsaved)))
		return
	}
	v.before = taken[0]
}

// loneMessages are the messages of a session that were stored alone, and that no model has answered since.
type loneMessages struct {
	all     []session.Message
	open    []session.Message // those behind the last answer, which a retry can take
	replied map[string]bool   // those to which staff or the program have replied
	last    []string          // the ids of all messages that were read
}

// readUnanswered reads back to the last response, whose record names the earlier questions that still wait. In a session that
// is not on the waiting list, it reads only the last message unless that is unanswered.
func (e *Endpoint) readUnanswered(ctx context.Context, t *turn, listed bool) (u loneMessages, _ error) {
	read := func(most int) error {
		u = loneMessages{replied: map[string]bool{}}
		replied := false
		for msg, err := range e.backwards(ctx, t.cmd.Space, t.cmd.Session, most, &session.Allowance{Bytes: runBytes}) {
			switch {
			case err != nil:
				return err
			case said.IsClosing(msg.ID) && listed:
				return e.readStillWaiting(ctx, t, msg.ID, replied, &u)
			case said.IsClosing(msg.ID):
				return nil
			case !session.IsUnanswered(msg.ID):
				replied = replied || modelapi.RoleFor(msg.Role) == modelapi.Assistant
			case replied:
				u.all, u.replied[msg.ID] = append(u.all, *msg), true
			default:
				u.all, u.open = append(u.all, *msg), append(u.open, *msg)
			}
			u.last = append(u.last, msg.ID)
		}
		return nil
	}
	if !listed {
		if err := read(1); err != nil || len(u.all) == 0 {
			return u, err
		}
	}
	err := read(scanPage + len(t.input))
	slices.Reverse(u.all)
	slices.Reverse(u.open)
	slices.Reverse(u.last)
	return u, err
}

// readStillWaiting adds the questions that the record in a closing message names, the latest first.
func (e *Endpoint) readStillWaiting(ctx context.Context, t *turn, closer string, replied bool, u *loneMessages) error {
	msg, err := e.node.MessageByID(ctx, t.cmd.Space, t.cmd.Session, closer)
	if err != nil && !unavailable(err) {
		return err
	}
	rec, _ := recordOf(&msg)
	for _, id := range slices.Backward(rec.Waiting[:min(len(rec.Waiting), latestMessages)]) { // any client can write metadata
		question, err := e.node.MessageByID(ctx, t.cmd.Space, t.cmd.Session, id)
		if err != nil && !unavailable(err) {
			return err
		}
		question.ID = id
		u.all, u.replied[id] = append(u.all, question), replied
	}
	return nil
}

// dropStoredInput removes the items from a turn's input that an earlier attempt has stored, and returns the ids of
// those messages.
// open are the candidates. With an idempotency key, dropStoredInput also finds a message that later messages follow.
func (e *Endpoint) dropStoredInput(ctx context.Context, t *turn, open []session.Message) (taken []string, _ error) {
	var rest []session.Draft
	for i, d := range t.input {
		var stored session.Message
		at := slices.IndexFunc(open, func(msg session.Message) bool { return t.repeats(&d, &msg) })
		if at >= 0 {
			stored, open = open[at], open[at+1:]
		} else if t.rec.Request != "" && i >= len(t.input)-latestMessages {
			msg, err := e.node.MessageByID(ctx, t.cmd.Space, t.cmd.Session, session.AsUnanswered(d.ID))
			if err != nil && !unavailable(err) {
				return nil, err
			}
			if err == nil && t.repeats(&d, &msg) {
				stored = msg
			}
		}
		if stored.ID == "" {
			rest = append(rest, d)
			continue
		}
		taken, t.backlog.covered[stored.ID] = append(taken, stored.ID), true
		t.rec.Input[slices.Index(t.rec.Input, d.ID)] = stored.ID
	}
	t.input = rest
	return taken, nil
}

// repeats reports whether an item of a turn's input is a stored message of the same person.
func (t *turn) repeats(d *session.Draft, msg *session.Message) bool {
	return msg.Actor == t.cmd.Actor && fieldsOf(msg.Metadata).text(session.AskerMember) == t.asker.tag && saysSame(d, msg)
}

// resends reports whether the items that a view has from the request include the words of a stored message.
func (v *view) resends(msg *session.Message) bool {
	gists := storedGists([]session.Message{*msg})
	hasWords := func(sent resent.Item) bool { return sent.Words != "" && slices.ContainsFunc(gists, sent.Equals) }
	return slices.ContainsFunc(v.unsaved, func(d session.Draft) bool { return saysSame(&d, msg) }) ||
		slices.ContainsFunc(gistsOf(v.unsaved), hasWords)
}

// saysSame compares a draft with a message as it is stored, including pictures and files.
func saysSame(d *session.Draft, msg *session.Message) bool {
	return d.Role == msg.Role && !msg.Redacted &&
		sameValue(d.Content, large.Fingerprinted(msg.Content)) && sameValue(d.More, large.Fingerprinted(msg.More))
}

// sameValue compares JSON that was sent with stored JSON, in which fingerprints stand for large values.
func sameValue(sent, stored json.RawMessage) bool {
	kind := kindOf(sent)
	switch {
	case bytes.Equal(sent, stored), kind == "" && kindOf(stored) == "":
		return true
	case kind != kindOf(stored) || kind == aString:
		return string(stored) == `"`+large.Fingerprint(sent)+`"`
	case kind == anObject:
		return maps.EqualFunc(fieldsOf(sent), fieldsOf(stored), sameValue)
	}
	a, isArray := modelapi.Elements(sent)
	b, _ := modelapi.Elements(stored)
	return isArray && slices.EqualFunc(a, b, sameValue)
}
