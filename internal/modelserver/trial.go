package modelserver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/responses"
)

// This file tries new values of servers while clients still get the present ones. Servers have no common answer for a
// model that they lack, and many of their answers can also mean an outage. So a trial compares with the present values.

// UnusableError says that a node cannot use some [Values], and that waiting does not help.
type UnusableError struct{ Reason string }

func (e *UnusableError) Error() string { return e.Reason }

// Try asks each server whose model or fields a valid configuration would change. It puts nothing in force. An error
// other than an [*UnusableError] means that the outcome is not known yet. No error has a key, an address or a client's text.
func (p *Pool) Try(ctx context.Context, c Config) error {
	servers, err := p.build(ctx, c)
	if err != nil {
		p.log.Warn("new values of model servers cannot be tried", slog.Any("error", err))
		return errors.New("the key of a model server cannot be read")
	}
	present := p.all()
	var unknown error
	for _, s := range servers {
		i := slices.IndexFunc(present, func(old *server) bool { return old.path == s.path })
		if i < 0 {
			return fmt.Errorf("%s: the server is not in use", s.path)
		}
		old := present[i]
		if s.Model == old.Model && reflect.DeepEqual(s.Fields, old.Fields) {
			continue
		}
		err := p.try(ctx, s, old)
		if errors.As(err, new(*UnusableError)) {
			return err
		}
		unknown = cmp.Or(unknown, err)
	}
	return cmp.Or(ctx.Err(), unknown)
}

// try is [Pool.Try] for the server s, which is to replace old.
func (p *Pool) try(ctx context.Context, s, old *server) error {
	unlisted, err := p.unlisted(ctx, s, old)
	if err != nil {
		return fmt.Errorf("%s: the server cannot be reached", s.path)
	}
	ask := p.questionFor(ctx, old)
	err = ask(ctx, s)
	if err != nil && mayBeAboutValues(err) && ask(ctx, old) == nil {
		err = ask(ctx, s) // the server may just have come back
		reason := faultOfValues(ctx, s, err, unlisted, ask)
		if reason != "" {
			return &UnusableError{s.path + ": " + reason}
		}
	}
	if err == nil {
		return nil
	}
	status := statusOf(err)
	if status == 0 {
		return fmt.Errorf("%s: the server gives no answer", s.path)
	}
	return fmt.Errorf("%s: the server answers with status %d", s.path, status)
}

// faultOfValues returns what is wrong with the values of s, given the outcome of a call while the present values work.
// It returns "" if the call has succeeded, or if its error may pass.
func faultOfValues(ctx context.Context, s *server, err error, unlisted bool, ask func(context.Context, *server) error) string {
	refused, hasMessage := errors.AsType[*RefusedError](err)
	status := statusOf(err)
	rejected := status/100 == 4
	switch {
	case err == nil, !mayBeAboutValues(err):
	case hasMessage && status != http.StatusNotFound: // the message can quote only the trial's own question
		return fmt.Sprintf("the server refuses: %.200s", refused.Message)
	case status == http.StatusNotFound, unlisted && (rejected || failsLikeUnknownModel(ctx, s, status, ask)):
		return "the server lacks the model " + s.Model
	case rejected:
		return fmt.Sprintf("the server refuses %s with status %d", s.Model, status)
	}
	return ""
}

// failsLikeUnknownModel reports whether the server answers an invented name with the same status. Some gateways say 503
// for a model that they lack, which elsewhere means an overload.
func failsLikeUnknownModel(ctx context.Context, s *server, status int, ask func(context.Context, *server) error) bool {
	invented := &server{Server: s.Server, fixed: s.fixed, name: s.name, path: s.path, base: s.base, created: s.created}
	invented.Model = "no-such-model"
	invented.key.Store(s.key.Load())
	err := ask(ctx, invented)
	return err != nil && mayBeAboutValues(err) && statusOf(err) == status
}

// statusOf returns the status with which a call has failed, or 0.
func statusOf(err error) int {
	if refused, is := errors.AsType[*RefusedError](err); is {
		return refused.Status
	}
	why, _ := errors.AsType[failure](err)
	return why.status
}

// passingStatuses say that the same call may succeed later. 0 stands for no answer, and 498 is Groq's "no capacity".
var passingStatuses = []int{0, http.StatusRequestTimeout, http.StatusConflict, http.StatusTooEarly, http.StatusTooManyRequests, 498}

// mayBeAboutValues is false for a lost connection, a timeout and a rate limit.
func mayBeAboutValues(err error) bool {
	why, _ := errors.AsType[failure](err)
	return why.badStream || !slices.Contains(passingStatuses, statusOf(err))
}

// unlisted reports whether the server lists the model of old, but not that of s. That alone is no fault, because a list
// need not have aliases. The error says that the server gives no answer at all.
func (p *Pool) unlisted(ctx context.Context, s, old *server) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, p.pingPatience)
	defer cancel()
	resp, err := p.send(ctx, &exchange{server: s}, http.MethodGet, "models", nil)
	if err != nil {
		return false, err
	}
	defer resp.Body.Close()
	var list struct{ Data []struct{ ID string } }
	if resp.StatusCode != http.StatusOK || json.NewDecoder(io.LimitReader(resp.Body, maxListBytes)).Decode(&list) != nil {
		return false, nil
	}
	lists := func(model string) bool {
		return slices.ContainsFunc(list.Data, func(m struct{ ID string }) bool { return m.ID == model || strings.HasPrefix(m.ID, model+":") })
	}
	return lists(old.Model) && !lists(s.Model), nil
}

// questionFor returns the call that the successor of old must answer: a model for chats cannot replace one for
// embeddings, nor the reverse. If old answers neither, either will do.
func (p *Pool) questionFor(ctx context.Context, old *server) func(context.Context, *server) error {
	switch {
	case old.talks.Load() || p.chats(ctx, old) == nil:
		return p.chats
	case p.embeds(ctx, old) == nil:
		return p.embeds
	}
	return func(ctx context.Context, s *server) error {
		err := p.chats(ctx, s)
		if err != nil && p.embeds(ctx, s) == nil {
			return nil
		}
		return err
	}
}

// chats asks the question of a probe. It leaves an output limit of the server as it is, so that the server judges that too.
func (p *Pool) chats(ctx context.Context, s *server) error {
	r := Request{Fields: responses.Fields{}, History: probeHistory}
	if !limitsOutput(s.Fields) {
		r.Fields["max_output_tokens"] = json.RawMessage("16")
	}
	c := &candidate{server: s, probing: true}
	c.prepare(dialectOf(s.API), &r)
	_, err := p.ask(ctx, &r, c, func(Event) error { return nil })
	return err
}

func (p *Pool) embeds(ctx context.Context, s *server) error {
	_, err := p.embed(ctx, s, &Request{Fields: responses.Fields{"input": json.RawMessage(`"Say OK."`)}})
	return err
}
