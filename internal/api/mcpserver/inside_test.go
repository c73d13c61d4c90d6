package mcpserver_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/api/mcpserver"
)

// TestHostsAndOrigins: /mcp answers under the names and to the pages that the API allows, and to no others.
func TestHostsAndOrigins(t *testing.T) {
	t.Parallel()
	const page = "https://shop.test"
	options := httpapi.Options{Agents: mcpserver.Handler, Hosts: []string{"till.test"}, AllowOrigins: []string{page}}
	api := httptest.NewServer(httpapi.NewServer(&httpapitest.Service{}, options).HTTP.Handler)
	t.Cleanup(api.Close)
	for _, c := range []struct {
		method, host, origin string
		status               int
		allowsHeaders        bool
	}{
		{"POST", "till.test", "", 200, false},
		{"POST", "other.test", "", 403, false},
		{"POST", "localhost", page, 200, false},
		{"POST", "localhost", "https://other.test", 403, false},
		{"OPTIONS", "localhost", page, 204, true},
		{"OPTIONS", "localhost", "https://other.test", 405, false},
	} {
		call := strings.NewReader(`{"jsonrpc": "2.0", "id": 1, "method": "tools/list"}`)
		r, err := http.NewRequestWithContext(t.Context(), c.method, api.URL+"/mcp", call)
		if err != nil {
			t.Fatal(err)
		}
		r.Host = c.host
		r.Header = http.Header{
			"Origin": {c.origin}, "Access-Control-Request-Method": {"POST"}, "Mcp-Protocol-Version": {"2025-06-18"},
			"Content-Type": {"application/json"}, "Accept": {"application/json, text/event-stream"},
		}
		resp, err := api.Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != c.status {
			t.Errorf("%s at %s from %q = %d, want %d", c.method, c.host, c.origin, resp.StatusCode, c.status)
		}
		allowed := resp.Header.Get("Access-Control-Allow-Headers")
		for _, name := range []string{"Mcp-Protocol-Version", "Mcp-Method", "Mcp-Name"} {
			if strings.Contains(allowed, name) != c.allowsHeaders {
				t.Errorf("%s from %q allows %q, want %s: %t", c.method, c.origin, allowed, name, c.allowsHeaders)
			}
		}
	}
}
