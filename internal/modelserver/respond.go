package modelserver

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/run/telemetry"
)

// candidate is a server of the model that a request asks for.
type candidate struct {
	*server
	dialect
	patience
	timing
	request  *responses.Request
	unfit    error // a [*FieldError] if the server cannot honour the request
	fallback bool
	judges   bool // it gets a question that exceeds its tokens; see [judgesLongQuestions]

	notInResponses error // a [*FieldError] if a server of Responses can honour the request only as chat

	history []json.RawMessage // of the last call
	place   *queuedCall       // of the last call, in the server's queue
	began   bool              // it has emitted an event
	reduced []string          // the binding fields that it has given up as a last resort
}

// candidates returns the servers to try, of which at least one fits. Those that are down come last.
func (p *Pool) candidates(r *Request) ([]*candidate, error) {
	var up, down []*candidate
	whyNone := ErrUnknownModel
	for _, s := range p.serving(r.Space, r.Pinned) {
		if s.name != r.Model {
			continue
		}
		c := &candidate{server: s, fallback: whyNone == nil}
		c.prepare(dialectOf(s.API), r)
		if whyNone != nil {
			whyNone = c.unfit
		}
		if p.isDown(s) {
			down = append(down, c)
		} else {
			up = append(up, c)
		}
	}
	all := append(up, down...)
	for _, c := range all {
		c.judges = judgesLongQuestions(c, all)
	}
	return all, whyNone
}

// judgesLongQuestions reports whether a server gets a question that exceeds its tokens. The tokens of a first server often only
// bound the cost of a history, and the server refuses what it cannot take. It is not asked if another server has more room, nor if it
// is a site's only server, which may be one that drops messages in silence.
func judgesLongQuestions(c *candidate, all []*candidate) bool {
	hasMoreRoom := func(other *candidate) bool { return other.Tokens == 0 || other.Tokens > c.Tokens }
	return !c.fallback && (c.Key != "" || len(all) > 1) && !slices.ContainsFunc(all, hasMoreRoom)
}

// Check returns [ErrUnknownModel], or a [*FieldError] if no server can honour the request. It calls nothing.
func (p *Pool) Check(r Request) error {
	_, err := p.candidates(&r)
	return err
}

// Respond asks the model, and gives each event to emit. After an event it tries the next server only if [Request.Anew] agrees.
// Errors are those of [Pool.Check], an [*UnavailableError], [ErrBroken], a [*RefusedError], or those of ctx, emit and r.
func (p *Pool) Respond(ctx context.Context, r Request, emit func(Event) error) (Result, error) {
	result, err := p.askInOrder(ctx, &r, emit, true)
	if errors.Is(err, errEarlierIsBack) { // only once, because this very request may be what makes that server fail
		return p.askInOrder(ctx, &r, emit, false)
	}
	return result, err
}

