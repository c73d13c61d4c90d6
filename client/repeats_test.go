package client

import (
	"encoding/json"
	"fmt"
	"os"
	"testing"

	"github.com/causeway-sync/causeway/session"
)

// The clients in all languages are held to testdata/repeats.json.
func TestFollowerMarksRepeats(t *testing.T) {
	t.Parallel()
	b, err := os.ReadFile("testdata/repeats.json")
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		Changes []struct {
			session.Change
			Told, Of string
		}
	}
	if err := json.Unmarshal(b, &file); err != nil || len(file.Changes) == 0 {
		t.Fatalf("%d changes, %v", len(file.Changes), err)
	}
	var got session.Change
	f := follower{yield: func(c session.Change, _ error) bool { got = c; return true }}
	for _, c := range file.Changes {
		if err := f.take(c.Change); err != nil || got.Type != c.Told || got.Repeats != c.Of || got.Dot != c.Dot {
			t.Errorf("op %s is told as %+v, %v; want a %s of %q", c.Dot, got, err, c.Told, c.Of)
		}
	}
}

func TestFollowerRemembersABoundedNumberOfWrites(t *testing.T) {
	t.Parallel()
	var r repeats
	for i := range 5 * rememberedWrites {
		r.mark(session.Change{Type: "context", Key: fmt.Sprint(i), Origin: "a"})
	}
	oldest := session.Change{Type: "context", Key: fmt.Sprint(4 * rememberedWrites), Origin: "z"}
	if kept := len(r.recent) + len(r.older); r.mark(oldest).Type != session.ChangeRepeat || kept > 2*rememberedWrites {
		t.Errorf("%d writes are remembered, or not the last %d", kept, rememberedWrites)
	}
}
