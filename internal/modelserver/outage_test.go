package modelserver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
)

// listing answers pings with the names of the tests' models, and gives questions to h.
func listing(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			fmt.Fprint(w, `["large", "small:1b"]`)
			return
		}
		h(w, r)
	}
}

// inTurn gives each question to the next handler, and all further ones to the last.
func inTurn(handlers ...http.HandlerFunc) http.HandlerFunc {
	var calls atomic.Int32
	return listing(func(w http.ResponseWriter, r *http.Request) {
		handlers[min(int(calls.Add(1)), len(handlers))-1](w, r)
	})
}

func after(first func(), h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		first()
		h(w, r)
	}
}

// occupy starts a turn that lasts until the test ends, and waits for its first event.
func occupy(t *testing.T, p *Pool) {
	r, began, ended := request(t, `{}`), make(chan struct{}), make(chan error, 1)
	r.Began = func(string, []string) { close(began) }
	go func() {
		_, err := p.Respond(t.Context(), r, discard)
		ended <- err
	}()
	select {
	case <-began:
	case err := <-ended:
		t.Fatal(err)
	}
}

func TestNextServerAnswersAnewIfTheCallerAgrees(t *testing.T) {
	t.Parallel()
	for status, site := range map[int]http.HandlerFunc{200: works, 500: says(500, "")} {
		willing := serve(t, "small", site)
		willing.AnswerAnew = true
		p, r := open(t, noProbes, serve(t, "large", says(200, firstWord)), forbidden(t), willing), request(t, `{}`)
		var began []string
		r.Began = func(model string, _ []string) { began = append(began, model) }
		r.Anew = func(visible bool) bool { return visible }
		got, err := p.Respond(t.Context(), r, discard)
		if status == 500 {
			if !errors.Is(err, ErrBroken) {
				t.Errorf("when both fail: %v", err)
			}
		} else if err != nil || !slices.Equal(began, []string{"large", "small"}) || strings.Contains(fmt.Sprintf("%s", got.Output), "Half") {
			t.Errorf("%q began, and the answer is %s, %v", began, got.Output, err)
		}
	}
}

func TestBusyServerIsNotDown(t *testing.T) {
	t.Parallel()
	p := open(t, noProbes, serve(t, "large", says(500, "")), serve(t, "small", inTurn(hangsAfter(firstWord), says(503, ""))))
	occupy(t, p)
	_, err := p.Respond(t.Context(), request(t, `{}`), discard)
	e, ok := errors.AsType[*UnavailableError](err)
	if st := p.Status(); !ok || e.RetryAfter != busyRetry || st[0].Failures != 1 || st[1].DownSince != nil {
		t.Errorf("got %#v, %+v", err, st)
	}

	p = open(t, noProbes, serve(t, "large", inTurn(hangsAfter(firstWord), says(429, ""), works)), serve(t, "small", works))
	occupy(t, p)
	wantAnswer(t, p, request(t, `{}`), "small", true)
	wantAnswer(t, p, request(t, `{}`), "large", false)
}

func TestWaitingTurnReturnsToTheFirstServer(t *testing.T) {
	t.Parallel()
	for model, second := range map[string]http.HandlerFunc{"large": works, "small": says(503, "")} {
		var pool atomic.Pointer[Pool]
		back := func() { pool.Load().checked(pool.Load().all()[0], nil) }
		slow := after(func() { time.Sleep(100 * time.Millisecond) }, works) // long enough for a second return, which is wrong
		cloud, site := serve(t, "large", inTurn(says(503, ""), second)), serve(t, "small", inTurn(after(back, hangsAfter("")), after(back, slow)))
		cloud.Silence = config.Duration(time.Hour) // no ping can fail on a busy machine
		pool.Store(open(t, Options{FirstProbe: time.Hour, PingPatience: 40 * time.Millisecond}, cloud, site))
		wantAnswer(t, pool.Load(), request(t, `{}`), model, model == "small")
		if st := pool.Load().Status(); st[1].Failures != 0 || st[0].Failures+st[0].Answers != 2 {
			t.Errorf("%+v", st)
		}
	}
}

func TestFallbackIsProbedAtTheStartAndInAnOutage(t *testing.T) {
	t.Parallel()
	for key, want := range map[string]int32{"": 2, writeKey(t, t.TempDir(), "key"): 0} {
		var probes atomic.Int32
		site := serve(t, "small:1b", listing(after(func() { probes.Add(1) }, works)))
		site.Key = key
		p := open(t, noProbes, forbidden(t), site)
		for range 3 {
			if err := errors.Join(p.check(t.Context(), p.all()[1], false), p.check(t.Context(), p.all()[1], false)); err != nil {
				t.Fatal(err)
			}
			p.failed(p.all()[0], errHangs)
		}
		if probes.Load() != want {
			t.Errorf("key %q: %d probes, want %d", key, probes.Load(), want)
		}
	}
	await(t, open(t, Options{FirstProbe: time.Millisecond}, serve(t, "large", works), serve(t, "small", listing(says(404, "")))), 1, false)
}

