package httpapi

import (
	"context"
	"encoding/json"
	"math"
	"net/http"
	"strconv"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// modelPage is a page of messages for a model. With a parameter for, its messages and
// system are in the form of an API; else they are as in messagesPage.
type modelPage struct {
	Messages any                `json:"messages"`
	System   json.RawMessage    `json:"system,omitempty" doc:"for=anthropic, gemini, interactions: the instructions, where a request has them"`
	Next     string             `json:"next,omitempty"`
	Version  string             `json:"version,omitempty"`
	Tokens   int                `json:"tokens,omitempty"`
	LastRole string             `json:"last_role,omitempty"`
	Open     []session.OpenCall `json:"open,omitempty"`
	Left     int                `json:"system_left_out,omitempty"`
	Missing  []string           `json:"missing_files,omitempty"`
}

// listForModel answers a call for view=model.
func (a *api) listForModel(w http.ResponseWriter, r *http.Request, space, id string, mq service.MessageQuery, brief bool) error {
	page, err := a.modelListing(r.Context(), w, space, id, mq, brief)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, page)
}

// modelListing reads the model view, as a value for [encoder.encode].
func (a *api) modelListing(ctx context.Context, w http.ResponseWriter, space, id string, mq service.MessageQuery, brief bool) (any, error) {
	mq.Allowance = a.allowance(w, viewCopies)
	p, err := a.svc.ModelView(ctx, space, id, mq)
	if err != nil {
		return nil, badPage(err)
	}
	page := modelPage{System: p.System, Next: p.Next, Tokens: p.Tokens, LastRole: p.Last, Open: p.Open, Left: p.Left, Missing: p.MissingFiles}
	if page.Version, err = a.pageVersions(space, id, p.Messages, brief); err != nil {
		return nil, err
	}
	if mq.For == "" {
		return listing{p.Messages, &page}, nil
	}
	return wireListing{p.Wire, &page}, nil
}

// openTools lists the tool calls that are to be run now.
type openTools struct {
	Tools        []session.OpenCall `json:"tools"`
	MissingFiles []string           `json:"missing_files,omitempty" doc:"large values of the last turn that the node lacks; a call is listed once its arguments are here"`
}

func (a *api) listTools(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	last := service.MessageQuery{Model: true, Repair: true, Last: 1, Allowance: a.allowance(w, viewCopies)}
	p, err := a.svc.ModelView(r.Context(), space, id, last)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, &openTools{list(p.Open), p.MissingFiles})
}

// view reads how messages are to be shown.
func (q *query) view(mq *service.MessageQuery) {
	view := q.oneOf("view", "linear", "tree", "model")
	mq.Tree, mq.Model = view == "tree", view == "model"
	byDefault := []string{"false", "true"}
	if mq.Model {
		byDefault = []string{"true", "false"}
	}
	mq.Repair = q.oneOf("repair", byDefault...) == "true"
	mq.Last, mq.Tokens, mq.Step = q.number("last"), q.number("tokens"), q.number("step")
	mq.SystemInPlace = q.oneOf("system", "top", "in_place") == "in_place"
	mq.Branch = q.str("branch")
	mq.For = q.oneOf("for", "", string(modelapi.OpenAI), string(modelapi.Responses), string(modelapi.Anthropic), string(modelapi.Gemini),
		string(modelapi.Interactions))
	if q.oneOf("files", "inline", "named") == "named" {
		mq.Files = modelapi.Named{}
	}
	switch {
	case mq.Tree && mq.Repair:
		q.fail("repair", "another view than tree")
	case !mq.Model && mq.For != "":
		q.fail("for", "view=model beside it")
	case !mq.Model && mq.Branch != "":
		q.fail("branch", "view=model beside it")
	case mq.For != "" && !mq.Repair:
		q.fail("repair", "true: a model takes nothing else")
	case mq.Branch != "" && checkName(mq.Branch, "branch") != nil:
		q.fail("branch", "a message id")
	case !mq.Model && mq.Last != 0:
		q.fail("last", "view=model beside it")
	case !mq.Model && mq.Tokens != 0:
		q.fail("tokens", "view=model beside it")
	case mq.Step != 0 && mq.Step >= mq.Tokens:
		q.fail("step", "a larger number of tokens beside it")
	case mq.SystemInPlace && (mq.For == "" || mq.For == string(modelapi.Gemini)):
		q.fail("system", "for beside it, with an API other than gemini")
	}
	if mq.Last > service.MaxPage || mq.Last == 0 && mq.Tokens != 0 {
		mq.Last = service.MaxPage
	}
}

// number gives a parameter that counts something, 0 if it is absent.
func (q *query) number(name string) int {
	s := q.values.Get(name)
	if s == "" {
		return 0
	}
	n, err := strconv.ParseUint(s, 10, 64)
	if err != nil || n == 0 {
		q.fail(name, "a number from 1")
	}
	return int(min(n, math.MaxInt32))
}
