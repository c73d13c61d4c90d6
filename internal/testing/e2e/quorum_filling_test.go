package e2e

import (
	"net/http"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// A core node that lost its store denies no session until it has been filled.
//
//test:system runs nodes as processes
func TestWipedCoreDeniesNoSession(t *testing.T) {
	t.Parallel() // it waits for elections most of its time
	f := e2etest.NewFleet(t, 3, 0)
	e2etest.NewBook(t).Write(f.Cores[0].URL(), "a", 20)
	f.Converge()
	for _, p := range f.Cores { // without streams only its peers can fill it
		p.Kill()
		e2etest.Remove(t, filepath.Join(p.Config.Data, "streams"))
	}
	victim := f.Cores[2]
	e2etest.Remove(t, filepath.Join(victim.Config.Data, "store"))
	read := func(id string) (int, string) {
		return e2etest.Do(t, "GET", victim.URL()+e2etest.Sessions+"/"+id, nil, nil)
	}

	victim.Start()
	if status, code := read("a"); status != http.StatusServiceUnavailable || code != "session_away" {
		t.Errorf("before its peers run: %d %s, want 503 session_away", status, code)
	}
	f.Cores[0].Start()
	f.Cores[1].Start()
	f.Within("the session to be back", func() bool {
		status, code := read("a")
		if status == http.StatusNotFound {
			t.Fatalf("while it is filled: %d %s", status, code)
		}
		return status == http.StatusOK
	})
	f.Within("an unknown name to be denied again", func() bool {
		_, code := read("never")
		return code == "session_not_found"
	})
}
