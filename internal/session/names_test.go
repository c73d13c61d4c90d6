package session_test

import (
	"errors"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
)

// TestNamesThatPeopleHave: what chat channels, identity providers and generators of ids
// give can be stored by nodes that only know the alphabet of [session.ValidName].
func TestNamesThatPeopleHave(t *testing.T) {
	t.Parallel()
	for _, name := range []string{
		"hello", "edge-1~k3x9a0qz.17", "whatsapp:+4915100000000", "+49 151 00000000", "ann@example.org", "auth0|64f0c0ffee",
		"19:meeting_MjdhNjM4YzUtYzExZi00OTFkLTkzZTAtNTVlNmZmMDhkNGU2@thread.v2", "19:x@thread.v2;messageid=17",
		"-V1StGXR8_Z5jdHi6B-my", "_V1StGXR8", "spaces/AAAA/threads/BBBB", "wamid.HBgL+/==", "Ανα", "名前", ".hidden", "100%", "~", "n~~x",
	} {
		if err := session.CheckSessionName(name); err != nil {
			t.Errorf("%q: %v", name, err)
		}
		for _, generation := range []uint64{0, 1, 17} {
			id := session.SessionOf(name, generation)
			if !session.ValidName(id) {
				t.Errorf("%q is stored as %q, which older nodes refuse", name, id)
			}
			if back, g := session.NameOf(id); back != name || g != generation {
				t.Errorf("%q, generation %d, comes back as %q, %d", name, generation, back, g)
			}
		}
	}
	for _, name := range []string{"", ".", "..", "a\x00b", "a\nb", "a\x80b", strings.Repeat("a", 129), strings.Repeat("@", 60)} {
		if err := session.CheckSessionName(name); !errors.Is(err, session.ErrInvalid) && !errors.Is(err, session.ErrTooBig) {
			t.Errorf("%q: want a refusal, have %v", name, err)
		}
	}
}

// TestNamesDoNotMeet: no two names, and no two generations of one, are one session.
func TestNamesDoNotMeet(t *testing.T) {
	t.Parallel()
	letters := rapid.StringOfN(rapid.SampledFrom([]rune("an~0.é@47E-")), 1, 12, -1)
	rapid.Check(t, func(t *rapid.T) {
		a, b := letters.Draw(t, "a"), letters.Draw(t, "b")
		i, j := rapid.Uint64Range(0, 2).Draw(t, "i"), rapid.Uint64Range(0, 2).Draw(t, "j")
		if !utf8.ValidString(a) || a == b && i == j {
			t.Skip()
		}
		if one, other := session.SessionOf(a, i), session.SessionOf(b, j); one == other {
			t.Fatalf("%q, %d and %q, %d are both %q", a, i, b, j, one)
		}
	})
}
