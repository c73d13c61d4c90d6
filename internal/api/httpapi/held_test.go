package httpapi_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/auth/token"
)

// revokedAfter is when heldCall revokes its token: before any timeout of the server.
const revokedAfter = 10 * time.Second

// heldCall sends a request with a token that is revoked after revokedAfter. inTime fails the test unless it is called
// within five seconds after that.
func heldCall(t *testing.T, over func(*pipes) *pipes, o httpapi.Options, method string, path func(*http.Client) string, body io.Reader) (resp *http.Response, inTime func()) {
	t.Helper()
	k := newTokens()
	o.Tokens, o.Entry = k, access.Anybody
	client := over(serveWith(t, newFixture(t).svc, o)).client()
	r, err := http.NewRequest(method, "http://localhost"+path(client), body)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+k.of("admin"))
	r.Header.Set("Content-Type", "application/json")
	begun := time.Now()
	time.AfterFunc(revokedAfter, func() {
		if _, err := k.Revoke(context.Background(), token.Revocation{ID: "t-ann"}, ""); err != nil {
			t.Error(err)
		}
	})
	if resp, err = client.Do(r); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { resp.Body.Close() })
	return resp, func() {
		t.Helper()
		if took := time.Since(begun); took < revokedAfter || took > revokedAfter+5*time.Second {
			t.Errorf("the request ended after %v; its token was revoked after %v", took, revokedAfter)
		}
	}
}

func fixedPath(path string) func(*http.Client) string {
	return func(*http.Client) string { return path }
}

func wantRevoked(t *testing.T, resp *http.Response) {
	t.Helper()
	if text := readAll(t, resp.Body); resp.StatusCode != 401 || !strings.Contains(text, "token_revoked") || strings.Contains(text, "secret") {
		t.Errorf("answer = %d %s, want token_revoked", resp.StatusCode, text)
	}
}

func TestLongPollEndsWithToken(t *testing.T) {
	t.Parallel()
	eachProtocol(t, func(t *testing.T, over func(*pipes) *pipes) {
		resp, inTime := heldCall(t, over, httpapi.Options{}, "GET", func(c *http.Client) string {
			return "/v1/spaces/default/changes?wait=5m&since=" + decodeNext(t, c, "http://localhost/v1/spaces/default/changes?limit=1000")
		}, nil)
		inTime()
		wantRevoked(t, resp)
	})
}

func TestSlowBodyEndsWithToken(t *testing.T) {
	t.Parallel()
	eachProtocol(t, func(t *testing.T, over func(*pipes) *pipes) {
		body, rest := io.Pipe()
		defer rest.Close()
		resp, inTime := heldCall(t, over, httpapi.Options{}, "POST", fixedPath(at("s-1", "messages")), io.MultiReader(strings.NewReader("{"), body))
		inTime()
		wantRevoked(t, resp)
	})
}

// TestDownloadEndsWithToken has a source that ignores its context and the errors of its writes.
func TestDownloadEndsWithToken(t *testing.T) {
	t.Parallel()
	for name, begins := range map[string]bool{"under way": true, "not begun": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			eachProtocol(t, func(t *testing.T, over func(*pipes) *pipes) {
				backup := func(_ context.Context, to io.Writer, _ bool) error {
					if begins {
						_, _ = to.Write(make([]byte, 64<<10))
					}
					time.Sleep(revokedAfter + 3*time.Second)
					_, _ = io.WriteString(to, "secret")
					return nil
				}
				resp, inTime := heldCall(t, over, httpapi.Options{Backup: backup}, "GET", fixedPath("/v1/backup"), nil)
				if !begins {
					wantRevoked(t, resp)
				} else if text, err := io.ReadAll(resp.Body); err == nil || strings.Contains(string(text), "secret") {
					t.Errorf("%d bytes and error %v, want an answer that is broken off", len(text), err)
				}
				inTime()
			})
		})
	}
}

// TestSlowReaderEndsWithToken: a write that waits for the client does not outlast the token.
func TestSlowReaderEndsWithToken(t *testing.T) {
	t.Parallel()
	eachProtocol(t, func(t *testing.T, over func(*pipes) *pipes) {
		written := make(chan error, 1)
		backup := func(_ context.Context, to io.Writer, _ bool) error {
			_, err := to.Write(make([]byte, 1<<20))
			written <- err
			return err
		}
		_, inTime := heldCall(t, over, httpapi.Options{Backup: backup}, "GET", fixedPath("/v1/backup"), nil)
		if err := <-written; err == nil {
			t.Error("the write succeeded")
		}
		inTime()
	})
}

// TestAgentsEndWithToken: a call of MCP that waits is refused, although it was posted.
func TestAgentsEndWithToken(t *testing.T) {
	t.Parallel()
	eachProtocol(t, func(t *testing.T, over func(*pipes) *pipes) {
		agents := func(int64, func(*http.Request) httpapi.Caller) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				<-r.Context().Done()
				_, _ = io.WriteString(w, "secret")
			})
		}
		resp, inTime := heldCall(t, over, httpapi.Options{Agents: agents}, "POST", fixedPath("/mcp"), nil)
		inTime()
		wantRevoked(t, resp)
	})
}
