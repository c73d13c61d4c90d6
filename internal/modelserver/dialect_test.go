package modelserver

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// recording returns a server of Responses that answers with the handler of rule. calls returns the requests
// since its last use: the last word of each path, and the last body.
func recording(t *testing.T, rule func(chat bool, body string) http.HandlerFunc) (s Server, calls func() (routes, body string)) {
	got := make(chan [2]string, 100)
	s = serve(t, "m", func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || r.Method == http.MethodGet {
			return
		}
		got <- [2]string{path.Base(r.URL.Path), string(body)}
		r.Body = io.NopCloser(bytes.NewReader(body))
		rule(strings.HasSuffix(r.URL.Path, chatRoute), string(body))(w, r)
	})
	s.API = Responses
	return s, func() (routes, body string) {
		for len(got) > 0 {
			call := <-got
			routes, body = routes+" "+call[0], call[1]
		}
		return strings.TrimSpace(routes), body
	}
}

// exceptProbes answers all requests with a handler, but answers the node's probes well.
func exceptProbes(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		if err == nil && bytes.Contains(body, []byte("Say OK")) {
			works(w, r)
			return
		}
		h(w, r)
	}
}

func alwaysWorks(bool, string) http.HandlerFunc { return works }

// wantTexts checks that a body has each text, or lacks one that begins with "!".
func wantTexts(t *testing.T, body string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if bare, lacks := strings.CutPrefix(text, "!"); strings.Contains(body, bare) == lacks {
			t.Errorf("want %s in %s", text, body)
		}
	}
}

func TestChatGoesAsChatWhereItCan(t *testing.T) {
	t.Parallel()
	const chat, twice, both = "completions", "completions completions", "completions responses"
	for name, c := range map[string]struct {
		word          string // a chat request with this word gets the answer
		answer        http.HandlerFunc
		first, second string
		sent          string
	}{
		"both APIs":     {"", works, chat, chat, `"stop":"x"`},
		"newer limit":   {"max_tokens", says(400, `{"error":"use max_completion_tokens"}`), twice, chat, `"max_completion_tokens":99`},
		"unknown field": {"top_k", says(400, `{"error":"unrecognized argument: top_k"}`), twice, chat, `"stop":"x"`},
		"no route":      {"", says(404, ""), both, "responses", "!stop"},
		"narrow key":    {"", says(401, ""), both, "responses", "!top_k"},
		"passing fault": {"", says(500, ""), both, both, "!stop"},
		"no stream":     {"", says(200, "<html>"), both, both, "!stop"},
		"one message":   {"", says(400, `{"error":{"message":"bad name /responses","param":"messages[0].name"}}`), both, both, "!stop"},
		"tools with reasoning": {"reasoning_effort", says(400, `{"error":{"message":"use /v1/responses","param":"reasoning_effort"}}`),
			both, "responses", `"effort":"low"`},
	} {
		t.Run(name, func(t *testing.T) {
			s, calls := recording(t, func(chat bool, body string) http.HandlerFunc {
				if chat && strings.Contains(body, c.word) {
					return c.answer
				}
				return works
			})
			p := open(t, noProbes, s)
			r := request(t, `{"stop":"x","top_k":3,"max_output_tokens":99,"reasoning":{"effort":"low"},"tools":[{"type":"function","name":"f"}]}`)
			r.Chat = true
			for _, want := range []string{c.first, c.second} {
				wantAnswer(t, p, r, "m", false)
				routes, body := calls()
				if routes != want || p.Status()[0].Failures != 0 {
					t.Errorf("called %q, want %q; %+v", routes, want, p.Status())
				}
				wantTexts(t, body, c.sent)
			}
		})
	}
}

func TestSomeErrorsOfChatAreNotTriedInResponses(t *testing.T) {
	t.Parallel()
	for _, answer := range []http.HandlerFunc{says(429, ""), says(400, `{"error":"flagged"}`), says(413, ""), says(200, firstWord)} {
		s, calls := recording(t, func(bool, string) http.HandlerFunc { return answer })
		p, r := open(t, noProbes, s), request(t, `{}`)
		p.checked(p.all()[0], errHangs) // these two keep away the probes, which would be in Responses
		p.all()[0].disproved.Store(new(time.Now()))
		r.Chat = true
		_, err := p.Respond(t.Context(), r, discard)
		if routes, _ := calls(); err == nil || routes != "completions" {
			t.Errorf("called %q, and got %v", routes, err)
		}
	}
}

