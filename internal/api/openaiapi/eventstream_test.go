package openaiapi

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/format/responses"
)

func TestKeepAlives(t *testing.T) {
	t.Parallel()
	busy := refuse(http.StatusServiceUnavailable, "model_unavailable", "", "busy")
	for name, c := range map[string]struct {
		seconds    int
		event      string // comes each second
		err        error
		keepAlives int
	}{
		"a quick refusal is a status": {14, "", busy, 0},
		"a late refusal is an event":  {40, "", nil, 2},
		"reasoning makes no chunk":    {40, "response.reasoning_text.delta", nil, 2},
		"words need none":             {40, "response.output_text.delta", nil, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := &run{stream: true, life: t.Context(), state: progress{changed: make(chan struct{})}}
			if c.event != "" {
				r.state.response = encode(object{})
				r.addEvent("response.created", fields{"response": r.state.response})
			}
			go func() {
				for range c.seconds {
					time.Sleep(time.Second)
					if c.event != "" {
						r.change(func(*progress) { r.addEvent(c.event, fields{"delta": encode("a")}) })
					}
				}
				r.change(func(p *progress) { *p = progress{ended: true, err: busy, changed: p.changed} })
			}()
			w := httptest.NewRecorder()
			err := new(Endpoint).sendEvents(&Call{W: w, R: httptest.NewRequest("POST", "/", nil), chunks: &responses.Chunks{}}, r, 0)
			body := w.Body.String()
			if !errors.Is(err, c.err) || strings.Count(body, ": keep-alive\n\n") != c.keepAlives || strings.Contains(body, "model_unavailable") != (err == nil) {
				t.Errorf("%s: got %v and %q", name, err, body)
			}
		})
	}
}
