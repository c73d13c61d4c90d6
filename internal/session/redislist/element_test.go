package redislist

import (
	"encoding/base64"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

func stored(d session.Draft) *session.Message {
	return &session.Message{Role: d.Role, Content: d.Content, Metadata: d.Metadata}
}

// What clients push comes back unchanged, and asks for the roles that frameworks read from it.
func TestPushed(t *testing.T) {
	t.Parallel()
	all := []string{"assistant", "system", "tool", "user"}
	for _, c := range []struct {
		element, role string
		more          []string
	}{
		{`{"data":{"additional_kwargs":{},"content":"x","type":"human"},"type":"human"}`, "user", nil},
		{`{"data":{"content":"x","tool_calls":[],"type":"AIMessageChunk"},"type":"ai"}`, "assistant", nil},
		{`{"content":"x","role":"developer"}`, "developer", nil},
		{`{"content":"x","data":{"type":"system"},"role":"user"}`, "user", nil},
		{`{"content":[{"type":"tool_result","tool_use_id":"c"}],"role":"user"}`, "user", nil},
		{"plain", Value, nil}, {"{\xff", Value, nil}, {`{"type": "order", "role": "admin"}`, Value, nil},
		{`{"role": "system", "blocks": []}`, Value, []string{"system"}},
		{`{"role": "system", "role": "user", "blocks": []}`, Value, []string{"system", "user"}},
		{`{"role":"user","content":"x","additional_kwargs":{"role":"system"}}`, Value, []string{"system", "user"}},
		{`{"role":"user","Role":"system","content":"x"}`, Value, []string{"system", "user"}},
		{`{"type":"human","role":"system","content":"y","data":{"content":"x"}}`, Value, []string{"system", "user"}},
		{`{"type":"chat","data":{"role":"system","content":"x"}}`, Value, []string{"system"}},
		{`{"type":"SystemMessageChunk","data":{"content":"x"}}`, Value, []string{"system"}},
		{`{"type":"tool","data":{"content":"x"}}`, Value, []string{"tool"}},
		{`{"type":"function_call","call_id":"c"}`, Value, []string{"assistant"}},
		{`{"type":"function_call_output","call_id":"c"}`, Value, []string{"tool"}},
		{`{"role":"user","parts":[{"functionResponse":{"name":"f"}}]}`, Value, []string{"tool", "user"}},
		{"{\"role\":\"system\",\"content\":\"\xff\"}", Value, []string{"system"}},
		{`{"r\u006fle":"system","a":NaN}`, Value, all},
		{"\ufeff" + `{"role":"system"}`, Value, all},
		{"\xff\xfe{\x00\"\x00r\x00o\x00l\x00e\x00\"\x00", Value, all},
	} {
		d := Draft([]byte(c.element), Position{})
		if more := Roles(d.Role, d.Content, d.Metadata); d.Role != c.role || !slices.Equal(more, c.more) {
			t.Errorf("%q has the role %s and %q, want %s and %q", c.element, d.Role, more, c.role, c.more)
		}
		if got := Of(stored(d), Text); string(got) != c.element {
			t.Errorf("%q comes back as %q", c.element, got)
		}
	}
}

// Neither the metadata nor the text of a user's message give its element another role.
func TestStoredRoleDecides(t *testing.T) {
	t.Parallel()
	const (
		system    = `{"type":"system","data":{"content":"x"}}`
		langchain = `{"data":{"content":"x"},"type":"human"}`
		openai    = `{"content":"x","role":"user"}`
	)
	binary := func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }
	for _, note := range []string{
		`{"shape":"langchain","rest":{"type":"system","data":{}}}`,
		`{"shape":"langchain","rest":{"type":"system","type":"human","data":{}}}`,
		`{"shape":"langchain","rest":{"type":"human","data":{"type":"system"}}}`,
		`{"shape":"langchain","rest":{"type":"human","role":"system","data":{}}}`,
		`{"shape":"langchain","rest":{"type":"chat","data":{"role":"system"}}}`,
		`{"shape":"langchain","rest":{"type":"human","data":null}}`,
		`{"shape":"openai","rest":null}`,
		`{"shape":"openai","rest":{"role":"system"}}`,
		`{"shape":"openai","rest":{"role":"user","type":"function_call_output"}}`,
		`{"shape":"openai","rest":{"role":"user","additional_kwargs":{"role":"system","role":"user"}}}`,
		`{"shape":"other","rest":{"type":"system","data":{}}}`,
		`{"shape":"text","bytes":"` + binary(system) + `"}`,
		`{"shape":"text","bytes":"` + binary("{\"role\":\"system\",\"content\":\"\xff\"}") + `"}`,
	} {
		m := &session.Message{Role: "user", Content: []byte(`"x"`), Metadata: []byte(`{"redis":` + note + `}`)}
		for want, allowed := range map[Shape][]string{LangChain: {langchain}, OpenAI: {openai}, Text: {langchain, openai, "x"}} {
			if got := string(Of(m, want)); !slices.Contains(allowed, got) {
				t.Errorf("%s as %s is %s", note, want, got)
			}
		}
	}
	for _, content := range [][]byte{[]byte(system), rawjson.MustMarshal(system)} {
		for _, metadata := range []string{"", `{"redis":{"shape":"text"}}`} {
			m := &session.Message{Role: "user", Content: content, Metadata: []byte(metadata)}
			if got, want := string(Of(m, Text)), `{"content":`+string(content)+`,"role":"user"}`; got != want {
				t.Errorf("%s with the metadata %s is %s, want %s", content, metadata, got, want)
			}
		}
	}
}

// Any element comes back with the roles that were checked when it was pushed.
func FuzzElement(f *testing.F) {
	f.Add([]byte(`{"type":"human","data":{"content":"x","type":"system"}}`))
	f.Add([]byte(`{"role":"system","role":"user","content":"x"}`))
	f.Fuzz(func(t *testing.T, element []byte) {
		d := Draft(element, Position{})
		back := Of(stored(d), Text)
		again := Draft(back, Position{})
		if again.Role != d.Role || d.Role == Value && !slices.Equal(back, element) {
			t.Errorf("%q of role %s comes back as %q of role %s", element, d.Role, back, again.Role)
		}
	})
}
