package node_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

// answering remembers the node's answer to the last write.
type answering struct {
	*node.Node
	last service.Answer
}

func (a *answering) Write(ctx context.Context, cmd session.Command, level service.Durability) (_ service.Answer, err error) {
	a.last, err = a.Node.Write(ctx, cmd, level)
	return a.last, err
}

func TestBriefWriteDoesNotReadALargeSession(t *testing.T) {
	t.Parallel()
	n := &answering{Node: open(t, "edge-1")}
	values := []byte(`{"first":0`)
	for i := range writes.MaxAnswerRecords {
		values = fmt.Appendf(values, `,"k%d":1`, i)
	}
	write(t, n.Node, "s", session.OpenSession{Context: append(values, '}')})
	api := httpapi.NewServer(n, httpapi.Options{}).HTTP.Handler
	for _, brief := range []bool{false, true} {
		w := httptest.NewRecorder()
		url := fmt.Sprint("http://127.0.0.1/v1/spaces/default/sessions/s/context?brief=", brief)
		api.ServeHTTP(w, httptest.NewRequest(http.MethodPatch, url, strings.NewReader(fmt.Sprintf(`{"first":%t}`, brief))))
		doc, err := n.Session(t.Context(), "default", "s")
		if err != nil || w.Code != http.StatusOK || w.Header().Get("Causeway-Version") != doc.Version {
			t.Fatalf("brief %t: %d %v %s, %v; the session is at %s", brief, w.Code, w.Header(), w.Body, err, doc.Version)
		}
		if read := n.last.Document != nil; read == brief {
			t.Errorf("brief %t: the session was read: %t", brief, read)
		}
	}
}
