package client

import (
	"encoding/json"
	"os"
	"reflect"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/session"
)

// TestAgendas: an agent finds the same work as those in the other languages.
func TestAgendas(t *testing.T) {
	t.Parallel()
	type work struct {
		Answer, Overdue, Held, Stale []string
		Failed, Handoff              bool
	}
	var cases struct {
		Oldest  time.Time
		Agendas []struct {
			Name     string
			Want     work
			Labels   map[string]string
			Context  json.RawMessage
			Messages []session.Message
			Unsynced []string
		}
	}
	text, err := os.ReadFile("testdata/serving.json")
	if err == nil {
		err = json.Unmarshal(text, &cases)
	}
	if err != nil || len(cases.Agendas) == 0 {
		t.Fatalf("cases are missing: %v", err)
	}
	ids := func(messages []session.Message) (list []string) {
		for _, m := range messages {
			list = append(list, m.ID)
		}
		return list
	}
	for _, c := range cases.Agendas {
		a := agendaOf(session.Document{Context: c.Context, Labels: c.Labels}, c.Messages, c.Unsynced, cases.Oldest)
		if got := (work{ids(a.answer), ids(a.overdue), ids(a.held), a.stale, a.failed, a.handoff}); !reflect.DeepEqual(got, c.Want) {
			t.Errorf("%s: got %+v, want %+v", c.Name, got, c.Want)
		}
	}
}
