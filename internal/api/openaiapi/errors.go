package openaiapi

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net/http"
	"strconv"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/session"
)

// ErrClientGone says that an answer could not be written. Nothing more is to be sent.
var ErrClientGone = errors.New("the client has gone")

// errCancelled is the cause of a run that its client has cancelled.
var errCancelled = errors.New("the response was cancelled")

var errTimeout = refuse(http.StatusGatewayTimeout, "response_timeout", "", "a response may take %v", MaxRunTime)

// Error is a refusal as clients get it.
type Error struct {
	Status               int
	Code, Param, Message string
	RetryAfter           int // seconds; 0: not told

	describedAs string // the code under which the manual explains it, if Code is a model server's
}

func (e *Error) Error() string { return e.Message }

func refuse(status int, code, param, format string, args ...any) *Error {
	return &Error{Status: status, Code: code, Param: param, Message: fmt.Sprintf(format, args...)}
}

func invalid(param, want string) error {
	return refuse(http.StatusBadRequest, "invalid_value", param, "%s: want %s", param, want)
}

func unsupported(param string) error {
	param = fmt.Sprintf("%.200s", param)
	return refuse(http.StatusBadRequest, "unsupported_parameter", param, "%s is not supported", param)
}

func notFound(what string) error {
	return refuse(http.StatusNotFound, "not_found", "", "%s not found", what)
}

func takenOverError() error {
	return refuse(http.StatusConflict, "taken_over", "conversation", "a person has taken over the conversation, so no model answers")
}

// Explain turns any error of a call into the refusal for its client.
func (e *Endpoint) Explain(err error) *Error {
	if own, ok := errors.AsType[*Error](err); ok {
		return own
	}
	if field, ok := errors.AsType[*modelserver.FieldError](err); ok {
		return refuse(http.StatusBadRequest, "unsupported_parameter", field.Field, "%s: %s", field.Field, field.Reason)
	}
	if refused, ok := errors.AsType[*modelserver.RefusedError](err); ok {
		told := refuse(http.StatusBadRequest, cmp.Or(refused.Code, "model_refused"), refused.Param, "%s", refused.Message)
		if told.Code != "context_length_exceeded" {
			told.describedAs = "model_refused"
		}
		if refused.ExceedsRate() {
			told.Status, told.Code, told.describedAs = http.StatusTooManyRequests, "rate_limit_exceeded", ""
		}
		return told
	}
	if none, ok := errors.AsType[*modelserver.UnavailableError](err); ok {
		return unanswered(none)
	}
	switch {
	case errors.Is(err, modelserver.ErrUnknownModel):
		return refuse(http.StatusNotFound, "model_not_found", "model", "%.400s", err.Error())
	case errors.Is(err, modelserver.ErrBroken):
		return refuse(http.StatusBadGateway, "model_broken", "", "the answer of the model server broke off")
	}
	told := e.o.Explain(err)
	switch {
	case told.Status == http.StatusGone || told.Status == http.StatusNotFound:
		told.Status, told.Message = http.StatusNotFound, "not found: "+told.Message
	case told.Status == http.StatusUnprocessableEntity:
		told.Status = http.StatusBadRequest
	case errors.Is(err, session.ErrNoCall):
		told.Status, told.Param = http.StatusBadRequest, "input"
	}
	return told
}

func unanswered(why *modelserver.UnavailableError) *Error {
	told := refuse(http.StatusServiceUnavailable, "model_unavailable", "", "%s", why.Error())
	told.RetryAfter = int(math.Ceil(why.RetryAfter.Seconds()))
	if why.Status == http.StatusTooManyRequests {
		told.Status, told.Code = why.Status, "rate_limit_exceeded"
	}
	if why.Unfit != nil {
		told.Param = why.Unfit.Field
	}
	return told
}

// Send answers with the error in OpenAI's form.
func (e *Error) Send(w http.ResponseWriter) error {
	kind := "invalid_request_error"
	switch {
	case e.Status >= http.StatusInternalServerError:
		kind = "server_error"
	case e.Status == http.StatusTooManyRequests:
		kind = "rate_limit_error"
	case e.Status == http.StatusConflict: // the SDKs would repeat the request
		w.Header().Set("X-Should-Retry", "false")
	}
	if e.RetryAfter > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(e.RetryAfter))
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(e.Status)
	_, err := w.Write(encode(object{"error": object{"type": kind, "code": e.Code, "param": orNull(e.Param), "message": e.Message,
		"docs": problem.Docs(cmp.Or(e.describedAs, e.Code))}}))
	return err
}
