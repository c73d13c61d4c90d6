package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// appendQuery are the parameters of an append. All after the first two describe the view.
var appendQuery = []string{"brief", "view", "limit", "after", "repair", "last", "tokens", "step", "explain", "for", "system", "files", "branch", "missing"}

// paramsOf returns the parameters that a request may have. An append without a view ignores those of the view and
// names like them, such as a proxy's "token".
func paramsOf(rt *route.Route, r *http.Request) []string {
	if rt.Name == "append-messages" && !wantsView(r) {
		return appendQuery[:2]
	}
	return rt.Query
}

// wantsView reports whether an append has view=model. It ignores other views, as earlier releases do.
func wantsView(r *http.Request) bool {
	raw := r.URL.RawQuery
	return (strings.Contains(raw, "view=") || strings.Contains(raw, "%")) && r.URL.Query().Get("view") == "model"
}

// viewRequest is the read that follows an append.
type viewRequest struct {
	query service.MessageQuery
	brief bool
	marks bool // see [marking]
}

// readViewRequest refuses bad parameters, and a client that may not read the session.
func readViewRequest(r *http.Request) (viewRequest, error) {
	q := parse.NewQuery(r)
	v := viewRequest{
		query: service.MessageQuery{Limit: q.Limit(), After: q.String("after"), Explain: q.Flag("explain")},
		brief: q.Brief(), marks: q.OneOf("missing", "mark", "fail") == "mark",
	}
	if after := v.query.After; after != "" && parse.CheckName(after, "after") != nil {
		q.Fail("after", "a message id")
	}
	q.View(&v.query)
	return v, cmp.Or(q.Err, access.Check(access.ClaimsOf(r), access.ToRead, r.PathValue("space"), called(r)))
}

// appendAndView serves an append with view=model. After the write, a failure of the read is only a member of the answer.
func (a *api) appendAndView(w http.ResponseWriter, r *http.Request) error {
	view, err := readViewRequest(r)
	if err != nil {
		return err
	}
	ans, batch, err := a.writeMessages(w, r, view.brief, func(b []byte) (session.Append, bool, error) {
		add, batch, err := parse.Append(b)
		if err == nil && !batch && !view.brief {
			err = checkViewMembers(&add.Messages[0])
		}
		return add, batch, err
	})
	if err != nil {
		return err
	}
	exchange.AccountOf(w).LeavePlace() // the read may wait for the core
	var written any = struct{}{}
	if !view.brief {
		if written, err = messagesBody(&ans, batch); err != nil {
			return err
		}
	}
	e := exchange.NewEncoder()
	defer e.Release()
	if err := e.BeginObject(written); err != nil {
		return err
	}
	if err := a.encodeView(w, r, e, &view); err != nil {
		err = cmp.Or(service.TokenEnded(r.Context()), visitOf(r).judge(err))
		if err := e.EndObject(`"view_error":`, problem.Report(r, a.log, err)); err != nil {
			return err
		}
	}
	if err := exchange.CountAnswer(w, len(e.Bytes())); err != nil {
		return err
	}
	_, status := writeStatus(w, &ans, http.StatusCreated)
	exchange.Send(w, status, "application/json", e.Bytes())
	return nil
}

// checkViewMembers refuses a message whose own members could be taken for the view in the answer.
func checkViewMembers(d *session.Draft) error {
	if len(d.More) == 0 {
		return nil
	}
	var members map[string]json.RawMessage
	if err := json.Unmarshal(d.More, &members); err != nil {
		return fmt.Errorf("read the members of a message: %w", err)
	}
	for _, name := range []string{"view", "view_error"} {
		if members[name] != nil {
			return problem.New("invalid_body", `the answer needs the name %s; send this message in {"messages":[…]}`, name).At(name)
		}
	}
	return nil
}

// encodeView reads the view and ends the answer with it.
func (a *api) encodeView(w http.ResponseWriter, r *http.Request, e *exchange.Encoder, view *viewRequest) error {
	page, err := a.modelListing(view.context(r), w, r.PathValue("space"), r.PathValue("session"), view.query, view.brief)
	if err != nil {
		return err
	}
	if err := e.EndObject(`"view":`, page); err != nil {
		return err
	}
	// The answer to a write is sent also after the end of its token, but must not show the session then.
	if err := cmp.Or(service.TokenEnded(r.Context()), exchange.AccountOf(w).ReserveAnswer(len(e.Bytes()))); err != nil {
		return err
	}
	access.DetailsOf(r.Context()).Viewed = true
	return nil
}

func (v *viewRequest) context(r *http.Request) context.Context {
	if v.marks {
		return service.WithMarks(r.Context(), service.PagePatience)
	}
	return r.Context()
}

// describeView adds the members of the view to the answers of an append.
func describeView(registry huma.Registry) {
	view, failure := registry.Schema(reflect.TypeFor[messagesPage](), true, ""), registry.Schema(reflect.TypeFor[problem.Problem](), true, "")
	view.Description = "of an append with view=model: what GET …/messages gives after the write; with brief=true the only member"
	failure.Description = "in place of view: the messages are stored, but the view could not be read"
	for _, name := range []string{"MessageAnswer", "MessagesAnswer"} {
		if s := registry.Map()[name]; s != nil {
			s.Properties["view"], s.Properties["view_error"] = view, failure
		}
	}
}
