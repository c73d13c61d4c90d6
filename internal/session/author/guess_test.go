package author_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// sayPIN appends the message "m", whose content is a PIN, and describes the outcome.
func sayPIN(r *enginetest.Replica, key, pin string, age time.Duration) string {
	cmd := session.Command{Session: "s", Key: key, Waited: session.Waited{Age: age, Tried: age}}
	cmd.Do = session.Append{Messages: []session.Draft{{ID: "m", Role: "user", Content: []byte(pin)}}}
	if key != "" {
		copy(cmd.Request[:], pin)
	}
	w, err := r.Try(cmd)
	switch {
	case errors.Is(err, session.ErrKeyReused):
		return "key refused"
	case errors.Is(err, session.ErrMessageExists):
		return "id refused"
	case err != nil:
		return err.Error()
	case w.Replayed:
		return "replayed" + string(w.Ops[0].Body.(session.Put).Content)
	}
	return "stored"
}

// Whoever has the key of a removed message gets one answer for the right content and for a wrong guess.
func TestRetryConfirmsNoGuess(t *testing.T) {
	t.Parallel()
	var (
		redact  = func(r *enginetest.Replica) { r.Do("s", session.RedactMessage{ID: "m"}) }
		wipe    = func(r *enginetest.Replica) { r.Do("s", session.ClearSession{}) }
		compact = func(r *enginetest.Replica) {
			if err := r.Rewrite("s", "", &session.Rewrite{Compacts: true, Replaces: []string{"m"}}); err != nil {
				r.TB.Fatal(err)
			}
		}
		replace = func(r *enginetest.Replica) {
			if err := r.Rewrite("s", "", nil, enginetest.Say("summary")); err != nil {
				r.TB.Fatal(err)
			}
		}
		expire = func(r *enginetest.Replica) {
			r.Do("s", session.ExpireSession{})
			r.Do("s", session.OpenSession{Renew: true})
		}
		wipeAndExpire = func(r *enginetest.Replica) {
			wipe(r)
			expire(r)
		}
	)
	for name, test := range map[string]struct {
		remove     func(*enginetest.Replica)
		key, again string // of the first request, and of the second
		age        time.Duration
		want       string
	}{
		"redacted":                    {redact, "k", "k", 0, "replayed"},
		"compacted":                   {compact, "k", "k", 0, "replayed"},
		"cleared":                     {wipe, "k", "k", 0, "key refused"},
		"cleared, with an age":        {wipe, "k", "k", time.Minute, "replayed"},
		"cleared, with a new key":     {wipe, "k", "new", 0, "stored"},
		"cleared, only an id":         {wipe, "", "", 0, "id refused"},
		"cleared, the key of the id":  {wipe, "message:m", "message:m", 0, "key refused"},
		"replaced":                    {replace, "k", "k", 0, "key refused"},
		"replaced, with an age":       {replace, "k", "k", time.Minute, "replayed"},
		"replaced, only an id":        {replace, "", "", 0, "id refused"},
		"expired":                     {expire, "k", "k", 0, "key refused"},
		"expired, only an id":         {expire, "", "", 0, "stored"},
		"expired, the key of the id":  {expire, "message:m", "message:m", 0, "stored"},
		"expired, that key and age":   {expire, "message:m", "message:m", time.Minute, "replayed"},
		"cleared and expired, the id": {wipeAndExpire, "", "", 0, "stored"},
	} {
		for _, emptied := range []bool{false, true} {
			for _, guess := range []string{"4711", "9035"} {
				t.Run(fmt.Sprint(name, "/", guess, "/", emptied), func(t *testing.T) {
					t.Parallel()
					r := enginetest.NewReplica(t, "till")
					r.Do("s", session.OpenSession{})
					if got := sayPIN(r, test.key, "4711", 0); got != "stored" {
						t.Fatalf("the first request: %s", got)
					}
					test.remove(r)
					if emptied {
						r.Scrub("s")
					}
					r.Wall += 1000
					if got := sayPIN(r, test.again, guess, test.age); got != test.want {
						t.Errorf("%s, want %s", got, test.want)
					}
					shown := enginetest.Marshal(t, r.Messages("s", session.Query{}))
					if strings.Contains(shown, `"content": `+guess) != (test.want == "stored") {
						t.Errorf("the session shows %s", shown)
					}
				})
			}
		}
	}
}

// The requests are still compared while the message is there, also if a new history has kept it.
func TestIntactRequestIsCompared(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "till")
	r.Do("s", session.OpenSession{})
	sayPIN(r, "k", "4711", 0)
	if err := r.Rewrite("s", "", nil, session.Draft{ID: "m", Role: "user", Content: []byte("4711")}); err != nil {
		t.Fatal(err)
	}
	if right, wrong := sayPIN(r, "k", "4711", 0), sayPIN(r, "k", "9035", 0); right != "replayed4711" || wrong != "key refused" {
		t.Errorf("the retry is %s, and another request is %s", right, wrong)
	}
}

// The key of a redacted message answers no request of another kind.
func TestRemovedRequestKeepsItsKind(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "till")
	r.Do("s", session.OpenSession{})
	sayPIN(r, "k", "4711", 0)
	r.Do("s", session.RedactMessage{ID: "m"})
	if _, err := r.Keyed("s", "k", session.PatchContext{Patch: []byte(`{"a":1}`)}); !errors.Is(err, session.ErrKeyReused) {
		t.Errorf("a patch under the key: %v", err)
	}
}
