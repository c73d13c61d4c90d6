package migrate

import (
	"bytes"
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

func TestEarlierRedactionsAreEmptied(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.InPlace(t)
	call := enginetest.Call(`[{"id":"c","name":"f","arguments":{"pin":"secret"}}]`)
	call.ID = "m"
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{call, enginetest.Say("stays")}})
	claim := a.Do("s", session.ClaimTool{Call: "c", By: "agent"}).Ops[0].Dot
	a.Do("s", session.CompleteTool{Claim: claim, Result: []byte(`"secret"`)})
	b.PullAll(a)
	b.Do("s", session.EditMessage{ID: "m", Content: []byte(`"secret"`)})
	a.Do("s", session.RedactMessage{ID: "m"})
	a.PullAll(b)
	_, err := session.ClearPrefix(a.Tx, []byte(session.ScrubPrefixAll), -1) // an earlier release wrote no notes
	if err := errors.Join(err, a.Tx.Put([]byte("p/"+enginetest.Space), make([]byte, 24))); err != nil {
		t.Fatal(err)
	}
	count := func(text string) (n int) {
		a.Scrub("s")
		for _, feed := range a.Feeds {
			n += bytes.Count(bytes.Join(feed, nil), []byte(text))
		}
		return n
	}
	if n := count("secret"); n != 3 {
		t.Fatalf("%d ops have the text before the migration, want 3", n)
	}
	err = noteRedacted(Host{
		View:   func(do func(session.Reader) error) error { return do(a.Tx) },
		Update: func(do func(session.Tx) error) error { return do(a.Tx) },
	})
	if redacted, other := count("secret"), count("stays"); err != nil || redacted != 0 || other != 1 {
		t.Errorf("%d ops have the redacted text and %d the other one; the error is %v", redacted, other, err)
	}
}
