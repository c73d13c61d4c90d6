package metrics

import (
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// requests are the metrics of answered requests.
type requests struct {
	total   *prometheus.CounterVec
	seconds *prometheus.HistogramVec
}

func newRequests() requests {
	return requests{
		total: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "causeway_http_requests_total", Help: "Requests answered, by route and class of status.",
		}, []string{"method", "route", "class"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "causeway_http_request_seconds", Help: "Time from the end of the headers to the answer.",
			Buckets: []float64{0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1, 5, 60},
		}, []string{"method", "route"}),
	}
}

// Route counts the requests of one route. A series is created by the first request that it counts, so unused routes
// do not appear in a scrape. Later requests take no lock and look up no label.
type Route struct {
	classes [6]func() prometheus.Counter // by the first digit of the status
	seconds func() prometheus.Observer
}

// Route returns the counters of a route.
func (m *Registry) Route(method, path string) *Route {
	r := &Route{seconds: sync.OnceValue(func() prometheus.Observer { return m.requests.seconds.WithLabelValues(method, path) })}
	for class := range r.classes {
		r.classes[class] = sync.OnceValue(func() prometheus.Counter {
			return m.requests.total.WithLabelValues(method, path, strconv.Itoa(class)+"xx")
		})
	}
	return r
}

// Done counts a request that was answered.
func (r *Route) Done(status int, took time.Duration) {
	r.classes[min(max(status/100, 0), 5)]().Inc()
	r.seconds().Observe(max(took, 0).Seconds())
}
