package parse

import (
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
)

// Defaults and limits of query parameters.
const (
	DefaultPage = 100
	MaxWait     = 5 * time.Minute // of a long poll; more is treated as this long
)

// Brief reports whether the client does without the parts of an answer that grow with the session: the document after
// a write, and the version of each item of a page.
func (q *Query) Brief() bool { return q.Flag("brief") }

// Name returns a parameter that names a session or a node.
func (q *Query) Name(name string) string {
	s := q.Values.Get(name)
	if s != "" && CheckName(s, name) != nil {
		q.Fail(name, "a name")
	}
	return s
}

// Time returns a parameter that is a moment; zero if it is absent.
func (q *Query) Time(name string) time.Time {
	s := q.Values.Get(name)
	if s == "" {
		return time.Time{}
	}
	t, err := time.Parse(time.RFC3339, s)
	if err != nil {
		q.Fail(name, "a time like 2030-01-31T12:00:00Z")
	}
	return t
}

// Days returns a duration, which may be given in days, such as 90d.
func (q *Query) Days(name string) (d config.Duration) {
	if text := q.Values.Get(name); text != "" {
		if err := d.UnmarshalText([]byte(text)); err != nil || d < 0 {
			q.Fail(name, `a duration like "90d"`)
		}
	}
	return d
}

// Query reads parameters and keeps the first fault.
type Query struct {
	Values url.Values
	head   bool // only headers are asked for
	Err    error
}

// NewQuery decodes the query of a request.
func NewQuery(r *http.Request) *Query {
	values, err := url.ParseQuery(r.URL.RawQuery)
	q := &Query{Values: values, head: r.Method == http.MethodHead}
	if err != nil {
		q.Err = problem.New("bad_query", "%v", err)
	}
	return q
}

// Fail records that a parameter is not valid, unless an earlier one has failed.
func (q *Query) Fail(name, want string) {
	if q.Err == nil {
		q.Err = problem.New("bad_query", "%s is %.60q, want %s", name, q.Values.Get(name), want).At(name)
	}
}

// String returns a parameter that holds text.
func (q *Query) String(name string) string {
	s := q.Values.Get(name)
	if strings.IndexByte(s, 0) >= 0 || !utf8.ValidString(s) {
		q.Fail(name, "UTF-8 text without NUL")
	}
	return s
}

// Limit returns the page size.
func (q *Query) Limit() int {
	s := q.Values.Get("limit")
	if s == "" {
		return DefaultPage
	}
	n, err := strconv.ParseUint(s, 10, 31)
	if err != nil || n == 0 {
		q.Fail("limit", "a number from 1")
	}
	return int(min(n, service.MaxPage))
}

// Offset returns how many items come before the page.
func (q *Query) Offset() int {
	s := q.Values.Get("offset")
	if s == "" {
		return 0
	}
	n, err := strconv.ParseUint(s, 10, 31)
	if err != nil {
		q.Fail("offset", "a number from 0")
	}
	return int(n)
}

// OneOf returns a parameter with few values; the empty one stands for the first.
func (q *Query) OneOf(name string, values ...string) string {
	s := q.Values.Get(name)
	if s == "" {
		return values[0]
	}
	if slices.Contains(values, s) {
		return s
	}
	q.Fail(name, strings.TrimPrefix(strings.Join(values, " or "), " or "))
	return ""
}

// Wait returns the duration of a long poll; 0 for a HEAD request.
func (q *Query) Wait() time.Duration {
	s := q.Values.Get("wait")
	if s == "" || s == "0" {
		return 0
	}
	d, err := time.ParseDuration(s)
	if err != nil || d < 0 {
		q.Fail("wait", `a duration like "30s"`)
	}
	if q.head {
		return 0
	}
	return min(d, MaxWait)
}

// Flag returns a boolean parameter, which is false if absent.
func (q *Query) Flag(name string) bool { return q.OneOf(name, "false", "true") == "true" }

// Last returns how many items at the end are wanted, or 0.
func (q *Query) Last() int { return q.number("last") }

// View reads how messages are to be shown.
func (q *Query) View(mq *service.MessageQuery) {
	view := q.OneOf("view", "linear", "tree", "model")
	mq.Tree, mq.Model = view == "tree", view == "model"
	byDefault := []string{"false", "true"}
	if mq.Model {
		byDefault = []string{"true", "false"}
	}
	mq.Repair = q.OneOf("repair", byDefault...) == "true"
	mq.Last, mq.Tokens, mq.Step = q.Last(), q.number("tokens"), q.number("step")
	mq.SystemInPlace = q.OneOf("system", "top", "in_place") == "in_place"
	mq.Branch = q.String("branch")
	mq.For = q.OneOf("for", "", string(modelapi.OpenAI), string(modelapi.Responses), string(modelapi.Anthropic), string(modelapi.Gemini),
		string(modelapi.Interactions))
	if q.OneOf("files", "inline", "named") == "named" {
		mq.Files = modelapi.Named{}
	}
	switch {
	case mq.Tree && mq.Repair:
		q.Fail("repair", "another view than tree")
	case !mq.Model && mq.For != "":
		q.Fail("for", "view=model beside it")
	case !mq.Model && mq.Branch != "":
		q.Fail("branch", "view=model beside it")
	case mq.For != "" && !mq.Repair:
		q.Fail("repair", "true: a model takes nothing else")
	case mq.Branch != "" && CheckName(mq.Branch, "branch") != nil:
		q.Fail("branch", "a message id")
	case !mq.Model && mq.Last != 0:
		q.Fail("last", "view=model beside it")
	case !mq.Model && mq.Tokens != 0:
		q.Fail("tokens", "view=model beside it")
	case mq.Step != 0 && mq.Step >= mq.Tokens:
		q.Fail("step", "a larger number of tokens beside it")
	case mq.SystemInPlace && (mq.For == "" || mq.For == string(modelapi.Gemini)):
		q.Fail("system", "for beside it, with an API other than gemini")
	}
	if mq.Last > service.MaxPage || mq.Last == 0 && mq.Tokens != 0 {
		mq.Last = service.MaxPage
	}
}

// number returns a parameter that counts something, 0 if it is absent.
func (q *Query) number(name string) int {
	s := q.Values.Get(name)
	if s == "" {
		return 0
	}
	n, err := strconv.ParseUint(s, 10, 64)
	if err != nil || n == 0 {
		q.Fail(name, "a number from 1")
	}
	return int(min(n, math.MaxInt32))
}
