package modelserver

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
)

const firstWord = `data: {"choices":[{"delta":{"content":"Half"}}]}` + "\n\n"

var (
	works    http.HandlerFunc = scripted.Model{}.ServeHTTP
	noProbes                  = Options{FirstProbe: time.Hour}
)

func serve(t *testing.T, model string, h http.HandlerFunc) Server {
	srv := httptest.NewServer(h)
	t.Cleanup(srv.Close)
	return Server{URL: srv.URL + "/v1", API: Chat, Model: model, Spaces: []string{"*"}}
}

func forbidden(t *testing.T) Server {
	return serve(t, "forbidden", func(http.ResponseWriter, *http.Request) { t.Error("a server was called that must not be") })
}

func says(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { http.Error(w, body, status) }
}

func hangsAfter(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if _, err := io.Copy(io.Discard, r.Body); err == nil && body != "" {
			fmt.Fprint(w, body)
			w.(http.Flusher).Flush()
		}
		<-r.Context().Done()
	}
}

func open(t *testing.T, o Options, servers ...Server) *Pool {
	t.Helper()
	c := Config{"assistant": servers}
	p, err := New(t.Context(), c, o)
	if err = errors.Join(err, c.Validate(false)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

func request(t *testing.T, fields string) Request {
	r := Request{Model: "assistant", Space: "store-1", History: func(api modelapi.API, tokens int) ([]json.RawMessage, error) {
		return []json.RawMessage{fmt.Appendf(nil, `{"role":"user","content":"%s %d"}`, api, tokens)}, nil
	}}
	if err := json.Unmarshal([]byte(fields), &r.Fields); err != nil {
		t.Fatal(err)
	}
	return r
}

func discard(Event) error { return nil }

func wantAnswer(t *testing.T, p *Pool, r Request, model string, fallback bool) Result {
	t.Helper()
	got, err := p.Respond(t.Context(), r, discard)
	if err != nil || got.Model != model || got.Fallback != fallback {
		t.Fatalf("%q answered, fallback %t, %v; want %q, %t; %+v", got.Model, got.Fallback, err, model, fallback, p.Status())
	}
	return got
}

// await waits until the server at a position is up, or down.
func await(t *testing.T, p *Pool, position int, up bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); (p.Status()[position].DownSince == nil) != up; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("unchanged: %+v", p.Status())
		}
	}
}

func TestBothAPIs(t *testing.T) {
	t.Parallel()
	const schema = `{"properties":{"n":{"$ref":"#/$defs/n"}},"$defs":{"n":{"type":"integer"}}}`
	for _, api := range []string{Chat, Responses} {
		s := serve(t, "m", works)
		s.API = api
		p := open(t, noProbes, s)
		for fields, want := range map[string]string{
			`{"instructions":"Be brief"}`: string(dialectOf(api).form) + ` 0\". Instructions: \"Be brief`,
			`{"max_output_tokens":2}`:     `incomplete {"reason":"max_output_tokens"}`,
			`{"tools":[{"type":"function","name":"f","parameters":` + schema + `}]}`: `"arguments":"{\"n\":1}"`,
			`{"text":{"format":{"type":"json_schema","schema":` + schema + `}}}`:     `"text":"{\"n\":1}"`,
		} {
			r := wantAnswer(t, p, request(t, fields), "m", false)
			if got := fmt.Sprintf("%s %s %s", r.Status, r.IncompleteDetails, r.Output); !strings.Contains(got, want) || r.Usage == nil {
				t.Errorf("%s, %s: got %s with usage %s, want %s", api, fields, got, r.Usage, want)
			}
		}
	}
}

func TestFallback(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		reason string
		cloud  http.HandlerFunc
	}{
		{"status 429", says(429, "")},
		{"status 500", says(500, "")},
		{"status 307", http.RedirectHandler(forbidden(t).URL, http.StatusTemporaryRedirect).ServeHTTP},
		{"no event stream", says(200, "<html>Log in to this network</html>")},
		{"more than", says(200, strings.Repeat(strings.Repeat(":", 1023)+"\n", MaxAnswerBytes/1024+1))},
		{"an event has", says(200, strings.Repeat("x", maxEventBytes+1))},
		{"too early", says(200, `data: {"choices":[{"delta":{"tool_calls":[{"function":{"name":"f"}}]}}]}`)},
		{"silent", hangsAfter("")},
		{"silent", hangsAfter(`data: {"choices":[{"delta":{"role":"assistant"}}]}` + "\n\n")},
		{"", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }},
	} {
		cloud, site := serve(t, "large", c.cloud), serve(t, "small", works)
		if site.Tokens = 600; c.reason == "silent" {
			cloud.Silence = config.Duration(50 * time.Millisecond)
		}
		p := open(t, noProbes, cloud, site)
		for range 3 {
			if r := wantAnswer(t, p, request(t, `{}`), "small", true); !bytes.Contains(r.Output[0], []byte("openai 600")) {
				t.Errorf("the history is not that of a fallback: %s", r.Output)
			}
		}
		var st service.Status
		p.Report(&st)
		if st.Models[0].Failures != 1 || st.Models[1].Fallbacks != 3 || len(st.Degraded) != 1 || !strings.Contains(st.Degraded[0].Detail, c.reason) {
			t.Errorf("%s: %+v, %+v", c.reason, st.Models, st.Degraded)
		}
	}
}

