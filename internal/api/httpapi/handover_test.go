package httpapi_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/session"
)

// No call that denies a session at a node which has everything does so at a node that is behind.
func TestNodeThatIsBehindDeniesNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := &host{}
		server := httpapi.NewServer(h, httpapi.Options{})
		go func() { // until the test ends
			if err := server.Clients.Run(t.Context()); err != nil && !errors.Is(err, context.Canceled) {
				t.Error(err)
			}
		}()
		f := &fixture{svc: &h.Service, h: server.HTTP.Handler}
		long := f.must(t, "POST", sessionsURL, `{"id":"s"}`).Header().Get("Causeway-Version")
		short := session.Version{Checkpoint: session.CheckpointID{1}}.String()
		calls := append(httpapi.Calls(),
			httpapi.Call{Method: "GET", Example: at("t", "digest")},
			httpapi.Call{Method: "GET", Example: at("s", "messages/none")},
			httpapi.Call{Method: "GET", Example: at("s", "texts/none")},
			httpapi.Call{Method: "GET", Example: at("s", "tools/none")},
			httpapi.Call{Method: "POST", Example: at("s", "messages"), Body: `{"role":"user","content":"x","parent":"none"}`})
		denials := 0
		for _, c := range calls {
			if !strings.Contains(c.Example, "/sessions/") && !strings.HasSuffix(c.Example, "/batch") || strings.Contains(c.Example, "at=") {
				continue
			}
			if strings.Contains(c.Path, "/uploads/") || c.Method == "POST" && strings.HasSuffix(c.Path, "/files") {
				continue // the service of this test takes no files
			}
			ask := func(headers ...string) (problem.Problem, http.Header) {
				w := f.do(request(c.Method, c.Example, c.Body, headers...))
				if w.Code < http.StatusBadRequest {
					return problem.Problem{}, w.Header()
				}
				return decode[problem.Problem](t, w), w.Header()
			}
			h.lacks, h.asks = false, false
			level, _ := ask("Causeway-Version", long)
			want := "session_away"
			switch level.Code {
			case "file_not_found":
				want = "file_away"
			case "session_not_found", "message_not_found", "text_not_found", "tool_call_unknown", "unknown_parent":
			default:
				continue
			}
			denials++
			check := func(state string, headers ...string) {
				p, header := ask(headers...)
				if p.Code != want || header.Get("Retry-After") == "" || strings.Contains(p.Hint, "opens") {
					t.Errorf("%s %s %s: %+v, want %s in place of %s", c.Method, c.Example, state, p, want, level.Code)
				}
			}
			check("without the checkpoint", "Causeway-Version", short)
			h.lacks = true
			check("behind the version", "Causeway-Version", long)
			if p, _ := ask(); p.Code != level.Code {
				t.Errorf("%s %s without a version: %s, want %s", c.Method, c.Example, p.Code, level.Code)
			}
			h.lacks, h.asks = false, true
			check("while it is filled")
		}
		if denials < 25 {
			t.Errorf("only %d calls deny something: the examples may name a session that exists", denials)
		}
	})
}

// A write that names a version which the node lacks is refused for that, not for the want of its session.
func TestConditionOfAnAbsentSession(t *testing.T) {
	t.Parallel()
	h := &host{}
	f := &fixture{svc: &h.Service, h: httpapi.Handler(h, nil)}
	v := f.must(t, "POST", sessionsURL, `{"id":"s"}`).Header().Get("Causeway-Version")
	for _, c := range []struct{ path, body, match, want string }{
		{at("t", "messages"), hello, v, "version_moved"},
		{at("t", "texts/t/edits"), `{"base":"` + v + `","edits":[{"pos":0,"ins":"a"}]}`, "", "base_unknown"},
		{"/v1/spaces/default/batch", `{"writes":[{"session":"t","type":"append","if_match":"` + v + `","body":` + hello + `}]}`, "", "version_moved"},
	} {
		for lacks, want := range map[bool]string{true: c.want, false: "session_not_found"} {
			h.lacks = lacks
			if w := f.do(request("POST", c.path, c.body, "If-Match", c.match)); decode[problem.Problem](t, w).Code != want {
				t.Errorf("%s at a node that lacks the version (%v): %s, want %s", c.path, lacks, w.Body, want)
			}
		}
	}
}
