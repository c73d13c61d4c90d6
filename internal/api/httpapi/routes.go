package httpapi

import (
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/api/httpapi/metrics"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

const (
	spacePath   = "/v1/spaces/{space}"
	sessionPath = spacePath + "/sessions/{session}"
)

// route is one call: how it is served and how it is described.
type route struct {
	method, path string
	name         string // operation id
	summary      string
	query        []string // of queryParams
	body         any      // a value of the type of the request body; nil for none
	answer       any      // a value of the type of the good answer; nil for none
	status       int
	scope        scope
	write        bool // takes the headers of a write
	plain        bool // answers something else than JSON
	file         bool // takes bytes of a file
	visits       bool // has the space fetched if it is not here
	destroys     bool // see [destructive]
	serve        func(http.ResponseWriter, *http.Request) error
	preview      func(http.ResponseWriter, *http.Request) error // serves the call with dry_run=true; may be nil
}

// stayAway are the calls that are about what is here, or that see to it themselves
// that the space is fetched.
var stayAway = []string{"digest-session", "digest-space", "repair-session", "release-session", "prefetch-session"}

// mount puts the routes on the mux and describes them.
func (a *api) mount() {
	routes := a.routes()
	a.describe = sync.OnceValue(func() description { return describe(routes) })
	for _, rt := range routes {
		if rt.scope == 0 {
			panic("httpapi: want the scope of route " + rt.name + ", have none")
		}
		rt.visits = strings.HasPrefix(rt.path, spacePath) && !slices.Contains(stayAway, rt.name)
		if rt.destroys = slices.Contains(destructive, rt.name); rt.destroys && rt.body == nil && !rt.write {
			rt.serve = bodiless(rt.serve)
		}
		count := a.metrics.Route(rt.method, rt.path)
		a.mux.HandleFunc(rt.method+" "+rt.path, a.orPreview(rt, func(rt route) http.HandlerFunc { return a.serving(rt, count) }))
	}
	count := a.metrics.Route("", "")
	a.mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if wantsPage(r) {
			w.Header().Set("Location", consolePath[1:]) // relative: the node may stand below a path of a proxy
			w.WriteHeader(http.StatusSeeOther)
			return
		}
		begun := time.Now()
		p := asProblem(a.unrouted(r))
		writeProblem(w, r, a.log, p)
		count.Done(p.Status, time.Since(begun))
	})
}

// serving wraps a route's handler: Accept, errors, counters.
func (a *api) serving(rt route, count *metrics.Route) http.HandlerFunc {
	marks := slices.Contains(rt.query, "missing") && !rt.write // an append marks only in its view
	return func(w http.ResponseWriter, r *http.Request) {
		begun, status := time.Now(), rt.status
		if name := r.PathValue("rollout"); name != "" {
			r.SetPathValue("session", rollout.Prefix+name)
		}
		if rt.scope.reads() { // a browser would keep messages after their erasure, and a 410 after the name is used again
			w.Header().Set("Cache-Control", "no-store")
		}
		r, call := a.traces.Call(a.audit.begin(r))
		r, err := a.authorized(r, rt.scope)
		if err == nil && !rt.plain {
			err = checkAccept(r)
		}
		if err == nil && rt.destroys {
			err = checkDestructive(r, &rt)
		} else if err == nil {
			r, err = checkParams(w, r, rt.paramsOf(r))
		}
		if err == nil && marks {
			r, err = marking(r, rt.name)
		}
		defer a.openAccount(w, r).close()
		if err == nil && rt.write {
			readAhead(w, r, a.bodyLimit(rt.name))
		} else if err == nil {
			r = reserving(w, r)
		}
		stay, name := visit{}, r.PathValue("session")
		if err == nil && rt.visits {
			stay, err = a.visit(r.Context(), r.PathValue("space"), name)
			defer stay.leave()
			stay.tell(w.Header())
		}
		if err == nil {
			err = a.locate(r, name)
		}
		if err == nil && rt.visits {
			err = a.catchUp(w, r, name, &stay)
		} else if err == nil && name != "" && r.URL.Query().Get("at") == "" { // with at another node answers
			stay = a.glance(r.PathValue("space"), name)
			a.compare(w, r, r.PathValue("space"), r.PathValue("session"), &stay)
		}
		if err == nil && rt.write {
			err = a.ifNoneMatch(r)
		}
		if err == nil && rt.write {
			var leave func()
			r, leave, err = a.admitted(w, r)
			defer leave()
		}
		told := err == nil && rt.plain // it may take hours
		if told {
			a.audit.note(r, rt.name, rt.scope, r.PathValue("space"), name, nil)
		}
		defer func() { // also if the handler breaks the connection off, after its write or a part of its answer
			if err != nil || !told {
				a.audit.note(r, rt.name, rt.scope, r.PathValue("space"), name, err)
			}
		}()
		if err == nil {
			err = stay.judge(rt.serve(w, stay.staying(r)))
		}
		if err = cutShort(r.Context(), err); err != nil {
			status = asProblem(err).Status
			writeProblem(w, r, a.log, err)
		}
		count.Done(status, time.Since(begun))
		call.End(rt.method, rt.path, name, status)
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
		return problem("not_found", "there is nothing at %.200q", r.URL.Path)
	}
	p := problem("method_not_allowed", "%.40q; allowed are %s", r.Method, strings.Join(allowed, ", "))
	p.allow = strings.Join(allowed, ", ")
	return p
}

