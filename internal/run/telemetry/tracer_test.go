package telemetry

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	endpointVar = "OTEL_EXPORTER_OTLP_ENDPOINT"
	traceparent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
)

type vars = map[string]string

// fromEnv returns a tracer under these variables and no others, and its log.
func fromEnv(t *testing.T, set vars) (*Tracer, *bytes.Buffer) {
	t.Helper()
	for _, v := range os.Environ() {
		if name, _, _ := strings.Cut(v, "="); strings.HasPrefix(name, "OTEL_") {
			t.Setenv(name, "")
		}
	}
	for name, value := range set {
		t.Setenv(name, value)
	}
	var said bytes.Buffer
	tr := FromEnv("edge-1", "1.0", time.Now, slog.New(slog.NewTextHandler(&said, nil)))
	t.Cleanup(func() { closeTracer(t, tr) })
	return tr, &said
}

func closeTracer(t *testing.T, tr *Tracer) {
	t.Helper()
	if err := tr.Close(); err != nil {
		t.Error(err)
	}
}

// flush waits until the spans that ended are exported. Unlike Close, it does not give up after a second.
func flush(t *testing.T, tr *Tracer) {
	t.Helper()
	if err := tr.provider.ForceFlush(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// collector starts a server that gives each request the same answer, and returns its address and its latest request.
func collector(t *testing.T, status int, answer string) (string, *atomic.Pointer[http.Request]) {
	var last atomic.Pointer[http.Request]
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		last.Store(r.Clone(context.Background()))
		w.Header().Set("Content-Type", "application/x-protobuf")
		w.WriteHeader(status)
		if _, err := io.WriteString(w, answer); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL, &last
}

// recorded returns a tracer under these variables, and a recorder of its spans.
func recorded(t *testing.T, set vars) (*Tracer, *tracetest.SpanRecorder) {
	set[endpointVar], _ = collector(t, 200, "")
	tr, _ := fromEnv(t, set)
	spans := tracetest.NewSpanRecorder()
	tr.provider.RegisterSpanProcessor(spans)
	t.Cleanup(func() {
		if err := tr.provider.ForceFlush(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return tr, spans
}

func traced(header string) *http.Request {
	return &http.Request{Header: http.Header{"Traceparent": {header}}}
}

func ops(n int) []session.Op {
	list := make([]session.Op, n)
	for i := range list {
		list[i] = session.Op{Dot: vclock.Dot{Origin: "edge-1~k3x9a0qz", Seq: vclock.Seq(i + 1)}, Space: "default", Session: "hello"}
		list[i].Stamp.Wall = uint64(time.Now().UnixMilli())
	}
	return list
}

// TestOff: without the address of a collector there is no tracer, and what nodes call costs nothing.
func TestOff(t *testing.T) {
	address, _ := collector(t, 200, "")
	for _, set := range []vars{{}, {"OTEL_SERVICE_NAME": "x"}, {endpointVar: " "}, {"OTEL_TRACES_EXPORTER": "otlp"},
		{endpointVar: address, "OTEL_SDK_DISABLED": "true"}, {endpointVar: address, "OTEL_TRACES_EXPORTER": "none"}} {
		tr, said := fromEnv(t, set)
		if tr != nil || said.Len() > 0 {
			t.Fatalf("%v gives a tracer or a warning: %s", set, said)
		}
		written, r := ops(1), traced(traceparent)
		if n := testing.AllocsPerRun(100, func() {
			_, call := tr.Call(r)
			tr.Wrote(CallOf(r.Context()), tr.Now(), written)
			tr.Passed("apply", tr.Now(), nil, 1)
			tr.Mark("default", nil)
			call.End("GET", "/", "", 200)
		}); n > 0 {
			t.Errorf("without a tracer a write allocates %v times", n)
		}
	}
}

// TestWrongEndpoint: a wrong address turns traces off with a warning. The SDK's default address is not used instead.
func TestWrongEndpoint(t *testing.T) {
	for _, address := range []string{"collector:4318", "collector", "http://", "http://:4318", "grpc://collector", "http://me:secret@[collector"} {
		tr, said := fromEnv(t, vars{endpointVar: address})
		if tr != nil || !strings.Contains(said.String(), endpointVar) || strings.Contains(said.String(), "secret") {
			t.Errorf("%s gives the tracer %v and the log %s", address, tr, said)
		}
	}
}

// TestRequest: the variables decide where and how spans are posted.
func TestRequest(t *testing.T) {
	address, last := collector(t, 200, "")
	for _, c := range []struct {
		set                 vars
		uri, header, wanted string
	}{
		{vars{endpointVar: address}, "/v1/traces", "Content-Type", "application/x-protobuf"},
		{vars{endpointVar: address + "/otel/", "OTEL_EXPORTER_OTLP_HEADERS": "Authorization=Bearer%20x"}, "/otel/v1/traces", "Authorization", "Bearer x"},
		{vars{endpointVar: address + "/other", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT": address + "/spans/"}, "/spans/", "Authorization", ""},
		{vars{"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT": strings.Replace(address, "//", "//me:secret@", 1) + "/spans?key=1"},
			"/spans?key=1", "Authorization", "Basic bWU6c2VjcmV0"},
		{vars{endpointVar: address, "OTEL_EXPORTER_OTLP_COMPRESSION": "gzip"}, "/v1/traces", "Content-Encoding", "gzip"},
		{vars{endpointVar: address, "OTEL_EXPORTER_OTLP_PROTOCOL": "http/json"}, "/v1/traces", "Content-Type", "application/json"},
		{vars{endpointVar: address, "OTEL_EXPORTER_OTLP_PROTOCOL": "grpc"}, "/v1/traces", "Content-Type", "application/x-protobuf"},
	} {
		tr, said := fromEnv(t, c.set)
		tr.Wrote(nil, tr.Now(), ops(1))
		flush(t, tr)
		r := last.Swap(nil)
		if r == nil {
			t.Fatalf("%v: nothing was sent: %s", c.set, said)
		}
		if r.RequestURI != c.uri || r.Header.Get(c.header) != c.wanted {
			t.Errorf("%v: got %s with %v, want %s with %s %q", c.set, r.RequestURI, r.Header, c.uri, c.header, c.wanted)
		}
	}
}

// TestCounts: spans count as sent or dropped, as the collector answers.
func TestCounts(t *testing.T) {
	for _, c := range []struct {
		status  int
		answer  string
		dropped uint64
	}{
		{200, "", 0},
		{200, "\x0a\x04\x12\x02hm", 0}, // a partial success with only a warning
		{200, "\x0a\x02\x08\x01", 1},   // a partial success that rejects one span
		{400, "no", 1},
	} {
		address, _ := collector(t, c.status, c.answer)
		tr, said := fromEnv(t, vars{endpointVar: address})
		tr.Wrote(nil, tr.Now(), ops(1))
		flush(t, tr)
		if sent, dropped, _ := tr.Counts(); dropped != c.dropped || sent != 1-c.dropped || (said.Len() > 0) != (c.dropped > 0) {
			t.Errorf("%d %q: %d spans are sent and %d dropped; the log says %s", c.status, c.answer, sent, dropped, said)
		}
	}
}

func TestResource(t *testing.T) {
	for _, c := range []struct {
		set  vars
		want []string
	}{
		{vars{}, []string{"service.name=edge-1", "service.instance.id=edge-1", "service.version=1.0"}},
		{vars{"OTEL_RESOURCE_ATTRIBUTES": "service.name=edges,service.instance.id=x,shop=a%2Fb,wrong"},
			[]string{"service.name=edges", "service.instance.id=edge-1", "shop=a/b"}},
		{vars{"OTEL_RESOURCE_ATTRIBUTES": "service.name=edges", "OTEL_SERVICE_NAME": "shops"}, []string{"service.name=shops"}},
	} {
		tr, spans := recorded(t, c.set)
		tr.Wrote(nil, tr.Now(), ops(1))
		got := spans.Ended()[0].Resource().String() + ","
		for _, want := range c.want {
			if !strings.Contains(got, want+",") {
				t.Errorf("%v: the resource %s lacks %s", c.set, got, want)
			}
		}
	}
}

// TestIDsAndTimes: the ids of an op's trace are those that released nodes derive, and all times are the node's.
func TestIDsAndTimes(t *testing.T) {
	tr, spans := recorded(t, vars{})
	corrected := time.Now().Add(time.Hour)
	tr.now = func() time.Time { return corrected }
	_, call := tr.Call(traced(traceparent))
	written := ops(1)
	tr.Wrote(call, tr.Now(), written)
	change := session.ChangeOf(&written[0])
	delivered := tr.Delivery("default", &change)
	delivered()
	delivered()
	call.End("POST", "/messages", "hello", 201)
	ended := spans.Ended()
	if len(ended) != 3 {
		t.Fatalf("got %d spans, want write, deliver and the call", len(ended))
	}
	const want = "b6c48809e8e20ddb470c4762471cffcf6199ac4858289507" // the start of the SHA-256 of "default\x00" and the op
	root, parent := ended[0].SpanContext(), ended[1].Parent()
	if got := root.TraceID().String() + root.SpanID().String(); got != want || !parent.WithRemote(false).Equal(root) {
		t.Errorf("the write of %s has the ids %s, want %s; the delivery is below %v", change.Dot, got, want, parent)
	}
	for _, span := range ended {
		if !span.StartTime().Equal(corrected) || !span.EndTime().Equal(corrected) {
			t.Errorf("%s lasts from %v to %v, want both at %v", span.Name(), span.StartTime(), span.EndTime(), corrected)
		}
	}
}

// TestSampler: one ratio records the same ops at all nodes, a smaller one some of them.
func TestSampler(t *testing.T) {
	address, _ := collector(t, 200, "")
	for _, c := range []struct {
		sampler, arg string
		low, high    int // of 1000 ops
		warns        bool
	}{
		{"", "", 1000, 1000, false}, {"always_on", "", 1000, 1000, false}, {"always_off", "", 0, 0, false},
		{"traceidratio", "0.25", 200, 300, false}, {"parentbased_traceidratio", "0.25", 200, 300, false},
		{"traceidratio", "0", 0, 0, false}, {"traceidratio", "2", 1000, 1000, true}, {"xray", "", 1000, 1000, true},
	} {
		set := vars{endpointVar: address, "OTEL_TRACES_SAMPLER": c.sampler, "OTEL_TRACES_SAMPLER_ARG": c.arg}
		one, said := fromEnv(t, set)
		two, _ := fromEnv(t, set)
		if strings.Contains(said.String(), "WARN") != c.warns {
			t.Errorf("%s %s: the log says %s", c.sampler, c.arg, said)
		}
		n := 0
		for _, op := range ops(1000) {
			change := session.ChangeOf(&op)
			at, ok := one.of("default", &change)
			span := two.under("apply", "default", &change, two.Now())
			if ok != (span != nil) || ok && (!span.IsRecording() || span.SpanContext().TraceID() != at.TraceID()) {
				t.Fatalf("two nodes disagree on %s", change.Dot)
			}
			if ok {
				n++
			}
		}
		if n < c.low || n > c.high {
			t.Errorf("%s %s records %d of 1000 ops", c.sampler, c.arg, n)
		}
	}
}

// TestCall: only a call with a valid traceparent gets a span. A parent-based sampler lets the caller decide.
func TestCall(t *testing.T) {
	unsampled := strings.TrimSuffix(traceparent, "01") + "00"
	for _, c := range []struct {
		sampler, header string
		want            bool
	}{
		{"", traceparent, true}, {"", unsampled, false}, {"", "", false}, {"always_on", traceparent[:54], false},
		{"always_on", unsampled, true}, {"always_off", traceparent, false}, {"parentbased_always_off", traceparent, true},
	} {
		tr, _ := recorded(t, vars{"OTEL_TRACES_SAMPLER": c.sampler})
		if r, call := tr.Call(traced(c.header)); (call != nil) != c.want || CallOf(r.Context()) != call {
			t.Errorf("sampler %q with %q gives the call %v, want one: %v", c.sampler, c.header, call, c.want)
		}
	}
}

// TestNameIsNotUTF8: a request for such a session does not cost the batch that its span is in.
func TestNameIsNotUTF8(t *testing.T) {
	tr, _ := recorded(t, vars{})
	_, call := tr.Call(traced(traceparent))
	call.End("GET", "/sessions/{session}", "\xff", 400)
	flush(t, tr)
	if sent, dropped, _ := tr.Counts(); sent != 1 {
		t.Errorf("%d spans are sent and %d dropped", sent, dropped)
	}
}

// hanging is an exporter that does not answer until it is back.
type hanging struct {
	tracetest.NoopExporter
	back atomic.Bool
}

func (h *hanging) ExportSpans(ctx context.Context, _ []sdktrace.ReadOnlySpan) error {
	if !h.back.Load() {
		<-ctx.Done()
	}
	return ctx.Err()
}

// TestCollectorAway: neither a write nor a shutdown waits for a collector that does not answer. Spans that find no
// place are counted, and when the collector is back it gets those that waited. Time is simulated.
func TestCollectorAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said bytes.Buffer
		to, tr := &hanging{}, &Tracer{now: time.Now, sampler: sdktrace.AlwaysSample()}
		tr.provide(nil, batch(to, &tr.counts, slog.New(slog.NewTextHandler(&said, nil))))
		begun := time.Now()
		tr.Wrote(nil, tr.Now(), ops(10_000))
		if _, dropped, _ := tr.Counts(); dropped != 10_000-queued || time.Since(begun) > 0 {
			t.Errorf("%d spans are dropped, and writes waited for %v", dropped, time.Since(begun))
		}
		time.Sleep(45 * time.Second) // the first batch is given up, and the second hangs
		to.back.Store(true)
		time.Sleep(time.Minute)
		synctest.Wait()
		if sent, _, _ := tr.Counts(); sent < queued-2*batched || sent > queued-batched || strings.Count(said.String(), "does not take spans") != 1 {
			t.Errorf("%d spans are sent, and the log says\n%s", sent, &said)
		}
		to.back.Store(false)
		tr.Wrote(nil, tr.Now(), ops(2000))
		begun = time.Now()
		closeTracer(t, tr)
		if sent, dropped, _ := tr.Counts(); sent+dropped != 12_000 || time.Since(begun) != parting {
			t.Errorf("after a shutdown of %v, %d spans are sent and %d dropped, want 12000 together", time.Since(begun), sent, dropped)
		}
	})
}

// TestCloseSends: a node that stops sends the spans that wait. Time is simulated, so the second does not run out.
func TestCloseSends(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := &Tracer{now: time.Now, sampler: sdktrace.AlwaysSample()}
		tr.provide(nil, batch(tracetest.NewNoopExporter(), &tr.counts, slog.New(slog.DiscardHandler)))
		tr.Wrote(nil, tr.Now(), ops(10))
		closeTracer(t, tr)
		if sent, _, _ := tr.Counts(); sent != 10 {
			t.Errorf("%d of 10 spans are sent", sent)
		}
	})
}
