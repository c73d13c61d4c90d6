package link

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"
)

// address says where a core node is reached, and by which protocol.
type address struct {
	scheme string // "nats", "ws" or "wss"
	host   string // a name or an IP address
	port   string
	url    string // as people write it, without a password
}

// defaultPorts has the port of each scheme, for addresses that name none.
var defaultPorts = map[string]string{"nats": "4222", "ws": "80", "wss": "443"}

// URL gives the URL of a core node's address. Invitations and records leave out the scheme nats.
func URL(addr string) string {
	if strings.Contains(addr, "://") {
		return addr
	}
	return "nats://" + addr
}

// IsWebSocket reports whether an address leads to the WebSocket listener of a core node.
func IsWebSocket(addr string) bool {
	return strings.HasPrefix(addr, "wss://") || strings.HasPrefix(addr, "ws://")
}

// CheckAddress returns an error unless addr is HOST:PORT, or a URL of the scheme nats, ws or wss.
func CheckAddress(addr string) error {
	_, err := parseAddress(addr)
	return err
}

func parseAddress(addr string) (address, error) {
	bad := func(why string) (address, error) {
		shown := addr[strings.LastIndexByte(addr, '@')+1:] // without a password
		return address{}, fmt.Errorf("address %q %s; want HOST:PORT or wss://HOST[:PORT]/PATH", shown, why)
	}
	u, err := url.Parse(URL(strings.TrimSpace(addr)))
	switch {
	case err != nil:
		return bad("is malformed")
	case defaultPorts[u.Scheme] == "":
		return bad("has an unknown scheme")
	case u.Scheme != "nats" && !IsWebSocket(addr):
		return bad("must begin with its scheme in lower case")
	case u.Scheme != "nats" && u.Hostname() == "":
		return bad("has no host")
	case u.Scheme != "nats" && (u.User != nil || u.Fragment != ""):
		return bad("has a user name or a fragment")
	}
	port := cmp.Or(u.Port(), defaultPorts[u.Scheme])
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return bad("has no valid port")
	}
	u.User = nil
	return address{scheme: u.Scheme, host: u.Hostname(), port: port, url: u.String()}, nil
}

func (a address) hostPort() string { return net.JoinHostPort(a.host, a.port) }

// aliasSuffix ends the host and port of an alias, see [poolURL].
const aliasSuffix = ".websocket.invalid:1"

// poolURL gives the URL under which the NATS client knows a server. That client has a WebSocket
// transport of its own, which cannot carry TLS inside, and it tells a dialer only host and port. So
// it gets an alias for a WebSocket address: a host name that spells the whole URL. The alias is
// never looked up; [serverOf] turns it back.
func poolURL(server string) string {
	if !IsWebSocket(server) {
		return server
	}
	return "nats://" + hex.EncodeToString([]byte(server)) + aliasSuffix
}

func poolURLs(servers []string) []string {
	urls := make([]string, len(servers))
	for i, server := range servers {
		urls[i] = poolURL(server)
	}
	return urls
}

// serverOf is the inverse of [poolURL].
func serverOf(pooled string) string {
	if alias, ok := strings.CutSuffix(strings.TrimPrefix(pooled, "nats://"), aliasSuffix); ok {
		if server, err := hex.DecodeString(alias); err == nil {
			return string(server)
		}
	}
	return pooled
}
