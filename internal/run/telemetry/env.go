package telemetry

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/sdk/resource"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
)

// FromEnv returns the tracer of a node as OpenTelemetry's environment variables describe it, or nil if they name no
// collector. now is the node's corrected clock, so that the spans of several nodes fit together. A wrong variable is
// logged and does not stop the node. The caller must close the tracer.
//
// The SDK reads most variables itself. This file reads those that the SDK ignores, and those that decide whether and
// what to trace.
func FromEnv(node, version string, now func() time.Time, log *slog.Logger) *Tracer {
	if strings.EqualFold(env("OTEL_SDK_DISABLED"), "true") || env("OTEL_TRACES_EXPORTER") == "none" {
		return nil
	}
	t := &Tracer{now: now}
	to, err := endpoint()
	var spans sdktrace.SpanProcessor
	if to != nil {
		spans, err = newSender(to, &t.counts, log)
	}
	if err != nil {
		log.Warn("traces are off", slog.Any("why", err))
	}
	if spans == nil {
		return nil
	}
	if p := cmp.Or(env("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL"), env("OTEL_EXPORTER_OTLP_PROTOCOL")); p != "" && p != "http/protobuf" && p != "http/json" {
		log.Warn("traces go by http/protobuf, not as OTEL_EXPORTER_OTLP_PROTOCOL says", slog.String("protocol", p))
	}
	var known bool
	if t.sampler, known = sampler(); !known {
		log.Warn("OTEL_TRACES_SAMPLER or its argument is unknown: all ops are traced")
	}
	about, err := resource.New(context.Background(), resource.WithTelemetrySDK(), // later options win
		resource.WithAttributes(attribute.String("service.name", node)),
		resource.WithFromEnv(),
		resource.WithAttributes(attribute.String("service.instance.id", node), attribute.String("service.version", version)))
	if err != nil {
		log.Warn("a part of OTEL_RESOURCE_ATTRIBUTES is ignored", slog.Any("why", err))
	}
	t.provide(about, spans)
	return t
}

func env(name string) string { return strings.TrimSpace(os.Getenv(name)) }

// endpoint returns the address to which spans are posted, or nil if none is configured. Left to itself, the SDK would
// send to localhost when the address is missing or wrong.
func endpoint() (*url.URL, error) {
	name, path := "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", ""
	if env(name) == "" {
		name, path = "OTEL_EXPORTER_OTLP_ENDPOINT", "v1/traces"
	}
	if env(name) == "" {
		return nil, nil
	}
	to, err := url.Parse(env(name))
	if err != nil || to.Scheme != "http" && to.Scheme != "https" || to.Hostname() == "" {
		return nil, errors.New(name + " is not an address like http://collector:4318") // err may quote a password
	}
	if to.Path = cmp.Or(to.Path, "/"); path != "" {
		to = to.JoinPath(path)
	}
	return to, nil
}

// sampler returns the configured sampler. If that is unknown, it returns one that records all ops. The SDK reads the
// same variables but keeps its sampler private, and a tracer must ask the sampler about ops for which it makes no span.
func sampler() (s sdktrace.Sampler, known bool) {
	name, parentBased := strings.CutPrefix(cmp.Or(strings.ToLower(env("OTEL_TRACES_SAMPLER")), "parentbased_always_on"), "parentbased_")
	s, known = sdktrace.AlwaysSample(), name == "always_on"
	switch name {
	case "always_off":
		s, known = sdktrace.NeverSample(), true
	case "traceidratio":
		if ratio, err := strconv.ParseFloat(cmp.Or(env("OTEL_TRACES_SAMPLER_ARG"), "1"), 64); err == nil && ratio >= 0 && ratio <= 1 {
			s, known = sdktrace.TraceIDRatioBased(ratio), true
		}
	}
	if parentBased {
		s = sdktrace.ParentBased(s)
	}
	return s, known
}
