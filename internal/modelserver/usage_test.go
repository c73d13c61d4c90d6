package modelserver

import (
	"fmt"
	"strings"
	"testing"
)

func TestUsageIsCountedForEachServer(t *testing.T) {
	t.Parallel()
	for usage, want := range map[string]string{
		`{"prompt_tokens":9,"completion_tokens":4}`:   "18 in, 8 out, 0 uncounted",
		`{"prompt_tokens":-1,"completion_tokens":-1}`: "0 in, 0 out, 2 uncounted",
		`null`: "0 in, 0 out, 2 uncounted",
	} {
		whole := firstWord + `data: {"choices":[{"delta":{},"finish_reason":"stop"}],"usage":` + usage + "}\n\n"
		p := open(t, noProbes, serve(t, "cloud", says(200, firstWord)), serve(t, "site", says(200, whole)))
		r := request(t, `{}`)
		r.Anew = func(bool) bool { return true }
		wantAnswer(t, p, r, "site", true)
		wantAnswer(t, p, r, "site", true)
		if err := p.probe(t.Context(), p.all()[1]); err != nil {
			t.Fatal(err)
		}
		cloud, site := p.Status()[0], p.Status()[1]
		if got := fmt.Sprintf("%d in, %d out, %d uncounted", site.InputTokens, site.OutputTokens, site.Uncounted); got != want {
			t.Errorf("%s: got %s, want %s", usage, got, want)
		}
		if cloud.Uncounted != 1 || cloud.FirstToken.Count != 1 || site.FirstToken.Count != 2 || site.FirstToken.Seconds <= 0 {
			t.Errorf("%s: got %+v", usage, p.Status())
		}
	}
}

func TestTokensOfEmbeddingsAreCounted(t *testing.T) {
	t.Parallel()
	p := open(t, noProbes, serve(t, "m", says(200, `{"data":[],"usage":{"prompt_tokens":7}}`)))
	_, err := p.Embed(t.Context(), request(t, `{"input":"a"}`))
	if s := p.Status()[0]; err != nil || s.InputTokens != 7 || s.FirstToken.Count != 0 {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestWhichServerAnswers(t *testing.T) {
	t.Parallel()
	for spaces, want := range map[string]string{ // of each server; "!" says that it is down
		"* *":           "answering standby",
		"!* * *":        "down fallback standby",
		"* !* *":        "answering down standby",
		"!* !*":         "down down",
		"shop-* *":      "answering answering",
		"shop-* shop-1": "answering standby",
		"!shop-1 *":     "down fallback",
		"!bank shop":    "down answering",
	} {
		var servers []Server
		for space := range strings.FieldsSeq(spaces) {
			s := serve(t, space, works)
			s.Spaces = []string{strings.TrimPrefix(space, "!")}
			servers = append(servers, s)
		}
		p := open(t, noProbes, servers...)
		for _, s := range p.all() {
			if s.Model[0] == '!' {
				p.checked(s, errHangs)
			}
		}
		var states []string
		for _, s := range p.Status() {
			states = append(states, s.State)
		}
		if got := strings.Join(states, " "); got != want {
			t.Errorf("%s: got %s, want %s", spaces, got, want)
		}
	}
}
