package openaiapi_test

import (
	"context"
	"errors"
	"net/http/httptest"
	"strconv"
	"testing"

	"github.com/causeway-sync/causeway/internal/service/limits"
)

// meanwhile asks the paused model, and returns when the model has the request.
func (f *fixture) meanwhile(input string, more object) <-chan answer {
	got := make(chan answer, 1)
	go func() { got <- f.ask(input, more) }()
	<-f.asked
	return got
}

func (f *fixture) probe(path string) answer {
	w := httptest.NewRecorder()
	f.server.HTTP.Handler.ServeHTTP(w, httptest.NewRequest("GET", "http://localhost"+path, nil))
	return answer{w, f.t}
}

func TestStopLetsAnswersFinish(t *testing.T) {
	f := newFixture(t)
	id, resume := f.conversation(), f.pause()
	running := f.meanwhile("one", object{"conversation": id, "stream": true})
	f.check(f.server.Drain(t.Context(), func() {
		refused := f.ask("two", nil).is(503, "unavailable")
		if wait, err := strconv.Atoi(refused.Header().Get("Retry-After")); err != nil || wait < 10 || wait > 30 {
			t.Errorf("Retry-After is %d, %v; want the rest of the drain and a restart", wait, err)
		}
		f.probe("/readyz").is(503, "stopping")
		f.probe("/healthz").is(200)
		f.conversation()
		resume()
	}))
	f.holds(id, 3)
	f.check(f.server.HTTP.Shutdown(t.Context()))
	(<-running).is(200, "response.completed")
}

func TestStopWaitsOnlyForRunningAnswers(t *testing.T) {
	f := newFixture(t)
	f.ask("one", object{"stream": true}).is(200)
	f.check(f.server.Drain(t.Context(), func() {}))
	f.start()
	f.check(f.server.Drain(t.Context(), func() { t.Error("an idle node waits") }))
	f.start()
	f.pause()
	f.ask("two", object{"background": true}).is(200)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if err := f.server.Drain(ctx, cancel); !errors.Is(err, context.Canceled) {
		t.Errorf("beside a background response: %v", err)
	}
}

func TestAdmittedTurnFinishesWhileNewOnesAreRefused(t *testing.T) {
	f := newFixture(t)
	resume := f.pause()
	running := f.meanwhile("one", object{"conversation": f.conversation(), "stream": true})
	for _, other := range []string{"bob", "eve"} {
		f.check(f.options.Budget.Hold(other).Finish(limits.MinBudget / 2))
	}
	if f.ask("two", nil).is(429, "memory_share").Header().Get("Retry-After") == "" {
		t.Error("the refusal has no Retry-After")
	}
	resume()
	(<-running).is(200, "response.completed")
}

func TestTurnsAndFollowersHaveSeparateLimits(t *testing.T) {
	f := newFixture(t)
	f.options.MaxClients, f.options.MaxModelCalls = 1, 1
	f.start()
	leave, err := f.server.Clients.Enter("")
	f.check(err)
	defer leave()
	resume := f.pause()
	running := f.meanwhile("one", nil)
	f.ask("two", nil).is(503, "overloaded")
	resume()
	(<-running).is(200)
}

func TestRetryOfATurnThatGaveWayIsStoredOnce(t *testing.T) {
	f := newFixture(t)
	id, resume := f.conversation(), f.pause()
	body := object{"model": "chat", "input": "one", "conversation": id}
	f.giveUp(body)
	other := f.meanwhile("two", nil)
	resume()
	(<-other).is(200)
	f.holds(id, 0)
	f.do("POST", "/responses", body, "X-Stainless-Retry-Count", "1").is(200)
	f.holds(id, 3)
	if len(f.asked) != 1 {
		t.Errorf("the retry made %d calls of the model, want 1", len(f.asked))
	}
}
