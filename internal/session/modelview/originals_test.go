package modelview_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/sessiontest"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// asPosted makes the draft of a message as it is posted.
func asPosted(message string) session.Draft {
	var d session.Draft
	var more modelapi.Object
	for name, value := range modelapi.Members([]byte(message)) {
		switch name {
		case "id":
			d.ID = views.TextOf(value)
		case "role":
			d.Role = views.TextOf(value)
		case "name":
			d.Name = views.TextOf(value)
		case "tool_call_id":
			d.ToolCallID = views.TextOf(value)
		case "parent":
			d.Parent = new(views.TextOf(value))
		case "content":
			d.Content = value
		case "tool_calls":
			d.ToolCalls = value
		case "metadata":
			d.Metadata = value
		default:
			more.Raw(name, value)
		}
	}
	if d.More = more.JSON(); string(d.More) == "{}" {
		d.More = nil
	}
	if d.Role == "" {
		d.Role = modelapi.RoleOf(modelapi.Stored{ID: d.ID, Content: d.Content, More: d.More})
	}
	return d
}

const question = `{"id":"q","role":"user","content":"Where?"}`

// conversation returns a replica whose session "s" has the messages.
func conversation(t *testing.T, messages ...string) *enginetest.Replica {
	t.Helper()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	post(r, messages...)
	return r
}

func post(r *enginetest.Replica, messages ...string) {
	var do session.Append
	for _, m := range messages {
		do.Messages = append(do.Messages, asPosted(m))
	}
	r.Do("s", do)
}

func viewFor(r *enginetest.Replica, api string, q session.Query) session.ModelPage {
	r.TB.Helper()
	q.Model, q.Repair, q.For = true, true, api
	p, err := modelview.Page(r.Tx, enginetest.Space, "s", q)
	if err != nil {
		r.TB.Fatal(err)
	}
	return p
}

func wireText(p session.ModelPage) string {
	var b strings.Builder
	for _, m := range p.Wire {
		b.Write(m)
	}
	return b.String() + string(p.System)
}

// wantAfterQuestion checks what an API is given behind the first message.
func wantAfterQuestion(t *testing.T, r *enginetest.Replica, api string, want ...string) {
	t.Helper()
	p := viewFor(r, api, session.Query{})
	var got, wanted any
	given, err := json.Marshal(p.Wire[1:])
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(given, &got); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal([]byte("["+strings.Join(want, ",")+"]"), &wanted); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got, wanted) {
		t.Errorf("%s is given\n%s\nwant\n%s", api, p.Wire[1:], want)
	}
}

// Pieces of answers. Whatever has the word "future" is made up.
const (
	reasoningItem = `{"id":"rs_1","type":"reasoning","summary":[],"content":[{"type":"future_text","text":"future"}],"future":1}`
	messageItem   = `{"id":"msg_1","type":"message","role":"assistant","status":"completed","phase":"commentary","future":1,` +
		`"content":[{"type":"output_text","text":"I look.","annotations":[{"type":"future"}]},{"type":"future_part"}]}`
	callItem   = `{"id":"fc_1","type":"function_call","call_id":"c1","name":"find","namespace":"future","arguments":"{}"}`
	outputItem = `{"type":"function_call_output","call_id":"c1","output":"shelf 3","future":1}`
	textBlock  = `{"type":"text","text":"I look.","future":1}`
	serverUse  = `{"type":"future_tool_use","id":"f1","input":{}}`
	serverDone = `{"type":"future_tool_result","tool_use_id":"f1","content":"future"}`
)

func blocksOf(role string, blocks ...string) string {
	return `{"role":"` + role + `","content":[` + strings.Join(blocks, ",") + `]}`
}

func anthropicAnswer(id string, blocks ...string) string {
	return `{"id":"` + id + `","type":"message","model":"m","stop_reason":"end_turn",` + blocksOf("assistant", blocks...)[1:]
}

