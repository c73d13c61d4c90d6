package session

import "testing"

// A synthetic message has no op, so the message behind it is compared with the last one that somebody wrote.
func TestExplainBehindASyntheticMessage(t *testing.T) {
	t.Parallel()
	a, b := newReplica(t, "a"), newReplica(t, "b")
	a.do("s", OpenSession{})
	a.do("s", Append{Messages: []Draft{resultOf("", "h", "stray"), say("hi")}})
	syncAll(a, b)
	a.do("s", Append{Messages: []Draft{call(`[{"id":"c1","name":"f"}]`)}})
	b.wall = a.wall + 50
	b.do("s", Append{Messages: []Draft{resultOf("", "g", "beside")}})
	syncAll(a, b)
	for _, model := range []bool{true, false} {
		page, got := a.messages("s", Query{Model: model, Repair: true, Explain: true}), ""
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
