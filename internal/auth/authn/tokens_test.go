package authn

import (
	"crypto/sha256"
	"errors"
	"log/slog"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/store"
)

// TestTrustedTime: what had expired by the last time that a source vouched for stays so after a
// restart with the clock in 1970.
func TestTrustedTime(t *testing.T) {
	t.Parallel()
	data, own := founded(t)
	year := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	text, err := own.Administer("root", year)
	if err != nil {
		t.Fatal(err)
	}
	if err := credentials.WriteFile(filepath.Join(data, credentials.Dir), tokensFile, []byte(`{"time":"2027-01-01T00:10:00Z"}`)); err != nil {
		t.Fatal(err)
	}
	_, tokens := openOnNode(t, own, data)
	if _, err := tokens.Check(text); !errors.Is(err, token.ErrExpired) {
		t.Errorf("Check of a token that had expired = %v", err)
	}
	if text, err = own.Administer("root", year.Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	if _, err := tokens.Check(text); err != nil {
		t.Errorf("Check of one that may hold = %v", err)
	}
	// What is made and revoked with such a clock counts from that time on.
	tokens.moment = func() clocksync.Moment { return clocksync.Moment{} }
	c := token.Claims{Subject: "ann", Scope: token.Everything(), Issued: tokens.Now()}
	c.Expires = c.Issued.Add(time.Hour)
	made, err := tokens.Make(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := tokens.Check(made.Text); err != nil {
		t.Errorf("Check of a new one = %v", err)
	}
	if _, err := tokens.Revoke(t.Context(), token.Revocation{Subject: "ann"}, ""); err != nil {
		t.Fatal(err)
	}
	if _, err := tokens.Check(made.Text); !errors.Is(err, token.ErrRevoked) {
		t.Errorf("Check of a revoked one = %v", err)
	}
}

func TestTokenIsCheckedAgainOnlyUnderOtherKeys(t *testing.T) {
	t.Parallel()
	data, own := founded(t)
	_, tokens := openOnNode(t, own, data)
	text, err := own.Administer("root", tokens.Now())
	first, failed := tokens.Check(text)
	if err := errors.Join(err, failed); err != nil {
		t.Fatal(err)
	}
	tokens.Reread()
	tokens.forgetExpired()
	if again, err := tokens.Check(text); again != first {
		t.Errorf("the token was forgotten: %v", err)
	}
	_, other := founded(t)
	own.Key = other.Key
	tokens.Reread()
	if _, err := tokens.Check(text); !errors.Is(err, token.ErrInvalid) {
		t.Errorf("under another key: %v, want ErrInvalid", err)
	}
}

// openOnNode opens the tokens in data with the clock of a new node.
func openOnNode(t *testing.T, own *credentials.Set, data string) (*node.Node, *Tokens) {
	t.Helper()
	n, err := node.Open(node.Config{Name: "edge-1", Role: node.Standalone{}, Store: store.DefaultOptions(t.TempDir()),
		Log: slog.New(slog.DiscardHandler), Clock: clock.DefaultConfig()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	tokens, err := Open(own, data, nil, n.Clock(), n.Log())
	if err != nil {
		t.Fatal(err)
	}
	return n, tokens
}

// founded makes a core node's directory.
func founded(t *testing.T) (data string, own *credentials.Set) {
	t.Helper()
	data = t.TempDir()
	own, err := credentials.Found(data, "acme", "core-1", credentials.Settings{})
	if err != nil {
		t.Fatal(err)
	}
	return data, own
}

func TestRateOfNewTokens(t *testing.T) {
	t.Parallel()
	data, own := founded(t)
	_, tokens := openOnNode(t, own, data)
	var elapsed time.Duration
	tokens.elapsed = func() time.Duration { return elapsed }
	backend := token.Ancestor{ID: "t-1", Subject: "backend", Issued: 1}
	admitted := func(tries int, subject func(int) string) (n int) {
		for i := range tries {
			if tokens.admit([]token.Ancestor{backend, {Subject: subject(i)}}) == nil {
				n++
			}
		}
		return n
	}
	ann := func(int) string { return "ann" }
	if n := admitted(2*TokensAtOnce, ann); n != TokensAtOnce {
		t.Errorf("one subject made %d tokens at once, want %d", n, TokensAtOnce)
	}
	if _, err := tokens.Make(t.Context(), token.Claims{Lineage: []token.Ancestor{{Subject: "ann"}}}); !errors.Is(err, refusal.ErrRate) {
		t.Errorf("one more: %v", err)
	}
	if n, want := admitted(2*TokenFamilyShare*TokensAtOnce, strconv.Itoa), (TokenFamilyShare-1)*TokensAtOnce; n != want {
		t.Errorf("many subjects of the same family made %d tokens, want %d", n, want)
	}
	if err := tokens.admit([]token.Ancestor{backend}); err != nil {
		t.Errorf("the first token of the family: %v", err)
	}
	elapsed += time.Second
	if n := admitted(TokensAtOnce, ann); n != TokensPerSecond {
		t.Errorf("%d tokens after a second, want %d", n, TokensPerSecond)
	}
}

// Else each call with the token would check its signature again, once the map of regions has changed.
func TestTokenIsRememberedUnderTheNewMap(t *testing.T) {
	t.Parallel()
	tokens := &Tokens{known: map[[sha256.Size]byte]knownToken{}}
	name, placed := sha256.Sum256([]byte("token")), &region.Map{}
	tokens.remember(name, knownToken{bytes: 5})
	tokens.remember(name, knownToken{bytes: 5, under: basis{placed: placed}})
	if tokens.known[name].under.placed != placed || tokens.knownBytes != 5 {
		t.Errorf("remembered %+v in %d bytes, want the new map in 5", tokens.known[name], tokens.knownBytes)
	}
}