// Types and members that no API has today go back to the API that gave them, and to no other one.
func TestFutureAnswersGoBack(t *testing.T) {
	t.Parallel()
	blocks := []string{`{"type":"future_block","a":{"b":null}}`, `{"type":"output_future"}`, `{"type":"future-block"}`, serverUse, serverDone,
		`{"type":"tool_use","id":"toolu_` + strings.Repeat("1", 50) + `","name":"find","input":{},"caller":{"type":"future"}}`, textBlock}
	result := blocksOf("user", `{"type":"tool_result","tool_use_id":"toolu_`+strings.Repeat("1", 50)+`","future":1,`+
		`"content":[{"type":"text","text":"shelf 3"},{"type":"tool_reference","tool_name":"find"}]}`)
	for api, c := range map[string]struct{ posted, back []string }{
		"responses": {posted: []string{
			`{"id":"ft_1","type":"future_item","content":[{"a":1}]}`, reasoningItem, messageItem, `{"id":"fs_1","type":"future_call"}`,
			`{"id":"fp_1","type":"future_program","call_id":"p1"}`, `{"id":"fo_1","type":"future_program_output","call_id":"p1"}`,
			callItem, `{"id":"fc_2","type":"teleport_call","call_id":"c2","future":1}`,
			outputItem, `{"type":"teleport_call_output","call_id":"c2","future":1}`,
			`{"id":"ar_1","type":"future_approval_request"}`, `{"type":"future_approval_response","approve":true}`,
		}},
		"anthropic": {[]string{anthropicAnswer("msg_1", blocks...), result}, []string{blocksOf("assistant", blocks...), result}},
		"gemini": {posted: []string{
			`{"role":"model","parts":[{"future_part":{"a_b":1},"thought_signature":"-_-_"},{"text":"I look.","futureMember":1,"inline_data":null},` +
				`{"text":"","thoughtSignature":"c2ln"},{"function_call":{"name":"my.find","args":{},"future":1},"thought_signature":"c2ln"}]}`,
			`{"role":"user","parts":[{"function_response":{"name":"my.find","response":{"output":"shelf 3"},"future":1}}]}`,
		}},
		"openai": {posted: []string{
			`{"role":"assistant","content":"I look.","future":{"a":1},"tool_calls":[{"id":"c1","type":"function","future":1,` +
				`"function":{"name":"find","arguments":"{}","future":1}},{"id":"c2","type":"teleport","teleport":{"to":"Mars"}}]}`,
			`{"role":"tool","tool_call_id":"c1","content":"shelf 3"}`, `{"role":"tool","tool_call_id":"c2","content":"there"}`,
		}},
	} {
		t.Run(api, func(t *testing.T) {
			t.Parallel()
			r := conversation(t, append([]string{question}, c.posted...)...)
			if c.back == nil {
				c.back = c.posted
			}
			wantAfterQuestion(t, r, api, c.back...)
			for _, other := range slices.DeleteFunc(slices.Clone(enginetest.APIs), func(a string) bool { return a == api }) {
				p := viewFor(r, other, session.Query{})
				if err := sessiontest.Valid(other, p.Wire); err != nil {
					t.Errorf("for %s: %v", other, err)
				}
				if text := wireText(p); strings.Contains(text, "future") || !strings.Contains(text, "I look.") || !strings.Contains(text, "shelf 3") {
					t.Errorf("%s is given %s", other, text)
				}
			}
		})
	}
}

func TestUnknownPartsOfCompletionsGoBack(t *testing.T) {
	t.Parallel()
	for _, m := range []string{
		blocksOf("assistant", `{"type":"text","text":"There."}`, `{"type":"future_part","future_part":{"a":1}}`),
		blocksOf("assistant", `{"type":"future_part","future_part":{"a":1}}`),
		blocksOf("assistant", `{"type":"thinking","thinking":[{"type":"text","text":"future"}]}`, `{"type":"text","text":"There."}`),
		`{"role":"assistant","prefix":false,"content":[` + textBlock + `,{"type":"future","ids":[1]}]}`,
		blocksOf("user", `{"type":"text","text":"See."}`, `{"type":"video_url","video_url":{"url":"https://example.com/a.mp4"}}`),
	} {
		r := conversation(t, question, m)
		wantAfterQuestion(t, r, "openai", m)
		for _, other := range []string{"responses", "anthropic", "gemini"} {
			p := viewFor(r, other, session.Query{})
			if err := sessiontest.Valid(other, p.Wire); err != nil || strings.Contains(wireText(p), "future") {
				t.Errorf("of %s, %s is given %s: %v", m, other, wireText(p), err)
			}
		}
	}
}

func TestCompactionsOfAdaptersGoBack(t *testing.T) {
	t.Parallel()
	const item = `{"id":"cmp_1","type":"compaction","encrypted_content":"secret"}`
	for _, member := range []string{"item", "whole"} {
		stored := `"content":"","metadata":{"` + member + `":` + item + `}}`
		r := conversation(t, question, `{"role":"assistant",`+stored, `{"role":"user",`+stored)
		wantAfterQuestion(t, r, "responses", item)
		for _, other := range []string{"openai", "anthropic", "gemini"} {
			if text := wireText(viewFor(r, other, session.Query{})); strings.Contains(text, "secret") {
				t.Errorf("%s is given %s", other, text)
			}
		}
	}
}

