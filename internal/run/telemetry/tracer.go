// Package telemetry tells a collector of OpenTelemetry what happens to ops: when they were written, published to the
// core, applied at other nodes, and delivered to readers. It also traces the calls of model servers.
//
// The spans of an op are made at several nodes, which tell each other nothing of it. They are one trace all the same:
// its id, that of its first span, and whether it is recorded follow from the op's own name.
//
// OpenTelemetry's SDK makes and sends the spans. Each node has its own provider, and none is set globally, because a
// process may run several nodes beside a program with its own traces.
package telemetry

import (
	"context"
	"strings"
	"sync"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/sdk/resource"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Tracer makes spans. A nil Tracer makes none. No method but Close waits for the collector.
type Tracer struct {
	now      func() time.Time
	sampler  sdktrace.Sampler
	provider *sdktrace.TracerProvider
	spans    trace.Tracer
	counts   counts
}

// maxAge is how old an op may be to be traced: who fetches a whole space says nothing of its past.
const maxAge = 24 * time.Hour

// provide creates the tracer's provider, which gives the spans that end to a processor.
func (t *Tracer) provide(about *resource.Resource, to sdktrace.SpanProcessor) {
	t.provider = sdktrace.NewTracerProvider(sdktrace.WithResource(about), sdktrace.WithSampler(t.sampler),
		sdktrace.WithIDGenerator(ids{}), sdktrace.WithSpanProcessor(to))
	t.spans = t.provider.Tracer("github.com/causeway-sync/causeway")
}

// Close sends the spans that wait, for about a second at most.
func (t *Tracer) Close() error {
	if t == nil {
		return nil
	}
	return t.provider.Shutdown(context.Background())
}

// Now is when a span begins, in nanoseconds since 1970; zero without a tracer.
func (t *Tracer) Now() int64 {
	if t == nil {
		return 0
	}
	return t.now().UnixNano()
}

// Counts says how many spans the collector took, and how many nobody will see.
func (t *Tracer) Counts() (sent, dropped uint64, on bool) {
	if t == nil {
		return 0, 0, false
	}
	return uint64(t.counts.sent.Load()), uint64(t.counts.dropped.Load()), true
}

// records reports whether an op's trace is recorded. That depends only on its id, so nodes with one sampler agree.
func (t *Tracer) records(root trace.SpanContext) bool {
	asked := sdktrace.SamplingParameters{ParentContext: context.Background(), TraceID: root.TraceID()}
	return t.sampler.ShouldSample(asked).Decision == sdktrace.RecordAndSample
}

// of gives the first span of an op's trace; false if that is not recorded.
func (t *Tracer) of(space string, c *session.Change) (trace.SpanContext, bool) {
	root := rootOf(space, c.Dot)
	return root, t.records(root) && t.Now()-c.At.UnixNano() < int64(maxAge)
}

// Wrote tells of ops that were written here, for a call if that is traced.
func (t *Tracer) Wrote(call *Call, from int64, ops []session.Op) {
	if t == nil {
		return
	}
	for i := range ops {
		c := session.ChangeOf(&ops[i])
		root, ok := t.of(ops[i].Space, &c)
		if !ok {
			continue
		}
		span := t.start(context.WithValue(context.Background(), rootKey{}, root), "write", ops[i].Space, &c, from)
		if call != nil {
			span.AddLink(trace.Link{SpanContext: call.span.SpanContext()})
			call.span.AddLink(trace.Link{SpanContext: root})
		}
		t.end(span)
	}
}

// Passed tells that the last ops of a frame were published to the core, or applied here.
func (t *Tracer) Passed(what string, from int64, f *protocol.Frame, last int) {
	if t == nil || f.Sparse() { // the place of an entry in a sparse frame does not tell its number
		return
	}
	for i := max(len(f.Entries)-last, 0); i < len(f.Entries); i++ {
		dot := vclock.Dot{Origin: f.Origin, Seq: f.From + vclock.Seq(i)}
		if !t.records(rootOf(f.Space, dot.String())) {
			continue // without a look into it
		}
		if op, err := session.DecodeOp(f.Entries[i].Bytes); err == nil {
			c := session.ChangeOf(&op)
			if span := t.under(what, op.Space, &c, from); span != nil {
				t.end(span)
			}
		}
	}
}

// Delivery begins a span that ends when the first reader has the change: delivered is called for each. It is nil if
// the op is not traced.
func (t *Tracer) Delivery(space string, c *session.Change) (delivered func()) {
	if t == nil {
		return nil
	}
	span := t.under("deliver", space, c, t.Now())
	if span == nil {
		return nil
	}
	return sync.OnceFunc(func() { t.end(span) })
}

// Mark has changes say to which trace they belong, so that who acts on them can go on with it.
func (t *Tracer) Mark(space string, changes []session.Change) {
	if t == nil {
		return
	}
	for i := range changes {
		if root, ok := t.of(space, &changes[i]); ok {
			changes[i].Traceparent = "00-" + root.TraceID().String() + "-" + root.SpanID().String() + "-01"
		}
	}
}

// under begins a span below the first one of an op's trace; nil if that is not recorded.
func (t *Tracer) under(what, space string, c *session.Change, from int64) trace.Span {
	root, ok := t.of(space, c)
	if !ok {
		return nil
	}
	return t.start(trace.ContextWithRemoteSpanContext(context.Background(), root), what, space, c, from)
}

// start begins a span that names an op, but never has what the op says.
func (t *Tracer) start(ctx context.Context, what, space string, c *session.Change, from int64) trace.Span {
	_, span := t.spans.Start(ctx, what, trace.WithTimestamp(time.Unix(0, from)))
	span.SetAttributes(text("causeway.op", c.Dot), text("causeway.space", space), text("causeway.change", c.Type))
	setConversation(span, c.Session)
	return span
}

// end ends a span by the corrected clock.
func (t *Tracer) end(span trace.Span) { span.End(trace.WithTimestamp(t.now())) }

// setConversation names the session, if there is one, as the conventions for generative AI have it.
func setConversation(span trace.Span, id string) {
	if name, _ := session.NameOf(id); name != "" {
		span.SetAttributes(text("gen_ai.conversation.id", name))
	}
}

// text returns an attribute whose value comes from outside. Protobuf refuses a whole batch for one string that is not UTF-8.
func text(key, value string) attribute.KeyValue {
	return attribute.String(key, strings.ToValidUTF8(value, "\uFFFD"))
}
