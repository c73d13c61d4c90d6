package httpapi

import (
	"errors"
	"net/http"
	"net/url"

	"github.com/causeway-sync/causeway/internal/session"
)

// checkSession refuses what clients cannot call a session.
func checkSession(s, field string) error {
	if err := checkText(s, field); err != nil {
		return err
	}
	err := session.CheckSessionName(s)
	if err == nil {
		return nil
	}
	p := problem("bad_name", "%v", err).at(field)
	if e, ok := errors.AsType[*session.LimitError](err); ok {
		p = p.limit(e.Max)
	}
	return p
}

// locate replaces the name in the path of a request by the session that it stands for,
// as that is stored. Handlers see only that one.
func (a *api) locate(r *http.Request, name string) error {
	if name == "" {
		return nil
	}
	if err := checkSession(name, "session"); err != nil {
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

// sessionURL is the path of a session, or of all of a space for name "".
func sessionURL(space, name string) string {
	path := "/v1/spaces/" + url.PathEscape(space) + "/sessions"
	if name != "" {
		path += "/" + url.PathEscape(name)
	}
	return path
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