func TestFallbackWithAKeyIsProbedIfItsModelIsNotListed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		what, model  string
		list, answer http.HandlerFunc
		probes       int32
		works        bool
	}{
		{"a listed model", "large", listing(nil), works, 0, true},
		{"another name of a model", "alias", listing(nil), works, 1, true},
		{"a server without a list", "large", says(404, ""), works, 1, true},
		{"a part of a listed name", "small", listing(nil), says(404, ""), 2, false},
	} {
		var probes atomic.Int32
		fallback := serve(t, c.model, func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet {
				c.list(w, r)
				return
			}
			if r.URL.Path != "/v1/embeddings" {
				probes.Add(1)
			}
			c.answer(w, r)
		})
		fallback.Key = writeKey(t, t.TempDir(), "key")
		p := open(t, noProbes, forbidden(t), fallback)
		err := errors.Join(p.check(t.Context(), p.all()[1], false), p.check(t.Context(), p.all()[1], false))
		if (err == nil) != c.works || probes.Load() != c.probes {
			t.Errorf("%s: two checks give %v with %d probes, want %d", c.what, err, probes.Load(), c.probes)
		}
	}
}

func TestProbeTellsThinkingFromHanging(t *testing.T) {
	t.Parallel()
	p := open(t, Options{FirstProbe: time.Hour, HangLimit: 30 * time.Millisecond}, serve(t, "large", listing(hangsAfter(""))), serve(t, "small", works))
	wantAnswer(t, p, request(t, `{}`), "small", true)
	if err := p.check(t.Context(), p.all()[0], true); !errors.Is(err, errHangs) || p.Status()[0].Reason != errHangs.reason {
		t.Errorf("got %v, %+v", err, p.Status())
	}

	probed, done := context.WithCancel(t.Context())
	defer done()
	thinks := after(func() {
		<-probed.Done()
		time.Sleep(100 * time.Millisecond) // for a wrong verdict to end the call
	}, works)
	p = open(t, noProbes, serve(t, "large", inTurn(thinks, after(done, works))), forbidden(t))
	p.all()[0].abandoned.Store(suspectAfter) // spares the wait for the probe
	wantAnswer(t, p, request(t, `{}`), "large", false)
}

func TestCheckCountsAfterItsClientLeft(t *testing.T) {
	t.Parallel()
	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	left := make(chan struct{})
	p := open(t, noProbes, serve(t, "large", func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			leave()
			<-left
			panic(http.ErrAbortHandler)
		}
		hangsAfter("")(w, r)
	}), forbidden(t))
	_, err := p.Respond(ctx, request(t, `{}`), discard)
	close(left)
	if n := p.all()[0].abandoned.Load(); !errors.Is(err, context.Canceled) || n != 1 {
		t.Errorf("got %v, and %d abandoned calls", err, n)
	}
	await(t, p, 0, false)
}

func TestLastResortOfAFallback(t *testing.T) {
	t.Parallel()
	const tools = `"temperature":0,"tools":[{"type":"function","name":"f"}]`
	for _, c := range []struct{ fields, word, refusal, reduced string }{
		{tools, `"tools"`, "small does not support tools", "tools"},
		{tools, `"tools"`, "exceeds the context size", "tools"},
		{tools, `"tools"`, "flagged", ""},
		{tools + `,"tool_choice":"required"`, `"tools"`, "no tools", ""},
		{tools + `,"tool_choice":{"type":"function","name":"f"}`, `"tools"`, "no tools", ""},
		{`"max_output_tokens":9000`, "9000", "maximum context length is 8192, but you requested 9000", "max_output_tokens"},
		{`"temperature":0,"max_output_tokens":9000`, "9000", "max_tokens must be less than 8192", "max_output_tokens"},
		{`"max_output_tokens":200`, "200", "max_tokens is too large", ""},
	} {
		site := serve(t, "small", refusing(new(atomic.Int32), func(body string) string {
			return map[bool]string{true: `{"error":"` + c.refusal + `"}`}[strings.Contains(body, c.word)]
		}))
		r := request(t, "{"+c.fields+"}")
		if _, err := open(t, noProbes, site).Respond(t.Context(), r, discard); !errors.As(err, new(*RefusedError)) {
			t.Errorf("%+v at a first server: %v", c, err)
		}
		var ignored string
		r.Began = func(_ string, names []string) { ignored = strings.Join(names, " ") }
		p := open(t, noProbes, serve(t, "large", says(500, "")), site)
		got, err := p.Respond(t.Context(), r, discard)
		told := strings.Contains(fmt.Sprintf("%s", got.Output), "You have no tools")
		if (err == nil) != (c.reduced != "") || ignored != c.reduced || p.Status()[1].ReducedField != c.reduced || told != (c.reduced == "tools") {
			t.Errorf("%+v: got %s without %q, %v, %+v", c, got.Output, ignored, err, p.Status()[1])
		}
	}
}
