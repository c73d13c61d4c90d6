// Package telemetry holds what nodes tell of themselves against the formats of others: traces against the types of
// OpenTelemetry, dashboard and alert rules against Prometheus.
package telemetry

import (
	"encoding/hex"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	collector "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// span is one that came, with the name of the service that sent it.
type span struct {
	*trace.Span
	service string
}

func (s span) trace() string { return hex.EncodeToString(s.TraceId) }

func (s span) text(key string) string { return text(s.Attributes, key) }

func text(attributes []*common.KeyValue, key string) string {
	for _, a := range attributes {
		if a.Key == key {
			return a.Value.GetStringValue()
		}
	}
	return ""
}

// stand is a collector: it decodes by the official types, and refuses what they do not know.
type stand struct {
	*httptest.Server
	t *testing.T

	mu     sync.Mutex                  // guards what follows
	answer func(w http.ResponseWriter) // nil: it takes everything
	spans  []span
}

func newStand(t *testing.T) *stand {
	s := &stand{t: t}
	s.Server = httptest.NewServer(http.HandlerFunc(s.take))
	t.Cleanup(s.Close)
	return s
}

func (s *stand) take(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.answer != nil {
		s.answer(w)
		return
	}
	body, err := io.ReadAll(r.Body)
	var got collector.ExportTraceServiceRequest
	if err == nil {
		err = proto.Unmarshal(body, &got)
	}
	if err != nil || r.URL.Path != "/v1/traces" || r.Header.Get("Content-Type") != "application/x-protobuf" {
		s.t.Errorf("%s with %s: %v", r.URL.Path, r.Header.Get("Content-Type"), err)
	}
	known(s.t, got.ProtoReflect())
	for _, rs := range got.ResourceSpans {
		for _, ss := range rs.ScopeSpans {
			for _, sp := range ss.Spans {
				s.spans = append(s.spans, span{sp, text(rs.Resource.Attributes, "service.name")})
			}
		}
	}
}

// known fails the test for fields that the official types do not have.
func known(t *testing.T, m protoreflect.Message) {
	if len(m.GetUnknown()) > 0 {
		t.Errorf("%s has unknown fields %x", m.Descriptor().FullName(), m.GetUnknown())
	}
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() != nil && f.IsList():
			for i := range v.List().Len() {
				known(t, v.List().Get(i).Message())
			}
		case f.Message() != nil && !f.IsMap():
			known(t, v.Message())
		}
		return true
	})
}

// wait waits until the spans that came are enough.
func (s *stand) wait(what string, enough func([]span) bool) []span {
	s.t.Helper()
	for until := time.Now().Add(e2etest.Timeout); ; {
		s.mu.Lock()
		spans := append([]span(nil), s.spans...)
		s.mu.Unlock()
		if enough(spans) {
			return spans
		}
		if time.Now().After(until) {
			for _, sp := range spans {
				s.t.Logf("%s %s %s %v", sp.service, sp.Name, sp.trace(), sp.Attributes)
			}
			s.t.Fatalf("want %s", what)
		}
		<-time.After(20 * time.Millisecond)
	}
}
