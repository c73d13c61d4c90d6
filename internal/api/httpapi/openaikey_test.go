package httpapi_test

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
)

func TestPlaceholderKeyCountsAsNoKey(t *testing.T) {
	t.Parallel()
	const models = "/v1/spaces/shop/openai/models"
	k := newTokens()
	expired := k.of("read:shop")
	k.pass(1000 * time.Hour)
	loopback := context.WithValue(t.Context(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	for entry, allowed := range map[access.Entry]int{access.Machine: 1, access.Anybody: 2, access.Holders: 0} {
		server := httpapi.NewServer(&httpapitest.Service{}, httpapi.Options{Tokens: k, Entry: entry})
		status := func(host, path, via, authorization string) int {
			w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(loopback, "GET", "http://"+host+path, nil)
			r.Header.Set("Via", via)
			r.Header.Set("Authorization", authorization)
			server.HTTP.Handler.ServeHTTP(w, r)
			return w.Code
		}
		for i, way := range []struct{ host, via string }{{"localhost", ""}, {"localhost", "1.1 proxy"}, {"other.example", ""}} {
			bare, got := status(way.host, models, way.via, ""), status(way.host, models, way.via, "Bearer sk-no_key")
			if got != bare || (got == http.StatusOK) != (i < allowed) {
				t.Errorf("entry %d, %+v: %d with a placeholder, and %d without a key", entry, way, got, bare)
			}
		}
		for key, path := range map[string]string{expired: models, expired[:20]: models, expired[5:]: models, "": models,
			"none": "/v1/spaces/openai/sessions"} {
			if got := status("localhost", path, "", "Bearer "+key); got != http.StatusUnauthorized {
				t.Errorf("entry %d: the key %q gets %d at %s", entry, key, got, path)
			}
		}
	}
}
