package route

import (
	"net/http"
	"net/url"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
)

// DryRun is the parameter that turns a call into its preview.
const DryRun = "dry_run"

// PreviewQuery are the parameters of a call that has a preview.
var PreviewQuery = []string{DryRun}

// SessionURL is the path of a session, or of all of a space for name "".
func SessionURL(space, name string) string {
	path := "/v1/spaces/" + url.PathEscape(space) + "/sessions"
	if name != "" {
		path += "/" + url.PathEscape(name)
	}
	return path
}

// The patterns that most paths begin with.
const (
	SpacePath   = "/v1/spaces/{space}"
	SessionPath = SpacePath + "/sessions/{session}"
)

// Route is one call: how it is served and how it is described.
type Route struct {
	Method, Path           string
	Name                   string // operation id
	Summary                string
	Query                  []string // of queryParams, or of openaiParams
	Headers                []string // of openaiParams
	Body                   any      // a value of the type of the request body; nil for none
	Answer                 any      // a value of the type of the good answer; nil for none
	BatchBody, BatchAnswer any      // the same for a call that also takes a batch
	Status                 int
	Scope                  access.Scope
	Write                  bool // takes the headers of a write
	AdmitsItself           bool // with Write: the call is often only a read, so Serve asks for admission when it writes
	Plain                  bool // answers something else than JSON
	File                   bool // takes bytes of a file
	Serve                  func(http.ResponseWriter, *http.Request) error
	Preview                func(http.ResponseWriter, *http.Request) error // serves the call with dry_run=true; may be nil
}

// IdentityPath is where a client checks the node before it sends its token.
const IdentityPath = "/v1/identity"
