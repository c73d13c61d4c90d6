package telemetry

import (
	"context"
	"net/http"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
)

// Call is a call of a client that traces it. Methods of nil do nothing.
type Call struct {
	tracer *Tracer
	span   trace.Span
}

type callKey struct{}

// Call gives a request whose context knows the call, if the client's trace is recorded.
func (t *Tracer) Call(r *http.Request) (*http.Request, *Call) {
	if t == nil {
		return r, nil
	}
	// The parent comes from the headers alone: the request's context may have a span of a program that embeds the node.
	caller := propagation.TraceContext{}.Extract(context.Background(), propagation.HeaderCarrier(r.Header))
	if !trace.SpanContextFromContext(caller).IsValid() {
		return r, nil
	}
	_, span := t.spans.Start(caller, r.Method, trace.WithSpanKind(trace.SpanKindServer), trace.WithTimestamp(t.now()))
	if !span.IsRecording() {
		return r, nil
	}
	c := &Call{tracer: t, span: span}
	return r.WithContext(context.WithValue(r.Context(), callKey{}, c)), c
}

// Continue puts ctx into the trace of a request from [Tracer.Call], for work that may outlive the request.
func (t *Tracer) Continue(ctx context.Context, r *http.Request) context.Context {
	if t == nil {
		return ctx
	}
	if c := CallOf(r.Context()); c != nil {
		return trace.ContextWithSpan(context.WithValue(ctx, callKey{}, c), c.span)
	}
	return propagation.TraceContext{}.Extract(ctx, propagation.HeaderCarrier(r.Header)) // the client may have decided against a trace
}

// CallOf gives the call that ctx belongs to; nil if there is none.
func CallOf(ctx context.Context) *Call {
	c, _ := ctx.Value(callKey{}).(*Call)
	return c
}

// End ends the span of the call.
func (c *Call) End(method, route, session string, status int) {
	if c == nil {
		return
	}
	c.span.SetName(method + " " + route)
	c.span.SetAttributes(attribute.String("http.request.method", method), attribute.String("http.route", route),
		attribute.Int("http.response.status_code", status))
	setConversation(c.span, session)
	if status >= http.StatusInternalServerError {
		c.span.SetStatus(codes.Error, "")
	}
	c.tracer.end(c.span)
}