// The types below only describe bodies; body.go reads them.
type (
	openSchema struct {
		ID      string            `json:"id,omitempty" doc:"made up if absent; from the idempotency key if there is one"`
		Order   string            `json:"order,omitempty" enum:"turns,chat"`
		TTL     string            `json:"ttl,omitempty" doc:"idle time after which the session expires, like 30m"`
		Context map[string]any    `json:"context,omitempty"`
		Labels  map[string]string `json:"labels,omitempty"`
	}
	repairSchema struct {
		Version string `json:"version" doc:"of the other node's digest"`
		Digest  string `json:"digest" doc:"of the other node"`
	}
	expirySchema struct {
		In    string    `json:"in,omitempty" doc:"from now on, like 30m"`
		At    time.Time `json:"at,omitzero"`
		Never bool      `json:"never,omitempty"`
	}
	moveSchema struct {
		To string `json:"to" enum:"active,paused,ended,reopened"`
	}
	messageSchema struct {
		ID         string  `json:"id,omitempty"`
		Role       string  `json:"role" doc:"at most 64 bytes"`
		Content    any     `json:"content,omitempty" doc:"any JSON; may be absent beside tool_calls"`
		Name       string  `json:"name,omitempty"`
		ToolCalls  any     `json:"tool_calls,omitempty" doc:"any JSON"`
		ToolCallID string  `json:"tool_call_id,omitempty"`
		Parent     *string `json:"parent,omitempty" doc:"message id; empty for the root; absent: the last message"`
		Metadata   any     `json:"metadata,omitempty" doc:"any JSON"`
	}
	batchSchema struct {
		Messages []messageSchema `json:"messages" minItems:"1" maxItems:"10000"`
	}
	editSchema struct {
		Content  any `json:"content" doc:"any JSON"`
		Metadata any `json:"metadata,omitempty" doc:"any JSON; absent: stays as it is"`
	}
	adjustmentSchema struct {
		Op    string `json:"op" enum:"add,insert,remove"`
		Path  string `json:"path" doc:"JSON pointer"`
		By    int64  `json:"by,omitempty" doc:"with add"`
		Value any    `json:"value,omitempty" doc:"with insert and remove: any JSON"`
	}
	adjustSchema struct {
		Ops []adjustmentSchema `json:"ops" minItems:"1" maxItems:"1024"`
	}
)

