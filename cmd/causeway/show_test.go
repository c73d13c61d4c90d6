package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// endpointTurns are two responses as the OpenAI endpoint stores them, with a reply of staff between them.
const endpointTurns = `{"id":"visit","labels":{"shop":"3"},"turns":[
	{"role":"user","type":"message","content":[{"type":"input_text","text":"Where?"}]},
	{"id":"fc_1","role":"assistant","type":"function_call","call_id":"c1","name":"track","arguments":"{\"n\":7}"},
	{"id":"resp_cw0000000000000001","role":"assistant","content":"","metadata":{"openai_response":{"output":["fc_1"],"node":"shop-1",
		"response":{"model":"big","instructions":"Be kind.","tools":[{"type":"function","name":"track"},{"type":"web_search"}]}}}},
	{"role":"tool","type":"function_call_output","call_id":"c1","output":"shelf 9"},
	{"role":"assistant","actor":"Maria","content":"I will look.","metadata":{"human":true}},
	{"id":"msg_2","role":"assistant","type":"message","content":[{"type":"output_text","text":"On shelf 9."}]},
	{"id":"resp_cw0000000000000002","role":"assistant","content":"","metadata":{"openai_response":{"output":["msg_2"],"node":"shop-2","fallback":true,
		"response":{"model":"small"},"same":{"instructions":"resp_cw0000000000000001","tools":"resp_cw0000000000000001"}}}}]}`

func importLines(t *testing.T, node, space string, lines ...string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "in.jsonl")
	if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	ok(t, "import", "--node", node, "--space", space, file)
}

func TestMessagesForPeople(t *testing.T) {
	t.Parallel()
	_, url := fakeNode(t)
	importLines(t, url, "default", endpointTurns)
	const last = `assistant \(small at shop-2, fallback\):  On shelf 9.\n$`
	const all = `user:  Where\?\n.*assistant \(big at shop-1\):  \[call track\] {"n":7}\n.*tool:  \[result\] shelf 9\n` +
		`.*assistant Maria \(human at \S+\):  I will look.\n.*` + last
	for command, want := range map[string]string{
		"get": `, 5 messages(?s:.*)` + all, "tail -n 1": "^.*" + last, "tail -n 5": "^.*" + all, "tail": "^.*" + all,
		"get --json": `"message_count":7,`, "tail -n 1 --json": `^{"id":"resp_cw0000000000000002"`,
	} {
		if out := ok(t, strings.Fields("session "+command+" visit --node "+url)...); !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("%s: want %s in\n%s", command, want, out)
		}
	}
}
