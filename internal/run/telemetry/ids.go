package telemetry

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"math/rand/v2"

	"go.opentelemetry.io/otel/trace"
)

// rootOf returns the ids of the first span of an op's trace. Every node derives the same ids, whatever its version.
func rootOf(space, dot string) trace.SpanContext {
	sum := sha256.Sum256([]byte(space + "\x00" + dot))
	return trace.NewSpanContext(trace.SpanContextConfig{
		TraceID: trace.TraceID(sum[:16]), SpanID: trace.SpanID(sum[16:24]), TraceFlags: trace.FlagsSampled,
	})
}

// rootKey is where the context that starts an op's first span has the result of [rootOf].
type rootKey struct{}

// ids is the SDK's generator of ids.
type ids struct{}

// NewIDs returns the derived ids of an op's first span, and random ids for any other span that starts a trace.
func (g ids) NewIDs(ctx context.Context) (trace.TraceID, trace.SpanID) {
	if root, ok := ctx.Value(rootKey{}).(trace.SpanContext); ok {
		return root.TraceID(), root.SpanID()
	}
	var id trace.TraceID
	binary.BigEndian.PutUint64(id[:8], rand.Uint64()|1)
	binary.BigEndian.PutUint64(id[8:], rand.Uint64())
	return id, g.NewSpanID(ctx, id)
}

// NewSpanID returns a random id for a span that has a parent.
func (ids) NewSpanID(context.Context, trace.TraceID) (id trace.SpanID) {
	binary.BigEndian.PutUint64(id[:], rand.Uint64()|1) // zero is not a valid id
	return id
}
