package migrate

import (
	"bytes"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

func TestEarlierRedactionsAreEmptied(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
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
	if err != nil {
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
	err = noteRedactedAt(a)
	if redacted, other := count("secret"), count("stays"); err != nil || redacted != 0 || other != 1 {
		t.Errorf("%d ops have the redacted text and %d the other one; the error is %v", redacted, other, err)
	}
}

func noteRedactedAt(r *enginetest.Replica) error {
	if err := r.Tx.Put([]byte("p/"+enginetest.Space), make([]byte, 24)); err != nil { // lists the space
		return err
	}
	return noteRedacted(Host{
		View:   func(do func(session.Reader) error) error { return do(r.Tx) },
		Update: func(do func(session.Tx) error) error { return do(r.Tx) },
	})
}

// An expired message waits for retention, also if an earlier message with its id was redacted.
func TestRedactionSparesALaterMessageWithItsID(t *testing.T) {
	t.Parallel()
	a, _, _ := enginetest.Indexed(t)
	say := func(content string) {
		a.Retry("s", content, session.Append{Messages: []session.Draft{{ID: "m", Role: "user", Content: []byte(content)}}})
	}
	a.Do("s", session.OpenSession{})
	say(`"secret"`)
	a.Do("s", session.RedactMessage{ID: "m"})
	a.Do("s", session.ClearSession{})
	say(`"stays"`)
	a.Scrub("s")
	a.Do("s", session.ExpireSession{})
	a.Do("s", session.OpenSession{Renew: true})
	if err := noteRedactedAt(a); err != nil {
		t.Fatal(err)
	}
	if notes, err := session.ScrubsFrom(a.Tx, []byte(session.ScrubPrefixAll), nil, -1); err != nil || len(notes) > 0 {
		t.Errorf("the notes are %v, and the error is %v", notes, err)
	}
}

func TestLargeOpsAreReadInSmallBatches(t *testing.T) {
	t.Parallel()
	const size, messages = foundBytes / 32, 40
	a, _, _ := enginetest.Indexed(t)
	a.Do("s", session.OpenSession{})
	for range messages {
		a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say(strings.Repeat("x", size))}})
	}
	index := opIndex{lists: redactable}
	first, next, err := index.find(a.Tx, enginetest.Space, nil)
	if err != nil || len(first)*size > foundBytes {
		t.Fatalf("the first batch has %d ops, and the error is %v", len(first), err)
	}
	if rest, _, err := index.find(a.Tx, enginetest.Space, next); err != nil || len(first)+len(rest) != messages {
		t.Errorf("the batches have %d and %d ops, and the error is %v", len(first), len(rest), err)
	}
}
