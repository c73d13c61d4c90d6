package httpapi

import (
	"context"
	"net/http"
	"slices"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

type waitingPage struct {
	waiting.Page
	Previews []preview `json:"previews,omitempty" doc:"preview=true: the last words of each customer"`
}

func (a *api) listWaiting(w http.ResponseWriter, r *http.Request) error {
	q := parse.NewQuery(r)
	limit, previewed, space, name := q.Limit(), q.Flag("preview"), q.Name("space"), q.String("session")
	if q.Err != nil {
		return q.Err
	}
	spaces, err := a.svc.Spaces(r.Context())
	if err != nil {
		return err
	}
	if space != "" {
		spaces = slices.DeleteFunc(spaces, func(other string) bool { return other != space })
	}
	var page waitingPage
	page.Page, err = a.svc.Waiting(r.Context(), waiting.Query{Spaces: spaces, Name: name, Limit: limit, Allowance: a.allowance(w, pageCopies)})
	if err == nil && previewed {
		page.Previews, err = a.lastWords(r.Context(), page.Waiting)
	}
	if err != nil {
		return err
	}
	audited := access.DetailsOf(r.Context())
	for i := range page.Waiting {
		if space := page.Waiting[i].Space; !slices.Contains(audited.Spaces, space) {
			audited.Spaces = append(audited.Spaces, space)
		}
	}
	w.Header().Set("Cache-Control", "no-store") // labels often name a person
	return exchange.Reply(w, http.StatusOK, &page)
}

// lastWords returns the last message of the user in each session that has one.
func (a *api) lastWords(ctx context.Context, waiters []waiting.Waiter) (list []preview, _ error) {
	for _, w := range waiters {
		p, err := a.previewOf(ctx, w.Space, w.ID, modelapi.User)
		if err != nil {
			return nil, err
		}
		if p != nil {
			p.Space = w.Space
			list = append(list, *p)
		}
	}
	return list, nil
}
