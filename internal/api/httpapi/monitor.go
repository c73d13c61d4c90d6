package httpapi

import (
	"cmp"
	"log/slog"
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/metrics"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/service"
)

// Monitoring returns a handler that has only the probes and the metrics, and asks for no token.
func (s *Server) Monitoring() http.Handler {
	a, mux := s.api, http.NewServeMux()
	who := access.Scraper()
	for pattern, serve := range map[string]func(http.ResponseWriter, *http.Request) error{
		"GET /healthz": a.health, "GET /readyz": a.ready, "GET /metrics": a.serveMetrics,
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			err := a.ownHost(r)
			if err == nil {
				err = serve(w, r.WithContext(service.WithClient(r.Context(), who)))
			}
			if err != nil {
				exchange.Refuse(w, r, a.log, err)
			}
		})
	}
	return mux
}

func (a *api) health(w http.ResponseWriter, _ *http.Request) error {
	return exchange.Reply(w, http.StatusOK, &healthAnswer{"ok"})
}

func (a *api) ready(w http.ResponseWriter, r *http.Request) error {
	q := parse.NewQuery(r)
	local := q.OneOf("durability", "core", "local") == "local"
	if q.Err != nil {
		return q.Err
	}
	err := cmp.Or(a.openai.Ready(), a.svc.Ready(r.Context()))
	if err == nil && !local && a.serves != nil {
		err = a.serves()
	}
	if err != nil {
		return problem.New("not_ready", "%v", err)
	}
	return exchange.Reply(w, http.StatusOK, &healthAnswer{"ready"})
}

// serveMetrics answers a scrape of Prometheus.
func (a *api) serveMetrics(w http.ResponseWriter, r *http.Request) error {
	status, err := a.svc.Status(service.WithBrief(r.Context()))
	if err != nil {
		return err
	}
	totals, err := a.svc.WaitingTotals(r.Context())
	if err != nil { // the other metrics matter most when the store fails
		a.log.Warn("waiting sessions not counted", slog.Any("error", err))
	}
	w.Header().Set("X-Content-Type-Options", "nosniff")
	a.metrics.Serve(w, r, &metrics.Snapshot{Status: status, Waiting: totals, Live: a.hub.Stats(), Refused: a.audit.Log.Refused(), Traces: a.traces})
	return nil
}
