// Package metrics gives a node's metrics to Prometheus.
//
// Requests are counted as they are answered (requests.go). All other metrics of causeway are read from a [Snapshot] at
// each scrape (snapshot.go), so that they cost nothing in between. docs/reference/metrics.md is generated from a node's answer.
package metrics

import (
	"log/slog"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// Registry holds the metrics of one server. Several nodes may run in one process, so nothing is registered globally.
type Registry struct {
	registry *prometheus.Registry
	requests requests
	log      promhttp.Logger
}

// NewRegistry returns a registry with the metrics of requests, of the process and of the Go runtime.
func NewRegistry(log *slog.Logger) *Registry {
	m := &Registry{registry: prometheus.NewRegistry(), requests: newRequests(), log: slog.NewLogLogger(log.Handler(), slog.LevelWarn)}
	m.registry.MustRegister(m.requests.total, m.requests.seconds,
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// Serve answers a scrape with the registry's metrics and those of the snapshot. A series that is not valid, such as the
// second one of two with the same labels, is logged and left out. The others are still sent.
func (m *Registry) Serve(w http.ResponseWriter, r *http.Request, s *Snapshot) {
	scrape := prometheus.NewRegistry() // the snapshot belongs to this request alone
	scrape.MustRegister(s)
	promhttp.HandlerFor(prometheus.Gatherers{m.registry, scrape},
		promhttp.HandlerOpts{ErrorLog: m.log, ErrorHandling: promhttp.ContinueOnError}).ServeHTTP(w, r)
}
