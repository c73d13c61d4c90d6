package telemetry

import (
	"context"
	"net/url"
	"strconv"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/causeway-sync/causeway/internal/format/responses"
)

// The values of [ModelCall.Operation].
const (
	Chat       = "chat"
	Embeddings = "embeddings"
)

// ModelCall is a finished call of one model server, with its retries. It has no text of the conversation.
type ModelCall struct {
	Operation      string
	Model, Serves  string // the names of the model for clients, and at the server
	Server         *url.URL
	Space, Session string // Session may be empty
	Fallback       bool

	Begun        time.Time
	FirstOutput  time.Time        // zero: there was none
	Usage        *responses.Usage // nil: the server told none
	FinishReason string           // may be empty
	ErrorType    string           // a class of errors, never a server's message; empty: the call succeeded
}

// CalledModel records a call that has just ended, by OpenTelemetry's conventions for generative AI. The span belongs to the
// client's trace if ctx is from [Tracer.Continue], and else starts a trace.
func (t *Tracer) CalledModel(ctx context.Context, c *ModelCall) {
	if t == nil {
		return
	}
	model := text("gen_ai.request.model", c.Serves)
	_, span := t.spans.Start(ctx, c.Operation+" "+model.Value.AsString(), trace.WithSpanKind(trace.SpanKindClient),
		trace.WithTimestamp(t.now().Add(-time.Since(c.Begun))),
		trace.WithAttributes(model, attribute.String("gen_ai.operation.name", c.Operation),
			attribute.String("gen_ai.provider.name", "openai"), // the API; the node does not know who runs the server
			text("server.address", c.Server.Hostname()), attribute.Int("server.port", portOf(c.Server))))
	defer t.end(span)
	span.SetAttributes(text("causeway.space", c.Space), text("causeway.model", c.Model), attribute.Bool("causeway.fallback", c.Fallback))
	setConversation(span, c.Session)
	if c.Operation == Chat { // whatever the client has asked for
		span.SetAttributes(attribute.Bool("gen_ai.request.stream", true))
	}
	if !c.FirstOutput.IsZero() {
		span.SetAttributes(attribute.Float64("gen_ai.response.time_to_first_chunk", c.FirstOutput.Sub(c.Begun).Seconds()))
	}
	if c.ErrorType != "" {
		span.SetAttributes(attribute.String("error.type", c.ErrorType))
		span.SetStatus(codes.Error, "")
		return
	}
	span.SetAttributes(text("gen_ai.response.model", c.Serves))
	if c.FinishReason != "" {
		span.SetAttributes(attribute.StringSlice("gen_ai.response.finish_reasons", []string{c.FinishReason}))
	}
	if u := c.Usage; u != nil {
		setTokens(span, "gen_ai.usage.input_tokens", u.Input)
		setTokens(span, "gen_ai.usage.output_tokens", u.Output)
		setTokens(span, "gen_ai.usage.cache_read.input_tokens", u.Cached)
		setTokens(span, "gen_ai.usage.reasoning.output_tokens", u.Reasoning)
	}
}

func setTokens(span trace.Span, key string, n uint32) {
	if n > 0 {
		span.SetAttributes(attribute.Int64(key, int64(n)))
	}
}

func portOf(server *url.URL) int {
	if port, err := strconv.Atoi(server.Port()); err == nil {
		return port
	}
	if server.Scheme == "https" {
		return 443
	}
	return 80
}
