package chatfile

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestNoJSONIsTakenForText(t *testing.T) {
	t.Parallel()
	const hi = `{"type":"text","text":"Hi"}`
	for _, c := range []struct{ role, in, content, unread string }{
		{"user", `[{"type": "text", "value": "Hi"}]`, "[" + hi + "]", ""},
		{"assistant", `[{"type":"text","text":{"value":"Hi","annotations":[]}}]`, "[" + hi + "]", ""},
		{"system", `["Hi", {"text": "Hi"}, ` + hi + `]`, "[" + hi + "," + hi + "," + hi + "]", ""},
		{"user", hi, "[" + hi + "]", ""},
		{"tool", `[{"type":"text","value":"Hi"}]`, "[" + hi + "]", ""},
		{"user", `[]`, "null", ""},
		{"user", `[{"type":"image","value":"a.jpg"},` + hi + `]`, "[" + hi + "]", `[{"type":"image","value":"a.jpg"}]`},
		{"user", `[{"type":"text","body":"Hi"}]`, "null", `[{"type":"text","body":"Hi"}]`},
		{"assistant", `{"text":"Hi","score":3}`, "null", `[{"text":"Hi","score":3}]`},

		// These stay as they are.
		{"user", `"{\"type\":\"text\",\"value\":\"Hi\"}"`, "", ""},
		{"assistant", `42`, "", ""},
		{"tool", `{"text":"Hi"}`, "", ""},
		{"tool", `["a",{"shelf":3}]`, "", ""},
		{"tool", `[]`, "", ""},
		{"user", `[` + hi + `,{"type":"image_url","image_url":{"url":"https://shop.example/a.png"}}]`, "", ""},
		{"user", `[{"type":"video_url","video_url":{"url":"https://shop.example/a.mp4"}}]`, "", ""},
		{"user", `[{"type":"file","file":{"file_id":"file-1"}}]`, "", ""},
		{"user", `[{"type":"tool_result","tool_use_id":"c1","content":[{"shelf":3}]}]`, "", ""},
		{"assistant", `[{"type":"thinking","thinking":"Hm","signature":"x"},{"type":"tool_use","id":"c1","name":"find","input":{}}]`, "", ""},
		{"assistant", `[{"type":"tool-find","toolCallId":"c1","state":"output-available","input":{},"output":{"shelf":3}}]`, "", ""},
	} {
		for form, file := range map[string]string{
			"chat":      `{"messages":[{"role":"user","content":"First"},{"role":"ROLE","content":SAID}]}`,
			"ShareGPT":  `{"conversations":[{"from":"human","value":"First"},{"from":"ROLE","value":SAID}]}`,
			"LangChain": `[{"type":"human","content":"First"},{"type":"chat","data":{"role":"ROLE","content":SAID}}]`,
		} {
			got, err := Parse(json.RawMessage(strings.NewReplacer("ROLE", c.role, "SAID", c.in).Replace(file)), "f-1", nil)
			if err != nil {
				t.Fatalf("%s with %s: %v", form, c.in, err)
			}
			var m struct {
				Content  json.RawMessage
				Metadata struct{ Unread json.RawMessage }
			}
			if err := json.Unmarshal(got.Turns[1].Message, &m); err != nil {
				t.Fatal(err)
			}
			want := c.content
			if want == "" {
				want = c.in
			}
			if string(m.Content) != want || string(m.Metadata.Unread) != c.unread || (got.Incomplete() != nil) != (c.unread != "") {
				t.Errorf("%s with %s gives %s, %v; want the content %s, and %q unread", form, c.in, got.Turns[1].Message, got.Incomplete(), want, c.unread)
			}
		}
	}
}
