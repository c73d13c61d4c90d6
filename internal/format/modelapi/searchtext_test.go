package modelapi

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode/utf8"
)

// storedFrom takes a message apart as the API does.
func storedFrom(message string) Stored {
	more := json.RawMessage(message)
	take := func(name string) json.RawMessage {
		value := object(more)[name]
		more = with(more, name, nil)
		return value
	}
	s := Stored{ID: str(take("id")), Role: str(take("role")), Name: str(take("name")), Content: take("content"),
		ToolCalls: take("tool_calls"), Metadata: take("metadata")}
	if string(more) != "{}" {
		s.More = more
	}
	if s.Role == "" {
		s.Role = RoleOf(s)
	}
	return s
}

// searchCases has messages and their texts, with | between the lines.
func searchCases() map[string][2]string {
	picture := "iVBORw0KGg" + strings.Repeat("Ab9/", 80)
	by := func(role, content string) string { return `{"role":"` + role + `","content":` + content + `}` }
	element := func(e string) string {
		return `{"role":"value","metadata":{"redis":{"shape":"text"}},"content":` + string(text(e)) + `}`
	}
	return map[string][2]string{
		"plain":       {`{"role":"user","content":"Caf\u00e9 in C:\\new","metadata":{"a":"b"}}`, `Café in C:\new`},
		"data URL":    {by(User, `"see ![](data:image/png;base64,QUJD) and ;base64,x"`), "see ![]() and ;base64,x"},
		"structured":  {by(User, `{"type":"refund","id":9007199254740993,"items":[{"price":1.50},null]}`), "refund|9007199254740993|1.50"},
		"unread":      {by(User, `[{"type":"input_text","text":null},{"type":"image_url","image_url":{"url":null}},null]`), ""},
		"unread too":  {by(Tool, `[{"type":"input_text","text":null}]`), ""},
		"refusal":     {`{"role":"assistant","refusal":"No.","reasoning_content":"hm"}`, "No."},
		"result":      {by(Tool, `{"order":47110930,"scan":"`+picture+`"}`), `{"order":47110930,"scan":""}`},
		"quoted":      {by(Tool, `"{\"a\": \"{\\\"b\\\": \\\"\\\\u5317\\\"}\"}"`), `{"a": "{"b": "北"}"}`},
		"user's call": {`{"role":"user","tool_calls":[{"name":"f","arguments":"x"}]}`, "f|x"},
		"arguments": {`{"role":"assistant","tool_calls":[{"id":"c","type":"function","function":{"name":"f","arguments":"{\"q\": \"\\u5317\\n\\\"x\"}"}},
			{"id":"d","type":"function","function":{"name":"g"}}]}`, `f|{"q": "北|"x"}|g`},
		"files": {by(User, `[{"type":"input_text","text":"Hi"},{"type":"input_file","filename":"a.pdf","file_data":"data:application/pdf;base64,QUJD"},
			{"type":"image_url","image_url":{"url":"https://example.com/b.png"}}]`), "Hi|a.pdf|https://example.com/b.png"},
		"Gemini": {`{"role":"model","parts":[{"text":"hm","thought":true},{"text":"Hi","thoughtSignature":"QQ"},{"executableCode":{"code":"1+1"}},
			{"inlineData":{"mimeType":"image/png","data":"QUJD"}},{"functionCall":{"name":"f","args":{"n":1}}}]}`, `Hi|1+1|f|{"n":1}`},
		"Gemini result":       {`{"parts":[{"function_response":{"name":"f","response":{"output":"done"}}}]}`, "done"},
		"Responses call":      {`{"type":"function_call","call_id":"c","name":"f","arguments":"{\"n\":1}"}`, `f|{"n":1}`},
		"Responses custom":    {`{"type":"custom_tool_call","call_id":"c","name":"f","input":"ls"}`, "f|ls"},
		"Responses output":    {`{"type":"function_call_output","call_id":"c","output":[{"type":"input_text","text":"done"}]}`, "done"},
		"Responses reasoning": {`{"id":"rs_1","type":"reasoning","summary":[{"type":"summary_text","text":"hm"}]}`, ""},
		"Responses summary":   {`{"type":"compaction","encrypted_content":"QQ"}`, ""},
		"Responses search":    {`{"id":"ws_1","type":"web_search_call","status":"completed","action":{"type":"search","query":"kettle"}}`, "kettle"},
		"Responses MCP":       {`{"type":"mcp_call","name":"f","arguments":"{\"id\":1}","output":"done"}`, `f|{"id":1}|done`},
		"Responses picture":   {`{"type":"image_generation_call","revised_prompt":"a cat","result":"` + picture + `"}`, "a cat"},
		"Responses patch":     {`{"type":"apply_patch_call","call_id":"c","operation":{"type":"update_file","path":"a.go"}}`, "apply_patch|a.go"},
		"Responses program":   {`{"type":"program_output","call_id":"c","result":"done"}`, "done"},
		"Interactions input":  {`{"type":"user_input","content":[{"type":"text","text":"Hi"},{"type":"image","data":"QUJD"}]}`, "Hi"},
		"Interactions search": {`{"id":"c","type":"google_search_call","signature":"QQ","arguments":{"queries":["tea"]}}`, `{"queries":["tea"]}`},
		"Interactions result": {`{"type":"function_result","call_id":"c","result":{"n":1}}`, `{"n":1}`},
		"Interactions note":   {`{"type":"thought","signature":"QQ","summary":[{"type":"text","text":"hm"}]}`, ""},
		"Anthropic": {by(Assistant, `[{"type":"thinking","thinking":"hm","signature":"QQ"},{"type":"server_tool_use","id":"s","name":"f","input":{"q":"tea"}},
			{"type":"web_search_tool_result","tool_use_id":"s","content":[{"type":"web_search_result","title":"Tea","encrypted_content":"QQ"}]}]`),
			`f|{"q":"tea"}|Tea`},
		"Anthropic result": {by(User, `[{"type":"tool_result","tool_use_id":"c","content":[{"type":"search_result","title":"Tea",
			"content":[{"type":"text","text":"hot"}],"citations":{"enabled":true}}]},{"type":"text","text":"Go on"}]`), "Tea|hot|Go on"},
		"AI SDK": {by(Assistant, `[{"type":"step-start"},{"type":"reasoning","text":"hm"},
			{"type":"tool-f","toolCallId":"c","state":"output-available","input":{"n":1},"output":"done"},{"type":"text","text":"Hi"},
			{"type":"file","mediaType":"text/plain","filename":"a.txt","url":"data:,abc"}]`), `f|{"n":1}|done|Hi|a.txt`},
		"AI SDK parts": {`{"role":"assistant","parts":[{"type":"reasoning","text":"hm"},{"type":"text","text":"Hi"},
			{"type":"tool-f","toolCallId":"c","state":"output-available","output":"done"}]}`, "Hi|done"},
		"LangChain": {element(`{"type":"ai","data":{"content":"\u5317","tool_calls":[{"id":"c","name":"f","args":{"n":1}}]}}`), `北|f|{"n":1}`},
		"LangChain apart": {`{"role":"assistant","content":"Hi",
			"metadata":{"redis":{"shape":"langchain","rest":{"data":{"tool_calls":[{"name":"f","args":{"n":1}}]}}}}}`, `Hi|f|{"n":1}`},
		"LlamaIndex":    {element(`{"role":"user","blocks":[{"block_type":"text","text":"Hi"}]}`), "Hi"},
		"listed search": {element(`{"id":"ws_1","type":"web_search_call","action":{"query":"tea"}}`), "tea"},
		"listed data":   {element(`{"job":"\u5317"}`), `{"job":"北"}`},
	}
}