func TestNoTurnWaitsForAProbe(t *testing.T) {
	t.Parallel()
	var calls atomic.Int32
	probing, back := make(chan struct{}), make(chan struct{})
	p := open(t, Options{FirstProbe: time.Millisecond}, serve(t, "large", func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			fmt.Fprint(w, "large")
			return
		}
		switch calls.Add(1) {
		case 1, 2:
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		case 3:
			close(probing)
			select {
			case <-back:
			case <-t.Context().Done():
			}
		}
		works(w, r)
	}), serve(t, "small", works))
	wantAnswer(t, p, request(t, `{}`), "small", true)
	<-probing
	wantAnswer(t, p, request(t, `{}`), "small", true)
	close(back)
	await(t, p, 0, true)
	wantAnswer(t, p, request(t, `{}`), "large", false)
}

func TestLastServerIsTriedWhileDown(t *testing.T) {
	t.Parallel()
	var up atomic.Bool
	p := open(t, noProbes, serve(t, "m", func(w http.ResponseWriter, r *http.Request) {
		if up.Swap(true) {
			works(w, r)
		}
	}))
	if _, err := p.Respond(t.Context(), request(t, `{}`), discard); !errors.As(err, new(*UnavailableError)) {
		t.Fatal(err)
	}
	wantAnswer(t, p, request(t, `{}`), "m", false)
	await(t, p, 0, true)
}

func TestNoFallbackAfterOutput(t *testing.T) {
	t.Parallel()
	p := open(t, noProbes, serve(t, "m", says(200, firstWord)), forbidden(t))
	if _, err := p.Respond(t.Context(), request(t, `{}`), discard); !errors.Is(err, ErrBroken) || p.Status()[0].DownSince == nil {
		t.Errorf("%v, %+v", err, p.Status())
	}
}

func TestCallerDoesNotBringAServerDown(t *testing.T) {
	t.Parallel()
	p := open(t, noProbes, serve(t, "m", hangsAfter(firstWord)), forbidden(t))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, full := p.Respond(ctx, request(t, `{}`), func(Event) error { return io.ErrShortBuffer })
	_, ended := p.Respond(ctx, request(t, `{}`), func(Event) error { cancel(); return nil })
	if !errors.Is(full, io.ErrShortBuffer) || !errors.Is(ended, context.Canceled) || p.Status()[0].Failures != 0 {
		t.Errorf("%v, %v, %+v", full, ended, p.Status())
	}
}

func TestSpacesAndPins(t *testing.T) {
	t.Parallel()
	other, site := forbidden(t), serve(t, "small", says(500, ""))
	other.Spaces, other.Pinned, site.Spaces, site.Pinned = []string{"store"}, true, []string{"store-*"}, true
	p, r := open(t, noProbes, forbidden(t), other, site), request(t, `{}`)
	r.Pinned = true
	if _, err := p.Respond(t.Context(), r, discard); !errors.As(err, new(*UnavailableError)) {
		t.Errorf("while the pinned server fails: %v", err)
	}
	if got := p.Models("store-1", false); !slices.Equal(got, []string{"assistant"}) {
		t.Errorf("models: %q", got)
	}
	r.Space = "bank"
	for _, p := range []*Pool{p, nil} {
		if err := p.Check(r); !errors.Is(err, ErrUnknownModel) || len(p.Models("bank", true)) != 0 {
			t.Errorf("a space without a server: %v", err)
		}
	}
}

func TestUnableServerIsSkipped(t *testing.T) {
	t.Parallel()
	able, r := serve(t, "able", works), request(t, `{"tools":[{"type":"apply_patch"}]}`)
	able.API = Responses
	wantAnswer(t, open(t, noProbes, forbidden(t), able), r, "able", false)
	if e, ok := errors.AsType[*FieldError](open(t, noProbes, forbidden(t)).Check(r)); !ok || e.Field != "tools[0].type" {
		t.Errorf("got %v", e)
	}
}