func TestChatStaysValidInResponses(t *testing.T) {
	t.Parallel()
	s, calls := recording(t, func(chat bool, body string) http.HandlerFunc {
		switch {
		case chat:
			return says(404, "")
		case strings.Contains(body, `"max_output_tokens":5`):
			return says(400, `{"error":{"param":"max_output_tokens"}}`)
		}
		return works
	})
	p, r := open(t, noProbes, s), request(t, `{"max_output_tokens":5}`)
	r.History = func(modelapi.API, int) ([]json.RawMessage, error) {
		return []json.RawMessage{[]byte(`{"role":"assistant","name":"Shop","content":"Hi"}`), []byte(`{"type":"function_call","name":"f"}`)}, nil
	}
	if _, err := p.Respond(t.Context(), r, discard); err == nil {
		t.Error("the limit of a client of Responses was raised")
	}
	r.Chat = true
	wantAnswer(t, p, r, "m", false)
	_, body := calls()
	wantTexts(t, body, `"max_output_tokens":16`, "!Shop", `"name":"f"`)
}

func TestFixedFieldsHoldInBothAPIs(t *testing.T) {
	t.Parallel()
	s, calls := recording(t, alwaysWorks)
	const yaml = `fields: {max_tokens: 100, temperature: 0.5, service_tier: null, reasoning_effort: low, verbosity: low, seed: 7, own: {a: [false, "1"]}}`
	if err := config.Parse("edge.yaml", []byte(yaml), &s); err != nil {
		t.Fatal(err)
	}
	p := open(t, noProbes, s)
	for asked, want := range map[string]string{"null": "100", "50": "50", "101": "100", "0": "100", "-1": "100", "1e9": "100"} {
		r := request(t, `{"temperature":2,"service_tier":"priority","reasoning":{"effort":"high"},
			"text":{"verbosity":"high","format":{"type":"json_object"}},"max_output_tokens":`+asked+`}`)
		for chat, texts := range map[bool][]string{
			true:  {`"max_tokens":` + want + ",", `"reasoning_effort":"low"`, `"seed":7`},
			false: {`"max_output_tokens":` + want + ",", `"reasoning":{"effort":"low"}`, "!seed", "!max_tokens"},
		} {
			r.Chat = chat
			wantAnswer(t, p, r, "m", false)
			_, body := calls()
			wantTexts(t, body, append(texts, `"temperature":0.5`, `"own":{"a":[false,"1"]}`, `"verbosity":"low"`, "json_object", "!service_tier", "!high")...)
		}
	}
	for name, value := range map[string]string{"store": "true", "max_tokens": "many", "max_output_tokens": "0", "top_p": ".nan"} {
		if err := config.Parse("edge.yaml", fmt.Appendf(nil, "fields: {%s: %s}", name, value), &s); err != nil {
			t.Fatal(err)
		}
		wantTexts(t, fmt.Sprint(Config{"a": {s}}.Validate(false)), "models.a[0].fields."+name)
	}
}

func TestEachDigitCountsAsAToken(t *testing.T) {
	t.Parallel()
	s, calls := recording(t, alwaysWorks)
	s.API, s.Tokens = Chat, 3000
	p, r := open(t, noProbes, s), request(t, `{}`)
	r.Shorten = true
	for word, want := range map[string]int{"abc": 2900, "123": 848} {
		r.History = func(_ modelapi.API, tokens int) ([]json.RawMessage, error) {
			return []json.RawMessage{fmt.Appendf(nil, `{"role":"user","content":"%s"}`, strings.Repeat(word, tokens-100))}, nil
		}
		wantAnswer(t, p, r, "m", false)
		if _, body := calls(); strings.Count(body, word) != want {
			t.Errorf("the model got %q %d times, want %d", word, strings.Count(body, word), want)
		}
	}
}
