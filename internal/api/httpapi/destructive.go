package httpapi

import (
	"net/http"
	"net/url"
	"slices"
)

// destructive names the calls that remove something for good. They refuse each parameter and field that they do not know, since
// its sender may have meant to hold the call back.
var destructive = []string{"erase-session", "erase-by-label", "erase-everywhere", "clear-session", "redact-message", "clear-late-writes",
	"release-session", "cancel-upload", "revoke-node", "retire-node", "remove-core-node", "revoke-token", "revoke-tokens"}

// dryRun is the parameter that turns a call into its preview.
const dryRun = "dry_run"

var previewQuery = []string{dryRun}

// orPreview serves a call, or its preview if the query asks for that. The preview has its own name in the audit log.
func (a *api) orPreview(rt route, serve func(route) http.HandlerFunc) http.HandlerFunc {
	act := serve(rt)
	if rt.preview == nil {
		return act
	}
	rt.name, rt.write, rt.serve = "preview-"+rt.name, false, rt.preview
	preview := serve(rt)
	return func(w http.ResponseWriter, r *http.Request) {
		if slices.Contains(r.URL.Query()[dryRun], "true") {
			preview(w, r)
		} else {
			act(w, r)
		}
	}
}

// checkDestructive refuses what a destructive call does not know.
func checkDestructive(r *http.Request, rt *route) error {
	values, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return problem("bad_query", "the query cannot be read: %v", err)
	}
	for name, given := range values {
		if !slices.Contains(rt.query, name) {
			p := problem("bad_query", "there is no parameter %.60q here, so nothing was done", name).at(name)
			if right := meantParam(name, rt.query); right != "" {
				p.Hint = "use " + right
			}
			return p
		}
		if name == dryRun && (len(given) != 1 || given[0] != "true" && given[0] != "false") {
			return problem("bad_query", "want true or false, once").at(name)
		}
	}
	return nil
}

// withoutFields refuses a request whose body has a member.
func withoutFields(body []byte) error {
	if len(body) == 0 || string(body) == "null" {
		return nil
	}
	rd, err := newReader(body)
	if err != nil {
		return err
	}
	return rd.members(body, "", func(name string, _ []byte) error { return unknownField(name) })
}

// bodiless serves a destructive call that takes no body.
func bodiless(serve func(http.ResponseWriter, *http.Request) error) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		if r.ContentLength == 0 {
			return serve(w, r)
		}
		body, err := readBody(w, r)
		if err == nil {
			err = withoutFields(body)
		}
		if err != nil {
			return err
		}
		return serve(w, r)
	}
}
