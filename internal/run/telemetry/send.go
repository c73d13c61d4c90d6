package telemetry

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/http"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
)

const (
	queued   = 4096        // spans that wait at most
	batched  = 512         // that are sent at a time
	every    = time.Second // the longest that one waits for others
	tries    = 4           // of a batch, while the collector is away
	patience = 10 * time.Second
	parting  = time.Second // for what is left when the node ends
)

// Run sends spans until ctx ends.
func (t *Tracer) Run(ctx context.Context) error {
	if t == nil {
		<-ctx.Done()
		return ctx.Err()
	}
	tick := time.NewTicker(every)
	defer tick.Stop()
	var batch []byte // as it is sent: the fields of a message ScopeSpans
	for n := 0; ; {
		select {
		case s := <-t.queue:
			if batch, n = field(batch, 2, string(s)), n+1; n < batched {
				continue
			}
		case <-tick.C:
		case <-ctx.Done():
			for ; len(t.queue) > 0; n++ {
				batch = field(batch, 2, string(<-t.queue))
			}
			last, cancel := context.WithTimeout(context.WithoutCancel(ctx), parting)
			defer cancel()
			t.send(last, batch, n, 1)
			return ctx.Err()
		}
		t.send(ctx, batch, n, tries)
		batch, n = batch[:0], 0
	}
}

// send sends n spans, again after a pause while the collector is away; then they are dropped.
func (t *Tracer) send(ctx context.Context, batch []byte, n, tries int) {
	if n == 0 {
		return
	}
	body := field(nil, 1, string(field(field(nil, 1, string(t.resource)), 2, string(batch))))
	took, away, why := t.post(ctx, body, n)
	for pause := time.Second; away && tries > 1 && ctx.Err() == nil; pause *= 2 {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
		took, away, why = t.post(ctx, body, n)
		tries--
	}
	t.sent.Add(uint64(took))
	t.dropped.Add(uint64(n - took))
	if took < n && !t.failing {
		t.log.Warn("the collector does not take spans; they are dropped", slog.String("to", t.url), slog.String("why", why))
	}
	t.failing = took < n
}

// post gives how many of n spans the collector took, and whether it may take them later.
func (t *Tracer) post(ctx context.Context, body []byte, n int) (took int, away bool, why string) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, t.url, bytes.NewReader(body))
	if err != nil {
		return 0, false, err.Error()
	}
	for name, value := range t.header {
		r.Header.Set(name, value)
	}
	r.Header.Set("Content-Type", "application/x-protobuf")
	res, err := t.client.Do(r)
	if err != nil {
		return 0, true, err.Error()
	}
	defer res.Body.Close()
	answer, _ := io.ReadAll(io.LimitReader(res.Body, 4096)) // it only explains the status
	if res.StatusCode != http.StatusOK {
		return 0, res.StatusCode == http.StatusTooManyRequests || res.StatusCode > http.StatusInternalServerError, res.Status
	}
	return n - min(rejected(answer), n), false, string(answer)
}

// rejected reads partial_success.rejected_spans of a message ExportTraceServiceResponse.
func rejected(answer []byte) int {
	const success, spans = 1<<3 | 2, 1 << 3 // tags of fields 1: a message, a number
	if len(answer) == 0 || answer[0] != success {
		return 0
	}
	part, _ := protowire.ConsumeBytes(answer[1:])
	if len(part) == 0 || part[0] != spans {
		return 0
	}
	count, _ := protowire.ConsumeVarint(part[1:])
	return int(min(count, 1<<31))
}
