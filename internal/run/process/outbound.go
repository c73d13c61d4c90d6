package process

import (
	"net/http"
	"time"
)

// This file makes the HTTP transport for calls to the services of others, such as Vault, identity providers
// and webhooks.

// pingAfter is how long a connection of HTTP/2 may be silent before it gets a ping, and how long the answer may take.
const pingAfter = 15 * time.Second

// OutboundTransport returns a copy of [http.DefaultTransport] that gives up dead connections. With HTTP/1.1 a call that times
// out closes its connection. With HTTP/2 it does not, so without pings all retries would go into the same connection.
func OutboundTransport() *http.Transport {
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.HTTP2 = &http.HTTP2Config{SendPingTimeout: pingAfter, PingTimeout: pingAfter}
	return t
}
