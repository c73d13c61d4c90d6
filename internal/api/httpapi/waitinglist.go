package httpapi

import (
	"net/http"
	"slices"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// waitingPage names the schema in the API description.
type waitingPage waiting.Page

func (a *api) listWaiting(w http.ResponseWriter, r *http.Request) error {
	q := parse.NewQuery(r)
	limit := q.Limit()
	if q.Err != nil {
		return q.Err
	}
	spaces, err := a.svc.Spaces(r.Context())
	if err != nil {
		return err
	}
	page, err := a.svc.Waiting(r.Context(), waiting.Query{Spaces: spaces, Limit: limit, Allowance: a.allowance(w, pageCopies)})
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
