package problem

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// Problem is the body of every error answer (RFC 9457). Code is stable and
// what programs go by; Title belongs to the code; Detail is for people.
type Problem struct {
	Type   string   `json:"type" doc:"docs/reference/errors.md lists the codes"`
	Title  string   `json:"title"`
	Status int      `json:"status"`
	Detail string   `json:"detail,omitempty"`
	Code   string   `json:"code" doc:"stable, snake_case"`
	Field  string   `json:"field,omitempty" doc:"member of the body, header or parameter at fault"`
	Limit  int      `json:"limit,omitempty" doc:"the limit that was passed"`
	Legal  []string `json:"legal,omitempty" doc:"legal moves"`
	Hint   string   `json:"hint,omitempty" doc:"what the operator can do"`
	Docs   string   `json:"docs,omitempty" doc:"the place in the manual that explains the code"`

	Tool     *views.Tool         `json:"tool,omitempty" doc:"who has claimed the tool call"`
	Approval *approvals.Approval `json:"approval,omitempty" doc:"that keeps the tool call from running"`
	Regions  []region.Address    `json:"regions,omitempty" doc:"that serve the space"`

	allow string
	wait  time.Duration // for Retry-After
}

func (p *Problem) Error() string {
	if p.Detail == "" {
		return p.Title
	}
	return p.Title + ": " + p.Detail
}

// New returns a problem with a code of [Kinds]. It panics for any other code.
func New(code, format string, args ...any) *Problem {
	for _, k := range Kinds {
		if k.Code == code {
			return &Problem{
				Type: "urn:causeway:problem:" + code, Title: k.Title, Status: k.Status, Code: code,
				Detail: Clip(fmt.Sprintf(format, args...)), Docs: Docs(code),
			}
		}
	}
	panic("httpapi: want a code of the table, have " + code)
}

// Docs returns the place in the manual that explains an error code or a degraded mode.
func Docs(name string) string {
	if mode, numbered := strings.CutSuffix(strings.TrimRight(name, "0123456789"), "_"); numbered { // such as ingest_paused_3
		name = mode
	}
	return "docs/reference/errors.md#" + name
}

// At names the member, header or parameter at fault, and returns p.
func (p *Problem) At(field string) *Problem {
	p.Field = Clip(field)
	return p
}

// maxDetailBytes bounds what a problem repeats of a request.
const maxDetailBytes = 4 << 10

// Clip shortens a part of a request to the length that a problem may repeat.
func Clip(s string) string {
	if len(s) <= maxDetailBytes {
		return s
	}
	return strings.ToValidUTF8(s[:maxDetailBytes], "") + "…"
}

// WithLimit names the limit that was exceeded, and returns p.
func (p *Problem) WithLimit(n int) *Problem {
	p.Limit = n
	return p
}

// RetryAfter returns the seconds after which the request may work, or 0 if waiting does not help.
func (p *Problem) RetryAfter() int {
	switch {
	case p.wait > 0:
		return WholeSeconds(p.wait)
	case p.Status == http.StatusServiceUnavailable, p.Status == http.StatusTooManyRequests:
		return 1
	}
	return 0
}

// From turns any error of a handler or a Service into a Problem. What it
// does not know becomes "internal" without details, which are for the log.
func From(err error) *Problem {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p
	}
	code, cause := refusal.Code(err)
	if cause == nil && errors.Is(err, context.DeadlineExceeded) {
		code, cause = "unavailable", context.DeadlineExceeded
	}
	if cause == nil {
		return New(code, "the node's log has more")
	}
	p := New(code, "%s", strings.TrimSuffix(err.Error(), ": "+cause.Error())) // the title says that
	if m, ok := errors.AsType[*session.MoveError](err); ok {
		p.Legal = m.Legal
	}
	if l, ok := errors.AsType[*service.RateError](err); ok {
		p.wait = l.Wait
	}
	if e, ok := errors.AsType[*region.ElsewhereError](err); ok {
		p.Regions = e.Regions
	}
	if t, ok := errors.AsType[*views.ToolError](err); ok {
		p.Tool, p.Approval = &t.Tool, t.Approval
	}
	if l, ok := errors.AsType[*session.LimitError](err); ok {
		p.Field, p.Limit = l.What, l.Max
	}
	if errors.Is(err, session.ErrNoCheckpoint) {
		p.Detail, p.Hint = "", "ask another node, or read anew here and go on from the version of that answer"
	}
	if errors.Is(err, refusal.ErrSessionAway) {
		p.Hint = "ask another node, or this one again later"
	}
	if c, ok := errors.AsType[*session.CorruptError](err); ok {
		p.Hint = c.Hint
	}
	return p
}

