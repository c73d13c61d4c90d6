package telemetry

import (
	"bufio"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

const caller, calling = "0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"

// TestOneTrace follows a message from a client's call at one edge to a reader at another one: the spans of three
// nodes, which tell each other nothing of it, are one trace, and the client's own trace leads to it.
func TestOneTrace(t *testing.T) {
	s := newStand(t)
	t.Setenv("OTEL_EXPORTER_OTLP_ENDPOINT", s.URL)
	c := e2etest.NewCluster(t, 2)
	one, two := c.Sites[0].URL+"/v1/spaces/default/sessions", c.Sites[1].URL+"/v1/spaces/default/sessions"
	e2etest.Call(t, "POST", one, map[string]string{"id": "hello"}, 201, nil)
	c.Converge("default", c.URLs()...)
	heard := follow(t, two+"/hello/events")
	const secret = "my parcel"
	e2etest.Call(t, "POST", one+"/hello/messages", map[string]string{"role": "user", "content": secret}, 201, nil,
		"Traceparent", "00-"+caller+"-"+calling+"-01")
	change := heard(t, "message")

	spans := s.wait("the message delivered, and the call", func(spans []span) bool {
		return slices.ContainsFunc(spans, func(s span) bool { return s.Name == "deliver" && s.text("causeway.op") == change.Op }) &&
			slices.ContainsFunc(spans, func(s span) bool { return s.trace() == caller })
	})
	var way []string
	var root, call span
	for _, sp := range spans {
		if strings.Contains(sp.String(), secret) {
			t.Errorf("a span has what the message says: %v", sp)
		}
		if sp.trace() == caller {
			call = sp
		}
		if sp.text("causeway.op") != change.Op {
			continue
		}
		way = append(way, sp.service+" "+sp.Name)
		if sp.Name == "write" {
			root = sp
		}
	}
	slices.Sort(way)
	want := []string{"core-1 apply", "edge-1 publish", "edge-1 write", "edge-2 apply", "edge-2 deliver"}
	if !slices.Equal(way, want) {
		t.Fatalf("the spans of the message are %q, want %q", way, want)
	}
	for _, sp := range spans {
		if sp.text("causeway.op") != change.Op {
			continue
		}
		if sp.trace() != root.trace() || sp.Name != "write" && string(sp.ParentSpanId) != string(root.SpanId) {
			t.Errorf("%s of %s is not below the write in one trace", sp.Name, sp.service)
		}
		if sp.text("gen_ai.conversation.id") != "hello" || sp.EndTimeUnixNano < sp.StartTimeUnixNano {
			t.Errorf("want a conversation and a duration in %v", sp)
		}
	}
	if hex.EncodeToString(call.ParentSpanId) != calling || len(call.Links) != 1 || string(call.Links[0].TraceId) != string(root.TraceId) {
		t.Errorf("the call does not lead from the client to the message: %v", call)
	}
	if len(root.Links) != 1 || string(root.Links[0].SpanId) != string(call.SpanId) {
		t.Errorf("the message does not lead back to the call: %v", root)
	}
	if want := "00-" + root.trace() + "-" + hex.EncodeToString(root.SpanId) + "-01"; change.Traceparent != want {
		t.Errorf("the reader is told %q, want %q", change.Traceparent, want)
	}
}

type change struct{ Type, Op, Traceparent string }

// follow reads the events of a session, from where it has caught up.
func follow(t *testing.T, url string) (next func(t *testing.T, kind string) change) {
	t.Helper()
	res, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { res.Body.Close() })
	lines := bufio.NewScanner(res.Body)
	for lines.Scan() && lines.Text() != "event: caught_up" {
	}
	return func(t *testing.T, kind string) (c change) {
		t.Helper()
		for lines.Scan() {
			data, ok := strings.CutPrefix(lines.Text(), "data: ")
			if ok && json.Unmarshal([]byte(data), &c) == nil && c.Type == kind {
				return c
			}
		}
		t.Fatalf("the events ended without a %s: %v", kind, lines.Err())
		return c
	}
}
