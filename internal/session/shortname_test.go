package session_test

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

func TestLongNamesCanBeUsedAgain(t *testing.T) {
	t.Parallel()
	for _, name := range []string{
		strings.Repeat("a", 128), strings.Repeat("a", 122), strings.Repeat("~a", 64)[1:], strings.Repeat("名", 13) + "abcde",
	} {
		r := enginetest.NewReplica(t, "a")
		locate := func() string {
			stored, err := session.Locate(r.Tx, enginetest.Space, name)
			if err != nil || !session.ValidName(stored) {
				t.Fatalf("Locate(%q) = %q, %v", name, stored, err)
			}
			return stored
		}
		var all []string
		for range 12 { // the number gets a second digit
			r.Do(locate(), session.OpenSession{Renew: true, Labels: enginetest.User(strings.Repeat("u", len(all)+1))})
			all = append(all, locate())
			if shown, _ := session.NameOf(locate()); !session.IsCalled(shown, name) || !strings.HasPrefix(shown, name[:24]) {
				t.Fatalf("%q is shown as %q", name, shown)
			}
			r.Do(locate(), session.ExpireSession{})
		}
		exact, err := session.ShownName(r.Tx, enginetest.Space, all[0])
		if err != nil || session.CheckSessionName(exact) != nil {
			t.Fatalf("the first session of %q is shown as %q, %v", name, exact, err)
		}
		if first, err := session.Locate(r.Tx, enginetest.Space, exact); first != all[0] || err != nil {
			t.Errorf("Locate(%q) = %q, %v, want %q", exact, first, err, all[0])
		}
		r.Do(locate(), session.EraseSession{Earlier: true})
		for _, id := range all {
			if m, err := session.HeadAt(r.Tx, enginetest.Space, id); err != nil || !m.ErasedOnRequest() {
				t.Errorf("%q outlasts the erasure of its name: %v", id, err)
			}
		}
	}
}

func TestShortNamesDoNotMeet(t *testing.T) {
	t.Parallel()
	stem := strings.Repeat("a", 127)
	if one, other := session.NextSession(stem+"1"), session.NextSession(stem+"2"); one == other {
		t.Errorf("two names share the session %q", one)
	}
}
