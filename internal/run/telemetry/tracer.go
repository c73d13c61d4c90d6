// Package telemetry tells a collector of OpenTelemetry what happens to ops: when they were written, published to the
// core, applied at other nodes, and delivered to readers.
//
// The spans of an op are made at several nodes, which tell each other nothing of it. They are one trace all the same:
// its id, that of its first span, and whether it is recorded follow from the op's own name.
package telemetry

import (
	"crypto/sha256"
	"encoding/hex"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Tracer makes spans. A nil Tracer makes none. No method waits for the collector.
type Tracer struct {
	now      func() time.Time
	log      *slog.Logger
	url      string
	header   map[string]string
	client   http.Client
	resource []byte      // who sends, encoded
	below    uint64      // see records
	follow   bool        // callers decide whether their calls are recorded
	queue    chan []byte // encoded spans; closed by nobody
	failing  bool        // the collector did not take the last ones; owned by Run

	sent, dropped atomic.Uint64
}

// maxAge is how old an op may be to be traced: who fetches a whole space says nothing of its past.
const maxAge = 24 * time.Hour

// Now is when a span begins, in nanoseconds since 1970; zero without a tracer.
func (t *Tracer) Now() int64 {
	if t == nil {
		return 0
	}
	return t.now().UnixNano()
}

// Counts says how many spans the collector took, and how many nobody will see.
func (t *Tracer) Counts() (sent, dropped uint64, on bool) {
	if t == nil {
		return 0, 0, false
	}
	return t.sent.Load(), t.dropped.Load(), true
}

// place is a span in a trace, by their ids.
type place struct{ trace, span string }

// of gives the first span of an op's trace; false if that is not recorded.
func (t *Tracer) of(space string, c *session.Change) (place, bool) {
	at := placeOf(space, c.Dot)
	return at, t.records(at.trace) && t.Now()-c.At.UnixNano() < int64(maxAge)
}

func placeOf(space, dot string) place {
	sum := sha256.Sum256([]byte(space + "\x00" + dot))
	return place{string(sum[:16]), string(sum[16:24])}
}

// Wrote tells of ops that were written here, for a call if that is traced.
func (t *Tracer) Wrote(call *Call, from int64, ops []session.Op) {
	if t == nil {
		return
	}
	for i := range ops {
		c := session.ChangeOf(&ops[i])
		at, ok := t.of(ops[i].Space, &c)
		if !ok {
			continue
		}
		s := about(begin("write", internal, at, "", from), ops[i].Space, &c)
		if call != nil {
			s = link(s, call.place)
			call.wrote(at)
		}
		t.end(s)
	}
}

// Passed tells that the last ops of a frame were published to the core, or applied here.
func (t *Tracer) Passed(what string, from int64, f *protocol.Frame, last int) {
	if t == nil {
		return
	}
	for i := max(len(f.Entries)-last, 0); i < len(f.Entries); i++ {
		dot := vclock.Dot{Origin: f.Origin, Seq: f.From + vclock.Seq(i)}
		if !t.records(placeOf(f.Space, dot.String()).trace) {
			continue // without a look into it
		}
		if op, err := session.DecodeOp(f.Entries[i].Bytes); err == nil {
			c := session.ChangeOf(&op)
			if s := t.under(what, op.Space, &c, from); s != nil {
				t.end(s)
			}
		}
	}
}

// Delivery begins a span that ends when the first reader has the change: delivered is called for each. It is nil if
// the op is not traced.
func (t *Tracer) Delivery(space string, c *session.Change) (delivered func()) {
	if t == nil {
		return nil
	}
	s := t.under("deliver", space, c, t.Now())
	if s == nil {
		return nil
	}
	var once sync.Once
	return func() { once.Do(func() { t.end(s) }) }
}

// under begins a span below the first one of an op's trace; nil if that is not recorded.
func (t *Tracer) under(what, space string, c *session.Change, from int64) []byte {
	at, ok := t.of(space, c)
	if !ok {
		return nil
	}
	return about(begin(what, internal, place{at.trace, newID()}, at.span, from), space, c)
}

// Mark has changes say to which trace they belong, so that who acts on them can go on with it.
func (t *Tracer) Mark(space string, changes []session.Change) {
	if t == nil {
		return
	}
	for i := range changes {
		if at, ok := t.of(space, &changes[i]); ok {
			changes[i].Traceparent = "00-" + hex.EncodeToString([]byte(at.trace)) + "-" + hex.EncodeToString([]byte(at.span)) + "-01"
		}
	}
}
