package httpapi

import (
	"net/http"
	"net/url"
	"slices"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/session"
)

// destructive names the calls that cannot be undone. They refuse each parameter and field that they do not know, since
// its sender may have meant to hold the call back.
var destructive = []string{"erase-session", "erase-by-label", "erase-everywhere", "clear-session", "redact-message", "clear-late-writes",
	"compact-session", "release-session", "cancel-upload", "revoke-node", "retire-node", "remove-core-node", "revoke-token", "revoke-tokens",
	"adopt-cluster-id"}

// removesContent reports whether a write makes its batch a destructive call.
func removesContent(cmd session.Command) bool {
	_, erases := cmd.Do.(session.EraseSession)
	_, clears := cmd.Do.(session.ClearSession)
	_, redacts := cmd.Do.(session.RedactMessage)
	return erases || clears || redacts
}

// orPreview serves a call, or its preview if the query asks for that. The preview has its own name in the audit log.
func (a *api) orPreview(rt route.Route, serve func(route.Route) http.HandlerFunc) http.HandlerFunc {
	act := serve(rt)
	if rt.Preview == nil {
		return act
	}
	rt.Name, rt.Write, rt.Serve = "preview-"+rt.Name, false, rt.Preview
	preview := serve(rt)
	return func(w http.ResponseWriter, r *http.Request) {
		if slices.Contains(r.URL.Query()[route.DryRun], "true") {
			preview(w, r)
		} else {
			act(w, r)
		}
	}
}

// checkDestructive refuses what a destructive call does not know.
func checkDestructive(r *http.Request, rt *route.Route) error {
	values, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return problem.New("bad_query", "the query cannot be read: %v", err)
	}
	for name, given := range values {
		if !slices.Contains(rt.Query, name) {
			p := problem.New("bad_query", "there is no parameter %.60q here, so nothing was done", name).At(name)
			if right := parse.MeantParam(name, rt.Query); right != "" {
				p.Hint = "use " + right
			}
			return p
		}
		if name == route.DryRun && given[0] != "true" && given[0] != "false" {
			return problem.New("bad_query", "want true or false").At(name)
		}
	}
	return nil
}

// bodiless serves a destructive call that takes no body.
func bodiless(serve func(http.ResponseWriter, *http.Request) error) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		if r.ContentLength == 0 {
			return serve(w, r)
		}
		body, err := exchange.ReadBody(w, r)
		if err == nil {
			err = parse.NoMembers(body)
		}
		if err != nil {
			return err
		}
		return serve(w, r)
	}
}
