package httpapi

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/admin"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/metrics"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/rollout"
)

// stayAway are the calls that are about what is here, or that see to it themselves
// that the space is fetched.
var stayAway = []string{"digest-session", "digest-space", "repair-session", "release-session", "prefetch-session", "end-visit"}

// mount puts the routes on the mux and describes them.
func (a *api) mount() {
	routes := a.routes()
	a.describe = sync.OnceValue(func() route.Description {
		names := maps.Clone(schemaNames)
		maps.Copy(names, admin.SchemaNames)
		return route.Describe(slices.Concat(routes, openaiCalls()), names, describeView)
	})
	for _, rt := range routes {
		if rt.Scope == 0 {
			panic("httpapi: want the scope of route " + rt.Name + ", have none")
		}
		if slices.Contains(destructive, rt.Name) && rt.Body == nil && !rt.Write {
			rt.Serve = bodiless(rt.Serve)
		}
		count := a.metrics.Route(rt.Method, rt.Path)
		a.mux.HandleFunc(rt.Method+" "+rt.Path, a.orPreview(rt, func(rt route.Route) http.HandlerFunc { return a.serving(rt, count) }))
	}
	count := a.metrics.Route("", "")
	a.mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if wantsPage(r) {
			w.Header().Set("Location", consolePath[1:]) // relative: the node may stand below a path of a proxy
			w.WriteHeader(http.StatusSeeOther)
			return
		}
		begun := time.Now()
		p := problem.From(a.unrouted(r))
		exchange.Refuse(w, r, a.log, p)
		count.Done(p.Status, time.Since(begun))
	})
}

// serving wraps a route's handler: Accept, errors, counters.
func (a *api) serving(rt route.Route, count *metrics.Route) http.HandlerFunc {
	check := checking(&rt)
	visits := strings.HasPrefix(rt.Path, route.SpacePath) && !slices.Contains(stayAway, rt.Name)
	return func(w http.ResponseWriter, r *http.Request) {
		begun, status := time.Now(), rt.Status
		if name := r.PathValue("rollout"); name != "" {
			r.SetPathValue("session", rollout.Prefix+name)
		}
		if rt.Scope.Reads() { // a browser would keep messages after their erasure, and a 410 after the name is used again
			w.Header().Set("Cache-Control", "no-store")
		}
		r, call := a.traces.Call(a.audit.Begin(r))
		r, err := a.auth.Authorize(r, rt.Scope)
		if err == nil {
			r, err = check(w, r)
		}
		if err == nil {
			r, err = withVisitHeader(r)
		}
		defer exchange.OpenAccount(w, r, a.budget, access.ClientOf).Close()
		if err == nil && rt.Write {
			exchange.ReadAhead(w, r, a.bodyLimit(rt.Name))
		} else if err == nil {
			r = reserving(w, r)
		}
		stay, name := visit{}, r.PathValue("session")
		if err == nil && visits {
			stay, err = a.visit(r.Context(), r.PathValue("space"), name)
			defer stay.leave()
			stay.tell(w.Header())
		}
		if err == nil {
			err = a.locate(r, name)
		}
		if err == nil && visits {
			err = a.catchUp(w, r, name, &stay)
		} else if err == nil && name != "" && r.URL.Query().Get("at") == "" { // with at another node answers
			stay = a.glance(r.PathValue("space"), name)
			a.compare(w, r, r.PathValue("space"), r.PathValue("session"), &stay)
		}
		if err == nil && rt.Write {
			err = a.ifNoneMatch(r)
		}
		if err == nil && rt.Write && !rt.AdmitsItself {
			var leave func()
			r, leave, err = a.admitted(w, r)
			defer leave()
		}
		told := err == nil && rt.Plain // it may take hours
		if told {
			a.audit.Note(r, rt.Name, rt.Scope, r.PathValue("space"), name, nil)
		}
		defer func() { // also if the handler breaks the connection off, after its write or a part of its answer
			if err != nil || !told {
				a.audit.Note(r, rt.Name, rt.Scope, r.PathValue("space"), name, err)
			}
		}()
		if err == nil {
			err = stay.judge(a.serveByName(w, stay.staying(r), &rt, name))
		}
		if err = problem.CutShort(r.Context(), err); err != nil {
			status = problem.From(err).Status
			exchange.Refuse(w, r, a.log, err)
		}
		count.Done(status, time.Since(begun))
		call.End(rt.Method, rt.Path, name, status)
	}
}

// checking returns the check of a route's Accept header and query parameters.
func checking(rt *route.Route) func(http.ResponseWriter, *http.Request) (*http.Request, error) {
	marks := slices.Contains(rt.Query, "missing") && !rt.Write // an append marks only in its view
	// A preview runs under another name, and is as strict as its call.
	destroys := rt.Preview != nil || slices.Contains(destructive, rt.Name)
	return func(w http.ResponseWriter, r *http.Request) (_ *http.Request, err error) {
		if !rt.Plain {
			err = parse.CheckAccept(r)
		}
		if err == nil && destroys {
			err = checkDestructive(r, rt)
		} else if err == nil {
			r, err = parse.CheckParams(w, r, paramsOf(rt, r))
		}
		if err == nil {
			err = parse.CheckValues(r.URL.RawQuery, rt.Query)
		}
		if err == nil && marks {
			return marking(r, rt.Name)
		}
		return r, err
	}
}

// unrouted says why no route took the request.
func (a *api) unrouted(r *http.Request) error {
	var allowed []string
	for _, m := range []string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE"} {
		probe := &http.Request{Method: m, URL: r.URL, Host: r.Host}
		if _, pattern := a.mux.Handler(probe); pattern != "/" && pattern != "" {
			allowed = append(allowed, m)
		}
	}
	if len(allowed) == 0 {
		return problem.New("not_found", "there is nothing at %.200q", r.URL.Path)
	}
	return problem.New("method_not_allowed", "%.40q; allowed are %s", r.Method, strings.Join(allowed, ", ")).WithAllowed(allowed)
}

// withTarget checks the space and the session in the path, and passes them to the handler. id is empty if the path names no session.
func withTarget(serve func(w http.ResponseWriter, r *http.Request, space, id string) error) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		space, id, err := parse.Target(r)
		if err != nil {
			return err
		}
		return serve(w, r, space, id)
	}
}
