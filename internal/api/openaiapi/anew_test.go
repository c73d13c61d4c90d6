package openaiapi_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/modelserver"
)

const (
	halfText = `{"choices":[{"delta":{"content":"We clo"}}]}`
	halfCall = `{"choices":[{"delta":{"tool_calls":[{"id":"a","function":{"name":"f","arguments":"{"}}]}}]}`
)

// cutFixture has a model whose first server breaks off after a chunk. The second server says "At six."
func cutFixture(t *testing.T, chunk string, visible bool) *fixture {
	f := newFixture(t)
	serve := func(chunk string) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if body, err := io.ReadAll(r.Body); err == nil && bytes.Contains(body, []byte("Sunday")) {
				f.asked <- string(body)
			}
			fmt.Fprintf(w, "data: %s\n\n", chunk)
		}))
		t.Cleanup(s.Close)
		return s.URL
	}
	const whole = `{"choices":[{"delta":{"content":"At six."},"finish_reason":"stop"}]}`
	pool, err := modelserver.New(t.Context(), modelserver.Config{"chat": {
		{URL: serve(chunk), API: "chat", Model: "cloud", Spaces: []string{"*"}},
		{URL: serve(whole), API: "chat", Model: "site", Spaces: []string{"*"}, AnswerAnew: visible},
	}}, modelserver.Options{FirstProbe: time.Hour})
	f.check(err)
	t.Cleanup(pool.Close)
	f.options.Models = pool
	f.start()
	return f
}

func TestWhenTheNextServerAnswersAnew(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		chunk   string
		visible bool
		request object
		want    []string
	}{
		"nothing seen": {halfCall, false, nil, []string{"At six.", "!function_call", "!↻"}},
		"text":         {halfText, true, object{"stream": true}, []string{"We clo", "↻", "At six.", "response.completed"}},
		"setting off":  {halfText, false, object{"stream": true}, []string{"!At six.", "response.failed"}},
		"call":         {halfCall, true, object{"stream": true}, []string{"!At six.", "response.failed"}},
		"structured":   {halfText, true, object{"stream": true, "text": object{"format": object{"type": "json_object"}}}, []string{"!At six.", "response.failed"}},
		"grammar":      {halfText, true, object{"stream": true, "grammar": "root ::= [a-z]+"}, []string{"!At six.", "response.failed"}},
	} {
		t.Run(name, func(t *testing.T) { cutFixture(t, c.chunk, c.visible).ask("When?", c.request).is(200, c.want...) })
	}
}

func TestAnswerAnewIsStoredAndResentWithoutItsFragment(t *testing.T) {
	f := cutFixture(t, halfText, true)
	conversation := f.conversation()
	a := f.ask("When?", object{"stream": true, "conversation": conversation})
	var whole, ids, bare []object
	for i, m := range regexp.MustCompile(`output_item.done\ndata: (.*)`).FindAllSubmatch(a.Body.Bytes(), -1) {
		var e struct {
			Item  object
			Index int `json:"output_index"`
		}
		if err := json.Unmarshal(m[1], &e); err != nil || e.Index != i {
			t.Fatalf("item %d: %s, %v", i, m[1], err)
		}
		whole = append(whole, e.Item)
		ids = append(ids, object{"type": "item_reference", "id": e.Item["id"]})
		bare = append(bare, object{"role": "assistant", "content": e.Item["content"]})
	}
	if len(whole) != 3 || whole[0]["status"] != "incomplete" || whole[0]["id"] == whole[2]["id"] {
		t.Fatalf("want a fragment, a break and an answer, got %v", whole)
	}
	if resumed := f.get("/responses/"+a.id()+"?stream=true&starting_after=4").is(200, "↻"); !strings.HasSuffix(a.Body.String(), resumed.Body.String()) {
		t.Errorf("the resumed stream differs: %s", resumed.Body)
	}
	for _, path := range []string{"/responses/" + a.id(), "/conversations/" + conversation + "/items"} {
		f.get(path).is(200, "At six.", whole[2]["id"].(string), "!We clo", "!↻")
	}
	f.events("sessions/"+conversation+"/events", "read:shop").is(200, "At six.", "!We clo")
	for _, seen := range [][]object{whole, ids, bare} {
		f.ask(slices.Concat([]object{{"role": "user", "content": "When?"}}, seen, []object{{"role": "user", "content": "Sunday?"}}), nil).is(200)
		f.modelGotOnlyTheAnswer()
	}
}

func TestChatResendsAnAnswerAnew(t *testing.T) {
	f := cutFixture(t, halfText, true)
	messages := []object{{"role": "user", "content": "When?"}}
	chat := func() (seen string) {
		a := f.do("POST", "/chat/completions", object{"model": "chat", "stream": true, "messages": messages}, "Causeway-Session", "visit")
		for _, m := range regexp.MustCompile(`"content":"(.*?)"`).FindAllStringSubmatch(a.is(200, `"model":"site"`, "[DONE]").Body.String(), -1) {
			seen += m[1]
		}
		return seen
	}
	if seen := chat(); seen != `We clo [… ↻]\n\nAt six.` {
		t.Fatalf("the client saw %s", seen)
	}
	messages = append(messages, object{"role": "assistant", "content": json.RawMessage(`"We clo [\u2026 \u21bb]\n\nAt six."`)})
	for range 20 { // also when the answer is far back
		messages = append(messages, object{"role": "user", "content": fmt.Sprint("Sunday ", len(messages))})
		answer := chat()
		messages = append(messages, object{"role": "assistant", "content": answer})
		f.modelGotOnlyTheAnswer()
	}
	f.holds("visit", 21*3)
}

func (f *fixture) modelGotOnlyTheAnswer() {
	f.t.Helper()
	if got := <-f.asked; !strings.Contains(got, "When?") || !strings.Contains(got, "At six.") || strings.Contains(got, "We clo") || strings.Contains(got, "↻") {
		f.t.Fatalf("the model got %s", got)
	}
}

func TestSummaryIsMadeAnew(t *testing.T) {
	cutFixture(t, halfText, false).do("POST", "/responses/compact", object{"model": "chat", "input": "When?"}).is(200, "compaction")
}