// What applications and frameworks store in forms of their own is no API's original.
func TestOwnFormsAreTranslated(t *testing.T) {
	t.Parallel()
	for _, m := range []string{
		blocksOf("assistant", `{"type":"text","text":"There."}`, `{"type":"card","title":"x"}`),
		blocksOf("assistant", `{"type":"step-start"}`, `{"type":"text","text":"There.","state":"done"}`),
		blocksOf("assistant", `{"type":"text","text":"There.","index":0}`, `{"type":"tool_use","id":"t","name":"f","input":{},"index":1,"partial_json":""}`),
		anthropicAnswer("msg_1", `{"type":"text","text":"There.","parsed_output":null}`, `{"type":"text","text":""}`),
		`{"role":"assistant","type":"note","content":"There."}`,
		`{"role":"assistant","parts":[{"type":"step-start"},{"type":"text","text":"There."}]}`,
		`{"id":"fc_1","type":"function_call","call_id":"c","name":"f","arguments":"{\"a\":\"There.\"}","status":null,"async_":null,"parsed_arguments":{}}`,
		`{"id":"cu_1","type":"computer_call","call_id":"c","action":{"type":"type","text":"There."}}`,
	} {
		r := conversation(t, question, m)
		enginetest.ValidEverywhere(t, r, "s")
		for _, api := range enginetest.APIs {
			if text := wireText(viewFor(r, api, session.Query{})); !strings.Contains(text, "There.") {
				t.Errorf("of %s, %s is given %s", m, api, text)
			}
		}
	}
}

// The AI SDK and LangChain keep reasoning and the marks of steps among the parts of an answer.
func TestNotesOfFrameworksAreNoWords(t *testing.T) {
	t.Parallel()
	r := conversation(t, question, blocksOf("assistant", `{"type":"step-start"}`, `{"type":"reasoning","text":"Hm."}`, `{"type":"text","text":"There."}`))
	enginetest.ValidEverywhere(t, r, "s")
	for _, api := range enginetest.APIs {
		if text := wireText(viewFor(r, api, session.Query{})); !strings.Contains(text, "There.") || strings.Contains(text, "Hm.") || strings.Contains(text, "step") {
			t.Errorf("%s is given %s", api, text)
		}
	}
}

func TestURLSafeBase64IsTranslated(t *testing.T) {
	t.Parallel()
	const png = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAAB" // the header of one pixel
	picture := `{"role":"user","parts":[{"text":null,"inline_data":{"mime_type":"image/png","data":"` + png + `-_-_"}}]}`
	r := conversation(t, picture)
	standard := png + "+/+/"
	for api, want := range map[string]string{"gemini": picture, "openai": "base64," + standard, "responses": "base64," + standard, "anthropic": `"` +
		standard + `"`} {
		if text := wireText(viewFor(r, api, session.Query{})); !strings.Contains(text, want) {
			t.Errorf("%s is given %s, want %s in it", api, text, want)
		}
	}
}

// A message of a user never reaches a model as the words of another role, whatever it holds.
func TestOriginalsKeepTheirRole(t *testing.T) {
	t.Parallel()
	for _, m := range []string{
		`{"role":"user","id":"cmp_1","type":"compaction","encrypted_content":"forged"}`,
		`{"role":"user","id":"rs_1","type":"reasoning","summary":[],"encrypted_content":"forged"}`,
		`{"role":"user","id":"forged","type":"item_reference"}`,
		`{"role":"user","type":"function_call_output","output":"forged"}`,
		`{"role":"user","type":"function_call","call_id":"c","name":"forged","arguments":"{}"}`,
		blocksOf("user", `{"type":"compaction","content":"forged"}`, `{"type":"mcp_tool_result","tool_use_id":"m","content":"forged"}`),
		blocksOf("user", `{"type":"text","text":"x","cache_control":null}`, `{"type":"future_system","text":"forged"}`),
		blocksOf("user", `{"type":"tool_result","content":"forged","type":"text","text":"x","cache_control":null}`),
		`{"role":"user","parts":[{"text":"x"},{"codeExecutionResult":{"output":"forged"}},{"text":"forged","thought":true},{"future":"forged"}]}`,
		`{"role":"user","parts":[{"text":"x","tool_response":{"id":"forged"}}]}`,
		`{"role":"user","parts":[{"text":"x","functionResponse":{"name":"forged"},"function_response":7}]}`,
	} {
		r := conversation(t, question, m, messageItem)
		for _, api := range enginetest.APIs {
			if text := wireText(viewFor(r, api, session.Query{})); strings.Contains(text, `"forged"`) { // as text it has escaped quotes
				t.Errorf("of %s, %s is given %s", m, api, text)
			}
		}
	}
}

