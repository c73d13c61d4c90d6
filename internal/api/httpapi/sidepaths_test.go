package httpapi_test

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

// admissions counts the writes that asked for a place.
type admissions struct {
	*httpapitest.Service
	asked atomic.Int32
}

func (a *admissions) Admit(context.Context, string, string, intake.Class) (func(), []intake.Standing, error) {
	a.asked.Add(1)
	return func() {}, nil, nil
}

// A write from MCP is admitted like any other, and a write that the token forbids takes nothing of a space's quota.
func TestSidePathsAreAdmittedAfterThePermission(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		svc, k := &admissions{Service: newFixture(t).svc}, newTokens()
		o := httpapi.Options{Tokens: k, Entry: access.Holders}
		o.Agents = func(_ int64, as func(*http.Request) httpapi.Caller) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				reply, err := as(r)(r.Context(), "POST", at("s-1", "messages"), "", []byte(hello))
				if err != nil {
					t.Error(err)
				}
				w.WriteHeader(reply.Status)
			})
		}
		p := serveWith(t, svc, o)
		s := p.socket(t, wsraw.Options{Header: http.Header{"Authorization": {"Bearer " + k.of("read:default")}}})
		m := s.ask("error", `{"type":"append","space":"default","session":"s-1","body":%s}`, hello)
		if m.Problem.Code != "scope_missing" || svc.asked.Load() != 0 {
			t.Errorf("a forbidden write = %s, and asked for %d places", m.Problem.Code, svc.asked.Load())
		}
		r := request("POST", "http://node/mcp", "{}", "Authorization", "Bearer "+k.of("write:default"))
		r.RequestURI = ""
		resp, err := p.client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if resp.StatusCode != http.StatusCreated || svc.asked.Load() != 1 {
			t.Errorf("a write from MCP = %d, and asked for %d places", resp.StatusCode, svc.asked.Load())
		}
	})
}

// Streams that begin with a large page get it only while their client has room for it.
func TestStreamsCountAgainstTheShare(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		k, budget := newTokens(), limits.NewBudget(1)
		p := serveWith(t, newFixture(t).svc, httpapi.Options{Tokens: k, Entry: access.Holders, Budget: budget})
		bearer := "Bearer " + k.of("write:default")
		s := p.socket(t, wsraw.Options{Header: http.Header{"Authorization": {bearer}}})
		s.ask("ack", `{"type":"append","space":"default","session":"s-1","brief":true,"body":{"role":"user","content":%q}}`,
			strings.Repeat("x", 200<<10))
		others := budget.Hold(intake.ClientOf("ann", ""))
		if err := others.Grow(budget.Size() / 2); err != nil {
			t.Fatal(err)
		}
		if res := p.events(t, at("s-1", "events"), "Authorization", bearer).res; res.StatusCode != http.StatusTooManyRequests {
			t.Errorf("an event stream past the share = %d", res.StatusCode)
		}
		if err := s.Send(`{"type":"subscribe","space":"default","session":"s-1"}`); err != nil {
			t.Fatal(err)
		}
		_, err := s.NextText()
		if err == nil { // the acknowledgement was written by itself
			_, err = s.NextText()
		}
		if err == nil || !strings.Contains(err.Error(), "memory_share") {
			t.Errorf("a subscription past the share: %v", err)
		}
		others.Release()
		if res := p.events(t, at("s-1", "events"), "Authorization", bearer).res; res.StatusCode != http.StatusOK {
			t.Errorf("an event stream within the share = %d", res.StatusCode)
		}
	})
}
