package httpapi

import (
	"net/http"
	"slices"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/vclock"
)

// sessionStatus says where the writes of a session are. At a core node it can wait until the edges have them.
func (a *api) sessionStatus(w http.ResponseWriter, r *http.Request, space, id string) error {
	q := parse.NewQuery(r)
	site, wait, token := q.String("site"), q.Wait(), q.Values.Get("version")
	if q.Err != nil {
		return q.Err
	}
	s, err := a.svc.SessionStatus(r.Context(), space, id)
	if err != nil {
		return err
	}
	version, err := a.versionOfSites(r, space, token, s.Version)
	if err != nil {
		return err
	}
	err = a.poll(w, r, wait, func() (done bool, err error) {
		if s.Sites, err = a.svc.Sites(r.Context(), space, id, version); err != nil {
			return false, err
		}
		if s.Sites == nil && (site != "" || token != "" || q.Values.Has("wait")) {
			return false, problem.New("bad_query", "only a core node knows which sites have a write; ask one")
		}
		s.Sites = slices.DeleteFunc(s.Sites, func(c service.SiteCopy) bool { return site != "" && c.Node != site })
		if site != "" && len(s.Sites) == 0 {
			s.Sites = []service.SiteCopy{{Node: site, State: delivery.Unknown}}
		}
		return len(s.Sites) > 0 && !slices.ContainsFunc(s.Sites, func(c service.SiteCopy) bool { return c.State != delivery.Stored }), nil
	})
	if err != nil {
		return err
	}
	a.shorten(space, id, &s.Version)
	return exchange.Reply(w, http.StatusOK, &s)
}

// versionOfSites returns the ops about which the client asks: those of its own version, or else all that the node has.
func (a *api) versionOfSites(r *http.Request, space, asked, held string) (vclock.Vector, error) {
	if asked == "" {
		return vclock.ParseRecord(held)
	}
	version, err := parse.Version(asked, "version")
	if err != nil {
		return vclock.Vector{}, err
	}
	return a.awaitSince(r, space, version)
}
