package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/session"
)

// Problem is the body of every error answer (RFC 9457). Code is stable and
// what programs go by; Title belongs to the code; Detail is for people.
type Problem struct {
	Type   string   `json:"type" doc:"docs/develop/sessions.md lists the codes"`
	Title  string   `json:"title"`
	Status int      `json:"status"`
	Detail string   `json:"detail,omitempty"`
	Code   string   `json:"code" doc:"stable, snake_case"`
	Field  string   `json:"field,omitempty" doc:"member of the body, header or parameter at fault"`
	Limit  int      `json:"limit,omitempty" doc:"the limit that was passed"`
	Legal  []string `json:"legal,omitempty" doc:"legal moves"`
	Hint   string   `json:"hint,omitempty" doc:"what the operator can do"`

	Tool    *session.Tool    `json:"tool,omitempty" doc:"who has claimed the tool call"`
	Regions []region.Address `json:"regions,omitempty" doc:"that serve the space"`

	allow string
	wait  time.Duration // for Retry-After
}

func (p *Problem) Error() string {
	if p.Detail == "" {
		return p.Title
	}
	return p.Title + ": " + p.Detail
}

// problemKind is one row of the table of codes in docs/develop/sessions.md.
type problemKind struct {
	status int
	code   string
	title  string
}

// The codes. A test keeps this table and the one in docs/develop/sessions.md equal.
var kinds = []problemKind{
	{400, "malformed_json", "body is not JSON"},
	{400, "invalid_utf8", "text is not UTF-8"},
	{400, "nul_in_name", "name holds a NUL character"},
	{400, "too_deep", "JSON is nested too deeply"},
	{400, "upload_broken", "the upload ended early"},
	{400, "upload_size", "the size does not fit the upload"},
	{400, "bad_version", "not a version token"},
	{400, "bad_query", "query parameter is not valid"},
	{400, "bad_header", "request header is not valid"},
	{401, "token_needed", "a token is needed"},
	{401, "token_invalid", "token is not valid"},
	{401, "token_expired", "token has expired"},
	{401, "token_revoked", "token was revoked"},
	{403, "scope_missing", "token does not allow it"},
	{403, "role_not_allowed", "token does not allow the role"},
	{403, "actor_not_allowed", "token does not allow the name"},
	{403, "cross_origin", "web pages of other sites are not let in"},
	{403, "wrong_host", "the name in Host is not this machine's"},
	{403, "space_not_allowed", "space is not within the node's certificate"},
	{403, "node_revoked", "node was revoked"},
	{404, "not_found", "no such resource"},
	{404, "space_not_found", "this node does not carry the space"},
	{404, "session_not_found", "no such session"},
	{404, "message_not_found", "no such message"},
	{404, "text_not_found", "no such text"},
	{404, "node_not_found", "no such node"},
	{404, "file_not_found", "no such file"},
	{404, "upload_not_found", "no such upload"},
	{405, "method_not_allowed", "method is not allowed here"},
	{406, "not_acceptable", "answers are JSON"},
	{408, "too_slow", "the request came too slowly"},
	{409, "node_needed", "core node cannot be removed now"},
	{409, "full_backup_needed", "no increment can follow the earlier backup"},
	{409, "would_cause_outage", "the change would cause an outage"},
	{409, "too_many_sessions", "more sessions have the label than max_sessions"},
	{409, "session_exists", "session id exists already"},
	{409, "message_exists", "message id exists already"},
	{409, "illegal_transition", "session cannot make this move"},
	{409, "session_ended", "session has ended"},
	{409, "message_redacted", "message is redacted"},
	{409, "tool_call_unknown", "no such tool call"},
	{409, "tool_call_answered", "tool call has its result already"},
	{409, "wrong_kind", "path holds something of another kind"},
	{409, "counter_overflow", "counter would overflow"},
	{409, "base_unknown", "base is no version that this node knows"},
	{409, "base_too_old", "too much was written since the base"},
	{409, "nothing_to_undo", "no edit of the caller to take back"},
	{409, "tool_claimed", "tool call is in progress"},
	{409, "tool_done", "tool call has another result already"},
	{409, "tool_claim_unknown", "no such claim of a tool call"},
	{409, "upload_moved", "the upload goes on elsewhere"},
	{409, "stream_ended", "the stream has ended"},
	{409, "stream_moved", "the words do not follow what was said"},
	{410, "session_erased", "session was erased"},
	{410, "session_expired", "session has expired"},
	{412, "version_moved", "session moved on from the given version"},
	{412, "tus_version", "version of the tus protocol is not supported"},
	{413, "body_too_large", "body is too large"},
	{413, "message_too_large", "message is too large"},
	{413, "batch_too_large", "too many messages in one call"},
	{413, "too_large", "request is too large"},
	{413, "file_too_large", "file is too large"},
	{413, "too_many_files", "session takes no more files or uploads"},
	{413, "text_full", "text takes no more edits"},
	{415, "unsupported_media_type", "body must be JSON"},
	{421, "space_elsewhere", "the space is placed in other regions"},
	{422, "bad_name", "not a valid name"},
	{422, "unknown_field", "body has an unknown member"},
	{422, "invalid_body", "body is not valid"},
	{422, "hash_mismatch", "content has another hash"},
	{422, "edit_outside_text", "edit lies outside the text"},
	{422, "unknown_parent", "parent is not a message of this session"},
	{422, "idempotency_key_reused", "idempotency key was used with another request"},
	{426, "upgrade_required", "this is a WebSocket"},
	{429, "rate_limited", "too many requests in too little time"},
	{429, "too_many_signals", "too much is being said"},
	{429, "memory_share", "the client holds too much of the node's memory"},
	{431, "headers_too_large", "request headers are too large"},
	{460, "checksum_mismatch", "part of an upload has another checksum"},
	{500, "file_damaged", "file is damaged"},
	{500, "record_damaged", "a stored record is damaged"},
	{500, "internal", "internal error"},
	{503, "unavailable", "not available at present"},
	{503, "read_only", "node takes no writes at present"},
	{503, "overloaded", "too many requests wait already"},
	{503, "memory_reserve", "too little memory is left for writes"},
	{503, "not_ready", "node is not ready"},
	{503, "space_away", "the space was never here, and the core cannot be reached"},
	{503, "history_away", "older messages are at the core, which cannot be reached"},
	{503, "session_away", "not at this node, but it may exist at another one"},
	{503, "version_away", "the checkpoint of the version has not come to this node"},
	{503, "file_away", "the file has not come yet"},
	{503, "no_arbiter", "the core cannot be asked to decide"},
	{507, "disk_reserve", "disk is too full for writes"},
}

