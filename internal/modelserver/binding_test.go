package modelserver

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/responses"
)

// onWord returns the rule of a server that gives an answer of its own to each request with a word.
func onWord(word string, answer http.HandlerFunc) func(bool, string) http.HandlerFunc {
	return func(_ bool, body string) http.HandlerFunc {
		if strings.Contains(body, word) {
			return answer
		}
		return works
	}
}

func wantUnfit(t *testing.T, p *Pool, r Request, field string) {
	t.Helper()
	_, err := p.Respond(t.Context(), r, discard)
	unfit, is := errors.AsType[*FieldError](err)
	if !is || unfit.Field != field || p.Status()[0].DownSince != nil {
		t.Errorf("got %v, want an error about %s from a server that stays up; %+v", err, field, p.Status())
	}
}

func TestNodeAppliesARefusedStop(t *testing.T) {
	t.Parallel()
	s, _ := recording(t, onWord(`"stop"`, says(400, `{"error":{"param":"stop"}}`)))
	p, r := open(t, noProbes, s), request(t, `{"stop":"Be brief","instructions":"Be brief"}`)
	r.Began = func(_ string, ignored []string) {
		if len(ignored) > 0 {
			t.Errorf("%v count as ignored", ignored)
		}
	}
	for _, r.Chat = range []bool{true, false} {
		words := responses.Text(wantAnswer(t, p, r, "m", false).Output)
		if !strings.HasSuffix(words, `Instructions: "`) {
			t.Errorf("chat %t: the answer does not end at the stop sequence: %s", r.Chat, words)
		}
	}
}

func TestServerCannotRemoveAStopSequenceThatIsToStay(t *testing.T) {
	t.Parallel()
	s, calls := recording(t, func(bool, string) http.HandlerFunc { return works })
	r := request(t, `{"stop":"Be brief","include_stop_str_in_output":true,"instructions":"Be brief"}`)
	r.Chat = true
	words := responses.Text(wantAnswer(t, open(t, noProbes, s), r, "m", false).Output)
	if !strings.HasSuffix(words, "Be brief") {
		t.Errorf("the answer does not end with the stop sequence: %s", words)
	}
	_, body := calls()
	wantTexts(t, body, `!"stop"`)
}

func TestFormIsNeverDropped(t *testing.T) {
	t.Parallel()
	r := request(t, `{"guided_choice":["yes","no"],"top_k":3,"bad_words":[]}`)
	r.Chat = true
	s, calls := recording(t, onWord("top_k", says(400, "")))
	s.API = Chat
	wantAnswer(t, open(t, noProbes, s), r, "m", false)
	_, body := calls()
	wantTexts(t, body, `"guided_choice":["yes","no"]`, "!top_k", "!bad_words")

	s.Fields = map[string]any{"guided_choice": []string{"no"}}
	wantUnfit(t, open(t, noProbes, s), r, "guided_choice")

	s, _ = recording(t, onWord("guided_choice", says(400, `{"error":{"param":"guided_choice"}}`)))
	for _, s.API = range []string{Chat, Responses} {
		_, err := open(t, noProbes, s).Respond(t.Context(), r, discard)
		refused, is := errors.AsType[*RefusedError](err)
		if !is || refused.Param != "guided_choice" {
			t.Errorf("%s: got %v, want the server's refusal", s.API, err)
		}
	}

	s, _ = recording(t, onWord("messages", says(404, "")))
	wantUnfit(t, open(t, noProbes, s), r, "guided_choice")

	s, calls = recording(t, alwaysWorks)
	p := open(t, noProbes, s)
	wantAnswer(t, p, r, "m", false)
	_, body = calls()
	wantTexts(t, body, "guided_choice")
	r.Chat = false
	wantUnfit(t, p, r, "guided_choice")
}

func TestWishForPrivacyLeavesTheOwnServer(t *testing.T) {
	t.Parallel()
	r := request(t, `{"provider":{"data_collection":"deny","sort":"price"}}`)
	var ignored []string
	r.Began = func(_ string, names []string) { ignored = names }
	unknown := says(400, `{"error":"Unrecognized request argument supplied: provider"}`)
	own, _ := recording(t, onWord("provider", unknown))
	own.Model = "own"
	for _, answer := range []http.HandlerFunc{unknown, says(404, `{"error":"No endpoints found matching your data policy"}`)} {
		cloud, _ := recording(t, onWord("provider", answer))
		for _, r.Chat = range []bool{true, false} {
			wantUnfit(t, open(t, noProbes, cloud), r, "provider")
			wantAnswer(t, open(t, noProbes, cloud, own), r, "own", true)
		}
	}

	cloud, calls := recording(t, alwaysWorks)
	cloud.Fields = map[string]any{"provider": map[string]any{"only": []string{"eu"}}}
	p := open(t, noProbes, cloud)
	wantAnswer(t, p, r, "m", false)
	_, body := calls()
	wantTexts(t, body, `"provider":{"data_collection":"deny","only":["eu"]}`)
	if !slices.Equal(ignored, []string{"provider.sort"}) {
		t.Errorf("%v count as ignored, want provider.sort", ignored)
	}
	wantUnfit(t, p, request(t, `{"provider":{"only":["us"]}}`), "provider.only")

	cloud.Fields = map[string]any{"provider": nil}
	wantAnswer(t, open(t, noProbes, cloud), r, "m", false)
	_, body = calls()
	wantTexts(t, body, "!provider")
}
