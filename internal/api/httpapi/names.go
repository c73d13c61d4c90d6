package httpapi

import (
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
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

// followName calls moved after each change of a session, and when its name is used again.
func (a *api) followName(space, id string, moved func()) (stop func()) {
	name, generation := session.NameOf(id)
	stopped := a.svc.Follow(space, id, moved)
	stopNext := a.svc.Follow(space, session.SessionOf(name, generation+1), moved)
	return func() {
		stopped()
		stopNext()
	}
}
