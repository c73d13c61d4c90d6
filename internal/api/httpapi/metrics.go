package httpapi

import (
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/metrics"
)

// serveMetrics answers a scrape of Prometheus.
func (a *api) serveMetrics(w http.ResponseWriter, r *http.Request) error {
	status, err := a.svc.Status(r.Context())
	if err != nil {
		return err
	}
	w.Header().Set("X-Content-Type-Options", "nosniff")
	a.metrics.Serve(w, r, &metrics.Snapshot{Status: status, Live: a.hub.Stats(), Refused: a.audit.log.Refused(), Traces: a.traces})
	return nil
}
