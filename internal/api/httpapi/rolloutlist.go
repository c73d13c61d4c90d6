package httpapi

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

type (
	rolloutsPage struct {
		Rollouts []listedRollout `json:"rollouts" doc:"those that you may read, ordered by space"`
		Next     string          `json:"next,omitempty" doc:"the parameter after for the next page; absent on the last one"`
	}
	listedRollout struct {
		Space string `json:"space"`
		service.Rollout
	}
)

// listAllRollouts answers with a page of the rollouts of all spaces. It leaves out the edges, which may be thousands for each rollout.
func (a *api) listAllRollouts(w http.ResponseWriter, r *http.Request) error {
	q := parse.NewQuery(r)
	limit := q.Limit()
	afterSpace, afterID, _ := strings.Cut(q.Values.Get("after"), "/")
	if q.Err != nil {
		return q.Err
	}
	spaces, err := a.svc.Spaces(r.Context())
	if err != nil {
		return err
	}
	page, last := rolloutsPage{Rollouts: []listedRollout{}}, ""
	audited := access.DetailsOf(r.Context())
	first, _ := slices.BinarySearch(spaces, afterSpace)
	for _, space := range spaces[first:] {
		ids, err := a.rollouts.Names(r.Context(), space)
		if err != nil {
			return err
		}
		slices.Sort(ids)
		for _, id := range ids {
			if space == afterSpace && id <= afterID {
				continue
			}
			shown, err := a.rollouts.Rollout(r.Context(), space, id)
			switch {
			case isRemoved(err):
				continue
			case err != nil:
				return err
			case len(page.Rollouts) == limit:
				page.Next = last
				return exchange.Reply(w, http.StatusOK, &page)
			}
			shown.Edges = nil
			page.Rollouts, last = append(page.Rollouts, listedRollout{space, shown}), space+"/"+id
			audited.Spaces = slices.Compact(append(audited.Spaces, space))
		}
	}
	return exchange.Reply(w, http.StatusOK, &page)
}

// isRemoved reports whether an error says that the session of a rollout was erased or has expired.
func isRemoved(err error) bool {
	return errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrSessionExpired)
}
