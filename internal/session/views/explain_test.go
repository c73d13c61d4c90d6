package views_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// A synthetic message has no op, so the message behind it is compared with the last one that somebody wrote.
func TestExplainBehindASyntheticMessage(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.ResultOf("", "h", "stray"), enginetest.Say("hi")}})
	enginetest.SyncAll(a, b)
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Call(`[{"id":"c1","name":"f"}]`)}})
	b.Wall = a.Wall + 50
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.ResultOf("", "g", "beside")}})
	enginetest.SyncAll(a, b)
	for _, model := range []bool{true, false} {
		page, got := a.Messages("s", session.Query{Model: model, Repair: true, Explain: true}), ""
		for i, m := range page {
			if m.Placing == nil {
				got += " " + m.Synthetic
				continue
			}
			if got += " " + m.Placing.Why; i > 0 && m.Placing.After != page[i-1].ID {
				t.Errorf("model %t: message %d is after %q, want %q", model, i, m.Placing.After, page[i-1].ID)
			}
		}
		if want := " orphan first causality causality interrupted orphan stamp"; got != want {
			t.Errorf("model %t: the page has%s, want%s", model, got, want)
		}
	}
}