// askInOrder tries each server once. With mayReturn, a wait for a fallback can end with [errEarlierIsBack].
func (p *Pool) askInOrder(ctx context.Context, r *Request, emit func(Event) error, mayReturn bool) (Result, error) {
	list, err := p.candidates(r)
	if err != nil {
		return Result{}, err
	}
	none := &UnavailableError{}
	var whyNone error
	var busy, unfinished bool
	for i, c := range list {
		if busy && p.isDown(c.server) { // a retry at the busy server is quicker than a wait for a dead one
			continue
		}
		if p.isDown(c.server) && len(p.patienceWith(list, i, false).next) > 0 { // it went down during this turn
			continue
		}
		if unfinished && (c.unfit != nil || r.Anew == nil || !r.Anew(c.AnswerAnew)) {
			continue
		}
		unfinished = false
		c.patience = p.patienceWith(list, i, mayReturn)
		c.begun = time.Now()
		a, err := p.askWithLastResort(ctx, r, c, emit)
		p.measure(ctx, telemetry.Chat, r, c, &a, err)
		err = c.explainWish(err)
		if unfit, is := errors.AsType[*FieldError](err); is {
			p.unfit(c.server, unfit.Field)
			none.Unfit = unfit
			continue
		}
		if errors.Is(err, errTooLong) { // the next server may have more room
			whyNone = err
			continue
		}
		refused, is := errors.AsType[*RefusedError](err)
		if is && !c.began && p.refusesProbeToo(ctx, c.server, refused) {
			p.failed(c.server, refusesAll(refused))
			whyNone = refused
			if !refused.Filtered() { // no other server gets what a filter has refused
				continue
			}
		}
		if is && !c.began && refused.ExceedsRate() { // the server stays up for other requests, and the next one has other limits
			whyNone = cmp.Or(whyNone, error(refused))
			continue
		}
		if err == nil {
			p.answered(c)
			p.countUnfit(r, c.history, list[i+1:])
		}
		why, failed := errors.AsType[failure](err)
		if !failed {
			return Result{Model: c.Model, Fallback: c.fallback, Answer: a, History: c.history}, err
		}
		p.recordTurnFailure(ctx, c.server, why)
		if c.began {
			whyNone, unfinished = ErrBroken, true
		}
		busy = busy || why.busy
		none.add(why)
		whyNone = cmp.Or(whyNone, error(none))
	}
	return Result{}, cmp.Or(whyNone, error(none.Unfit))
}

// patienceWith returns the patience with list[i], which depends on the other servers that could answer.
func (p *Pool) patienceWith(list []*candidate, i int, mayReturn bool) (with patience) {
	for j, other := range list {
		switch down := p.isDown(other.server); {
		case j == i:
			with.hurried = down
		case j > i && !down:
			with.hurried = true
			if other.unfit == nil {
				with.next = append(with.next, other.server)
			}
		case mayReturn && down && other.unfit == nil && other.position < list[i].position:
			with.earlier = append(with.earlier, other.server)
		}
	}
	return with
}

// askWithLastResort asks a fallback that refuses every form of a request once more, without the optional tools.
func (p *Pool) askWithLastResort(ctx context.Context, r *Request, c *candidate, emit func(Event) error) (responses.Answer, error) {
	a, err := p.askInClientsAPI(ctx, r, c, emit)
	if refused, is := errors.AsType[*RefusedError](err); !is || !c.fallback || c.began || refused.Filtered() {
		return a, err
	}
	fields, optional := responses.WithoutTools(r.Fields)
	if !optional {
		return a, err
	}
	freed := modelapi.Tokens(responses.PromptBytes(r.Fields, nil)) - modelapi.Tokens(responses.PromptBytes(fields, nil))
	lesser := *r
	lesser.Fields = fields
	lesser.History = func(api modelapi.API, tokens int) ([]json.RawMessage, error) {
		if tokens > 0 { // History leaves room for the tools, but keeps a quarter of tokens in any case
			tokens = min(tokens+max(freed, 0), 4*tokens)
		}
		return r.History(api, tokens)
	}
	c.reduced = []string{"tools"}
	c.prepare(dialectOf(c.API), &lesser) // with the hints that were given up in vain
	return p.askInClientsAPI(ctx, &lesser, c, emit)
}

