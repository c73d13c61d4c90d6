package excerpt

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

func TestRowsWithState(t *testing.T) {
	t.Parallel()
	const stored = `{"session":{"id":"visit","labels":{"user":"eve","shop":"4"},"context":{"home":{"a/b":"Mill Lane","n":5},"tags":["x"],"no":null}},
		"messages":[{"message":{"id":"q","role":"user","content":"Hi","metadata":{"phone":"123"},"at":"2030-01-02T00:00:00Z"}}],
		"changes":[{"set":{"/home/a~1b":"Mill Lane","/home":{}}},{"set":{"/home/n":6}},{"open":{"labels":{"user":"eve","shop":"5"}}},
			{"labels":{"shop":"4"}},{"labels":{"shop":"6"}},
			{"edit":{"message":"q","content":"Hi"}},{"edit":{"message":"q","content":"Ho"}},{"again":{"message":{"id":"q","content":"Hey"}}},
			{"op":"a.1","tool":{"key":"q:0","call":"c1"}},{"tool":{"claim":"a.1","result":{"paid":5}}}]}`
	var whole session.Copy
	if err := json.Unmarshal([]byte(stored), &whole); err != nil {
		t.Fatal(err)
	}
	list := RowsWithState("shop", &whole, map[string]string{"notes": "Owes 200."}, Range{})
	var got []string
	for _, r := range list {
		got = append(got, r.Role+" "+r.Message+" "+r.Text)
		if r.Space != "shop" || r.Session != "visit" || r.Person != "eve" {
			t.Errorf("the row %+v does not name its session and person", r)
		}
	}
	want := []string{
		"user q Hi", "session.label shop 4", "session.label user eve",
		"session.context /home/a~1b Mill Lane", "session.context /home/n 5", `session.context /tags ["x"]`, "session.context /no null",
		"session.text notes Owes 200.", `session.metadata q {"phone":"123"}`,
		"session.conflict /home/n 6", "session.conflict shop 5", "session.conflict shop 6",
		"session.conflict q Ho", "session.conflict q Hey", `session.result c1 {"paid":5}`,
	}
	if !slices.Equal(got, want) || CountMessages(list) != 1 {
		t.Errorf("the rows, of which %d are messages, are\n%q\nwant\n%q", CountMessages(list), got, want)
	}
	if got := RowsOf("shop", &whole, Range{}); len(got) != 1 {
		t.Errorf("without a label, the rows are %+v; want only the message", got)
	}
	if got := RowsWithState("shop", &whole, nil, Range{From: time.Date(2031, 1, 1, 0, 0, 0, 0, time.UTC)}); got != nil {
		t.Errorf("outside the range, the rows are %+v; want none", got)
	}
}
