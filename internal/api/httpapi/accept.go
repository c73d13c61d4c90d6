package httpapi

import (
	"iter"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// wanted yields the values of a header such as Accept, in lower case. Those of weight 0
// are left out: the client does not take them (RFC 9110, section 12.4.2).
func wanted(r *http.Request, header string) iter.Seq[string] {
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

// checkAccept refuses clients that would not take JSON.
func checkAccept(r *http.Request) error {
	accept := r.Header.Get("Accept")
	if accept == "" || accept == "*/*" || accept == "application/json" {
		return nil
	}
	for media := range wanted(r, "Accept") {
		switch media {
		case "*/*", "application/*", "application/json", "application/problem+json":
			return nil
		}
	}
	return problem("not_acceptable", "Accept is %.80q", accept).at("Accept")
}

// takesGzip reports whether an answer may be compressed.
func takesGzip(r *http.Request) bool {
	return slices.Contains(slices.Collect(wanted(r, "Accept-Encoding")), "gzip")
}
