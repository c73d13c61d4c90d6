package client

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
)

// A read at the second node does not make the client forget what it saw at the first.
func TestWritesNameWhatWasSeenElsewhere(t *testing.T) {
	t.Parallel()
	svc := &httpapitest.Service{}
	var sent []string
	second := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		sent = append(sent, r.Header.Get(headerAfter))
		fake(svc).ServeHTTP(w, r)
	})
	c, _ := dial(t, fake(svc), second)
	s := opened(t, c)
	say := func() string {
		m, err := s.Append(t.Context(), Draft{Role: "user", Text: "x"})
		if err != nil {
			t.Fatal(err)
		}
		return m.Version
	}
	first := say()
	c.leave(0)
	if _, err := s.Tail(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	say()
	say()
	if want := []string{"", first, first}; !slices.Equal(sent, want) {
		t.Errorf("the second node got %q, want %q", sent, want)
	}
}

func TestSightings(t *testing.T) {
	t.Parallel()
	var s sightings
	expect := func(why, want string) {
		t.Helper()
		if got := s.header("b"); got != want {
			t.Errorf("%s: header = %q, want %q", why, got, want)
		}
	}
	s.noteAnswer("b", "b1", nil)
	s.noteAnswer("a", "a2", nil)
	s.noteAnswer("a", "a1", nil)
	expect("answers that overlap in time", "a2, a1")
	s.noteAnswer("a", "a3", s.all())
	expect("a later answer", "a3")
	s.noteChange("a", "a1")
	s.noteChange("a", "a2")
	expect("a follower that is behind", "a3, a2")
	s.adopt([]sighting{{Node: "c", Version: "c1"}})
	s.adopt([]sighting{{Node: "c", Version: "c2"}, {Node: "a", Version: "a3"}})
	expect("two records of another worker", "a3, a2, c2")
	for i := range 100 {
		s.noteAnswer("d", "d"+strconv.Itoa(i), nil)
	}
	if got := s.header("b"); strings.Count(got, "d") != maxSightings || !strings.HasSuffix(got, "d99") {
		t.Errorf("after 100 answers at once: header = %q, want the last %d", got, maxSightings)
	}
}
