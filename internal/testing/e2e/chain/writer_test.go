package chain

import (
	"fmt"
	"net/http"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// writer keeps adding messages to a session of the first shop, so that the chain is never silent.
type writer struct {
	t     *testing.T
	acked atomic.Int64 // the messages are "1", "2" and so on
	end   func()
}

func startWriter(t *testing.T, till *e2etest.Process) *writer {
	t.Helper()
	sessions := till.URL() + "/v1/spaces/" + shop(0) + "/sessions"
	e2etest.Call(t, "POST", sessions, map[string]any{"id": "steady"}, http.StatusCreated, nil)
	w := &writer{t: t}
	w.end = repeat(t, func() {
		message := map[string]any{"role": "user", "content": strconv.FormatInt(w.acked.Load()+1, 10)}
		status, code := e2etest.Try(t, sessions+"/steady/messages", message, nil, "Causeway-Durability", "local")
		if status != http.StatusCreated {
			t.Errorf("a write at %s: %d %s, want 201", till.Config.Node, status, code)
			return
		}
		w.acked.Add(1)
	})
	return w
}

// awaitAt waits until the nodes show the next message that is written, and checks that they show all before it.
func (w *writer) awaitAt(nodes ...*e2etest.Process) {
	w.t.Helper()
	want := int(w.acked.Load()) + 1
	for _, p := range nodes {
		var texts []string
		await(w.t, "a fresh message at "+p.Config.Node, func() string {
			status, code := e2etest.Do(w.t, "GET", sessionAt(p, shop(0), "steady"), nil, nil)
			if status != http.StatusOK {
				return fmt.Sprintf("the session gets %d %s", status, code)
			}
			texts = e2etest.Texts(e2etest.Messages(w.t, p.URL(), shop(0), "steady"))
			if len(texts) < want {
				return fmt.Sprintf("%d of %d messages", len(texts), want)
			}
			return ""
		})
		for i, text := range texts {
			if text != strconv.Quote(strconv.Itoa(i+1)) {
				w.t.Fatalf("message %d at %s is %s", i+1, p.Config.Node, text)
			}
		}
	}
}
