package parse

import (
	"iter"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
)

// Accepted yields the values of a header such as Accept, in lower case. Those of weight 0
// are left out: the client does not take them (RFC 9110, section 12.4.2).
func Accepted(r *http.Request, header string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for part := range strings.SplitSeq(strings.Join(r.Header.Values(header), ","), ",") {
			name, params, _ := strings.Cut(strings.ToLower(part), ";")
			if name = strings.TrimSpace(name); name != "" && !weightless(params) && !yield(name) {
				return
			}
		}
	}
}

func weightless(params string) bool {
	for param := range strings.SplitSeq(params, ";") {
		name, value, _ := strings.Cut(param, "=")
		if weight, err := strconv.ParseFloat(strings.TrimSpace(value), 64); strings.TrimSpace(name) == "q" && err == nil {
			return weight == 0
		}
	}
	return false
}

// agedAnswer stands for JSON from a node that reads [HeaderAge]. A client accepts only this type to learn of an older
// node, which would ignore that header, before the node has stored anything.
const agedAnswer = "application/vnd.causeway.aged+json"

// CheckAccept refuses clients that would not take JSON.
func CheckAccept(r *http.Request) error {
	accept := r.Header.Get("Accept")
	if accept == "" || accept == "*/*" || accept == "application/json" {
		return nil
	}
	for media := range Accepted(r, "Accept") {
		switch media {
		case "*/*", "application/*", "application/json", "application/problem+json", agedAnswer:
			return nil
		}
	}
	return problem.New("not_acceptable", "Accept is %.80q", accept).At("Accept")
}

// TakesGzip reports whether an answer may be compressed.
func TakesGzip(r *http.Request) bool {
	return slices.Contains(slices.Collect(Accepted(r, "Accept-Encoding")), "gzip")
}
