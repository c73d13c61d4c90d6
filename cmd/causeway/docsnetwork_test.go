package main

import (
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

const networkPage = "operate/network"

// TestNetworkOfDocs does what docs/operate/network.md says. One edge joins and syncs through an HTTP proxy, and another by WebSocket
// through a web server that ends TLS. integrations/network does the same with tinyproxy and nginx.
func TestNetworkOfDocs(t *testing.T) {
	t.Parallel()
	f := noMachines(t)
	nats, websocket := porttest.Address(t), porttest.Address(t)
	web := httptest.NewTLSServer(httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: websocket}))
	defer web.Close()
	proxy := httptest.NewServer(tunnel("till:PASSWORD", "core.invalid:7201", nats))
	defer proxy.Close()

	// follow carries out an example, at a shop of its own. Only the addresses differ from the page.
	follow := func(text string, lines int, shop string) {
		here := strings.NewReplacer("shop$", shop+"$", "0.0.0.0:7202", websocket, "core.example.com", web.Listener.Addr().String(),
			"proxy.shop.example:3128", proxy.Listener.Addr().String(),
			"causeway core ", "causeway core --reserve 0 --api "+f.host("core").api+" --nats "+nats+" ",
			"causeway edge ", "causeway edge --reserve 0 --api "+f.host(shop).api+" ")
		for _, step := range stepsOf(t, networkPage, text, lines) {
			step = strings.TrimSpace(here.Replace(step))
			if variable, ok := strings.CutPrefix(step, shop+"$ export "); ok {
				f.host(shop).env = []string{variable, "NO_PROXY=", "no_proxy="}
			} else {
				f.does(step)
			}
		}
		f.does(shop + "$ causeway session create " + shop + " --data till-7")
		f.await("the session of "+shop+" at the core", func() error {
			_, err := f.try("core", "causeway session get "+shop+" --data core-1")
			return err
		})
	}
	f.does("core$ causeway cluster found acme --data core-1 --name core-1")
	follow("--websocket", 4, "by-websocket")
	f.does("core$ causeway cluster invite till-8 --at core.invalid:7201 --data core-1") // only the proxy knows that name
	follow("HTTPS_PROXY", 3, "by-proxy")
}

// tunnel is an HTTP proxy that lets one user connect to one name, which stands for addr.
func tunnel(user, name, addr string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodConnect || r.Host != name ||
			r.Header.Get("Proxy-Authorization") != "Basic "+base64.StdEncoding.EncodeToString([]byte(user)) {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		to, err := net.Dial("tcp", addr)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer to.Close()
		from, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		fmt.Fprint(from, "HTTP/1.1 200 OK\r\n\r\n")
		go func() {
			_, _ = io.Copy(from, to) // either side ends the tunnel
			from.Close()
		}()
		_, _ = io.Copy(to, from)
	}
}
