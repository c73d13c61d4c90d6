package token_test

import (
	"crypto"
	"crypto/ed25519"
	"errors"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/auth/token"
)

func TestScope(t *testing.T) {
	t.Parallel()
	s := scope(t, "write:store-42 read:shop-*  erase:x/cust-17-* read:y/ann%40example.org read:z/%2A read:w/*")
	for _, c := range []struct {
		right          token.Right
		space, session string
		ok             bool
	}{
		{token.Read, "store-42", "", true}, {token.Write, "store-42", "any", true}, {token.Erase, "store-42", "any", false},
		{token.Read, "store-43", "", false}, {token.Read, "store-4", "", false}, {token.Read, "store-421", "", false},
		{token.Read, "shop-", "", true}, {token.Read, "shop-9", "s", true}, {token.Read, "shop", "s", false}, {token.Write, "shop-9", "s", false},
		{token.Erase, "x", "cust-17-1", true}, {token.Read, "x", "cust-18", false}, {token.Read, "x", "", false},
		{token.Read, "y", "ann@example.org", true}, {token.Read, "y", "ann", false},
		{token.Read, "z", "*", true}, {token.Read, "z", "a", false},
		{token.Read, "w", "a", true}, {token.Read, "w", "", false},
	} {
		if got := s.Allows(c.right, c.space, c.session); got != c.ok {
			t.Errorf("Allows(%s, %q, %q) = %v, want %v", c.right, c.space, c.session, got, c.ok)
		}
	}
	if !s.Enters(token.Erase, "x") || s.Enters(token.Write, "w") || s.Enters(token.Read, "nowhere") || s.MayStatus() || s.Admin {
		t.Errorf("Enters, MayStatus or Admin is wrong of %s", s)
	}
	admin := scope(t, "admin")
	if !admin.Allows(token.Erase, "any", "") || !admin.Covers(token.Everything()) || token.Everything().Covers(admin) {
		t.Errorf("admin does not stand above everything else")
	}
	for _, bad := range []string{
		"all", "read:", "read:/a", "read:a/", "reads:a", "read", "none:a", ":a", "read:a*b", "read:a b:c", "read:a/b/c", "read:a/%2",
		"read:a/%zz", "read:a/ü", "read:a/%00", "read:-a", "read:a/..", "Read:a", strings.Repeat("read:a ", token.MaxWords+1),
	} {
		if s, err := token.ParseScope(bad); !errors.Is(err, token.ErrScope) {
			t.Errorf("ParseScope(%q) = %s, %v; want ErrScope", bad, s, err)
		}
	}
}

// TestCovers: what a covered scope allows, the wider one allows too.
func TestCovers(t *testing.T) {
	t.Parallel()
	word := rapid.StringMatching(`(read|write|erase):(\*|[ab]{1,2}\*?)(/(\*|[ab]{1,2}\*?))?|status`)
	rapid.Check(t, func(t *rapid.T) {
		draw := func(name string) token.Scope {
			s, err := token.ParseScope(strings.Join(rapid.SliceOfN(word, 1, 3).Draw(t, name), " "))
			if err != nil {
				t.Fatal(err)
			}
			return s
		}
		wide, narrow := draw("wide"), draw("narrow")
		if !wide.Covers(narrow) {
			return
		}
		name := rapid.StringMatching(`[ab]{1,3}`)
		space, session := name.Draw(t, "space"), rapid.OneOf(rapid.Just(""), name).Draw(t, "session")
		for _, r := range []token.Right{token.Read, token.Write, token.Erase} {
			if narrow.Allows(r, space, session) && !wide.Allows(r, space, session) {
				t.Fatalf("%q covers %q, which alone allows %s in %q/%q", wide, narrow, r, space, session)
			}
		}
	})
}

func FuzzParseScope(f *testing.F) {
	for _, s := range []string{"write:store-42 status", "read:a/b%20c*", "admin erase:*", "read:*/*"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		s, err := token.ParseScope(text)
		if err != nil {
			return
		}
		again, err := token.ParseScope(s.String())
		if err != nil || again.String() != s.String() || !s.Covers(again) || !again.Covers(s) {
			t.Errorf("ParseScope(%q) = %q, read again %q, %v", text, s, again, err)
		}
	})
}

func FuzzCheck(f *testing.F) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	f.Add(`{"alg":"EdDSA"}`, `{"sub":"ann","aud":"acme","scope":"read:a","iat":1798804800,"exp":1798808400}`)
	f.Add(`{"alg":"EdDSA","crit":[]}`, `{"sub":"ann","aud":["acme"],"say":["user"],"actors":["a*"],"iat":1.5e9,"exp":1.50001e9}`)
	f.Fuzz(func(t *testing.T, header, claims string) {
		text := signed(key, header, claims)
		c, err := token.Check(text, []crypto.PublicKey{key.Public()}, "acme", token.At(noon))
		if err != nil {
			return
		}
		if c.Subject == "" || !c.Expires.After(noon) || c.Expires.After(noon.Add(token.MaxLife+time.Hour)) || len(text) > token.MaxBytes {
			t.Errorf("Check(%s) = %+v", claims, c)
		}
	})
}

func BenchmarkCheck(b *testing.B) {
	key, c := issuerKey(b), ann(b)
	text, err := token.Sign(&c, key, nil)
	if err != nil {
		b.Fatal(err)
	}
	keys := []crypto.PublicKey{issuerKey(b).Public(), issuerKey(b).Public(), key.Public()} // as with three core nodes
	for b.Loop() {
		if _, err := token.Check(text, keys, "acme", token.At(noon)); err != nil {
			b.Fatal(err)
		}
	}
}
