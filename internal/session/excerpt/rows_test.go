package excerpt

import (
	"encoding/csv"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

func TestTextStaysText(t *testing.T) {
	t.Parallel()
	marked := []string{"=1+1", "+49 30 1", "-5", "@SUM(A1)", "\t=1", "\r=1", " =1", "＝1", "007", "1e5", "3/4", "(5)", "$5", ".5",
		"TRUE", "March 3", "SEPT2", "#N/A", "\x00=A", "\u00a0=A", "'quoted'", `"=1"`}
	plain := []string{"", "Hello", "Größe 5", "你好", "May I?", "true love", "[call f] {}", "¿Dónde?", "a;=6*7;b", "a\t=1", "a,\"b\"\r\n=c"}
	for _, text := range slices.Concat(marked, plain) {
		lines, err := EncodeRows(CSV, []Row{{Text: text}})
		if err != nil {
			t.Fatal(err)
		}
		records, err := csv.NewReader(strings.NewReader(RowHeader(CSV) + string(lines))).ReadAll()
		want := strings.ReplaceAll(text, "\r\n", "\n") // as the reader does
		if slices.Contains(marked, text) {
			want = "'" + want
		}
		if err != nil || len(records) != 2 || records[0][0] != "\ufeffspace" || records[1][5] != want {
			t.Errorf("CSV of %q = %q, %v; want a byte order mark, and the cells %q", text, records, err, want)
		}
	}
}

func TestEveryTextCellIsQuoted(t *testing.T) {
	t.Parallel()
	const cell = "a;b\tc d"
	lines, err := EncodeRows(CSV, []Row{{Space: cell, Session: cell, Person: cell, Role: cell, Text: cell, Model: cell, Site: cell, Author: cell, Message: cell}})
	rest := strings.ReplaceAll(string(lines), `"`+cell+`"`, "")
	if want := `,,,0001-01-01T00:00:00.000Z,,,,,false,,,""` + "\n"; err != nil || rest != want {
		t.Errorf("beside its quoted cells, the row has %q, %v; want %q", rest, err, want)
	}
}

func TestIDsChangeOnlyIfTheyCouldRun(t *testing.T) {
	t.Parallel()
	for id, want := range map[string]string{
		"007": "007", "3f2a-11": "3f2a-11", "_x": "_x", "true": "true", "+4930123": "+4930123", "-100123": "-100123", "ann@example.org": "ann@example.org",
		"=1+1": "'=1+1", "+1+cmd": "'+1+cmd", "@SUM(A1)": "'@SUM(A1)", " =1": "' =1", "'x": "''x",
	} {
		lines, err := EncodeRows(CSV, []Row{{Space: id, Session: id, Person: id, Role: id, Model: id, Site: id, Author: id, Message: id}})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Count(string(lines), `"`+want+`"`); got != 8 {
			t.Errorf("the row of the id %q is %s; want 8 cells %q", id, lines, want)
		}
	}
}

func TestRowsNameThePersonAndTheModel(t *testing.T) {
	t.Parallel()
	bob := session.AskerTag("bob")
	whole := session.Copy{Session: &session.CopiedSession{ID: "team"}}
	whole.Session.Labels = map[string]string{"user": "ann", session.AskerPrefix + bob: "bob"}
	cases := []struct {
		role, metadata, person, model string
		human                         bool
	}{
		{"user", `{}`, "ann", "", true},
		{"memory", `{}`, "ann", "", false},
		{"assistant", `{"langchain":{"response_metadata":{"model_name":"small"}}}`, "ann", "small", false},
		{"user", `{"asker":"` + bob + `"}`, "bob", "", true},
		{"assistant", `{"human":true}`, "", "", true},
		{"assistant", `{"model":"large","asker":"` + session.AskerTag("ann") + `"}`, "ann", "large", false},
	}
	for _, c := range cases {
		m := session.Message{Role: c.role, Content: json.RawMessage(`"Hi"`), Metadata: json.RawMessage(c.metadata)}
		whole.Messages = append(whole.Messages, session.CopiedMessage{Message: m})
	}
	list := RowsOf("shop", &whole, Range{})
	for i, c := range cases {
		if r := list[i]; r.Person != c.person || r.Model != c.model || r.Human != c.human || strings.Trim(r.Text, `"`) != "Hi" {
			t.Errorf("row of %+v = %+v", c, r)
		}
	}
}
