package httpapi

import (
	"errors"
	"io"
	"net/http"
	"os"

	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/session"
)

// What a request reserves from the node's [limits.Budget].
const (
	// MaxPageBytes ends a page of messages or sessions early, or a quarter of the budget if that is less.
	MaxPageBytes = 16 << 20

	waitingBytes  = 16 << 10  // while its body comes: the buffers and stack of its connection
	transferBytes = 128 << 10 // while a file comes or goes: the buffers of the copy
	pageCopies    = 2         // a page is in memory as messages and as JSON
	viewCopies    = 4         // a view for a model is also parsed, and written in another form
)

// account is what a request holds of the node while it is served.
type account struct {
	hold    *limits.Hold // nil: nothing is counted
	leave   func()       // gives the place among the writes back; nil if the request has none
	changes bool         // the request may have changed something by the time of its answer

	read    bool // the body was read ahead, with this result
	body    []byte
	bodyErr error
}

// accountOf returns the account of the request that w answers.
func accountOf(w http.ResponseWriter) *account {
	switch w := w.(type) {
	case *watchedWriter:
		return &w.account
	case *recorder:
		return &w.account
	}
	return &account{}
}

// openAccount begins to count the memory of a request against its client. The caller closes
// the account. Calls over a WebSocket or from MCP count with the connection that carries them.
func (a *api) openAccount(w http.ResponseWriter, r *http.Request) *account {
	own, ok := w.(*watchedWriter)
	if !ok {
		return &account{}
	}
	own.hold, own.changes = a.budget.Hold(clientOf(r)), !onlyReads(r)
	return &own.account
}

func (c *account) close() { c.hold.Release() }

// leavePlace gives the request's place among the writes back, if it still has one.
func (c *account) leavePlace() {
	if leave := c.leave; leave != nil {
		c.leave = nil
		leave()
	}
}

// readAhead reads the body of a request before the request takes a place among the writes, so
// that a slow client keeps nobody out. [readBody] returns the result.
func readAhead(w http.ResponseWriter, r *http.Request, most int) {
	c := accountOf(w)
	if c.bodyErr = checkMediaType(r); c.bodyErr == nil {
		c.body, c.bodyErr = receive(w, r, most)
	}
	c.read = true
}

// receive reads a whole body of at most so many bytes, and counts it against its client.
func receive(w http.ResponseWriter, r *http.Request, most int) ([]byte, error) {
	if r.ContentLength == 0 {
		return []byte{}, nil
	}
	var b []byte
	var err error = &http.MaxBytesError{Limit: int64(most)}
	if hold := accountOf(w).hold; r.ContentLength <= int64(most) {
		if err = hold.Grow(waitingBytes); err == nil {
			b, err = readAll(http.MaxBytesReader(w, r.Body, int64(most)), r.ContentLength, hold.Grow)
			hold.Shrink(waitingBytes)
		}
		if err == nil && len(b) > MaxBodyBytes {
			err = hold.Stretch(largeCopies * len(b))
		}
	}
	if err == nil {
		return b, nil
	}
	w.Header().Set("Connection", "close") // the rest of the body is not read
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return nil, problem("body_too_large", "a body may be %d bytes", most).limit(most)
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return nil, problem("too_slow", "a request must come within %v", BodyTimeout)
	}
	if errors.Is(err, refusal.ErrMemoryShare) {
		return nil, err
	}
	return nil, problem("malformed_json", "the body ended early")
}

// readAll reads size bytes, or to the end if size is negative. The buffer grows with what has
// come, not with what was announced; reserve is asked before it grows.
func readAll(from io.Reader, size int64, reserve func(int) error) ([]byte, error) {
	var b []byte
	for size < 0 || int64(len(b)) < size {
		if len(b) == cap(b) {
			room := int64(max(2*len(b), waitingBytes))
			if size >= 0 {
				room = min(room, size)
			}
			if err := reserve(int(room) - len(b)); err != nil {
				return nil, err
			}
			b = append(make([]byte, 0, room), b...)
		}
		n, err := from.Read(b[len(b):cap(b)])
		b = b[:len(b)+n]
		switch {
		case err == nil:
		case !errors.Is(err, io.EOF):
			return nil, err
		case int64(len(b)) < size:
			return nil, io.ErrUnexpectedEOF
		default:
			return b, nil
		}
	}
	return b, nil
}

// allowance bounds a page for the request that w answers; the page is in memory so many times.
func (a *api) allowance(w http.ResponseWriter, copies int) *session.Allowance {
	hold := accountOf(w).hold
	return &session.Allowance{
		Bytes:   min(MaxPageBytes, a.budget.Size()/4),
		Reserve: func(n int) error { return hold.Stretch(copies * n) },
	}
}

// keepAnswer counts an answer of n bytes against its client for as long as the client reads it.
// The answer to a change cannot be refused, for the change is made: its connection is broken off.
func keepAnswer(w http.ResponseWriter, n int) error {
	c := accountOf(w)
	err := c.reserveAnswer(n)
	if err != nil && c.changes {
		panic(http.ErrAbortHandler)
	}
	return err
}

// reserveAnswer counts an answer of n bytes, unless the request holds that much already.
func (c *account) reserveAnswer(n int) error {
	if n <= limits.SmallHold {
		return nil
	}
	return c.hold.Stretch(n - limits.SmallHold - c.hold.Bytes())
}

// keepTransfer counts the buffers of a file that comes or goes against its client.
func keepTransfer(w http.ResponseWriter) error {
	err := accountOf(w).hold.Grow(transferBytes)
	if err != nil {
		w.Header().Set("Connection", "close") // rather than read a file that is not taken
	}
	return err
}
