package telemetry

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// env gives a tracer under these variables, and what it logs.
func env(vars map[string]string) (*Tracer, *bytes.Buffer) {
	var said bytes.Buffer
	get := func(name string) string { return vars[name] }
	return FromEnv(get, "edge-1", "1.0", time.Now, slog.New(slog.NewTextHandler(&said, nil))), &said
}

func ops(n int) []session.Op {
	list := make([]session.Op, n)
	for i := range list {
		list[i] = session.Op{Dot: vclock.Dot{Origin: "edge-1~k3x9a0qz", Seq: vclock.Seq(i + 1)}, Space: "default", Session: "hello"}
		list[i].Stamp.Wall = uint64(time.Now().UnixMilli())
	}
	return list
}

// TestOff: without the variables there is no tracer, and what nodes call costs nothing.
func TestOff(t *testing.T) {
	for _, vars := range []map[string]string{{}, {"OTEL_SERVICE_NAME": "x"},
		{"OTEL_EXPORTER_OTLP_ENDPOINT": "http://collector", "OTEL_SDK_DISABLED": "true"},
		{"OTEL_EXPORTER_OTLP_ENDPOINT": "http://collector", "OTEL_TRACES_EXPORTER": "none"}} {
		tr, _ := env(vars)
		if tr != nil {
			t.Fatalf("%v gives a tracer", vars)
		}
		written, r := ops(1), &http.Request{Header: http.Header{"Traceparent": {"00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"}}}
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

// TestSampler: one ratio records the same ops at all nodes, a smaller one some of them.
func TestSampler(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		sampler, arg string
		low, high    int // of 1000 ops
		warns        bool
	}{
		{"", "", 1000, 1000, false}, {"always_on", "", 1000, 1000, false}, {"always_off", "", 0, 0, false},
		{"traceidratio", "0.25", 200, 300, false}, {"parentbased_traceidratio", "0.25", 200, 300, false},
		{"traceidratio", "0", 0, 0, false}, {"traceidratio", "2", 1000, 1000, true}, {"xray", "", 1000, 1000, true},
	} {
		vars := map[string]string{"OTEL_EXPORTER_OTLP_ENDPOINT": "http://collector/", "OTEL_TRACES_SAMPLER": c.sampler, "OTEL_TRACES_SAMPLER_ARG": c.arg}
		one, said := env(vars)
		two, _ := env(vars)
		if one.url != "http://collector/v1/traces" || strings.Contains(said.String(), "WARN") != c.warns {
			t.Errorf("%s %s: sends to %s, says %s", c.sampler, c.arg, one.url, said)
		}
		n := 0
		for _, op := range ops(1000) {
			change := session.ChangeOf(&op)
			at, ok := one.of("default", &change)
			if other, also := two.of("default", &change); other != at || also != ok {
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

func TestParse(t *testing.T) {
	t.Parallel()
	const good = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	for h, want := range map[string][2]bool{ // is a place, recorded
		good: {true, true}, good[:53] + "00": {true, false}, "cc" + good[2:] + "-more": {true, true}, good + "-more": {},
		"ff" + good[2:]: {}, strings.ToUpper(good): {}, good[:54]: {}, "": {}, strings.ReplaceAll(good, "-", "_"): {},
		"00-00000000000000000000000000000000-b7ad6b7169203331-01": {}, "00-0af7651916cd43dd8448eb211c80319c-0000000000000000-01": {},
		"00-0af7651916cd43dd8448eb211c8031xx-b7ad6b7169203331-01": {},
	} {
		if at, recorded := parse(h); (at.trace != "") != want[0] || recorded != want[1] {
			t.Errorf("%q gives %x %v, want %v", h, at, recorded, want)
		}
	}
}

type transport func(*http.Request) (*http.Response, error)

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// TestCollectorAway: who writes does not wait for a collector that is away or does not answer. Spans that find no place are
// counted, and when it is back it gets new ones.
func TestCollectorAway(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		tr, said := env(map[string]string{"OTEL_EXPORTER_OTLP_ENDPOINT": "http://collector"})
		var back atomic.Bool
		tr.client.Transport = transport(func(r *http.Request) (*http.Response, error) {
			if !back.Load() {
				<-r.Context().Done() // it hangs
				return nil, errors.New("no answer")
			}
			// It refuses 2 spans of each request.
			return &http.Response{StatusCode: 200, Header: http.Header{}, Body: io.NopCloser(strings.NewReader("\x0a\x02\x08\x02"))}, nil
		})
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- tr.Run(ctx) }()
		begun := time.Now()
		for range 10 {
			tr.Wrote(nil, tr.Now(), ops(1000))
			synctest.Wait()
		}
		if time.Since(begun) > 0 {
			t.Errorf("writes waited for %v", time.Since(begun))
		}
		if _, dropped, _ := tr.Counts(); dropped != 10_000-queued-batched {
			t.Errorf("%d spans are dropped", dropped)
		}
		time.Sleep(time.Minute) // the first batch is given up
		back.Store(true)
		time.Sleep(time.Minute)
		tr.Wrote(nil, tr.Now(), ops(10))
		stop()
		<-ended // what is left is sent first
		sent, dropped, _ := tr.Counts()
		if sent+dropped != 10_010 || sent < 3000 {
			t.Errorf("%d spans are sent and %d dropped, want 10010 together", sent, dropped)
		}
		if strings.Count(said.String(), "does not take spans") != 1 {
			t.Errorf("the log says\n%s", said)
		}
	})
}
