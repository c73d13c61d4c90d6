package stream

import (
	"net/http"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
)

// Compression of WebSocket messages (RFC 7692).
const (
	headerExtensions = "Sec-Websocket-Extensions"
	deflateName      = "permessage-deflate"
	serverWindow     = "server_max_window_bits"
	clientWindow     = "client_max_window_bits"
)

// deflateOffer returns the first offer of a client to compress messages that can be taken as it
// stands, and how many bytes it keeps to unpack ours; 0 if there is none.
func deflateOffer(h http.Header) (offer string, window int) {
	for offer := range strings.SplitSeq(strings.Join(h.Values(headerExtensions), ","), ",") {
		name, params, some := strings.Cut(offer, ";")
		if strings.TrimSpace(name) != deflateName {
			continue
		}
		if window, ok := deflateParams(params, some); ok {
			return offer, window
		}
	}
	return "", 0
}

// deflateParams reads the parameters of an offer. ok is false if one is unknown, stands twice or
// has a value that it cannot have: then the offer is to be declined (section 7.1).
func deflateParams(params string, some bool) (window int, ok bool) {
	window = push.FullWindow
	seen := map[string]bool{}
	for some {
		var param string
		param, params, some = strings.Cut(params, ";")
		name, value, valued := strings.Cut(strings.TrimSpace(param), "=")
		if seen[name] {
			return 0, false
		}
		seen[name] = true
		bits, err := strconv.Atoi(strings.Trim(value, `"`))
		sized := err == nil && 8 <= bits && bits <= 15 && value[0] != '+'
		switch {
		case !valued && (name == "server_no_context_takeover" || name == "client_no_context_takeover"):
		case name == clientWindow && (!valued || sized):
		case name == serverWindow && sized:
			window = 1 << bits
		default:
			return 0, false
		}
	}
	return window, true
}