// problem gives a new Problem of a code of the table; another code is a bug.
func problem(code, format string, args ...any) *Problem {
	for _, k := range kinds {
		if k.code == code {
			return &Problem{
				Type: "urn:causeway:problem:" + code, Title: k.title, Status: k.status, Code: code,
				Detail: clipped(fmt.Sprintf(format, args...)),
			}
		}
	}
	panic("httpapi: want a code of the table, have " + code)
}

func (p *Problem) at(field string) *Problem {
	p.Field = clipped(field)
	return p
}

// maxDetailBytes bounds what a problem repeats of a request.
const maxDetailBytes = 4 << 10

func clipped(s string) string {
	if len(s) <= maxDetailBytes {
		return s
	}
	return strings.ToValidUTF8(s[:maxDetailBytes], "") + "…"
}

func (p *Problem) limit(n int) *Problem {
	p.Limit = n
	return p
}

// retryAfter returns the seconds after which the request may work, or 0 if waiting does not help.
func (p *Problem) retryAfter() int {
	switch {
	case p.wait > 0:
		return wholeSeconds(p.wait)
	case p.Status == http.StatusServiceUnavailable, p.Status == http.StatusTooManyRequests:
		return 1
	}
	return 0
}

// asProblem turns any error of a handler or a Service into a Problem. What it
// does not know becomes "internal" without details, which are for the log.
func asProblem(err error) *Problem {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p
	}
	code, cause := refusal.Code(err)
	if cause == nil && errors.Is(err, context.DeadlineExceeded) {
		code, cause = "unavailable", context.DeadlineExceeded
	}
	if cause == nil {
		return problem(code, "the node's log has more")
	}
	p := problem(code, "%s", strings.TrimSuffix(err.Error(), ": "+cause.Error())) // the title says that
	if m, ok := errors.AsType[*session.MoveError](err); ok {
		p.Legal = m.Legal
	}
	if l, ok := errors.AsType[*service.RateError](err); ok {
		p.wait = l.Wait
	}
	if e, ok := errors.AsType[*region.ElsewhereError](err); ok {
		p.Regions = e.Regions
	}
	if t, ok := errors.AsType[*session.ToolError](err); ok {
		p.Tool = &t.Tool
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

// reportProblem returns err for the client. Details of what is the node's own fault go to
// the log; that it is short of something is told once, as a degraded mode, and
// not by each of the thousands of requests that it turns away.
func reportProblem(r *http.Request, log *slog.Logger, err error) *Problem {
	err = cutShort(r.Context(), err)
	p := asProblem(err)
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

// writeProblem answers with err.
func writeProblem(w http.ResponseWriter, r *http.Request, log *slog.Logger, err error) {
	p := reportProblem(r, log, err)
	abortIfBegun(w)
	h := w.Header()
	h.Set("Content-Type", "application/problem+json")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Del("Etag")
	if p.allow != "" {
		h.Set("Allow", p.allow)
	}
	if p.Status == http.StatusUnauthorized { // RFC 6750, section 3
		h.Set("WWW-Authenticate", challenge(p.Code))
	}
	if p.Status == http.StatusUpgradeRequired { // RFC 9110, section 15.5.22; RFC 6455, section 4.4
		h.Set("Connection", "Upgrade")
		h.Set("Upgrade", "websocket")
		h.Set("Sec-WebSocket-Version", "13")
	}
	if after := p.retryAfter(); after > 0 {
		h.Set("Retry-After", strconv.Itoa(after))
	}
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(p); err != nil {
		panic("httpapi: want a problem that encodes, have " + err.Error())
	}
	h.Set("Content-Length", strconv.Itoa(b.Len()))
	w.WriteHeader(p.Status)
	if _, err := w.Write(b.Bytes()); err != nil {
		log.LogAttrs(r.Context(), slog.LevelDebug, "answer not written", slog.String("err", err.Error()))
	}
}
