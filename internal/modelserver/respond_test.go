package modelserver

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
)

// refusing answers unless refuses returns the body of an error. It counts the questions.
func refusing(calls *atomic.Int32, refuses func(body string) string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if r.Method == http.MethodPost {
			calls.Add(1)
		}
		if text := refuses(string(body)); err != nil || text != "" {
			http.Error(w, text, http.StatusBadRequest)
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		works(w, r)
	}
}

func TestRefusedHintIsDroppedAndRemembered(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ api, word, refusal, ignored string }{
		{Responses, "encrypted", `{"error":{"message":"no","param":"include"}}`, ""},
		{Responses, "temperature", `[{"error":{"message":"temperature is fixed"}}]`, "temperature"},
		{Chat, "reasoning_effort", `{"error":"it does not think"}`, "reasoning.effort"},
		{Chat, "max_tokens", `{"error":"use max_completion_tokens"}`, ""},
	} {
		var calls atomic.Int32
		s := serve(t, "m", refusing(&calls, func(body string) string { return map[bool]string{true: c.refusal}[strings.Contains(body, c.word)] }))
		s.API = c.api
		p, r := open(t, noProbes, s, forbidden(t)), request(t, `{"temperature":0,"reasoning":{"effort":"low"},"max_output_tokens":99}`)
		var ignored []string
		r.Began = func(_ string, hints []string) { ignored = hints }
		for range 3 {
			wantAnswer(t, p, r, "m", false)
		}
		if calls.Load() != 4 || strings.Join(ignored, " ") != c.ignored {
			t.Errorf("%s: %d calls without %q, want 4 without %q", c.word, calls.Load(), ignored, c.ignored)
		}
	}
}

func TestFilterIsFinalAndSpendingLimitIsNot(t *testing.T) {
	t.Parallel()
	for _, filter := range []http.HandlerFunc{says(400, `{"error":{"code":"content_filter","message":"flag"}}`), says(403, `{"error":"flagged"}`), says(400, `{"error":"flag"}`)} {
		p := open(t, noProbes, serve(t, "large", exceptProbes(filter)), forbidden(t))
		_, err := p.Respond(t.Context(), request(t, `{}`), discard)
		if e, ok := errors.AsType[*RefusedError](err); !ok || !strings.HasPrefix(e.Message, "flag") || p.Status()[0].DownSince != nil {
			t.Errorf("got %v, %+v", err, p.Status())
		}
	}
	p := open(t, noProbes, serve(t, "large", says(400, `{"error":"no credit"}`)), serve(t, "small", works))
	wantAnswer(t, p, request(t, `{}`), "small", true)
	if err := p.check(t.Context(), p.all()[0], true); err == nil {
		t.Error("a server without credit is back")
	}
}

func TestServerThatRefusesEverythingIsDown(t *testing.T) {
	t.Parallel()
	for refusal, status := range map[string]int{
		`[{"error":{"code":400,"message":"API key expired."}}]`:             400,
		`{"error":{"message":"Key expired (request req_%d)"}}`:              422,
		`{"error":{"param":"model","message":"not in your plan"}}`:          400,
		`{"error":{"message":"account flagged"}}`:                           403,
		`{"error":{"message":"Request too large: your limit is 0 tokens"}}`: 429,
	} {
		var calls atomic.Int32
		refuses := func(w http.ResponseWriter, r *http.Request) {
			says(status, strings.ReplaceAll(refusal, "%d", fmt.Sprint(calls.Add(1))))(w, r)
		}
		p := open(t, noProbes, serve(t, "large", refuses), serve(t, "small", works))
		_, err := p.Respond(t.Context(), request(t, `{}`), discard)
		if p.Status()[0].DownSince == nil {
			t.Errorf("after %s and %v the status is %+v", refusal, err, p.Status())
		}
		wantAnswer(t, p, request(t, `{}`), "small", true)
	}
}

func TestFirstServerJudgesALongQuestion(t *testing.T) {
	t.Parallel()
	for want, tokens := range map[string][]int{"first": {2000, 600}, "second": {2000, 9000}, "": {2000}} {
		var servers []Server
		for i, most := range tokens {
			s := serve(t, []string{"first", "second"}[i], works)
			s.Tokens = most
			servers = append(servers, s)
		}
		r := request(t, `{}`)
		r.Shorten, r.Needed = true, func() int { return 5000 }
		result, err := open(t, noProbes, servers...).Respond(t.Context(), r, discard)
		if result.Model != want || (want == "") != errors.Is(err, errTooLong) {
			t.Errorf("with the tokens %v: %q answers, %v; want %q", tokens, result.Model, err, want)
		}
	}
}

func TestOverflowShortensOnlyWhenAllowed(t *testing.T) {
	t.Parallel()
	var calls atomic.Int32
	small := serve(t, "small", exceptProbes(refusing(&calls, func(body string) string {
		return map[bool]string{true: `{"error":{"code":400,"message":"exceeds the available context size"}}`}[len(body) > 2000]
	})))
	r := request(t, `{}`)
	r.History = func(_ modelapi.API, tokens int) ([]json.RawMessage, error) {
		return []json.RawMessage{fmt.Appendf(nil, `{"role":"user","content":"%s"}`, strings.Repeat("123", cmp.Or(tokens, 9000)))}, nil
	}
	if _, err := open(t, noProbes, small).Respond(t.Context(), r, discard); err == nil || calls.Load() != 1 {
		t.Errorf("got %v after %d calls, want the first refusal", err, calls.Load())
	}
	wantAnswer(t, open(t, noProbes, serve(t, "large", says(500, "")), small), r, "small", true)
}

