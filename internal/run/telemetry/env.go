package telemetry

import (
	"cmp"
	"log/slog"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// FromEnv gives the tracer of a node that the variables of OpenTelemetry ask for; nil if they ask for none. now is as right
// as the node knows it, so that spans of several nodes fit together. What is wrong with a variable is said in the log: no
// node fails for it.
func FromEnv(getenv func(string) string, node, version string, now func() time.Time, log *slog.Logger) *Tracer {
	get := func(name string) string {
		return cmp.Or(getenv("OTEL_EXPORTER_OTLP_TRACES_"+name), getenv("OTEL_EXPORTER_OTLP_"+name))
	}
	to := getenv("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT")
	if to == "" && get("ENDPOINT") != "" {
		to = strings.TrimSuffix(get("ENDPOINT"), "/") + "/v1/traces"
	}
	if to == "" || strings.EqualFold(getenv("OTEL_SDK_DISABLED"), "true") || getenv("OTEL_TRACES_EXPORTER") == "none" {
		return nil
	}
	t := &Tracer{now: now, log: log, url: to, header: pairs(get("HEADERS")), queue: make(chan []byte, queued)}
	t.client.Timeout = patience
	if p := get("PROTOCOL"); p != "" && p != "http/protobuf" {
		log.Warn("traces go by http/protobuf, not as OTEL_EXPORTER_OTLP_PROTOCOL says", slog.String("to", to))
	}
	if !t.sample(getenv("OTEL_TRACES_SAMPLER"), getenv("OTEL_TRACES_SAMPLER_ARG")) {
		log.Warn("OTEL_TRACES_SAMPLER or its argument is unknown: all ops are traced")
	}
	about := pairs(getenv("OTEL_RESOURCE_ATTRIBUTES"))
	about["service.name"] = cmp.Or(getenv("OTEL_SERVICE_NAME"), about["service.name"], node)
	about["service.instance.id"], about["service.version"] = node, version
	for key, value := range about { // in any order: it is a set
		t.resource = attribute(t.resource, 1, key, value)
	}
	return t
}

// sample chooses which traces are recorded: all, after false for what is unknown.
func (t *Tracer) sample(sampler, arg string) (known bool) {
	const all = 1 << 63
	t.below = all
	sampler, t.follow = strings.CutPrefix(cmp.Or(sampler, "parentbased_always_on"), "parentbased_")
	switch sampler {
	case "always_off":
		t.below = 0
	case "traceidratio":
		ratio, err := strconv.ParseFloat(cmp.Or(arg, "1"), 64)
		if err != nil || !(ratio >= 0 && ratio <= 1) {
			return false
		}
		t.below = uint64(ratio * all)
	default:
		return sampler == "always_on"
	}
	return true
}

// pairs reads a list like "key=value,key=value", whose values are escaped as in addresses.
func pairs(list string) map[string]string {
	got := map[string]string{}
	for part := range strings.SplitSeq(list, ",") {
		key, value, _ := strings.Cut(part, "=")
		if plain, err := url.PathUnescape(strings.TrimSpace(value)); err == nil && plain != "" {
			got[strings.TrimSpace(key)] = plain
		}
	}
	return got
}
