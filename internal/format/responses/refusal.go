package responses

import (
	"cmp"
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// RefusedError says that a server found fault with a request.
//
// HAZARD: Message may quote the conversation. It is for the client, not for logs, so Error leaves it out.
type RefusedError struct {
	Status               int
	Code, Param, Message string
}

func (e *RefusedError) Error() string { return "the model server refused the request" }

const (
	statusBadRequest    = 400
	statusForbidden     = 403
	statusTooLarge      = 413
	statusUnprocessable = 422
	statusRateLimit     = 429
	statusInternal      = 500
	lastStatus          = 599
)

// Servers have no common codes for these refusals, but they use the same few words.
var (
	overflowWords = regexp.MustCompile(`(?i)context[ _](length|size|window|limit)|maximum (model|prompt) length|(prompt|input) is too long|` +
		`input token count|length of the messages|inputs\W+tokens`)
	tooLargeWords = regexp.MustCompile(`(?i)request too large`)
	linkWords     = regexp.MustCompile(`(?i)download|fetch|retriev|image|url|link|media`)
	deadLinkWords = regexp.MustCompile(`(?i)(failed|unable) to (download|fetch) (the )?(image|file)`)
	filterWords   = regexp.MustCompile(`(?i)content[ _]?(filter|policy|management)|policy[ _]?violation|invalid_prompt|moderation|flagged|content exists risk`)
	templateWords = regexp.MustCompile(`(?i)jinja|chat template`)
	numberedWords = regexp.MustCompile(`\S*\d\S*`)
	apiWords      = regexp.MustCompile(`(?i)/responses|responses (api|endpoint)|chat[ /]?completions?\b|not a chat model`)
)

// Repeats reports whether two refusals say the same, apart from words with digits, such as the id of a request.
func (e *RefusedError) Repeats(other *RefusedError) bool {
	return e.Status == other.Status && e.Code == other.Code && e.Param == other.Param &&
		numberedWords.ReplaceAllString(e.Message, "") == numberedWords.ReplaceAllString(other.Message, "")
}

// Overflow reports whether the request was too long for the model.
func (e *RefusedError) Overflow() bool {
	return e.Status == statusTooLarge || overflowWords.MatchString(e.Code+" "+e.Message) || tooLargeWords.MatchString(e.Message)
}

// MayBeOverflow reports whether nothing in a refusal rules out an overflow in unknown words.
func (e *RefusedError) MayBeOverflow() bool {
	aboutInput := slices.Contains([]string{"", "messages", "input", "prompt"}, e.Param)
	return aboutInput && e.Status < statusInternal && !e.Filtered() && !e.aboutPicture()
}

// aboutPicture reports whether the code is one of OpenAI's many for a picture that it cannot fetch or read.
func (e *RefusedError) aboutPicture() bool { return strings.Contains(e.Code, "image") }

// ExceedsRate reports whether the request alone has more tokens than the account may use in a minute. That is an overflow,
// since no wait helps. The server's other rate limits are no refusals.
func (e *RefusedError) ExceedsRate() bool { return e.Status == statusRateLimit }

// MayBeAboutLink reports whether the server may have been unable to fetch a picture or file.
func (e *RefusedError) MayBeAboutLink() bool {
	return linkWords.MatchString(e.Code + " " + e.Param + " " + e.Message)
}

// Filtered reports whether a content filter has refused the request.
func (e *RefusedError) Filtered() bool {
	return strings.HasSuffix(e.Code, "_policy") || filterWords.MatchString(e.Code+" "+e.Message)
}

// WantsResponses reports whether a refusal in Chat Completions is about that API itself.
func (e *RefusedError) WantsResponses() bool {
	aboutElement := strings.Contains(e.Param, "[") // of messages or tools, whose words the refusal may quote
	return !aboutElement && apiWords.MatchString(e.Message)
}

// Refusal reads the body of an error. It returns nil if the fault is the server's, and not the request's.
func Refusal(status int, body []byte) *RefusedError {
	details := errorDetails(body)
	e := &RefusedError{Status: status, Code: text(details["code"]), Param: text(details["param"])}
	e.Message = cmp.Or(text(details["message"]), text(details["error"]), e.Error())
	switch {
	case status == statusBadRequest, status == statusTooLarge, status == statusUnprocessable:
	case status == statusForbidden && e.Filtered():
	case status == statusRateLimit && tooLargeWords.MatchString(e.Message):
	case status == statusInternal && (templateWords.MatchString(e.Message) || deadLinkWords.MatchString(e.Message)):
	case status == statusInternal && text(details["type"]) == "exceed_context_size_error":
	default:
		return nil
	}
	return e
}

// errorDetails finds the details at the top of a body or under "error". The body may be a list of one error.
func errorDetails(body []byte) Fields {
	if list := elements(body); len(list) > 0 {
		body = list[0]
	}
	outer := members(body)
	if inner := members(outer["error"]); inner != nil {
		return inner
	}
	return outer
}

// streamError tells a fault of the request from other faults. Servers report both inside the stream.
func streamError(body []byte) error {
	if e := Refusal(statusInStream(body), body); e != nil {
		return e
	}
	return ErrFailed
}

// statusInStream returns the status that an error would have had before the stream began. An unknown error counts as the
// server's, so that the next server answers.
func statusInStream(body []byte) int {
	details, e := errorDetails(body), Refusal(statusBadRequest, body)
	number := wholeNumber(details["code"])
	switch {
	case number >= statusBadRequest && number <= lastStatus:
		return number
	case e.Code == "rate_limit_exceeded", tooLargeWords.MatchString(e.Message):
		return statusRateLimit
	case text(details["type"]) == "invalid_request_error", e.aboutPicture(), e.Overflow(), e.Filtered():
		return statusBadRequest
	}
	return statusInternal
}

// Simplify changes a refused request so that the server may take it, and reports false if only binding parts are left.
// It gives up as little as it can: the fields that the refusal names, else details of the history, else the hints on
// reasoning, else all hints. avoided has the fields that it has passed to [Request.Avoid].
// A request of [TryChat] gives up only fields that the refusal names.
func (r *Request) Simplify(e *RefusedError, history []json.RawMessage) (avoided []string, ok bool) {
	avoid := func(is func(field string) bool) bool {
		for _, h := range r.hints {
			if is(h.field) {
				avoided = append(avoided, h.field)
			}
		}
		r.Avoid(avoided)
		return len(avoided) > 0
	}
	if r.binding["max_tokens"] != nil && strings.Contains(e.Message, "max_completion_tokens") {
		avoided = []string{"max_tokens"}
	}
	param, _, _ := strings.Cut(strings.ReplaceAll(e.Param, "[", "."), ".")
	named := func(field string) bool { return field == param }
	mentioned := func(field string) bool { return strings.Contains(e.Message, field) }
	if r.hasResponses {
		ok = !e.WantsResponses() && (avoid(named) || avoid(mentioned))
		return avoided, ok
	}
	ok = avoid(named) ||
		r.simplifyHistory(history) ||
		avoid(mentioned) ||
		avoid(func(field string) bool { return field == "include" || strings.HasPrefix(field, "reasoning") }) ||
		avoid(func(string) bool { return true })
	return avoided, ok
}

// RaiseOutputLimit raises a limit that is valid in Chat Completions, but too low for Responses. It reports whether it did.
func (r *Request) RaiseOutputLimit() bool {
	const field = "max_output_tokens"
	if n := wholeNumber(encode(r.binding[field])); n < 1 || n >= leastOutputLimit {
		return false
	}
	r.binding[field], r.Ignored = leastOutputLimit, append(r.Ignored, field)
	return true
}

// simplifyHistory moves to the next form that changes the history, and reports whether there is one.
func (r *Request) simplifyHistory(history []json.RawMessage) bool {
	sent := func() (list []Fields) {
		for _, raw := range elements(encode(r.history(history))) {
			list = append(list, members(raw))
		}
		return list
	}
	for before := sent(); r.form < retold; {
		r.form++
		if !reflect.DeepEqual(sent(), before) {
			return true
		}
	}
	return false
}

// Avoid removes fields from the server's request. It drops hints, and sends max_tokens under its newer name.
func (r *Request) Avoid(fields []string) {
	if most := r.binding["max_tokens"]; most != nil && slices.Contains(fields, "max_tokens") {
		r.binding["max_completion_tokens"] = most
		delete(r.binding, "max_tokens")
	}
	r.hints = slices.DeleteFunc(r.hints, func(h hint) bool {
		drop := slices.Contains(fields, h.field)
		if drop && h.name != "" {
			r.Ignored = append(r.Ignored, h.name)
		}
		return drop
	})
}

// Settings is equal for requests with the same hints, of which a server will refuse the same ones.
func (r *Request) Settings() (settings []byte) {
	if len(r.tools) > 0 { // some models refuse reasoning only together with tools
		settings = append(settings, "tools"...)
	}
	for _, h := range r.hints {
		settings = append(settings, h.field...)
		if h.field != "prompt_cache_key" { // its value differs by conversation
			settings = append(settings, h.value...)
		}
	}
	return settings
}
