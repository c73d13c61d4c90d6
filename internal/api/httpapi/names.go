package httpapi

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/session"
)

// locate replaces the name in the path of a request by the session that it stands for,
// as that is stored. Handlers see only that one.
func (a *api) locate(r *http.Request, name string) error {
	if name == "" {
		return nil
	}
	if err := parse.CheckSession(name, "session"); err != nil {
		return err
	}
	stored, err := a.svc.Locate(r.Context(), r.PathValue("space"), name)
	if err != nil {
		return err
	}
	r.SetPathValue("session", stored)
	if session.IsExact(name) {
		r.SetPathValue(exactName, name)
	}
	return nil
}

// exactName is a path value that is set if the client named one session, and not the latest of a name.
const exactName = "exact"

// called is what the client calls the session of a request.
func called(r *http.Request) string {
	name, _ := session.NameOf(r.PathValue("session"))
	return name
}

// serveByName serves a request. A read is served again if a next session has continued its session since the name was looked up.
func (a *api) serveByName(w http.ResponseWriter, r *http.Request, rt *route.Route, name string) error {
	for {
		located, err := r.PathValue("session"), rt.Serve(w, r)
		if !errors.Is(err, session.ErrSessionErased) || r.Method != http.MethodGet || rt.Plain || r.URL.Query().Has("wait") {
			return err
		}
		if failed := a.locate(r, name); failed != nil || r.PathValue("session") == located {
			return cmp.Or(failed, err)
		}
	}
}
