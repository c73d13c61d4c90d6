package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// TestExamineEdge follows an edge through a cut, from the core alone.
func TestExamineEdge(t *testing.T) {
	t.Parallel()
	c := e2etest.NewFounded(t, 1)
	data, file, token := c.CoreConfig.Data, filepath.Join(c.Dir, "core.yaml"), filepath.Join(c.Dir, "token")
	for path, text := range map[string]string{file: fmt.Sprintf("data: %q\n", data),
		token: ok(t, "token", "create", "ann", "--data", data, "--scope", "read:*,status")} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	shows := func(code int, want string, args ...string) {
		t.Helper()
		e2etest.Await(t, fmt.Sprint(args, " shows ", want), func() bool {
			got, out, errs := cli(t, "", args...)
			return got == code && strings.Contains(strings.Join(strings.Fields(out+errs), " "), want)
		})
	}
	examine := []string{"status", "--config", file, "--edge", "edge-1"}
	shows(exitOK, "msg=attached", examine...)
	shows(exitFailed, "scope_missing", "status", "--edge", "edge-1", "--node", c.CoreURL, "--token-file", token)
	shows(exitFailed, "node_not_found", "status", "--edge", "edge-9", "--data", data)
	shows(exitUsage, "does not go with", append(examine, "--ready")...)

	c.Sites[0].Cut(false)
	shows(exitOK, "unknown - unknown", "status", "--config", file)
	shows(exitOK, "away", "cluster", "nodes", "--data", data)
	shows(exitFailed, "the edge is cut off", examine...)
	if page := e2etest.Page(t, c.CoreURL+"/metrics"); strings.Contains(page, "causeway_edge_backlog_ops{") ||
		!strings.Contains(page, `causeway_edge_state{node="edge-1",state="away"} 1`) {
		t.Errorf("the metrics of an edge that is cut off:\n%s", page)
	}
	c.Sites[0].Cut(true)
	shows(exitOK, "the link was lost", examine...)
}

func TestStatusFindsTheNode(t *testing.T) {
	t.Parallel()
	s := httptest.NewTLSServer(http.NotFoundHandler())
	defer s.Close()
	url := localURL(s.Listener.Addr().String())
	if got := firstListening(t.Context(), "http://no port", url); got != url {
		t.Errorf("firstListening = %s, want %s", got, url)
	}
	if code, _, errs := cli(t, "", "status", "--node", url); code != exitFailed || !strings.Contains(errs, "needs HTTPS and a token") {
		t.Errorf("plain HTTP at an HTTPS API: exit %d, %s", code, errs)
	}
}
