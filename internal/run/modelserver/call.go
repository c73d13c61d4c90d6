package modelserver

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
)

// dialect is what differs between the APIs of servers.
type dialect struct {
	route     string
	form      modelapi.API
	translate func(responses.Fields) (*responses.Request, error)
	newStream func() responses.Stream
}

func dialectOf(api string) dialect {
	if api == Responses {
		return dialect{"responses", modelapi.Responses, responses.PassOn, responses.FromResponses}
	}
	return dialect{"chat/completions", modelapi.OpenAI, responses.ToChat, func() responses.Stream { return responses.FromChat(rand.Text()) }}
}

// failure is a fault of a server, not of the request or the caller. It holds no key and nothing of a body.
type failure string

func (f failure) Error() string { return string(f) }

// exchange is one call to a server.
type exchange struct {
	*server
	sentKey  string
	silence  time.Duration
	watchdog *time.Timer // ends the call
	emit     func(Event) error
	emitErr  error
	held     []Event // the beginning of the first item, until it has content
	flowing  bool    // events have been emitted
}

// call asks one server. The error is a [failure], a [*RefusedError], or that of ctx or emit.
func (p *Pool) call(ctx context.Context, s *server, body []byte, emit func(Event) error) (responses.Answer, error) {
	calling, cancel := context.WithCancel(ctx)
	defer cancel()
	x := &exchange{server: s, emit: emit, silence: cmp.Or(time.Duration(s.Silence), DefaultSilence)}
	x.watchdog = time.AfterFunc(x.silence, cancel)
	defer x.watchdog.Stop()
	answer, err := p.post(calling, x, body)
	switch e, refused := errors.AsType[*RefusedError](err); {
	case err == nil:
	case x.emitErr != nil:
		err = x.emitErr
	case ctx.Err() != nil:
		err = ctx.Err()
	case refused:
		e.Code, e.Param, e.Message = withoutKey(e.Code, x.sentKey), withoutKey(e.Param, x.sentKey), withoutKey(e.Message, x.sentKey)
	case calling.Err() != nil:
		err = failure(fmt.Sprintf("silent for %v", x.silence))
	default:
		if withURL, ok := err.(*url.Error); ok {
			err = withURL.Err
		}
		err = failure(fmt.Sprintf("%.300s", withoutKey(err.Error(), x.sentKey)))
	}
	return answer, err
}

func (p *Pool) post(ctx context.Context, x *exchange, body []byte) (none responses.Answer, err error) {
	if x.key.Load() == nil {
		if err := p.loadKey(ctx, x.server); err != nil {
			return none, err
		}
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, x.target, bytes.NewReader(body))
	if err != nil {
		return none, err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Accept", "text/event-stream")
	req.Header["Idempotency-Key"] = nil // is not sent; has net/http try again if the server had closed a reused connection
	if x.sentKey = *x.key.Load(); x.sentKey != "" {
		req.Header.Set("Authorization", "Bearer "+x.sentKey)
	}
	resp, err := p.client.Do(req)
	if err != nil {
		return none, err
	}
	defer resp.Body.Close()
	switch resp.StatusCode {
	case http.StatusOK:
		return x.read(resp.Body)
	case http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity:
		text, err := io.ReadAll(io.LimitReader(resp.Body, maxRefusalBytes))
		if err != nil {
			return none, err
		}
		return none, responses.Refusal(resp.StatusCode, text)
	}
	return none, fmt.Errorf("status %d %s", resp.StatusCode, http.StatusText(resp.StatusCode))
}

func (x *exchange) read(body io.Reader) (none responses.Answer, err error) {
	stream := x.newStream()
	for data, err := range eventData(body) {
		if err != nil {
			return none, err
		}
		events, last, err := stream.Take(data)
		if err == nil {
			err = x.pass(events)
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
	x.watchdog.Reset(drainTimeout)
	_, _ = io.Copy(io.Discard, body) // only so that the connection is used again: the answer is whole
	return answer, nil
}

// pass emits events. The time that the caller takes for them is no silence of the server.
// An empty first item is held back, so that another server can still answer if nothing follows.
func (x *exchange) pass(events []Event) error {
	x.watchdog.Stop()
	defer x.watchdog.Reset(x.silence)
	if !x.flowing {
		x.held = append(x.held, events...)
		const beginning = 2 // events: the item, and its first part
		if len(x.held) <= beginning && !slices.ContainsFunc(events, func(e Event) bool { return !strings.HasSuffix(e.Type, ".added") }) {
			return nil
		}
		events, x.held, x.flowing = x.held, nil, true
	}
	for _, e := range events {
		if x.emitErr = x.emit(e); x.emitErr != nil {
			return x.emitErr
		}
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
			yield(nil, fmt.Errorf("the answer has more than %d bytes", MaxAnswerBytes))
		case len(data) > maxEventBytes, errors.Is(lines.Err(), bufio.ErrTooLong):
			yield(nil, fmt.Errorf("an event has more than %d bytes", maxEventBytes))
		case lines.Err() != nil:
			yield(nil, lines.Err())
		default:
			flush()
		}
	}
}
