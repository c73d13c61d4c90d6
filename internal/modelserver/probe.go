package modelserver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// A ping asks a server for its list of models, which costs nothing. A probe asks the model for a few tokens. A ping
// cannot prove that a server is back, because one that is overloaded or out of credit still lists its models.

// Recheck has all servers checked soon. A node calls it when its link changes.
func (p *Pool) Recheck() {
	for _, s := range p.all() {
		s.recheck.Ring()
	}
}

// watch checks a server until ctx ends: now and then while it is up, and with growing pauses while it is down.
func (p *Pool) watch(ctx context.Context, s *server) {
	every := pingOwnEvery
	if s.Key != "" {
		every = pingPaidEvery
	}
	backoff := p.firstProbe
	for pause := p.firstProbe; lifecycle.Sleep(ctx, pause) == nil; {
		down := p.isDown(s)
		err := p.check(ctx, s, down)
		if ctx.Err() != nil {
			return
		}
		if down || err != nil { // a good ping does not outweigh a call that has failed meanwhile
			p.checked(s, err)
		}
		why, _ := errors.AsType[failure](err)
		pause = max(p.firstProbe, min(why.retryAfter, maxRetryPause)) // no recheck shortens this part of the wait
		idle := every
		switch {
		case err == nil:
			backoff = p.firstProbe
		case why.status == 0 && !why.badStream:
			backoff = min(2*backoff, maxPingPause)
			idle = backoff - pause
		default:
			backoff = min(2*backoff, maxProbePause)
			idle = backoff - pause
		}
		select {
		case <-s.recheck:
		case <-time.After(idle):
		case <-ctx.Done():
		}
	}
}

// check returns nil if a server works. It probes only a server that is down, whose probe is due, or whose ping has a new
// and doubtful answer. The key is read again, because it may have been replaced.
func (p *Pool) check(ctx context.Context, s *server, down bool) error {
	keyErr := p.loadKey(ctx, s)
	doubt, err := p.ping(ctx, s)
	due := s.probeDue.Swap(false) && s.answering.Load() == 0
	switch {
	case err != nil && s.calls.Load() > 0 && !down: // some servers take one request at a time; the calls will tell
		return nil
	case err == nil && (down || due || doubt != "" && doubt != s.harmless):
		err = p.probeWithin(ctx, s, p.probeLimit(s, down))
	}
	if errors.Is(err, errHangs) {
		s.hungProbes++
	} else {
		s.hungProbes = 0
	}
	if why, _ := errors.AsType[failure](err); why.busy && !down {
		return nil
	}
	if refused, is := errors.AsType[*RefusedError](err); is {
		if err = nil; s.refusesAll.Load() {
			err = refusesAll(refused)
		}
	}
	if err == nil {
		s.harmless = doubt
	} else if keyErr != nil {
		return fmt.Errorf("%w; %w", err, keyErr)
	}
	return err
}

func refusesAll(e *RefusedError) failure {
	return failure{reason: fmt.Sprintf("it refuses every request with status %d, as with an expired key or at a spending limit", e.Status), status: e.Status}
}

// ping returns an error if the server gives no answer at all. doubt describes an answer that suggests a fault. That is
// no proof: some servers refuse the list to a good key, or list a model under another name.
func (p *Pool) ping(ctx context.Context, s *server) (doubt string, err error) {
	patience := p.pingPatience + pingRoundTrips*time.Duration(s.line.roundTrip.Load())
	pinging, cancel := context.WithTimeoutCause(ctx, patience, silentFor(p.pingPatience))
	defer cancel()
	x := &exchange{server: s}
	resp, err := p.send(pinging, x, http.MethodGet, "models", nil)
	if err != nil {
		return "", x.explain(ctx, pinging, err)
	}
	defer resp.Body.Close()
	s.pinged.Store(new(time.Now()))
	list, unread := io.ReadAll(io.LimitReader(resp.Body, maxListBytes))
	switch status, free := resp.StatusCode, s.Key == ""; {
	case status == http.StatusOK && free && unread == nil && !strings.Contains(string(list), s.Model):
		return "the model is not listed", nil
	case !free && s.position > 0 && (status != http.StatusOK || !strings.Contains(string(list), `"`+s.Model+`"`)):
		return "the model is not listed: " + resp.Status, nil // no turn would show a wrong name before an outage
	case status == http.StatusNotFound && free, status == http.StatusUnauthorized, status/100 == 3,
		status/100 == 5 && status != http.StatusNotImplemented:
		return resp.Status, nil
	}
	return "", nil
}

// probeWithin is [Pool.probe], but returns [errHangs] after limit.
func (p *Pool) probeWithin(ctx context.Context, s *server, limit time.Duration) error {
	ctx, cancel := context.WithTimeoutCause(ctx, limit, errHangs)
	defer cancel()
	err := p.probe(ctx, s)
	return cmp.Or(context.Cause(ctx), err)
}

// probeLimit returns how long a check waits for its probe. A probe that hangs hides the return of its server. But Ollama
// stops loading a model when the caller leaves, so a server without a key gets more time after each probe that hung.
func (p *Pool) probeLimit(s *server, down bool) time.Duration {
	switch {
	case s.Silence != 0 || !down || s.freeFallback():
		return 2 * cmp.Or(time.Duration(s.Silence), DefaultSilence) // the limit of silence comes first
	case s.Key != "":
		return p.hangLimit
	}
	return time.Duration(1+s.hungProbes) * p.hangLimit
}

// probe asks for a few tokens, with no text of any user. A model that has never answered may be one for embeddings.
func (p *Pool) probe(ctx context.Context, s *server) error {
	r := Request{Fields: responses.Fields{"max_output_tokens": json.RawMessage("16")}, History: probeHistory}
	c := &candidate{server: s, hurried: !s.freeFallback(), probing: true}
	c.prepare(dialectOf(s.API), &r)
	_, err := p.ask(ctx, &r, c, func(Event) error { return nil })
	if why, _ := errors.AsType[failure](err); !s.talks.Load() && why.status != 0 && why.status != http.StatusTooManyRequests {
		if p.embeds(ctx, s) == nil {
			return nil
		}
	}
	return cmp.Or(ctx.Err(), err)
}

func probeHistory(modelapi.API, int) ([]json.RawMessage, error) {
	return []json.RawMessage{json.RawMessage(`{"role":"user","content":"Say OK."}`)}, nil
}
