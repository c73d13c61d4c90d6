package httpapi

import (
	"net/http"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

func (a *api) erasureReportRoutes() []route.Route {
	return []route.Route{
		{Method: http.MethodGet, Path: route.SpacePath + "/erasures", Name: "list-erasures",
			Summary: "List erasures, the latest first and at most 64, and say whether all nodes have finished them",
			Query:   []string{"session", "label", "limit", "after"}, Answer: service.ErasuresPage{}, Status: 200, Scope: access.ToErase, Serve: a.listErasures},
		{Method: http.MethodGet, Path: route.SpacePath + "/erasures/{erasure}", Name: "get-erasure",
			Summary: "Show which nodes and regions have finished an erasure; see docs/secure/erasure.md",
			Answer:  service.ErasureReport{}, Status: 200, Scope: access.ToErase, Serve: a.getErasure},
	}
}

// readErasureQuery reads the session or the label that a query is about.
func readErasureQuery(q *parse.Query) service.ErasureQuery {
	eq := service.ErasureQuery{Session: q.String("session"), Label: q.String("label")}
	switch key, _, ok := strings.Cut(eq.Label, "="); {
	case q.Values.Has("label") && (!ok || key == ""):
		q.Fail("label", "key=value")
	case q.Values.Has("session") && session.CheckSessionName(eq.Session) != nil:
		q.Fail("session", "the name of a session")
	case eq.Label != "" && eq.Session != "":
		q.Fail("label", "none beside session")
	}
	return eq
}

func (a *api) listErasures(w http.ResponseWriter, r *http.Request) error {
	q := parse.NewQuery(r)
	eq := readErasureQuery(q)
	eq.Limit, eq.After = q.Limit(), q.String("after")
	if q.Err != nil {
		return q.Err
	}
	page, err := a.reportErasures(r, eq)
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &page)
}

func (a *api) getErasure(w http.ResponseWriter, r *http.Request) error {
	id := r.PathValue("erasure")
	page, err := a.reportErasures(r, service.ErasureQuery{ID: id})
	if err != nil {
		return err
	}
	if len(page.Erasures) == 0 {
		return problem.New("not_found", "this node has no erasure %.200q in the space; one that was made at another node may be on its way", id)
	}
	return exchange.Reply(w, http.StatusOK, &page.Erasures[0])
}

func (a *api) reportErasures(r *http.Request, q service.ErasureQuery) (page service.ErasuresPage, err error) {
	if q.Space, _, err = parse.Target(r); err != nil {
		return page, err
	}
	if a.erasures == nil {
		return page, problem.New("not_found", "this node does not report on erasures")
	}
	return a.erasures(r.Context(), q)
}
