package client

import (
	"net/http"
	"testing"

	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// A node that is behind does not make a program forget what it saw elsewhere.
func TestSeenGrows(t *testing.T) {
	t.Parallel()
	var s seen
	answer := func(node, version string) {
		h := http.Header{}
		if version != "" {
			h.Set(headerVersion, version)
		}
		s.note(node, h)
	}
	a, b := "AQAIZWRnZS0xfmEB", "AQAIZWRnZS0yfmIB"
	for _, v := range []string{a, b} {
		if both(v, v, false) != v {
			t.Fatalf("both(%s, %s) = %s, want the same", v, v, both(v, v, false))
		}
	}
	answer("one", a)
	if got := s.elsewhere("one"); got != "" {
		t.Errorf("the node that said it is asked for %s", got)
	}
	answer("two", b)
	if got, want := s.elsewhere("three"), both(a, b, false); got != want || got == a || got == b {
		t.Errorf("a third node is asked for %s, want %s", got, want)
	}
	answer("three", "")
	if got := s.elsewhere("three"); got != "" {
		t.Errorf("a node that has waited is asked for %s again", got)
	}
	answer("three", "later") // of a node that has other versions
	if got := s.elsewhere("one"); got != "later" {
		t.Errorf("asked for %s, want what was said last", got)
	}
}

// Of two checkpoints the later one counts, unless its node was behind.
func TestSeenWithCheckpoints(t *testing.T) {
	t.Parallel()
	version := func(checkpoint byte, origins ...vclock.Origin) string {
		v := session.Version{Checkpoint: session.CheckpointID{checkpoint}}
		for _, o := range origins {
			v.Beyond = v.Beyond.With(vclock.Dot{Origin: o, Seq: 1})
		}
		return v.String()
	}
	var s seen
	for i, step := range []struct{ node, behind, answer, want string }{
		{"one", "", version(0, "a", "b"), version(0, "a", "b")},
		{"one", "", version(1, "c"), version(1, "c")},
		{"one", "", version(1, "d"), version(1, "c", "d")},
		{"two", "true", version(2, "e"), version(1, "c", "d", "e")},
		{"two", "", version(2, "f"), version(1, "c", "d", "e", "f")},
		{"three", "", version(3), version(3)},
	} {
		s.note(step.node, http.Header{headerVersion: {step.answer}, "Causeway-Behind": {step.behind}})
		if got := s.elsewhere("another"); got != step.want {
			t.Errorf("step %d: seen %s, want %s", i, got, step.want)
		}
	}
}
