package session_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/listing"
)

func fallbackAt(node string) session.PatchLabels {
	return session.PatchLabels{Set: session.FallbackLabels(node)}
}

func TestFallbacksOfTwoSitesAreBothListed(t *testing.T) {
	t.Parallel()
	a, b, c := enginetest.Indexed(t)
	a.Do("s", session.OpenSession{})
	enginetest.SyncAll(a, b)
	a.Do("s", fallbackAt("a"))
	b.Do("s", fallbackAt("b"))
	enginetest.SyncAll(a, b, c)
	for key, want := range map[string]int{"model.fallback": 1, "model.fallback.a": 1, "model.fallback.b": 1, "model.fallback.c": 0} {
		if got := enginetest.AllListed(t, c.Tx, listing.ListQuery{Label: key + "=yes"}); len(got) != want {
			t.Errorf("%s lists %v, want %d", key, got, want)
		}
	}
	if conflicts := c.View("s").Conflicts; len(conflicts) > 0 {
		t.Errorf("the labels conflict: %v", conflicts)
	}
}

func TestFallbackLabelsGiveWay(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	own := enginetest.User("ann")
	for len(own) < session.MaxLabels-2 {
		own[fmt.Sprint("k", len(own))] = "v"
	}
	want := func(keys string) {
		t.Helper()
		labels := a.View("s").Labels
		if got := strings.Join(session.FallbackKeys(labels), " "); got != keys || len(labels) != session.MaxLabels || labels["user"] != "ann" {
			t.Fatalf("got %v, want the user and %q", labels, keys)
		}
	}
	a.Do("s", session.OpenSession{Labels: own})
	enginetest.SyncAll(a, b)
	a.Do("s", fallbackAt("a"))
	b.Do("s", fallbackAt("b"))
	enginetest.SyncAll(a, b)
	want("model.fallback model.fallback.a")
	a.Do("s", session.PatchLabels{Remove: []string{"model.fallback.b"}})
	a.Do("s", session.PatchLabels{Set: map[string]string{"x": "1"}})
	want("model.fallback")
	a.Do("s", session.PatchLabels{Set: map[string]string{"y": "1"}})
	a.Do("s", fallbackAt("a"))
	want("")
	if _, err := a.Keyed("s", "key", session.PatchLabels{Set: map[string]string{"z": "1"}}); !errors.Is(err, session.ErrTooBig) {
		t.Errorf("one label too many: %v", err)
	}
}
