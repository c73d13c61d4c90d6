package telemetry

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/causeway-sync/causeway/internal/format/responses"
)

func TestModelSpans(t *testing.T) {
	tr, recorder := recorded(t, vars{})
	begun := time.Now().Add(-time.Second)
	c := ModelCall{Operation: Chat, Model: "assistant", Serves: "small", Server: &url.URL{Scheme: "https", Host: "models.example"},
		Space: "shop", Session: "hello", Fallback: true, Begun: begun, FirstOutput: begun.Add(time.Second / 2),
		Usage: &responses.Usage{Input: 9, Output: 4}, FinishReason: "stop"}
	under := func(header string) *Call {
		r, call := tr.Call(traced(header))
		tr.CalledModel(tr.Continue(t.Context(), r), &c)
		return call
	}
	request := under(traceparent)
	under(strings.TrimSuffix(traceparent, "01") + "00")
	c.ErrorType = "429"
	under("")
	spans := recorder.Ended()
	if len(spans) != 2 {
		t.Fatalf("got %d spans, want 2: none for the client that records no trace", len(spans))
	}
	const want = "causeway.fallback=true,causeway.model=assistant,causeway.space=shop,gen_ai.conversation.id=hello," +
		"gen_ai.operation.name=chat,gen_ai.provider.name=openai,gen_ai.request.model=small,gen_ai.request.stream=true," +
		`gen_ai.response.finish_reasons=["stop"],gen_ai.response.model=small,gen_ai.response.time_to_first_chunk=0.5,` +
		"gen_ai.usage.input_tokens=9,gen_ai.usage.output_tokens=4,server.address=models.example,server.port=443"
	child, root := spans[0], spans[1]
	attributes := attribute.NewSet(child.Attributes()...)
	if got := attributes.Encoded(attribute.DefaultEncoder()); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if child.Name() != "chat small" || child.SpanKind() != trace.SpanKindClient || !child.Parent().Equal(request.span.SpanContext()) {
		t.Errorf("got %q of the kind %v below %v", child.Name(), child.SpanKind(), child.Parent())
	}
	if !root.SpanContext().IsValid() || root.Parent().IsValid() || root.Status().Code != codes.Error {
		t.Errorf("a failed call without a client's trace: %v below %v, %v", root.SpanContext(), root.Parent(), root.Status())
	}
}
