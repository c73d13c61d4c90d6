package httpapi

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// marking decides whether a read marks an item whose large value is missing, or fails with file_away. It is for the
// calls that have the parameter "missing".
func marking(r *http.Request, call string) (*http.Request, error) {
	q := parse.NewQuery(r)
	if asked := q.OneOf("missing", "", "mark", "fail"); q.Err != nil || asked == "fail" || asked == "" && !marksByDefault(call, q.Values) {
		return r, q.Err
	}
	patience := service.PagePatience
	if strings.Contains(call, "changes") {
		patience = service.ChangesPatience
	}
	return r.WithContext(service.WithMarks(r.Context(), patience)), nil
}

// marksByDefault is true for reads of many things, except for the requests from which released clients build what they
// keep: histories, LangGraph threads and stores, and exports. Those clients ignore the mark, so they would keep the
// placeholder after the value has arrived.
func marksByDefault(call string, query url.Values) bool {
	kept := false
	switch call {
	case "get-session", "get-message", "copy-session", "list-approvals":
		return false
	case "list-sessions":
		kept = query.Has("label") && query.Get("sort") == "name"
	case "list-messages":
		view, backwards := query.Get("view"), query.Get("tail") == "true" || query.Has("before")
		kept = view == "tree" || view != "model" && (backwards || query.Get("brief") == "true")
	case "list-session-changes":
		kept = !query.Has("wait")
	}
	return !kept || !query.Has("limit") // all those requests have a limit
}

// incompleteTag ends the entity tag of a document that has placeholders. A value arrives without a new version, so
// If-None-Match must never match such a tag. If-Match ignores the ending.
const incompleteTag = "+incomplete"

// documentTag returns the entity tag of a document at a version.
func documentTag(doc *session.Document, version string) string {
	if len(doc.MissingFiles) > 0 {
		return version + incompleteTag
	}
	return version
}
