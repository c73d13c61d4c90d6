package edge

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/front"
)

// TestNeighboursStayPlain: without certificates, neighbours beyond loopback are spoken to by HTTP, also after the
// first request.
func TestNeighboursStayPlain(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
	defer server.Close()
	n := newNear(Config{}, nil, &front.Access{}, slog.New(slog.DiscardHandler))
	if _, err := n.post(t.Context(), strings.TrimPrefix(server.URL, "http://"), nil, false); err != nil {
		t.Fatal(err)
	}
	if got := n.scheme("192.0.2.1:7101"); got != "http" {
		t.Errorf("got %s, want http", got)
	}
}

// TestNeighbourCannotRedirect checks that an answer comes only from the neighbour whose certificate limits it.
func TestNeighbourCannotRedirect(t *testing.T) {
	t.Parallel()
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the redirect was followed") }))
	defer other.Close()
	server := httptest.NewServer(http.RedirectHandler(other.URL, http.StatusTemporaryRedirect))
	defer server.Close()
	n := newNear(Config{}, nil, &front.Access{}, slog.New(slog.DiscardHandler))
	if _, err := n.post(t.Context(), strings.TrimPrefix(server.URL, "http://"), nil, false); err == nil {
		t.Error("a redirect counts as an answer")
	}
}
