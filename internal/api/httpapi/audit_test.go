package httpapi_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

// auditLog returns a log, and a function that reads its lines.
func auditLog(t *testing.T) (*audit.Log, func() []audit.Line) {
	name := filepath.Join(t.TempDir(), "audit")
	log := audit.New(audit.Options{File: name, Written: func(line []byte, err error) {
		if err != nil || bytes.Contains(line, []byte("eyJ")) { // how every token begins
			t.Errorf("line %s: %v", line, err)
		}
	}})
	return log, func() (lines []audit.Line) {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for one := range bytes.Lines(text) {
			lines = append(lines, audit.Line{})
			if err := json.Unmarshal(one, &lines[len(lines)-1]); err != nil {
				t.Fatal(err)
			}
		}
		return lines
	}
}

func TestRemovalsAreAudited(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f, k := newFixture(t), newTokens()
		log, lines := auditLog(t)
		defer log.Flush()
		o := httpapi.Options{Tokens: k, Entry: access.Holders, Audit: log}
		o.Agents = func(_ int64, as func(*http.Request) httpapi.Caller) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				reply, err := as(r)(r.Context(), "DELETE", at("ended", ""), "", nil)
				if err != nil {
					t.Error(err)
				}
				w.WriteHeader(reply.Status)
			})
		}
		f.h = httpapi.NewServer(f.svc, o).HTTP.Handler
		agent, officer, page := "Bearer "+k.of("write:default"), "Bearer "+k.of("erase:default"), "Bearer "+k.of("erase:default/s-1", customer)
		f.must(t, "POST", at("s-1", "messages"), hello, "Authorization", officer)
		f.must(t, "POST", at("s-1", "expiry"), `{"in":"1h"}`, "Authorization", agent)
		f.must(t, "POST", at("s-1", "expiry"), `{"in":"2h"}`, "Authorization", page)
		f.do(request("DELETE", at("s-1", ""), "", "Authorization", agent))
		s := serveWith(t, f.svc, o).socket(t, wsraw.Options{Header: http.Header{"Authorization": {page}}})
		s.ask("ack", `{"type":"redact","space":"default","session":"s-1","message":"m-1"}`)
		f.must(t, "POST", "/mcp", "", "Authorization", officer)
		f.must(t, "POST", "/v1/spaces/default/sessions", `{"id":"s-2"}`, "Authorization", officer)
		f.must(t, "POST", "/v1/spaces/default/batch", `{"writes":[{"session":"s-1","type":"clear"},{"session":"s-2","type":"erase"}]}`,
			"Authorization", officer)
		f.must(t, "DELETE", at("s-1", ""), "", "Authorization", officer)
		var got []string
		for _, l := range lines() {
			got = append(got, strings.Join(strings.Fields(fmt.Sprintln(l.Kind, l.Via, l.By, l.Effect, l.Session, l.Message, l.Answer)), " "))
		}
		want := []string{"removal http ann expiry s-1 ok", "act http ann expiry s-1 ok", "refusal http ann s-1 scope_missing",
			"act websocket ann redact s-1 m-1 ok", "act mcp ann erase ended ok", "act http ann clear s-1 ok", "act http ann erase s-2 ok",
			"act http ann erase s-1 ok"}
		if !slices.Equal(got, want) {
			t.Errorf("the log has\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	})
}

func TestTokensAreAudited(t *testing.T) {
	t.Parallel()
	f, k := newFixture(t), newTokens()
	log, lines := auditLog(t)
	defer log.Flush()
	f.h = httpapi.NewServer(f.svc, httpapi.Options{Tokens: k, Entry: access.Holders, Audit: log}).HTTP.Handler
	admin := "Bearer " + k.of("admin", func(c *token.Claims) { c.Subject, c.ID = "root", "t-root" })
	w := f.must(t, "POST", "/v1/tokens", `{"subject":"agent-1","scope":"read:default","say":["user"],"actors":["agent-1*"],"for":"5m"}`,
		"Authorization", "Bearer "+k.of("write:default", forAgents))
	f.must(t, "DELETE", "/v1/tokens/t-ann", "", "Authorization", admin)
	if w := f.do(request("GET", at("s-1", ""), "", "Authorization", "Bearer "+decode[struct{ Token string }](t, w).Token)); w.Code != 401 {
		t.Errorf("a token that was made with a revoked one: %d %s", w.Code, w.Body)
	}
	got := lines()
	if len(got) != 3 || got[0].Token == nil || got[1].Token == nil {
		t.Fatalf("lines are %+v", got)
	}
	want := audit.Token{ID: "made", Subject: "agent-1", Scope: "read:default", Say: []string{"user"}, Actors: []string{"agent-1*"},
		Expires: k.now.Add(5 * time.Minute), Parent: "t-ann", Local: true}
	if l := got[0]; l.Kind != audit.KindToken || l.ByToken != "t-ann" || fmt.Sprint(*l.Token) != fmt.Sprint(want) {
		t.Errorf("line of the new token: %+v, %+v", l, *l.Token)
	}
	if l := got[1]; l.Kind != audit.KindAct || l.By != "root" || l.Token.ID != "t-ann" {
		t.Errorf("line of the revocation: %+v, %+v", l, *l.Token)
	}
}
