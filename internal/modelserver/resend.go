package modelserver

import (
	"errors"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"syscall"
)

// sendAgainIfClosed sends a request, and repeats it if the server had closed the reused connection. llama.cpp closes one
// right after a stream, when the next call of the queue takes it. net/http repeats a request only if reading the answer
// fails, or if nothing was written.
func (p *Pool) sendAgainIfClosed(req *http.Request) (*http.Response, error) {
	req.Header["Idempotency-Key"] = nil // is not sent; allows net/http to repeat a POST
	var reused atomic.Bool
	ctx := httptrace.WithClientTrace(req.Context(), &httptrace.ClientTrace{
		GetConn: func(string) { reused.Store(false) },
		GotConn: func(got httptrace.GotConnInfo) { reused.Store(got.Reused) },
	})
	for resends := 0; ; resends++ {
		attempt := req.Clone(ctx)
		body, err := req.GetBody()
		if err != nil {
			return nil, err
		}
		attempt.Body = body
		resp, err := p.client.Do(attempt)
		closed := errors.Is(err, syscall.EPIPE) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, net.ErrClosed)
		if !closed || !reused.Load() || resends == maxResends {
			return resp, err
		}
	}
}
