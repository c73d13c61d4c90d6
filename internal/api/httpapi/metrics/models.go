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
	input := out.counter("causeway_model_input_tokens_total", "Input tokens that a model server has reported, without probes.", names...)
	output := out.counter("causeway_model_output_tokens_total", "Output tokens that a model server has reported, without probes.", names...)
	uncounted := out.counter("causeway_model_uncounted_total", "Answers without a token count: the server gave none, or the answer was broken off.", names...)
	firstToken := out.histogram("causeway_model_first_token_seconds", "Time from a call of a model server to its first output.", names...)
	for _, s := range servers {
		labels := []string{s.Model, strconv.Itoa(s.Position), s.Serves}
		up(oneIf(s.DownSince == nil), labels...)
		answers(float64(s.Answers), labels...)
		fallbacks(float64(s.Fallbacks), labels...)
		unfit(float64(s.Unfit), labels...)
		failures(float64(s.Failures), labels...)
		input(float64(s.InputTokens), labels...)
		output(float64(s.OutputTokens), labels...)
		uncounted(float64(s.Uncounted), labels...)
		firstToken(&s.FirstToken, labels...)
	}
}

func (out sink) edgeModels(edges []service.EdgeStatus) {
	names := []string{"node", "model", "position", "server_model"}
	state := out.gauge("causeway_edge_model_state", "State of an edge's model server: answering, fallback, standby or down; always 1. Absent if not known.",
		append(names, "state")...)
	input := out.counter("causeway_edge_model_input_tokens_total", "Input tokens of an edge's model server, as of the edge's last report.", names...)
	output := out.counter("causeway_edge_model_output_tokens_total", "Output tokens of an edge's model server, as of the edge's last report.", names...)
	for i := range edges {
		e := &edges[i]
		for _, s := range e.Models {
			labels := []string{e.Node, s.Model, strconv.FormatUint(s.Position, 10), s.Serves}
			input(float64(s.InputTokens), labels...)
			output(float64(s.OutputTokens), labels...)
			if !e.Stale {
				state(1, append(labels, s.State)...)
			}
		}
	}
}
