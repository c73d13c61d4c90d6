package session_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

// TestRetryRepeatsARemovedClaim: a removed claim is stored as an empty patch. Its retry still repeats it, and nothing else does.
func TestRetryRepeatsARemovedClaim(t *testing.T) {
	t.Parallel()
	op := func(key string, request byte, body session.Body) session.Op {
		return session.Op{Session: "s", Key: key, Request: session.Digest{request}, Body: body}
	}
	removed := func(op session.Op) session.Op { return session.Reduced(op, session.Removed) }
	claim := session.Claim{Key: "call"}
	for name, c := range map[string]struct {
		a, b session.Op
		want bool
	}{
		"a retry":           {op("k", 1, claim), removed(op("k", 1, claim)), true},
		"another request":   {op("k", 2, claim), removed(op("k", 1, claim)), false},
		"another key":       {op("l", 1, claim), removed(op("k", 1, claim)), false},
		"no key":            {op("", 0, claim), removed(op("", 0, claim)), false},
		"an intact patch":   {op("k", 1, claim), op("k", 1, session.Set{}), false},
		"a removed message": {op("k", 1, claim), removed(op("k", 1, session.Put{})), false},
	} {
		if ab, ba := session.IsRepeat(&c.a, &c.b), session.IsRepeat(&c.b, &c.a); ab != c.want || ba != c.want {
			t.Errorf("%s: IsRepeat = %v, and %v the other way round; want %v", name, ab, ba, c.want)
		}
	}
}