// schemaNames are the names under components/schemas.
var schemaNames = map[reflect.Type]string{
	reflect.TypeFor[region.Status]():    "RegionStatus",
	reflect.TypeFor[region.Lag]():       "RegionLag",
	reflect.TypeFor[region.Address]():   "RegionAddress",
	reflect.TypeFor[openSchema]():       "NewSession",
	reflect.TypeFor[sinceSchema]():      "Since",
	reflect.TypeFor[repairSchema]():     "OtherDigest",
	reflect.TypeFor[moveSchema]():       "Move",
	reflect.TypeFor[expirySchema]():     "Expiry",
	reflect.TypeFor[service.File]():     "File",
	reflect.TypeFor[filesAnswer]():      "Files",
	reflect.TypeFor[togetherSchema]():   "Writes",
	reflect.TypeFor[writeSchema]():      "Write",
	reflect.TypeFor[togetherAnswer]():   "Together",
	reflect.TypeFor[writtenAnswer]():    "Written",
	reflect.TypeFor[messageSchema]():    "NewMessage",
	reflect.TypeFor[batchSchema]():      "NewMessages",
	reflect.TypeFor[editSchema]():       "Edit",
	reflect.TypeFor[adjustmentSchema](): "ContextOp",
	reflect.TypeFor[adjustSchema]():     "ContextOps",
	reflect.TypeFor[documentAnswer]():   "SessionAnswer",
	reflect.TypeFor[session.Document](): "Session",
	reflect.TypeFor[messageAnswer]():    "MessageAnswer",
	reflect.TypeFor[batchAnswer]():      "MessagesAnswer",
	reflect.TypeFor[eraseLabelSchema](): "LabelToErase",
	reflect.TypeFor[eraseLabelAnswer](): "LabelErased",
	reflect.TypeFor[eraseAnswer]():      "Erased",
	reflect.TypeFor[prefetchAnswer]():   "Prefetched",
	reflect.TypeFor[textEditSchema]():   "NewTextEdit",
	reflect.TypeFor[text.Edit]():        "TextEdit",
	reflect.TypeFor[textEditsSchema]():  "TextEdits",
	reflect.TypeFor[textAnswer]():       "TextAnswer",
	reflect.TypeFor[signalSchema]():     "Signal",
	reflect.TypeFor[signalAnswer]():     "SignalAnswer",
	reflect.TypeFor[session.Text]():     "Text",
	reflect.TypeFor[claimSchema]():      "NewToolClaim",
	reflect.TypeFor[completeSchema]():   "ToolOutcome",
	reflect.TypeFor[toolAnswer]():       "ToolAnswer",
	reflect.TypeFor[session.Tool]():     "Tool",
	reflect.TypeFor[session.OpenCall](): "OpenToolCall",
	reflect.TypeFor[openTools]():        "OpenToolCalls",
	reflect.TypeFor[sessionsPage]():     "SessionsPage",
	reflect.TypeFor[messagesPage]():     "MessagesPage",
	reflect.TypeFor[changesPage]():      "ChangesPage",
	reflect.TypeFor[spacesPage]():       "Spaces",
	reflect.TypeFor[clusterAnswer]():    "Cluster",
	reflect.TypeFor[removedAnswer]():    "Removed",
	reflect.TypeFor[nodesAnswer]():      "ClusterNodes",
	reflect.TypeFor[nodeAnswer]():       "ChangedNode",
	reflect.TypeFor[rightsSchema]():     "NewRights",
	reflect.TypeFor[keySchema]():        "NodeKey",
	reflect.TypeFor[invitationSchema](): "NewInvitation",
	reflect.TypeFor[invitationAnswer](): "Invitation",
	reflect.TypeFor[trust.AdminNode]():  "ClusterNode",
	reflect.TypeFor[healthAnswer]():     "Health",
	reflect.TypeFor[identityAnswer]():   "Identity",
	reflect.TypeFor[tokenSchema]():      "NewToken",
	reflect.TypeFor[tokenAnswer]():      "Token",
	reflect.TypeFor[exchangeSchema]():   "TokenExchange",
	reflect.TypeFor[revokedAnswer]():    "Revoked",
}
