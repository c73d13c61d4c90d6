package httpapi

import (
	"net/http"
	"regexp"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
)

var (
	belowOpenAI = regexp.MustCompile("^" + strings.Replace(openaiPath, "{space}", "[^/]+", 1) + "/")
	oneWord     = regexp.MustCompile(`^[\w-]+$`)
)

// isPlaceholder reports whether an API key is a word such as "none", and not even a damaged token.
func isPlaceholder(key string) bool {
	const tokenStart = "eyJ" // of every JWT
	return oneWord.MatchString(key) && !strings.Contains(key, tokenStart)
}

// withOpenAIKey returns a request to the OpenAI endpoint with its API key as the token. Azure's clients send the key in a
// header of their own. A placeholder, which the SDKs need in place of no key, is removed.
//
// HAZARD: Call it before any check. A request with a token is spared the check of its Host header.
func (a *api) withOpenAIKey(r *http.Request) *http.Request {
	if a.auth.Tokens == nil || !strings.Contains(r.URL.Path, "/openai/") || !belowOpenAI.MatchString(r.URL.EscapedPath()) {
		return r
	}
	r = r.Clone(r.Context())
	if key := r.Header.Get("Api-Key"); key != "" {
		if bearer, has := access.Bearer(r); !has || isPlaceholder(bearer) {
			r.Header.Set("Authorization", "Bearer "+key)
		}
	}
	// Where everybody needs a token, the key stays, so that the error says what is wrong with it.
	if key, _ := access.Bearer(r); isPlaceholder(key) && a.auth.Entry != access.Holders {
		r.Header.Del("Authorization")
	}
	return r
}