func writeKey(t *testing.T, dir, key string) (ref string) {
	path := filepath.Join(dir, "model.key")
	if err := os.WriteFile(path, []byte(key+"\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return "file:" + path
}

func TestKeyIsNeverShown(t *testing.T) {
	t.Parallel()
	const echo = `{"error":{"message":"bad sk-secret","code":"sk-secret","param":"sk-secret"}}`
	for status, body := range map[int]string{400: echo, 401: echo, 500: echo, 200: "data: " + echo} {
		var log bytes.Buffer
		s := serve(t, "m", says(status, body))
		if status == 400 {
			s = serve(t, "m", exceptProbes(says(status, body)))
		}
		s.Key = writeKey(t, t.TempDir(), "sk-secret")
		p := open(t, Options{FirstProbe: time.Hour, Log: slog.New(slog.NewTextHandler(&log, nil))}, s)
		_, err := p.Respond(t.Context(), request(t, `{}`), discard)
		shown := fmt.Sprintf("%#v %+v %s", err, p.Status(), &log)
		if strings.Contains(shown, "sk-secret") || strings.Contains(shown, "bad [key]") != (status == 400) ||
			strings.Contains(shown, "is down") == (status == 400) {
			t.Errorf("status %d: %s", status, shown)
		}
	}
}

func TestKeyIsReadAgain(t *testing.T) {
	t.Parallel()
	dir, s := t.TempDir(), serve(t, "large", func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer new" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		works(w, r)
	})
	s.Key = "file:" + filepath.Join(dir, "model.key")
	if err := (Config{"a": {s}}).CheckKeys(t.Context(), nil, slog.Default()); err == nil {
		t.Error("a missing key passes the check")
	}
	writeKey(t, dir, "old")
	p := open(t, Options{FirstProbe: time.Millisecond}, s, serve(t, "small", works))
	wantAnswer(t, p, request(t, `{}`), "small", true)
	writeKey(t, dir, "new")
	await(t, p, 0, true)
	wantAnswer(t, p, request(t, `{}`), "large", false)
}

func TestValidate(t *testing.T) {
	t.Parallel()
	var file struct{ Models Config }
	const text = `models: {none: [], a: [{url: "https://u:sk-secret@models.example", key: sk-secret, tokens: -1, silence: 2h},
  {spaces: ["a*b"], key: "vault:secret/data/a#b"}]}`
	if err := config.Parse("edge.yaml", []byte(text), &file); err != nil {
		t.Fatal(err)
	}
	got := fmt.Sprint(file.Models.Validate(false))
	for path := range strings.FieldsSeq("none a[0].url a[0].key a[0].api a[0].model a[0].spaces a[0].tokens a[0].silence a[1].spaces[0] a[1].key") {
		if !strings.Contains(got, "models."+path) || strings.Contains(got, "sk-secret") {
			t.Errorf("want a fault of %s, and no key:\n%s", path, got)
		}
	}
}

func TestMedia(t *testing.T) {
	t.Parallel()
	const (
		link   = `{"role":"user","content":[{"type":"image_url","image_url":{"url":"https://pictures.example/a"}}]}`
		result = `{"type":"function_call_output","output":[{"type":"input_file","file_url":"https://files.example/a"}]}`
		inline = `{"role":"user","content":[{"type":"image_url","image_url":{"url":"data:image/png;base64,AA=="}}]}`
		later  = `,{"role":"assistant","content":"A cat"},{"role":"user","content":"Thanks"}`
	)
	for _, c := range []struct {
		media         responses.Media
		history, want string
	}{
		{"", inline, "Pictures: 1"},
		{"", link, "takes no links"},
		{"", result, "takes no links"},
		{"", link + later, "was left out"},
		{responses.LinkedMedia, link, "Pictures: 1"},
		{responses.NoMedia, inline, "takes no pictures"},
		{responses.NoMedia, inline + later, "was left out"},
	} {
		s, r := serve(t, "m", works), request(t, `{}`)
		s.Media = c.media
		r.History = func(modelapi.API, int) (list []json.RawMessage, err error) {
			err = json.Unmarshal([]byte("["+c.history+"]"), &list)
			return list, err
		}
		answer, err := open(t, noProbes, s).Respond(t.Context(), r, discard)
		if got := fmt.Sprintf("%s %v", answer.Output, err); !strings.Contains(got, c.want) {
			t.Errorf("media %q, %s: got %s, want %s", c.media, c.history, got, c.want)
		}
	}
}
