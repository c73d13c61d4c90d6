package telemetry

import (
	"context"
	"log/slog"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
)

const (
	queued  = 4096        // spans that wait at most, with those that are being sent
	batched = 512         // spans that are sent at a time
	every   = time.Second // the longest that a span waits for others
	parting = time.Second // for sending what is left when the node ends
)

// counts says what became of the spans that ended.
type counts struct{ waiting, sent, dropped atomic.Int64 }

// sender is the SDK's batch processor with two additions: it counts the spans that find the queue full, which the SDK
// drops silently, and it gives up soon at shutdown.
type sender struct {
	sdktrace.SpanProcessor
	counts *counts
	giveUp context.CancelFunc
}

func newSender(to *url.URL, c *counts, log *slog.Logger) (sdktrace.SpanProcessor, error) {
	address := (&url.URL{Scheme: to.Scheme, Host: to.Host, Path: to.Path, RawPath: to.RawPath}).String() // without secrets
	options := []otlptracehttp.Option{
		otlptracehttp.WithEndpointURL(address),
		otlptracehttp.WithRetry(otlptracehttp.RetryConfig{Enabled: true, InitialInterval: time.Second, MaxInterval: 4 * time.Second}),
	}
	if to.User != nil || to.RawQuery != "" {
		options = append(options, otlptracehttp.WithHTTPClient(&http.Client{Transport: wholeAddress{to}, Timeout: 10 * time.Second}))
	}
	otlp, err := otlptracehttp.New(context.Background(), options...)
	if err != nil {
		return nil, err
	}
	return batch(otlp, c, log.With(slog.String("to", address))), nil
}

// batch returns a processor that gives spans to an exporter in batches.
func batch(to sdktrace.SpanExporter, c *counts, log *slog.Logger) *sender {
	wanted, giveUp := context.WithCancel(context.Background())
	return &sender{counts: c, giveUp: giveUp, SpanProcessor: sdktrace.NewBatchSpanProcessor(
		&exporter{SpanExporter: to, counts: c, wanted: wanted, log: log},
		sdktrace.WithMaxQueueSize(queued), sdktrace.WithMaxExportBatchSize(batched), sdktrace.WithBatchTimeout(every),
		sdktrace.WithExportTimeout(30*time.Second))}
}

// OnEnd queues a span, or drops it. It never waits.
func (s *sender) OnEnd(span sdktrace.ReadOnlySpan) {
	if s.counts.waiting.Add(1) > queued {
		s.counts.waiting.Add(-1)
		s.counts.dropped.Add(1)
		return
	}
	s.SpanProcessor.OnEnd(span)
}

// Shutdown sends the spans that wait, and drops those that are left after [parting]. A deadline of ctx would not do
// that: the SDK would return, but go on sending.
func (s *sender) Shutdown(ctx context.Context) error {
	defer s.giveUp()
	defer time.AfterFunc(parting, s.giveUp).Stop()
	return s.SpanProcessor.Shutdown(ctx)
}

// exporter counts what the collector takes. The batch processor calls it from one goroutine.
type exporter struct {
	sdktrace.SpanExporter
	counts  *counts
	wanted  context.Context // ends when the sender gives up
	log     *slog.Logger
	failing bool // the collector did not take all of the last batch
}

// ExportSpans logs a failure in the node's log, once for a series of them. It returns no error, since the SDK would
// give that to the error handler of the whole process.
func (e *exporter) ExportSpans(ctx context.Context, spans []sdktrace.ReadOnlySpan) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(e.wanted, cancel)()
	err := e.wanted.Err()
	if err == nil {
		err = e.SpanExporter.ExportSpans(ctx, spans)
	}
	all := int64(len(spans))
	lost := rejected(err, all)
	e.counts.waiting.Add(-all)
	e.counts.sent.Add(all - lost)
	e.counts.dropped.Add(lost)
	if lost > 0 && !e.failing {
		e.log.Warn("the collector does not take spans; they are dropped", slog.Any("why", err))
	}
	e.failing = lost > 0
	return nil
}

// partialSuccess matches the error for a batch of which the collector took a part. The type of that error is private
// to the SDK.
var partialSuccess = regexp.MustCompile(`(?s)^(?:traces export: )?OTLP partial success: .*\((\d+) spans rejected\)$`)

// rejected returns how many of all spans were lost by an export that returned err.
func rejected(err error, all int64) int64 {
	if err == nil {
		return 0
	}
	if m := partialSuccess.FindStringSubmatch(err.Error()); m != nil {
		if n, err := strconv.ParseInt(m[1], 10, 64); err == nil {
			return min(n, all)
		}
	}
	return all
}

// wholeAddress is a transport that adds the user, password and query of the collector's address, which the SDK omits.
type wholeAddress struct{ to *url.URL }

func (w wholeAddress) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Response == nil { // a redirect gets none of them
		r = r.Clone(r.Context())
		r.URL.RawQuery = w.to.RawQuery
		if w.to.User != nil && r.Header.Get("Authorization") == "" {
			password, _ := w.to.User.Password()
			r.SetBasicAuth(w.to.User.Username(), password)
		}
	}
	return http.DefaultTransport.RoundTrip(r)
}
