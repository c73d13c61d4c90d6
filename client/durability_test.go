package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
)

// cutOffNode stores every write, and reaches no core.
type cutOffNode struct {
	mu   sync.Mutex
	keys map[string]int // requests by idempotency key
}

func (n *cutOffNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	defer n.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	if r.Method != http.MethodGet {
		n.keys[r.Header.Get("Idempotency-Key")]++
		if !strings.HasSuffix(r.URL.Path, "/signals") {
			w.Header().Set(headerVersion, "AA")
		}
		w.WriteHeader(http.StatusAccepted)
	}
	if r.URL.RawQuery != "brief=true" {
		fmt.Fprint(w, `{"id":"m1","durability":"local","degraded":true,"fallback":"core_timeout"}`)
	}
}

func cutOffSession(t *testing.T, level string) (*Session, *cutOffNode) {
	t.Helper()
	node := &cutOffNode{keys: map[string]int{}}
	server := httptest.NewServer(node)
	t.Cleanup(server.Close)
	c, err := New(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	s := c.Session("default", "s")
	s.Durability = level
	return s, node
}

func TestNamedLevelThatIsNotReachedIsAnError(t *testing.T) {
	t.Parallel()
	s, node := cutOffSession(t, "core")
	m, err := s.Append(t.Context(), Draft{Role: "user", Text: "Paid."})
	first, stored := errors.AsType[*NotDurableError](err)
	if !stored || m.ID != "m1" || first.Fallback != "core_timeout" || !strings.Contains(string(first.Answer), "m1") {
		t.Fatalf("Append = %+v, %v", m, err)
	}
	if err := s.client.Do(t.Context(), first.Call, nil); err == nil || len(node.keys) != 1 || node.keys[first.Call.Key] != 2 {
		t.Errorf("the retry ends with %v, after requests with the keys %v", err, node.keys)
	}
	if err := s.AppendAnswer(t.Context(), json.RawMessage(`{"role":"assistant"}`)); err == nil || !isStored(err) {
		t.Errorf("a write without an echo ends with %v", err)
	}
	if err := s.say(t.Context(), words{Stream: "m2"}); err != nil {
		t.Errorf("a signal ends with %v", err)
	}
}

func TestTakeoverIsWholeAlthoughTheLevelIsNotReached(t *testing.T) {
	t.Parallel()
	s, node := cutOffSession(t, "core")
	if _, err := s.TakeOver(t.Context()); err == nil || !isStored(err) || len(node.keys) != 3 {
		t.Errorf("TakeOver ends with %v after %d writes, want 3", err, len(node.keys))
	}
}

func TestRulesOfTheNodeFallBackQuietly(t *testing.T) {
	t.Parallel()
	for _, level := range []string{"", "local"} {
		s, _ := cutOffSession(t, level)
		if _, err := s.Append(t.Context(), Draft{Role: "user", Text: "Paid."}); err != nil {
			t.Errorf("level %q: %v", level, err)
		}
	}
}

func TestOutboxCountsAStoredWriteAsDelivered(t *testing.T) {
	t.Parallel()
	s, _ := cutOffSession(t, "core")
	o, err := OpenOutbox(s.client, "")
	if err == nil {
		_, err = o.AppendWithLabels(s, Draft{Role: "user", Text: "Paid."}, map[string]string{"user": "ann"})
	}
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	err = o.Run(ctx, func(sent Sent) {
		if sent.Err != nil {
			t.Errorf("the outbox reports %v", sent.Err)
		}
		stop()
	})
	if o.Len() != 0 {
		t.Errorf("%d messages wait after %v", o.Len(), err)
	}
}
