package modelserver

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/responses"
)

// Read reads the body of the answer. Any byte counts against the caller's memory until an event
// has passed it on.
func (x *exchange) Read(b []byte) (int, error) {
	n, err := x.body.Read(b)
	x.hear(n)
	if x.isPartOfOutput(b[:n]) {
		x.noteOutput()
	}
	x.buffered += n
	if x.buffered > x.reserved && x.reserve != nil {
		x.callerErr, x.reserved = x.reserve(bufferCopies*(x.buffered-x.reserved)), x.buffered
	}
	return n, cmp.Or(x.callerErr, err)
}

// isPartOfOutput reports whether bytes are output that no event shows yet: a part of a body that is no stream, or of an
// event so large that it takes long on a slow line.
func (x *exchange) isPartOfOutput(b []byte) bool {
	end := bytes.LastIndexByte(b, '\n')
	if end >= 0 {
		x.lineBytes = 0
	}
	x.lineBytes += len(b) - end - 1
	return (!x.streamed || x.lineBytes > longEventBytes) && len(bytes.TrimSpace(b)) > 0
}

func (x *exchange) readAnswer(body io.Reader, stream responses.Stream) (none responses.Answer, err error) {
	for data, err := range eventData(body) {
		if err != nil {
			return none, err
		}
		events, last, err := stream.Take(data)
		if err == nil && responses.IsOutput(data, events) {
			x.noteOutput()
		}
		if err == nil {
			err = x.pass(events)
		} else if responses.ContextFull(data) {
			err = errContextFull
		}
		if err != nil {
			return none, err
		}
		if last {
			break
		}
	}
	events, answer, err := stream.End()
	if err == nil {
		err = x.pass(events)
	}
	if err != nil {
		return none, err
	}
	defer time.AfterFunc(drainTimeout, func() { x.cancel(nil) }).Stop()
	_, _ = io.Copy(io.Discard, body) // only so that the connection is used again: the answer is whole
	return answer, nil
}

// pass emits events. An empty first item is held back, so that another server can still answer if nothing follows.
func (x *exchange) pass(events []Event) error {
	if !x.flowing {
		x.held = append(x.held, events...)
		const beginning = 2 // events: the item, and its first part
		if len(x.held) <= beginning && !slices.ContainsFunc(events, func(e Event) bool { return !strings.HasSuffix(e.Type, ".added") }) {
			return nil
		}
		events, x.held, x.flowing = x.held, nil, true
	}
	for _, e := range events {
		if err := x.emit(e); err != nil {
			x.callerErr = err
			return err
		}
		x.buffered = 0
	}
	return nil
}

// eventData yields the data of each server-sent event, which is valid until the next one.
func eventData(body io.Reader) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		bounded := &io.LimitedReader{R: body, N: MaxAnswerBytes + 1}
		lines := bufio.NewScanner(bounded)
		lines.Buffer(nil, maxEventBytes)
		var data []byte
		flush := func() bool {
			whole := bytes.TrimSpace(data)
			data = data[:0]
			return len(whole) == 0 || yield(whole, nil)
		}
		for len(data) <= maxEventBytes && lines.Scan() && bounded.N > 0 {
			if more, ok := bytes.CutPrefix(lines.Bytes(), []byte("data:")); ok {
				data = append(append(data, more...), '\n')
			} else if len(lines.Bytes()) == 0 && !flush() {
				return
			}
		}
		switch {
		case bounded.N == 0:
			yield(nil, fmt.Errorf("%w: it has more than %d bytes", responses.ErrTooMany, MaxAnswerBytes))
		case len(data) > maxEventBytes, errors.Is(lines.Err(), bufio.ErrTooLong):
			yield(nil, fmt.Errorf("%w: an event has more than %d bytes", responses.ErrTooMany, maxEventBytes))
		case lines.Err() != nil:
			yield(nil, lines.Err())
		default:
			flush()
		}
	}
}