// ask calls one server. After an overflow it calls again with less history, after a failed download with fewer links,
// and after another refusal with a simpler request.
func (p *Pool) ask(ctx context.Context, r *Request, c *candidate, emit func(Event) error) (a responses.Answer, err error) {
	if c.unfit != nil {
		return a, c.unfit
	}
	fit := p.fitFor(r, c)
	settings := sha256.Sum256(c.request.Settings())
	c.request.Avoid(p.refusedFields(c.server, settings))
	begin := func() {
		if c.began {
			return
		}
		c.began, c.firstOutput = true, time.Now()
		ignored := slices.Concat(c.reduced, c.request.Ignored)
		if fit.lacksLinks {
			ignored = append(ignored, "history")
		}
		if r.Began != nil {
			r.Began(c.Model, ignored)
		}
	}
	var sent []byte
	var avoided []string
	for {
		body, unready := c.body(fit)
		if unready != nil && fit.suspects && ctx.Err() == nil { // the history cannot be shorter, so the refusal stands
			return a, err
		}
		if unready != nil {
			return a, unready
		}
		if !bytes.Equal(body, sent) { // else the last refusal stands
			c.sent = time.Now()
			a, err = p.callWhenRoom(ctx, r, c, body, func(e Event) error { begin(); return emit(e) })
		}
		sent = body
		refused, again := errors.AsType[*RefusedError](err)
		switch {
		case err == nil:
			begin()
			c.talks.Store(true)
			p.rememberRefused(c.server, settings, avoided) // only the last change is known to have helped
			p.rememberFit(c.server, fit)
		case errors.Is(err, errContextFull) && !c.began && !c.probing: // also when it was the node's only call
			again = fit.halveForThisTurn(len(body))
		case !again || c.began || refused.Filtered():
			again = false
		case c.fallback && c.request.LowerOutputLimit(refused, modelapi.Tokens(len(body))):
			c.reduced = slices.Compact(append(c.reduced, "max_output_tokens"))
		case refused.Overflow():
			again = fit.halve(len(body))
		case fit.dropLinks(refused):
		case r.Chat && c.request.RaiseOutputLimit():
		default:
			avoided, again = c.request.Simplify(refused, c.history)
			again = again || fit.halveOnSuspicion(c, refused, len(body))
		}
		if !again {
			return a, err
		}
	}
}

// body returns the request with as much of the history as the server is to get.
func (c *candidate) body(f *fit) (body []byte, err error) {
	if c.history, err = f.history(c); err != nil {
		return nil, err
	}
	if body, err = c.request.Body(c.Model, c.history); err != nil {
		return nil, fmt.Errorf("encode the request to the model server: %w", err)
	}
	return body, nil
}

// fittingHistory returns the history that fits into tokens. It asks for less if the text is full of numbers, which take
// more tokens than their size suggests. Ollama reports no overflow: it drops messages and answers without them.
func (c *candidate) fittingHistory(r *Request, tokens int) ([]json.RawMessage, error) {
	for budget := tokens; ; {
		history, err := r.History(c.form, budget)
		if err != nil || tokens == 0 || c.route != chatRoute || !responses.DigitsOverflow(r.Fields, history, tokens) {
			return history, err
		}
		budget = budget * 3 / 4 // in fixed steps, so that the next turn begins alike and the server's cache serves it
		if budget < max(tokens/4, modelapi.Tokens(responses.PromptBytes(r.Fields, history))+leastTokens) {
			return history, nil
		}
	}
}

// refusesProbeToo reports whether a refusal has nothing to do with the request. Servers report a used-up credit or an
// expired key with all kinds of codes, so only a probe can tell.
func (p *Pool) refusesProbeToo(ctx context.Context, s *server, e *RefusedError) bool {
	last := s.disproved.Load()
	if last != nil && time.Since(*last) < maxRetryPause {
		return false
	}
	same, refused := errors.AsType[*RefusedError](p.probe(ctx, s))
	all := refused && same.Repeats(e)
	s.refusesAll.Store(all)
	if !all {
		s.disproved.Store(new(time.Now())) // a client with bad requests must not cause a probe for each
	}
	return all
}

// countUnfit notes which of the later servers could not have answered, so that the status shows it before an outage.
func (p *Pool) countUnfit(r *Request, history []json.RawMessage, later []*candidate) {
	for _, c := range later {
		if unfit, is := errors.AsType[*FieldError](cmp.Or(c.unfit, c.Media.Check(history))); is {
			p.unfit(c.server, unfit.Field)
		} else if c.Tokens > 0 && modelapi.Tokens(responses.PromptBytes(r.Fields, history)) > c.Tokens {
			p.unfit(c.server, "instructions")
		}
	}
}