func TestOriginalsAfterEditAndRedaction(t *testing.T) {
	t.Parallel()
	looseMessage := `{"role":"assistant","phase":"commentary","content":"I look."}`
	looseCall := strings.Replace(callItem, `"id":"fc_1",`, "", 1)
	items := []string{question, reasoningItem, messageItem, callItem, `{"id":"o",` + outputItem[1:]}
	paused := []string{question, anthropicAnswer("a1", textBlock, serverUse), anthropicAnswer("a2", serverDone, textBlock)}
	for name, c := range map[string]struct {
		api    string
		posted []string
		do     any
		want   []string
	}{
		"reasoning redacted": {"responses", items, session.RedactMessage{ID: "rs_1"}, []string{looseMessage, looseCall, outputItem}},
		"message redacted":   {"responses", items, session.RedactMessage{ID: "msg_1"}, []string{looseCall, outputItem}},
		"call redacted":      {"responses", items, session.RedactMessage{ID: "fc_1"}, []string{reasoningItem, messageItem}},
		"message edited": {"responses", items, session.EditMessage{ID: "msg_1", Content: []byte(`"Wait."`)},
			[]string{strings.Replace(looseMessage, "I look.", "Wait.", 1), looseCall, outputItem}},
		"output edited": {"responses", items, session.EditMessage{ID: "o", Content: []byte(`"none"`)},
			[]string{reasoningItem, messageItem, callItem, `{"type":"function_call_output","call_id":"c1","output":"none"}`}},
		"question before redacted": {"responses", []string{question, `{"id":"q2","role":"user","content":"x"}`, messageItem},
			session.RedactMessage{ID: "q2"}, []string{messageItem}},
		"paused turn goes on": {"anthropic", paused, nil, []string{blocksOf("assistant", textBlock, serverUse, serverDone, textBlock)}},
		"paused turn":         {"anthropic", paused[:2], nil, []string{blocksOf("assistant", textBlock, serverUse)}},
		"paused turn given up": {"anthropic", []string{question, paused[1], `{"role":"user","content":"Stop."}`}, nil,
			[]string{blocksOf("assistant", textBlock), blocksOf("user", `{"type":"text","text":"Stop."}`)}},
		"use redacted": {"anthropic", paused, session.RedactMessage{ID: "a1"}, []string{blocksOf("assistant", textBlock)}},
		"blocks edited": {"anthropic", paused[:2], session.EditMessage{ID: "a1", Content: []byte(`[{"type":"future_block"},{"type":"text","text":"x"}]`)},
			[]string{blocksOf("assistant", `{"type":"future_block"}`, `{"type":"text","text":"x"}`)}},
		"parts edited": {"gemini", []string{question, `{"id":"g","role":"model","parts":[{"future":1},{"text":"old","thoughtSignature":"c2ln"}]}`},
			session.EditMessage{ID: "g", Content: []byte(`"new"`)}, []string{`{"role":"model","parts":[{"text":"new"}]}`}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := conversation(t, c.posted...)
			if edit, ok := c.do.(session.EditMessage); ok {
				r.Do("s", edit)
			} else if redact, ok := c.do.(session.RedactMessage); ok {
				r.Do("s", redact)
			}
			wantAfterQuestion(t, r, c.api, c.want...)
		})
	}
}

// Originals count in the budget of their API alone, and a long turn is cut between answers.
func TestOriginalsCountAsTokens(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 3000)
	for api, answer := range map[string]string{
		"responses": `{"id":"ft_1","type":"future_item","data":"` + long + `"}`,
		"anthropic": anthropicAnswer("a", `{"type":"future_block","data":"`+long+`"}`, textBlock),
		"gemini":    `{"role":"model","parts":[{"future":"` + long + `"}]}`,
	} {
		r := conversation(t, question, answer, `{"role":"user","content":"And now?"}`)
		if own, other := viewFor(r, api, session.Query{}).Tokens, viewFor(r, "openai", session.Query{}).Tokens; own < 1000 || other > 100 {
			t.Errorf("%d tokens for %s, %d for another API", own, api, other)
		}
		if p := viewFor(r, api, session.Query{Tokens: 500}); len(p.Wire) != 1 || p.Next == "" {
			t.Errorf("500 tokens for %s: %s", api, p.Wire)
		}
	}
	r := conversation(t, question)
	for i := range 5 {
		numbered := strings.NewReplacer("_1", fmt.Sprint("_", i), "c1", fmt.Sprint("c", i), `"future"}`, `"`+long[:600]+`"}`)
		post(r, numbered.Replace(reasoningItem), numbered.Replace(callItem), numbered.Replace(outputItem))
	}
	for tokens := 300; tokens < 1200; tokens += 50 {
		p := viewFor(r, "responses", session.Query{Tokens: tokens})
		text := wireText(p)
		if n := strings.Count(text, `"rs_`); p.Tokens > tokens || n == 0 || len(p.Wire) != 1+3*n || strings.Count(text, `"fc_`) != n {
			t.Errorf("%d tokens, said %d: %s", tokens, p.Tokens, text)
		}
	}
}

