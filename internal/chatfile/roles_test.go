package chatfile

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/text/width"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

func parsedTurns(t *testing.T, file string) string {
	t.Helper()
	c, err := Parse(json.RawMessage(file), "f-1", nil)
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return string(rawjson.MustMarshal(c.Turns))
}

func TestRolesInAnySpelling(t *testing.T) {
	t.Parallel()
	const chat = `[{"role":"<System>","content":"a"},{"role":"<Developer>","content":"b"},{"role":"<User>","content":"c"},` +
		`{"role":"<Assistant>","content":"d"},{"role":"<Tool>","content":"e"},{"role":"<Model>","content":"f"}]`
	padded := func(role string) string { return " " + role + `\u00a0\t` }
	sentence := func(role string) string { return role + "." }
	marked := regexp.MustCompile(`<\w+>`)
	for name, file := range map[string]string{
		"causeway":            `{"id":"x","turns":` + chat + `}`,
		"list":                chat,
		"fine-tuning":         `{"messages":` + chat + `}`,
		"batch":               `{"body":{"messages":` + chat + `}}`,
		"ShareGPT with roles": `{"conversations":` + chat + `}`,
		"ShareGPT": `{"conversations":[{"from":"<Human>","value":"a"},{"from":"<Function_Call>","value":"{\"name\":\"find\"}"},` +
			`{"from":"<Observation>","value":"b"},{"from":"<Gpt>","value":"c"}]}`,
		"Responses": `[{"type":"<Message>","role":"<Assistant>","content":[{"type":"output_text","text":"a"}]},` +
			`{"type":"<Function_Call>","call_id":"c1","name":"find","arguments":"{}"},` +
			`{"type":"message","role":"<Assistant>","phase":"final_answer","content":[{"type":"output_text","text":"b"}]}]`,
		"LangChain": `[{"type":"<Human>","content":"a"},{"type":"<Ai>","data":{"content":"b"}},` +
			`{"type":"chat","data":{"role":"<Assistant>","content":"c"}}]`,
		"ChatGPT":    `{"mapping":{"a":{"message":{"author":{"role":"<Assistant>"},"content":{"content_type":"text","parts":["a"]}}}}}`,
		"Claude":     `{"chat_messages":[{"uuid":"a","sender":"<Human>","text":"a"},{"uuid":"b","sender":"<Assistant>","text":"b"}]}`,
		"Open WebUI": `{"chat":{"history":{"messages":{"a":{"id":"a","role":"<Assistant>","content":"a"}}}}}`,
		"LibreChat":  `{"conversationId":"x","messages":[{"messageId":"a","sender":"<User>","text":"a"}]}`,
	} {
		spelled := func(spell func(string) string) string {
			return marked.ReplaceAllStringFunc(file, func(role string) string { return spell(strings.Trim(role, "<>")) })
		}
		want := parsedTurns(t, spelled(strings.ToLower))
		for _, spell := range []func(string) string{strings.Clone, strings.ToUpper, padded, sentence, width.Widen.String} {
			if got := parsedTurns(t, spelled(spell)); got != want {
				t.Errorf("%s: got %s, want %s", name, got, want)
			}
		}
	}
}

func TestRolesThatKeepTheirCase(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]string{
		`[{"role":"Narrator","content":"a"}]`:                                             `"role":"Narrator"`,
		`[{"role":" Narrator ","content":"a"}]`:                                           `"role":"Narrator"`,
		`{"id":"x","turns":[{"role":"Narrator","content":"a"}]}`:                          `"role":"Narrator"`,
		`[{"role":"User","name":"Assistant","content":"System"}]`:                         `"name":"Assistant","content":"System"`,
		`{"id":"x","turns":[{"role":"Assistant","content":"a","record":{"op":"e~1:1"}}]}`: `"role":"Assistant"`,
	} {
		if got := parsedTurns(t, file); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", file, got, want)
		}
	}
}
