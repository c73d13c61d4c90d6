package edge

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/cluster/membership"
	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
)

// hostStore is the [membership.Store] of a fixture.
type hostStore struct{ *syncfixture.Host }

func (s hostStore) Update(_ context.Context, do func(session.Tx) error) error {
	s.MustUpdate(do)
	return nil
}

func nearOfUnusedEdge(t *testing.T) *near {
	n := newNear(Config{}, nil, &front.Access{}, slog.New(slog.DiscardHandler))
	n.ids = &membership.EdgeIDs{Store: hostStore{syncfixture.NewHost(t, "till")}, Node: "till",
		Confirmed: func(session.Reader) ([]protocol.Feed, error) { return nil, nil }}
	return n
}

// TestNeighboursStayPlain: without certificates, neighbours beyond loopback are spoken to by HTTP, also after the
// first request.
func TestNeighboursStayPlain(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set(idsHeader, "")
		w.WriteHeader(http.StatusNoContent)
	}))
	defer server.Close()
	n := nearOfUnusedEdge(t)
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
	n := nearOfUnusedEdge(t)
	if _, err := n.post(t.Context(), strings.TrimPrefix(server.URL, "http://"), nil, false); err == nil {
		t.Error("a redirect counts as an answer")
	}
}
