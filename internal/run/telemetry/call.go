package telemetry

import (
	"context"
	"encoding/hex"
	"net/http"
	"strings"
	"sync"
)

// Call is a call of a client that traces it. Methods of nil do nothing.
type Call struct {
	place
	tracer *Tracer
	parent string
	from   int64

	mu  sync.Mutex // guards ops
	ops []place    // that it wrote
}

type callKey struct{}

// maxLinks bounds the ops that a call names.
const maxLinks = 128

// Call gives a request whose context knows the call, if the client's trace is recorded.
func (t *Tracer) Call(r *http.Request) (*http.Request, *Call) {
	if t == nil {
		return r, nil
	}
	from, recorded := parse(r.Header.Get("Traceparent"))
	if from.trace != "" && !t.follow {
		recorded = t.records(from.trace)
	}
	if !recorded {
		return r, nil
	}
	c := &Call{place: place{from.trace, newID()}, tracer: t, parent: from.span, from: t.Now()}
	return r.WithContext(context.WithValue(r.Context(), callKey{}, c)), c
}

// CallOf gives the call that ctx belongs to; nil if there is none.
func CallOf(ctx context.Context) *Call {
	c, _ := ctx.Value(callKey{}).(*Call)
	return c
}

func (c *Call) wrote(op place) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.ops) < maxLinks {
		c.ops = append(c.ops, op)
	}
}

// End tells of the call, with links to the traces of what it wrote.
func (c *Call) End(method, route, session string, status int) {
	if c == nil {
		return
	}
	s := begin(method+" "+route, server, c.place, c.parent, c.from)
	s = conversation(attribute(attribute(s, 9, "http.request.method", method), 9, "http.route", route), session)
	s = field(s, 9, string(field(field(nil, 1, "http.response.status_code"), 2, string(number(nil, 3, uint64(status))))))
	if status >= http.StatusInternalServerError {
		s = field(s, 15, string(number(nil, 3, 2))) // status: error
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, op := range c.ops {
		s = link(s, op)
	}
	c.tracer.end(s)
}

// parse reads a header traceparent of W3C Trace Context; recorded is what the caller says of the trace. A place without
// a trace stands for what is none.
func parse(h string) (at place, recorded bool) {
	const size = len("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01")
	if len(h) < size || h[2] != '-' || h[35] != '-' || h[52] != '-' || strings.ToLower(h) != h ||
		len(h) > size && (h[:2] == "00" || h[size] != '-') {
		return at, false
	}
	b, err := hex.DecodeString(h[:2] + h[3:35] + h[36:52] + h[53:size])
	if err != nil || b[0] == 0xff || string(b[1:17]) == strings.Repeat("\x00", 16) || string(b[17:25]) == strings.Repeat("\x00", 8) {
		return at, false
	}
	return place{string(b[1:17]), string(b[17:25])}, b[25]&1 != 0
}