func TestOutageNamesTheFieldAndTheWait(t *testing.T) {
	t.Parallel()
	var limited atomic.Bool
	cloud := serve(t, "large", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Retry-After", "9")
		if limited.Swap(true) {
			w.WriteHeader(http.StatusTooManyRequests)
		}
		works(w, r)
	})
	cloud.API = Responses
	p, r := open(t, noProbes, cloud, forbidden(t)), request(t, `{"tools":[{"type":"apply_patch"}]}`)
	wantAnswer(t, p, r, "large", false)
	if p.Status()[1].Unfit != 1 || p.Status()[1].UnfitField != "tools[0].type" {
		t.Errorf("while the cloud is up: %+v", p.Status())
	}
	_, err := p.Respond(t.Context(), r, discard)
	if e, ok := errors.AsType[*UnavailableError](err); !ok || e.Status != 429 || e.RetryAfter != 9*time.Second || e.Unfit.Field != "tools[0].type" {
		t.Errorf("got %#v", err)
	}
}

func TestChecksCostAHealthyServerNoTokens(t *testing.T) {
	t.Parallel()
	for list, want := range map[int]int32{200: 0, 403: 0, 404: 0, 401: 1} { // 401 may mean a wrong key, which one probe rules out
		var probes atomic.Int32
		s := serve(t, "m", func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet {
				w.WriteHeader(list)
				return
			}
			probes.Add(1)
			works(w, r)
		})
		s.Key = writeKey(t, t.TempDir(), "key")
		p := open(t, noProbes, s)
		if err := errors.Join(p.check(t.Context(), p.all()[0], false), p.check(t.Context(), p.all()[0], false)); err != nil || probes.Load() != want {
			t.Errorf("status %d: %d probes, want %d; %v", list, probes.Load(), want, err)
		}
	}
}

func TestDeadFallbackShowsWithoutATurn(t *testing.T) {
	t.Parallel()
	p := open(t, Options{FirstProbe: time.Millisecond}, serve(t, "large", works), serve(t, "small", says(503, "")))
	await(t, p, 1, false)
}

func TestPingTellsThinkingFromADeadLink(t *testing.T) {
	t.Parallel()
	o := Options{FirstProbe: time.Hour, PingPatience: 50 * time.Millisecond}
	wantAnswer(t, open(t, o, serve(t, "large", hangsAfter("")), serve(t, "small", works)), request(t, `{}`), "small", true)
	pinged := make(chan struct{}, 100)
	thinks := serve(t, "large", func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			pinged <- struct{}{}
			return
		}
		<-pinged
		works(w, r)
	})
	wantAnswer(t, open(t, noProbes, thinks, forbidden(t)), request(t, `{}`), "large", false)
}

func TestEmbeddingsNeverChangeTheModel(t *testing.T) {
	t.Parallel()
	servers, r := []Server{serve(t, "e", says(500, "")), forbidden(t)}, request(t, `{"input":"one"}`)
	if _, err := open(t, noProbes, servers...).Embed(t.Context(), r); !errors.As(err, new(*UnavailableError)) {
		t.Errorf("got %v", err)
	}
	p := open(t, noProbes, slices.Concat(servers, []Server{serve(t, "e", works)})...)
	if got, err := p.Embed(t.Context(), r); err != nil || !bytes.Contains(got, []byte("embedding")) {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestBuffersCountAgainstTheCaller(t *testing.T) {
	t.Parallel()
	p, r, room := open(t, noProbes, serve(t, "m", says(200, strings.Repeat("x", 1<<20))), forbidden(t)), request(t, `{}`), 1<<20
	r.Reserve = func(n int) error {
		room -= n
		if room < 0 {
			return io.ErrShortBuffer
		}
		return nil
	}
	if _, err := p.Respond(t.Context(), r, discard); !errors.Is(err, io.ErrShortBuffer) || p.Status()[0].DownSince != nil {
		t.Errorf("got %v, %+v", err, p.Status())
	}
}

func TestExpiredLinkTakesNoServerDown(t *testing.T) {
	t.Parallel()
	for name, fails := range map[string]string{"one request": "gone.png", "the probe too": ""} {
		cloud := serve(t, "large", func(w http.ResponseWriter, r *http.Request) {
			if bytes.Contains(peek(t, r), []byte(fails)) {
				w.WriteHeader(http.StatusInternalServerError)
				return
			}
			works(w, r)
		})
		site := serve(t, "small", works)
		cloud.Media, site.Media = responses.LinkedMedia, responses.LinkedMedia
		p, r := open(t, noProbes, cloud, site), request(t, `{}`)
		r.History = func(modelapi.API, int) ([]json.RawMessage, error) {
			return []json.RawMessage{
				[]byte(`{"role":"user","content":[{"type":"image_url","image_url":{"url":"https://shop.example/gone.png"}}]}`),
				[]byte(`{"role":"assistant","content":"A parcel."}`), []byte(`{"role":"user","content":"Whose?"}`)}, nil
		}
		wantAnswer(t, p, r, "small", true)
		if down := p.Status()[0].DownSince != nil; down != (fails == "") {
			t.Errorf("if %s fails, the server is down: %v", name, down)
		}
	}
}