// Report returns the problem for the client, and logs the details of an internal error. A shortage is not logged
// here: the node reports it once as a degraded mode, not for each refused request.
func Report(r *http.Request, log *slog.Logger, err error) *Problem {
	err = CutShort(r.Context(), err)
	p := From(err)
	if id := r.PathValue("session"); id != "" && errors.Is(err, session.ErrNoSession) {
		p.Detail = fmt.Sprintf("%.140q in space %.140q", id, r.PathValue("space"))
		if p.Hint = "POST …/sessions opens it"; r.Method == http.MethodDelete {
			p.Hint = "nothing was removed. If the session is still at a site that is cut off, erase its label, or ask again when it has arrived"
		}
	}
	if p.Status == http.StatusInternalServerError {
		log.LogAttrs(r.Context(), slog.LevelWarn, "request failed",
			slog.String("method", r.Method), slog.String("path", r.URL.Path),
			slog.String("code", p.Code), slog.String("err", err.Error()))
	}
	return p
}

// WithAllowed names the methods for the header Allow, and returns p.
func (p *Problem) WithAllowed(methods []string) *Problem {
	p.allow = strings.Join(methods, ", ")
	return p
}

// SetHeaders sets the headers that go with the problem's status.
func (p *Problem) SetHeaders(h http.Header) {
	h.Set("Content-Type", "application/problem+json")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Del("Etag")
	if p.allow != "" {
		h.Set("Allow", p.allow)
	}
	if p.Status == http.StatusUnauthorized { // RFC 6750, section 3
		h.Set("WWW-Authenticate", Challenge(p.Code))
	}
	if p.Status == http.StatusUpgradeRequired { // RFC 9110, section 15.5.22; RFC 6455, section 4.4
		h.Set("Connection", "Upgrade")
		h.Set("Upgrade", "websocket")
		h.Set("Sec-WebSocket-Version", "13")
	}
	if after := p.RetryAfter(); after > 0 {
		h.Set("Retry-After", strconv.Itoa(after))
	}
}

// JSON encodes the problem on one line.
func (p *Problem) JSON() []byte { return rawjson.MustMarshal(p) }

// Challenge returns the header WWW-Authenticate for the code of a refused token.
func Challenge(code string) string {
	if code == "token_needed" {
		return `Bearer realm="causeway"`
	}
	return `Bearer realm="causeway", error="invalid_token", error_description="` + code + `"`
}

// WholeSeconds rounds up, so a client that retries after that time is not refused again.
func WholeSeconds(d time.Duration) int { return int(math.Ceil(max(d, 0).Seconds())) }

// Stopping reports whether the node has ended the context of a request, as opposed to the client.
func Stopping(ctx context.Context) bool { return errors.Is(context.Cause(ctx), refusal.ErrStopping) }

// CutShort returns the error to answer with, given the context of the request. A stop ends all
// waiting early, so a refusal such as "no such session" is not reliable then and becomes 503.
// Missing rights and faults of the node do not depend on waiting, and stay as they are. A request whose
// token has ended is refused for that reason.
func CutShort(ctx context.Context, err error) error {
	if err == nil || ctx.Err() == nil {
		return err
	}
	if why := service.TokenEnded(ctx); why != nil {
		return why
	}
	cancelled := errors.Is(err, context.Canceled)
	switch p := From(err); {
	case !cancelled && (audit.LacksRight(p.Code) || p.Code == refusal.Internal):
		return err
	case Stopping(ctx):
		return refusal.ErrStopping
	case cancelled: // the client may have closed only its sending side, and still read
		return New("unavailable", "the client has closed the connection")
	}
	return err
}
