package modelserver

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/run/telemetry"
)

// measure counts and traces what one server has done for a request. It runs once, after the last token.
func (p *Pool) measure(ctx context.Context, operation string, r *Request, c *candidate, a *responses.Answer, err error) {
	if c.sent.IsZero() { // the server was not called
		return
	}
	usage := responses.UsageOf(a.Usage)
	p.mu.Lock()
	if c.began {
		c.state.FirstToken.Add(c.firstOutput.Sub(c.sent))
	}
	if usage != nil {
		c.state.InputTokens += uint64(usage.Input)
		c.state.OutputTokens += uint64(usage.Output)
	} else if c.began || err == nil {
		c.state.Uncounted++
	}
	p.mu.Unlock()
	if p.traces == nil {
		return
	}
	call := telemetry.ModelCall{Operation: operation, Model: c.name, Serves: c.Model, Server: c.base, Space: r.Space, Session: r.Session,
		Fallback: c.fallback, Begun: c.begun, FirstOutput: c.firstOutput, Usage: usage, ErrorType: errorType(err)}
	if err == nil && operation == telemetry.Chat {
		call.FinishReason = a.FinishReason()
	}
	p.traces.CalledModel(ctx, &call)
}

// timing has the moments of a request at one server. Each is zero until it has come.
type timing struct {
	begun       time.Time // the server's turn came
	sent        time.Time // the latest call began
	firstOutput time.Time
}

// errorType returns the class of an error for a span. A server's own words may quote the conversation.
func errorType(err error) string {
	refusal, refused := errors.AsType[*RefusedError](err)
	why, failed := errors.AsType[failure](err)
	switch {
	case err == nil:
		return ""
	case refused:
		return strconv.Itoa(refusal.Status)
	case why.status != 0:
		return strconv.Itoa(why.status)
	case why.badStream:
		return "bad_stream"
	case failed:
		return "unavailable"
	case errors.Is(err, context.DeadlineExceeded):
		return "timeout"
	case errors.Is(err, context.Canceled), errors.Is(err, errEarlierIsBack):
		return "cancelled"
	}
	return "_OTHER"
}
