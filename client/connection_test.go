package client

import (
	"context"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

// TestAbandonedCallClosesItsConnection: at a node that offers HTTP/2, a call does not use the connection
// on which an earlier call got no answer.
func TestAbandonedCallClosesItsConnection(t *testing.T) {
	t.Parallel()
	abandoned, abandon := context.WithCancel(t.Context())
	defer abandon()
	from := make(chan string, 2)
	node := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		from <- r.RemoteAddr
		if r.URL.Path == "/silent" {
			abandon()
			<-r.Context().Done()
		}
		_, _ = io.WriteString(w, "{}")
	}))
	node.EnableHTTP2 = true
	node.StartTLS()
	defer node.Close()
	c, err := New(node.URL)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Trust(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: node.Certificate().Raw})); err != nil {
		t.Fatal(err)
	}
	defer c.http.CloseIdleConnections()
	for _, call := range []struct {
		ctx  context.Context
		path string
	}{{abandoned, "/silent"}, {t.Context(), "/"}} {
		r, err := http.NewRequestWithContext(call.ctx, "GET", node.URL+call.path, nil)
		if err != nil {
			t.Fatal(err)
		}
		if resp, err := c.http.Do(r); err == nil {
			resp.Body.Close()
		} else if call.ctx.Err() == nil {
			t.Fatal(err)
		}
	}
	if first, second := <-from, <-from; first == second {
		t.Errorf("both calls came from %s", first)
	}
}
