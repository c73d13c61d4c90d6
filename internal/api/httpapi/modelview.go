package httpapi

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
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
	Held     []session.OpenCall `json:"held,omitempty"`
	Left     int                `json:"system_left_out,omitempty"`
	Missing  []string           `json:"missing_files,omitempty"`
}

// listForModel answers a call for view=model.
func (a *api) listForModel(w http.ResponseWriter, r *http.Request, space, id string, mq service.MessageQuery, brief bool) error {
	page, err := a.modelListing(r.Context(), w, space, id, mq, brief)
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, page)
}

// modelListing reads the model view, as a value for [exchange.Reply].
func (a *api) modelListing(ctx context.Context, w http.ResponseWriter, space, id string, mq service.MessageQuery, brief bool) (any, error) {
	mq.Allowance = a.allowance(w, viewCopies)
	var err error
	if mq.Before == "" { // an earlier page would repeat them
		if mq.Memories, err = a.svc.MemoriesForModel(ctx, space, id, ""); err != nil {
			return nil, err
		}
	}
	p, err := a.svc.ModelView(ctx, space, id, mq)
	if err != nil {
		return nil, badPage(err)
	}
	if err := a.setAfterForPage(ctx, w, space, id, p.Messages); err != nil {
		return nil, err
	}
	page := modelPage{System: p.System, Next: p.Next, Tokens: p.Tokens, LastRole: p.Last, Open: p.Open, Held: p.Held, Left: p.Left, Missing: p.MissingFiles}
	if page.Version, err = a.pageVersions(space, id, p.Messages, brief); err != nil {
		return nil, err
	}
	if mq.For == "" {
		return exchange.Listing{Messages: p.Messages, Rest: &page}, nil
	}
	return exchange.RawListing{Messages: p.Wire, Rest: &page}, nil
}

// openTools lists the tool calls that are to be run now.
type openTools struct {
	Tools        []session.OpenCall `json:"tools"`
	Held         []session.OpenCall `json:"held,omitempty" doc:"calls that an approval keeps from running"`
	MissingFiles []string           `json:"missing_files,omitempty" doc:"large values of the last turn that the node lacks; a call is listed once its arguments are here"`
}

func (a *api) listTools(w http.ResponseWriter, r *http.Request, space, id string) error {
	last := service.MessageQuery{Model: true, Repair: true, Last: 1, Allowance: a.allowance(w, viewCopies)}
	p, err := a.svc.ModelView(r.Context(), space, id, last)
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &openTools{exchange.List(p.Open), p.Held, p.MissingFiles})
}
