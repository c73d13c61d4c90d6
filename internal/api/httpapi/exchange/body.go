package exchange

import (
	"errors"
	"io"
	"net/http"
	"os"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service/limits"
)

// MaxBodyBytes bounds the body of a request, unless the call may carry large values.
const MaxBodyBytes = 2 << 20

// largeCopies is how often a large value is in memory beside the body: without its whitespace, in the answer, and as
// the answer's JSON.
const largeCopies = 3

// ReadAhead reads the body of a request before the request takes a place among the writes, so
// that a slow client keeps nobody out. [ReadBody] returns the result.
func ReadAhead(w http.ResponseWriter, r *http.Request, most int) {
	c := AccountOf(w)
	if c.bodyErr = parse.CheckMediaType(r); c.bodyErr == nil {
		c.body, c.bodyErr = Receive(w, r, most, c.Hold)
	}
	c.read = true
}

// Receive reads a whole body of at most so many bytes, and counts it against its client.
func Receive(w http.ResponseWriter, r *http.Request, most int, hold *limits.Hold) ([]byte, error) {
	if r.ContentLength == 0 {
		return []byte{}, nil
	}
	var b []byte
	var err error = &http.MaxBytesError{Limit: int64(most)}
	if r.ContentLength <= int64(most) {
		if err = hold.Grow(waitingBytes); err == nil {
			b, err = ReadAll(http.MaxBytesReader(w, r.Body, int64(most)), r.ContentLength, hold.Grow)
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
		return nil, problem.New("body_too_large", "a body may be %d bytes", most).WithLimit(most)
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return nil, problem.New("too_slow", "a request must come within %v", BodyTimeout)
	}
	if errors.Is(err, refusal.ErrMemoryShare) {
		return nil, err
	}
	return nil, problem.New("malformed_json", "the body ended early")
}

// ReadAll reads size bytes, or to the end if size is negative. The buffer grows with what has
// come, not with what was announced; reserve is asked before it grows.
func ReadAll(from io.Reader, size int64, reserve func(int) error) ([]byte, error) {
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

// ReadBody takes the body, at most MaxBodyBytes of it, and checks its type.
func ReadBody(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	if c := AccountOf(w); c.read {
		return c.body, c.bodyErr
	}
	if err := parse.CheckMediaType(r); err != nil {
		return nil, err
	}
	return Receive(w, r, MaxBodyBytes, AccountOf(w).Hold)
}
