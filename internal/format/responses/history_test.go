package responses

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestHistoryGetsSimplerWithEachRefusal(t *testing.T) {
	t.Parallel()
	const (
		a       = `{"id":"a","type":"function","function":{"name":"f","arguments":"{}"}`
		b       = `{"id":"b","type":"function","function":{"name":"g","arguments":"{\"input\":\"x\"}"}}`
		begin   = `[{"role":"system","content":"Be brief\n\nAnn"},{"role":"user","content":"` + opening + `"},`
		resultA = `{"role":"tool","tool_call_id":"a","content":"A"},`
		resultB = `{"role":"tool","tool_call_id":"b","content":"B"},`
		end     = resultB + `{"role":"user","content":"one\n\ntwo"}]`
	)
	history := elements([]byte(`[{"role":"assistant","content":"Wait"},{"role":"assistant","tool_calls":[` + a + `,"signature":"s"}]},` + resultA +
		`{"role":"assistant","tool_calls":[{"id":"b","type":"custom","custom":{"name":"g","input":"x"}}]},` + resultB +
		`{"role":"user","content":"one"},{"role":"system","content":"Ann"},{"role":"user","content":[{"type":"text","text":"two"}]}]`))
	r, err := ToChat(Fields{"instructions": encode("Be brief")})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		begin + `{"role":"assistant","content":"Wait","tool_calls":[` + a + `,"signature":"s"},` + b + `]},` + resultA + end,
		begin + `{"role":"assistant","content":"Wait","tool_calls":[` + a + `}]},` + resultA + `{"role":"assistant","content":null,"tool_calls":[` + b + `]},` + end,
		begin + `{"role":"assistant","content":"Wait\n\n[Called the tool f with {}]"},{"role":"user","content":"[Result of the tool]\n\nA"},
			{"role":"assistant","content":"[Called the tool g with {\"input\":\"x\"}]"},{"role":"user","content":"[Result of the tool]\n\nB\n\none\n\ntwo"}]`,
	} {
		sameJSON(t, encode(r.history(history)), want)
		r.Simplify(&RefusedError{}, history)
	}
	if _, more := r.Simplify(&RefusedError{}, history); more {
		t.Error("a request without hints was simplified")
	}
}

func TestCallsKeepTheirKindAndSignature(t *testing.T) {
	t.Parallel()
	r, err := ToChat(members([]byte(`{"tools":[{"type":"namespace","name":"n","tools":[{"type":"custom","name":"run"}]}]}`)))
	if err != nil {
		t.Fatal(err)
	}
	_, a, err := play(r.Stream("u"), `{"choices":[{"delta":{"role":"assistant","reasoning_content":"I ","details":[1]}}]}
{"choices":[{"delta":{"reasoning_content":"think","details":[2]}}]}
{"choices":[{"delta":{"tool_calls":[{"id":"a","extra":{"k":1},"function":{"name":"run","arguments":"{\"input\":\"ls\"}"}}]},"finish_reason":"stop"}]}`)
	if err != nil {
		t.Fatal(err)
	}
	const attached = `"attached":{"message":{"details":[1,2],"reasoning_content":"I think"},"call":{"extra":{"k":1}}}`
	sameJSON(t, a.Output[0], `{"type":"custom_tool_call","id":"fc_u0","status":"completed","call_id":"a","name":"run","namespace":"n","input":"ls",`+attached+`}`)
	message := members(elements(members(Completion(encode(object{"output": a.Output})))["choices"])[0])["message"]
	if items, err := chatItems([]json.RawMessage{message}, 0, 0); err != nil || !strings.Contains(string(items), attached) {
		t.Errorf("a client of Chat Completions sends back %s, %v", items, err)
	}
}

// FuzzChatRequests checks that whatever is accepted can be sent to a server.
func FuzzChatRequests(f *testing.F) {
	f.Add(`{"messages":[{"role":"user","content":[{"type":"file"},{"type":"image_url"}]}],"tools":[null,{"type":"function"}],"tool_choice":{}}`)
	f.Add(`{"messages":[{"role":"assistant","tool_calls":[null]}],"response_format":1}`)
	f.Fuzz(func(t *testing.T, body string) {
		fields := members([]byte(body))
		if fields == nil {
			return
		}
		fields, _, err := FromChatRequest(fields)
		if err != nil {
			return
		}
		if r, err := ToChat(fields); err == nil {
			if _, err := r.Body("m", nil); err != nil {
				t.Error(err)
			}
		}
	})
}

func TestClosingInstructionStaysLast(t *testing.T) {
	t.Parallel()
	const (
		rule   = `{"role":"system","content":"Rule"}`
		turn   = `{"role":"user","content":"When?"},{"role":"assistant","content":"At six"},`
		greets = `,{"role":"user","content":"` + opening + `"}`
	)
	for history, want := range map[string]string{
		rule:                     rule + greets,
		rule + "," + turn + rule: rule + "," + turn + `{"role":"user","content":"Rule"}`,
		turn + rule + "," + rule: turn + `{"role":"user","content":"Rule\n\nRule"}`,
		turn + `{"role":"user","content":"Why?"},` + rule: turn + `{"role":"user","content":"Why?\n\nRule"}`,
	} {
		r, err := ToChat(Fields{})
		if err != nil {
			t.Fatal(err)
		}
		body, err := r.Body("m", elements([]byte("["+history+"]")))
		if err != nil {
			t.Fatal(err)
		}
		sameJSON(t, members(body)["messages"], "["+want+"]")
	}
}
