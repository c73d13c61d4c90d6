package httpapi

import (
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// ForeignHost reports whether a request came to a loopback address under a name that is not
// this machine's: a page whose name was made to lead here would otherwise count as the
// node's own (DNS rebinding). hosts are names that a proxy on this machine may pass on.
func ForeignHost(r *http.Request, hosts []string) bool {
	at, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	if at == nil || !at.IP.IsLoopback() || r.Host == "" { // browsers always name a host
		return false
	}
	name := strings.ToLower((&url.URL{Host: r.Host}).Hostname())
	if ip := net.ParseIP(name); ip != nil {
		return !ip.IsLoopback() && !slices.Contains(hosts, name)
	}
	return name != "localhost" && !strings.HasSuffix(name, ".localhost") && !slices.Contains(hosts, name)
}
