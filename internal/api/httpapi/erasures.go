package httpapi

import (
	"net/http"
	"strings"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

func (a *api) erasureReportRoutes() []route {
	return []route{
		{method: http.MethodGet, path: spacePath + "/erasures", name: "list-erasures",
			summary: "List erasures, the latest first and at most 64, and say whether all nodes have finished them",
			query:   []string{"session", "label", "limit", "after"}, answer: service.ErasuresPage{}, status: 200, scope: toErase, serve: a.listErasures},
		{method: http.MethodGet, path: spacePath + "/erasures/{erasure}", name: "get-erasure",
			summary: "Show which nodes and regions have finished an erasure; see docs/secure/erasure-report.md",
			answer:  service.ErasureReport{}, status: 200, scope: toErase, serve: a.getErasure},
	}
}

// readErasureQuery reads the session or the label that a query is about.
func readErasureQuery(q *query) service.ErasureQuery {
	eq := service.ErasureQuery{Session: q.str("session"), Label: q.str("label")}
	switch key, _, ok := strings.Cut(eq.Label, "="); {
	case q.values.Has("label") && (!ok || key == ""):
		q.fail("label", "key=value")
	case q.values.Has("session") && session.CheckSessionName(eq.Session) != nil:
		q.fail("session", "the name of a session")
	case eq.Label != "" && eq.Session != "":
		q.fail("label", "none beside session")
	}
	return eq
}

func (a *api) listErasures(w http.ResponseWriter, r *http.Request) error {
	q := newQuery(r)
	eq := readErasureQuery(q)
	eq.Limit, eq.After = q.limit(), q.str("after")
	if q.err != nil {
		return q.err
	}
	page, err := a.reportErasures(r, eq)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, &page)
}

func (a *api) getErasure(w http.ResponseWriter, r *http.Request) error {
	id := r.PathValue("erasure")
	page, err := a.reportErasures(r, service.ErasureQuery{ID: id})
	if err != nil {
		return err
	}
	if len(page.Erasures) == 0 {
		return problem("not_found", "this node has no erasure %.200q in the space; one that was made at another node may be on its way", id)
	}
	return reply(w, http.StatusOK, &page.Erasures[0])
}

func (a *api) reportErasures(r *http.Request, q service.ErasureQuery) (page service.ErasuresPage, err error) {
	if q.Space, _, err = target(r); err != nil {
		return page, err
	}
	if a.erasures == nil {
		return page, problem("not_found", "this node does not report on erasures")
	}
	return a.erasures(r.Context(), q)
}
