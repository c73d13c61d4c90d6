package metrics

import (
	"strconv"

	"github.com/causeway-sync/causeway/internal/service"
)

func (out sink) models(servers []service.ModelServer) {
	names := []string{"model", "position", "server_model"}
	up := out.gauge("causeway_model_server_up", "0 from a failed call or check until the model server answers again, else 1.", names...)
	answers := out.counter("causeway_model_answers_total", "Answers of a model server.", names...)
	fallbacks := out.counter("causeway_model_fallbacks_total", "Answers that a model server gave in place of one that was down.", names...)
	failures := out.counter("causeway_model_failures_total", "Calls to a model server that failed, without probes.", names...)
	unfit := out.counter("causeway_model_unfit_total", "Requests that a model server could not have taken. They can fail in an outage.", names...)
	for _, s := range servers {
		labels := []string{s.Model, strconv.Itoa(s.Position), s.Serves}
		up(oneIf(s.DownSince == nil), labels...)
		answers(float64(s.Answers), labels...)
		fallbacks(float64(s.Fallbacks), labels...)
		unfit(float64(s.Unfit), labels...)
		failures(float64(s.Failures), labels...)
	}
}
