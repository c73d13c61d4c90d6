package httpapi

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/console"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
)

// consolePath is where people find the console.
const consolePath = "/console/"

// consolePolicy has browsers run nothing but the console's own scripts, reach nothing but this
// node, and never take text for markup.
const consolePolicy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; " +
	"img-src blob: data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"

// serveConsole gives a file of the console. What it shows comes by calls, each with the rights of the client.
func (a *api) serveConsole(w http.ResponseWriter, r *http.Request) {
	name := cmp.Or(strings.TrimPrefix(r.URL.Path, consolePath), "index.html")
	file, ok := console.Find(name)
	if !ok {
		exchange.Refuse(w, r, a.log, a.unrouted(r))
		return
	}
	h := w.Header()
	h.Set("Content-Security-Policy", consolePolicy)
	h.Set("Cache-Control", "no-cache")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Vary", "Accept-Encoding")
	content := file.Content
	if parse.TakesGzip(r) {
		h.Set("Content-Encoding", "gzip")
		content = file.Gzipped
	}
	exchange.Send(w, http.StatusOK, file.Media, content)
}

// wantsPage reports whether a browser asks for the node itself.
func wantsPage(r *http.Request) bool {
	if r.URL.Path != "/" || r.Method != http.MethodGet && r.Method != http.MethodHead {
		return false
	}
	for media := range parse.Accepted(r, "Accept") {
		if media == "text/html" {
			return true
		}
	}
	return false
}
