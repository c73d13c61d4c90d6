package client

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/session"
)

// TestServingRules: questions and takeovers are judged as in the other languages.
func TestServingRules(t *testing.T) {
	t.Parallel()
	var cases struct {
		IDs       []struct{ Question, Answer string }
		Messages  []session.Message
		Questions []struct {
			Name, Parent string
			Open         []string
			Messages     []session.Message
		}
		Takeovers []struct {
			Name, By string
			Missed   []string
			Context  json.RawMessage
		}
		Effects []struct {
			Effect string
			Change session.Change
		}
	}
	text, err := os.ReadFile("testdata/serving.json")
	if err == nil {
		err = json.Unmarshal(text, &cases)
	}
	if err != nil || min(len(cases.IDs), len(cases.Questions), len(cases.Takeovers), len(cases.Effects)) == 0 {
		t.Fatalf("cases are missing: %v", err)
	}
	for _, c := range cases.IDs {
		if got := answerID(c.Question); got != c.Answer {
			t.Errorf("id is %s, want %s", got, c.Answer)
		}
	}
	for _, c := range cases.Effects {
		if opens, closes := effect(c.Change); opens != (c.Effect == "opens") || closes != (c.Effect == "closes") {
			t.Errorf("%+v: opens %t, closes %t", c, opens, closes)
		}
	}
	for _, c := range cases.Questions {
		open := openQuestions(c.Messages, nil)
		if !slices.EqualFunc(open, c.Open, func(m session.Message, id string) bool { return m.ID == id }) {
			t.Errorf("%s: open are %+v, want %v", c.Name, open, c.Open)
		} else if len(open) > 0 && parentFor(open[0].ID, c.Messages) != c.Parent {
			t.Errorf("%s: the parent is not %s", c.Name, c.Parent)
		}
	}
	for _, c := range cases.Takeovers {
		d := session.Document{Context: c.Context}
		if got, taken := TakenOver(d); got.By != c.By || taken != (c.By != "") {
			t.Errorf("%s: taken over (%t) by %q, want %q", c.Name, taken, got.By, c.By)
		}
		for _, m := range cases.Messages {
			if got := MissedTakeover(m, d); got != slices.Contains(c.Missed, m.ID) {
				t.Errorf("%s: message %s is marked: %t", c.Name, m.ID, got)
			}
		}
	}
}