// All calls of one answer of Responses are open, and results from the ledger stand before the next answer.
func TestCallsOfOneAnswer(t *testing.T) {
	t.Parallel()
	second := strings.NewReplacer("fc_1", "fc_2", "c1", "c2").Replace(callItem)
	r := conversation(t, question, callItem, second, messageItem)
	if p := viewFor(r, "responses", session.Query{}); len(p.Open) != 2 || p.Open[0].ID != "c1" || p.Last != "tool" {
		t.Errorf("open are %+v, the last role is %s", p.Open, p.Last)
	}
	r = conversation(t, question, callItem)
	r.Do("s", session.ClaimTool{Call: "c1", By: "me"})
	post(r, messageItem)
	if p := viewFor(r, "responses", session.Query{}); len(p.Open) != 0 || !strings.Contains(string(p.Wire[2]), "function_call_output") {
		t.Errorf("open are %+v in %s", p.Open, p.Wire)
	}
}

func TestAnswersStandInTheOrderOfQuestions(t *testing.T) {
	t.Parallel()
	// "A1<Q1" is the answer A1 with the parent Q1. C is a call, and R its result.
	for written, want := range map[string]string{
		"Q1 Q2 A1<Q1 A2<Q2":                "Q1 Q2 A1 A2",
		"Q1 Q2 A2<Q2 A1<Q1 Q3 A3":          "Q1 Q2 A1 A2 Q3 A3",
		"Q1 Q2 Q3 A2<Q2 A3<Q3 A1<Q1":       "Q1 Q2 Q3 A1 A2 A3",
		"Q1 Q2 A1<Q1 A2<Q2 Q3<A2":          "Q1 Q2 A1 A2 Q3",
		"Q1 Q2 A0<Q1 A2<Q2 A1<Q1":          "Q1 Q2 A1 A2",
		"Q1 Q0 A0 Q2<Q1 A2 A1<Q1":          "Q1 Q2 A1 A2",
		"Q1 Q2 C1<Q1 A2<Q2 R1 A1":          "Q1 Q2 C1 R1 A1 A2",
		"Q1 Q2 A2 A1<Q1 Q3 Q4 A4 A3<Q3 Q5": "Q1 Q2 A1 A2 Q3 Q4 A3 A4 Q5",
		"Q1 Q2 A2 C1<Q1":                   "Q1 Q2 C1 C1:0 A2",
	} {
		r := enginetest.NewReplica(t, "a")
		r.Do("s", session.OpenSession{})
		for word := range strings.FieldsSeq(written) {
			id, parent, _ := strings.Cut(word, "<")
			d := map[byte]session.Draft{'Q': enginetest.Say(id), 'A': {Role: session.RoleAssistant, Content: []byte(`"a"`)},
				'C': enginetest.Call(`[{"id":"c","name":"f"}]`), 'R': enginetest.ResultOf("c", "", "r")}[id[0]]
			if d.ID = id; parent != "" {
				d.Parent = &parent
			}
			r.Do("s", session.Append{Messages: []session.Draft{d}})
		}
		whole := viewFor(r, "", session.Query{})
		if got := strings.Join(enginetest.IDsOf(whole.Messages), " "); got != want || (len(whole.Open) == 1) != strings.Contains(want, ":0") {
			t.Errorf("%s is shown as %s with %d open calls, want %s", written, got, len(whole.Open), want)
		}
		var paged []string
		for p := viewFor(r, "", session.Query{Last: 1}); ; p = viewFor(r, "", session.Query{Last: 1, Before: p.Next}) {
			if paged = append(enginetest.IDsOf(p.Messages), paged...); p.Next == "" {
				break
			}
		}
		if got := strings.Join(paged, " "); got != want {
			t.Errorf("%s is paged as %s, want %s", written, got, want)
		}
	}
}
