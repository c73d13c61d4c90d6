package author_test

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

// A retry tells whether its request is the stored one. After a redaction, only the author of the request may learn that.
func TestRetryConfirmsNoGuessOfAnotherSubject(t *testing.T) {
	t.Parallel()
	// outcome sends a guess under the key of Ann's PIN.
	outcome := func(redacted bool, subject, guess string) string {
		p := syncfixture.NewPeer(t, "till")
		send := func(subject, pin string) (replayed bool, err error) {
			do := session.Append{Messages: []session.Draft{{ID: "m", Role: "user", Content: []byte(pin)}}}
			a, err := p.Write(session.Command{Session: "s", Subject: subject, Key: "key", Request: session.Digest{pin[0]}, Do: do})
			return a.Replayed, err
		}
		p.Must("s", session.OpenSession{})
		if _, err := send("ann", "4711"); err != nil {
			t.Fatal(err)
		}
		if redacted {
			p.Must("s", session.RedactMessage{ID: "m"})
		}
		switch replayed, err := send(subject, guess); {
		case errors.Is(err, session.ErrKeyReused):
			return "refused"
		case err != nil:
			return err.Error()
		case replayed:
			return "replayed"
		}
		return "stored"
	}
	if right, wrong := outcome(true, "eve", "4711"), outcome(true, "eve", "9035"); right != wrong {
		t.Errorf("the right guess is %s, and a wrong one is %s", right, wrong)
	}
	if got := outcome(false, "eve", "4711"); got != "replayed" {
		t.Errorf("another subject's retry of an intact write is %s", got)
	}
	if got := outcome(true, "ann", "4711"); got != "replayed" {
		t.Errorf("the author's retry is %s", got)
	}
}
