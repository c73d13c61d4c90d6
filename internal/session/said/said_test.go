package said

import (
	"encoding/json"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
)

func TestTextOfEachFormat(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ role, members, want string }{
		{"user", `"content":"\"\\u00fc\""`, `"\u00fc"`},
		{"user", `"content":{"order":12345678901234567890}`, `{"order":12345678901234567890}`},
		{"user", `"content":[{"type":"input_text","text":"See"},{"type":"input_image","image_url":"data:image/png;base64,AAAA"}]`, "See\n[file image/png]"},
		{"user", `"content":[{"type":"tool_result","tool_use_id":"c","content":"No","is_error":true}]`, "[error] No"},
		{"user", `"content":"Gone","redacted":true`, ""},
		{"assistant", `"id":"resp_cw0123456789abcdef","content":"x"`, ""},
		{"assistant", `"refusal":"No."`, "No."},
		{"assistant", `"tool_calls":[{"id":"c","function":{"name":"f","arguments":"{\"a\":\"\\u00fc\"}"}}]`, `[call f] {"a":"ü"}`},
		{"assistant", `"type":"function_call","call_id":"c","name":"f","arguments":"{}"`, "[call f] {}"},
		{"assistant", `"type":"custom_tool_call","call_id":"c","name":"sh","input":"ls"`, "[call sh] ls"},
		{"assistant", `"type":"apply_patch_call","call_id":"c","operation":{"path":"a.go"}`, "[call apply_patch] a.go"},
		{"assistant", `"type":"web_search_call","action":{"query":"tea"}`, "[hosted web_search_call] tea"},
		{"assistant", `"type":"reasoning","summary":[{"type":"summary_text","text":"Hm"}],"encrypted_content":"x"`, "[reasoning] Hm"},
		{"assistant", `"type":"reasoning","summary":[],"encrypted_content":"x"`, "[reasoning]"},
		{"assistant", `"content":[{"type":"thinking","thinking":"Hm","signature":"s"},{"type":"text","text":"Yes"}]`, "[reasoning] Hm\nYes"},
		{"assistant", `"content":[{"type":"tool_use","id":"c","name":"f","input":{}}],"tool_calls":[{"id":"c","name":"f","arguments":{"a":1}}]`, `[call f] {"a":1}`},
		{"assistant", `"content":[{"type":"step-start"},{"type":"tool-f","toolCallId":"c","state":"output-available","input":{},"output":7}]`, "[call f] {}\n[result f] 7"},
		{"model", `"parts":[{"text":"Wait"},{"functionCall":{"name":"f","args":{}}}]`, "Wait\n[call f] {}"},
		{"tool", `"type":"function_call_output","call_id":"c","output":"seven"`, "[result] seven"},
	} {
		m := session.Message{Role: c.role}
		if err := json.Unmarshal([]byte("{"+c.members+"}"), &m); err != nil {
			t.Fatal(err)
		}
		if got := Of(&m).Text(); got != c.want {
			t.Errorf("%s: got %q, want %q", c.members, got, c.want)
		}
	}
}

func TestWords(t *testing.T) {
	t.Parallel()
	for content, want := range map[string]string{
		`["a",{"text":"b"}]`: "a\nb", `{"type":"text","text":"a"}`: "a", `{"order":1}`: "", `"{\"order\":1}"`: `{"order":1}`,
		`[{"type":"tool_result","content":"3"}]`: "", `[{"type":"image_url","image_url":{"url":null}}]`: "+files",
		`[{"type":"text","text":"a"},{"type":"input_file","file_id":"f"}]`: "a+files",
	} {
		for _, role := range []string{modelapi.User, modelapi.Assistant} {
			s := Of(&session.Message{Role: role, Content: []byte(content)})
			got := s.Words()
			if s.Has(modelapi.PieceFile) {
				got += "+files"
			}
			if got != want {
				t.Errorf("%s of the %s: got %q, want %q", content, role, got, want)
			}
		}
	}
}
