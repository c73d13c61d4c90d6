package openaiapi

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/session"
)

// The headers by which a program that knows only OpenAI's API gets a memory. Names are escaped as in a URL path.
const (
	HeaderSession = "Causeway-Session"     // names the session that gets the turn
	HeaderUser    = "Causeway-User"        // names the person who asks
	HeaderHistory = "Causeway-History"     // "stored" gives the model the session in place of the request's history
	HeaderTask    = "Causeway-Task"        // any value marks a side request, which stays out of the session
	HeaderFor     = "Causeway-For-Session" // makes a side request for a session that the program stores itself
)

// headers are those headers of a request. An empty header counts as absent, because templates leave them empty.
type headers struct {
	session, user string
	storedHistory bool
	task          bool
	forSession    string // gives the request its pins, and gets the labels of a fallback
}

func readHeaders(from http.Header) (h headers, err error) {
	h.forSession, err = url.PathUnescape(from.Get(HeaderFor))
	if err != nil || h.forSession != "" && session.CheckSessionName(h.forSession) != nil {
		return h, badHeader(HeaderFor, "the name of a session, escaped as in a URL")
	}
	h.task = from.Get(HeaderTask) != "" || h.forSession != ""
	if h.task {
		return h, nil
	}
	h.session, err = url.PathUnescape(from.Get(HeaderSession))
	if err != nil || h.session != "" && session.CheckSessionName(h.session) != nil {
		return h, badHeader(HeaderSession, "the name of a session, escaped as in a URL")
	}
	h.user, err = url.PathUnescape(from.Get(HeaderUser))
	if err != nil || len(h.user) > session.MaxActorBytes || !utf8.ValidString(h.user) || strings.ContainsRune(h.user, 0) {
		return h, badHeader(HeaderUser, fmt.Sprintf("at most %d bytes of UTF-8, escaped as in a URL", session.MaxActorBytes))
	}
	history := from.Get(HeaderHistory)
	h.storedHistory = history == "stored"
	if history != "" && !h.storedHistory {
		return h, badHeader(HeaderHistory, "stored, or no such header")
	}
	return h, nil
}

// names reports whether [HeaderSession] has the name of a stored session.
func (h *headers) names(id string) bool {
	given, _ := session.NameOf(h.session)
	name, _ := session.NameOf(id)
	return given != "" && given == name
}

func badHeader(name, want string) error {
	return refuse(http.StatusBadRequest, "bad_header", name, "%s: want %s", name, want)
}
