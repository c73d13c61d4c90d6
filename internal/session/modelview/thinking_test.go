package modelview_test

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

func thinkingAnswer(id string) string {
	return anthropicAnswer(id, `{"type":"thinking","thinking":"","signature":"`+id+`"}`, `{"type":"text","text":"Yes."}`)
}

// outline lists the roles of a page for Anthropic, each with the signatures of its thinking or the texts of the system.
func outline(t *testing.T, p session.ModelPage) string {
	t.Helper()
	var list []string
	for _, raw := range append([]json.RawMessage{[]byte(`{"role":"top","content":` + cmp.Or(string(p.System), "null") + `}`)}, p.Wire...) {
		var m struct {
			Role    string
			ClearAt string `json:"clear_at"`
			Content []struct{ Type, Text, Signature string }
		}
		if err := json.Unmarshal(raw, &m); err != nil {
			t.Fatal(err)
		}
		var line strings.Builder
		line.WriteString(m.Role)
		for _, b := range m.Content {
			switch {
			case b.Signature != "":
				line.WriteString(":" + b.Signature)
			case m.Role == "top" || m.Role == "system":
				line.WriteString(":" + b.Text + strings.TrimPrefix(b.Type, "text"))
			}
		}
		list = append(list, line.String()+m.ClearAt)
	}
	return strings.Join(list, " ")
}

// Where no node has recorded what an author was shown, thinking stays up to the first sign of a change.
func TestUnrecordedThinking(t *testing.T) {
	t.Parallel()
	asked := func(n int) string { return fmt.Sprintf(`{"id":"q%d","role":"user","content":"Where?"}`, n) }
	pdfQuestion := `{"role":"user","content":[{"type":"file","file":{"file_data":"data:application/pdf;base64,` +
		base64.StdEncoding.EncodeToString([]byte("%PDF-1.7 <</Kids[]/Count 60>>")) + `"}}]}`
	for name, c := range map[string]struct {
		change func(*enginetest.Replica)
		query  session.Query
		want   string
	}{
		"unchanged": {func(*enginetest.Replica) {}, session.Query{}, "top user assistant:a1 user assistant:a2"},
		"edit": {func(r *enginetest.Replica) { r.Do("s", session.EditMessage{ID: "q2", Content: []byte(`"When?"`)}) }, session.Query{},
			"top user assistant:a1 user assistant"},
		"redaction": {func(r *enginetest.Replica) { r.Do("s", session.RedactMessage{ID: "a1"}) }, session.Query{}, "top user assistant"},
		"redacted result": {func(r *enginetest.Replica) {
			post(r, asked(3), `{"role":"assistant","tool_calls":[{"id":"c","name":"f"}]}`, `{"id":"r","role":"tool","tool_call_id":"c","content":"3"}`,
				thinkingAnswer("a3"))
			r.Do("s", session.RedactMessage{ID: "r"})
		}, session.Query{}, "top user assistant:a1 user assistant:a2 user assistant user assistant"},
		"displaced file": {func(r *enginetest.Replica) {
			post(r, pdfQuestion, thinkingAnswer("a3"), pdfQuestion)
		}, session.Query{}, "top user assistant:a1 user assistant:a2 user assistant user"},
		"moved window": {func(*enginetest.Replica) {}, session.Query{Last: 2}, "top user assistant"},
		"later system message": {func(r *enginetest.Replica) {
			post(r, `{"role":"system","content":"A"}`, asked(3), thinkingAnswer("a3"))
		}, session.Query{},
			"top:A user assistant user assistant user assistant:a3"},
		"merge": {func(r *enginetest.Replica) {
			other := enginetest.NewReplica(t, "b")
			enginetest.SyncAll(r, other)
			post(r, asked(3), thinkingAnswer("a3"))
			post(other, asked(4), thinkingAnswer("a4"))
			enginetest.SyncAll(r, other)
			post(r, asked(5), thinkingAnswer("a5"))
		}, session.Query{}, "top user assistant:a1 user assistant:a2 user assistant:a3 user assistant user assistant"},
	} {
		r := conversation(t, asked(1), thinkingAnswer("a1"), asked(2), thinkingAnswer("a2"))
		c.change(r)
		if got := strings.Replace(outline(t, viewFor(r, "anthropic", c.query)), "a4", "a3", 1); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestPlacesOfSystemMessages(t *testing.T) {
	t.Parallel()
	const (
		user, answer = `{"role":"user","content":"Where?"}`, `{"role":"assistant","content":"There."}`
		first, later = `{"role":"system","content":"A"}`, `{"role":"system","content":"B"}`
		fleeting     = `{"role":"system","content":"C","clear_at":"next_user_message"}`
		removal      = `{"role":"system","content":[{"type":"tool_removal","tool":{"type":"tool_reference","name":"pay"}}]}`
		effort       = `{"role":"system","content":[],"output_config":{"effort":"low"}}`
	)
	for _, c := range []struct {
		messages []string
		query    session.Query
		want     string
	}{
		{[]string{first, user, answer, later, user}, session.Query{}, "top:A:B user assistant user"},
		{[]string{first, user, answer, later, user}, session.Query{SystemInPlace: true}, "top:A user assistant user system:B"},
		{[]string{first, user, later, answer, user}, session.Query{SystemInPlace: true, Last: 3}, "top:A:B user"},
		{[]string{user, fleeting, answer, user}, session.Query{}, "top user system:Cnext_user_message assistant user"},
		{[]string{user, fleeting, answer, user}, session.Query{Last: 2}, "top user"},
		{[]string{user, removal, answer, user}, session.Query{Last: 2}, "top user system:tool_removal"},
		{[]string{user, answer, removal}, session.Query{}, "top user system:tool_removal assistant"},
		{[]string{user, effort}, session.Query{}, "top user system"},
	} {
		if got := outline(t, viewFor(conversation(t, c.messages...), "anthropic", c.query)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.messages, got, c.want)
		}
	}
	r := conversation(t, user, removal, fleeting)
	for _, api := range []string{"openai", "responses", "gemini", "interactions"} {
		if p := viewFor(r, api, session.Query{}); !strings.Contains(wireText(p)+string(p.System), `"C"`) || strings.Contains(wireText(p)+string(p.System), "pay") {
			t.Errorf("%s is given %s and %s, want only the text of the system", api, wireText(p), p.System)
		}
	}
	post(r, answer, user)
	if text := wireText(viewFor(r, "openai", session.Query{})); strings.Contains(text, `"C"`) {
		t.Errorf("openai is given %s, want no message that has been cleared", text)
	}
}
