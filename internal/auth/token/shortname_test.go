package token_test

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session"
)

func TestScopeFollowsALongNameToItsLaterSessions(t *testing.T) {
	t.Parallel()
	stem := strings.Repeat("a", session.MaxNameBytes-1)
	later, _ := session.NameOf(session.NextSession(stem + "1"))
	for place, want := range map[string]bool{stem + "1": true, stem[:80] + "*": true, stem + "2": false, "b*": false} {
		if got := scope(t, "read:shop/"+place).Allows(token.Read, "shop", later); got != want {
			t.Errorf("read:shop/%s allows %s: %v, want %v", place, later, got, want)
		}
	}
}
