package exchange

import (
	"bytes"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// maxPooled keeps one huge answer from staying in memory.
const maxPooled = 256 << 10

// Encoder is a buffer for JSON; making one costs more than using it.
type Encoder struct {
	buf  bytes.Buffer
	open int // length of buf after BeginObject
}

var encoders = sync.Pool{New: func() any {
	e := &Encoder{}
	e.buf.Grow(4 << 10) // most messages are encoded in place
	return e
}}

// NewEncoder takes an empty encoder from a pool. The caller releases it.
func NewEncoder() *Encoder { return encoders.Get().(*Encoder) }

// Bytes returns what was encoded. It is valid until the next use of the encoder.
func (e *Encoder) Bytes() []byte { return e.buf.Bytes() }

// BeginObject encodes an object into an empty encoder, and leaves the object open for one more member.
func (e *Encoder) BeginObject(v any) error {
	if err := e.encode(v); err != nil {
		return fmt.Errorf("encode answer: %w", err)
	}
	if e.buf.Truncate(e.buf.Len() - len("}\n")); e.buf.Len() > len("{") {
		e.buf.WriteByte(',')
	}
	e.open = e.buf.Len()
	return nil
}

// EndObject adds the last member and closes the object. name has its quotes and colon. A second call replaces the member.
func (e *Encoder) EndObject(name string, value any) error {
	e.buf.Truncate(e.open)
	e.buf.WriteString(name)
	if err := e.encode(value); err != nil {
		return fmt.Errorf("encode answer: %w", err)
	}
	e.buf.Truncate(e.buf.Len() - len("\n"))
	e.buf.WriteString("}\n")
	return nil
}

// Release returns the encoder to the pool.
func (e *Encoder) Release() {
	if e.buf.Cap() <= maxPooled {
		e.buf.Reset()
		encoders.Put(e)
	}
}

// Reply writes v as JSON.
func Reply(w http.ResponseWriter, status int, v any) error {
	if r, ok := w.(*Recorder); ok && r.Brief {
		r.WriteHeader(status)
		return nil
	}
	e := NewEncoder()
	defer e.Release()
	if err := e.encode(v); err != nil {
		e.buf.Reset()
		return fmt.Errorf("encode answer: %w", err)
	}
	if err := CountAnswer(w, e.buf.Len()); err != nil {
		return err
	}
	Send(w, status, "application/json", e.buf.Bytes())
	return nil
}

// encode writes v to the buffer. It does not check the output of a MarshalJSON again, as json.Encoder would.
func (e *Encoder) encode(v any) error {
	var b []byte
	var err error
	switch v := v.(type) {
	case Listing:
		return e.encodeListing(v.Rest, len(v.Messages), func(i int) ([]byte, error) {
			return session.AppendMessageJSON(e.buf.AvailableBuffer(), &v.Messages[i])
		})
	case RawListing:
		return e.encodeListing(v.Rest, len(v.Messages), func(i int) ([]byte, error) { return v.Messages[i], nil })
	case *session.Message:
		b, err = session.AppendMessageJSON(e.buf.AvailableBuffer(), v)
	case json.Marshaler:
		b, err = v.MarshalJSON()
	default:
		return e.encodeLine(v)
	}
	if err != nil {
		return err
	}
	e.buf.Write(b)
	return e.buf.WriteByte('\n')
}

// Listing is an answer whose first member is "messages". In rest that member is nil.
type Listing struct {
	Messages []session.Message
	Rest     any
}

// RawListing is a listing whose messages are JSON that was checked already.
type RawListing struct {
	Messages []json.RawMessage
	Rest     any
}

// encodeLine appends any value and a line break. Clients get back the bytes that they wrote.
func (e *Encoder) encodeLine(v any) error {
	start := e.buf.Len()
	if err := jsonv2.MarshalWrite(&e.buf, v, rawjson.Verbatim); err != nil {
		e.buf.Truncate(start)
		return err
	}
	return e.buf.WriteByte('\n')
}

// encodeListing writes the n messages itself: json.Encoder would check each one again, byte by byte.
func (e *Encoder) encodeListing(page any, n int, message func(i int) ([]byte, error)) error {
	start := e.buf.Len()
	if err := e.encodeLine(page); err != nil {
		return err
	}
	rest, ok := strings.CutPrefix(string(e.buf.Bytes()[start:]), `{"messages":null`)
	if !ok {
		return fmt.Errorf("%T does not begin with messages", page)
	}
	e.buf.Truncate(start)
	e.buf.WriteString(`{"messages":[`)
	for i := range n {
		if i > 0 {
			e.buf.WriteByte(',')
		}
		b, err := message(i)
		if err != nil {
			return err
		}
		e.buf.Write(b)
	}
	e.buf.WriteString("]" + rest)
	return nil
}

// Send writes the answer. A failing write means that the client has gone, and
// there is nobody left to tell.
func Send(w http.ResponseWriter, status int, media string, body []byte) {
	h := w.Header()
	values := []string{media, strconv.Itoa(len(body)), "nosniff"} // one allocation for all
	h["Content-Type"], h["Content-Length"], h["X-Content-Type-Options"] = values[0:1:1], values[1:2:2], values[2:]
	w.WriteHeader(status)
	_, _ = w.Write(body)
}

// List makes an empty list of nil, which JSON would show as null.
func List[T any](s []T) []T {
	if s == nil {
		return []T{}
	}
	return s
}