func TestSearchText(t *testing.T) {
	t.Parallel()
	for name, c := range searchCases() {
		if !json.Valid([]byte(c[0])) {
			t.Errorf("%s is no JSON", name)
		}
		if got := strings.ReplaceAll(SearchText(storedFrom(c[0])), "\n", "|"); got != c[1] {
			t.Errorf("%s: got %q, want %q", name, got, c[1])
		}
	}
}

func TestSearchTextIsThatOfTheEdit(t *testing.T) {
	t.Parallel()
	for name, c := range searchCases() {
		s := storedFrom(c[0])
		s.Content, s.ToolCalls, s.Metadata, s.Edited = text("new"), nil, nil, true
		if got := SearchText(s); got != "new" {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestCallOutlastsAnEditOfItsMetadata(t *testing.T) {
	t.Parallel()
	more := []byte(`{"type":"function_call","call_id":"c","arguments":"{}"}`)
	m := Read(Stored{ID: "m", Role: Assistant, Name: "order", Content: []byte("null"), More: more, Edited: true})
	if len(m.Calls) != 1 || m.Calls[0].Name != "order" {
		t.Errorf("the calls are %v, want that of order", m.Calls)
	}
}

func FuzzSearchText(f *testing.F) {
	for _, c := range searchCases() {
		f.Add(c[0])
	}
	f.Fuzz(func(t *testing.T, message string) {
		if got := SearchText(storedFrom(message)); utf8.ValidString(message) && !utf8.ValidString(got) {
			t.Errorf("%q is not UTF-8", got)
		}
		for _, p := range Pieces(storedFrom(message)) {
			if utf8.ValidString(message) && !utf8.ValidString(p.Text) {
				t.Errorf("the piece %q is not UTF-8", p.Text)
			}
		}
	})
}
