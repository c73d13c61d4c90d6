package network

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

const (
	password = "s3cret-of.the_shop"
	frontURL = "wss://core.example.com/causeway"
	edgeAPI  = "http://127.0.0.1:7101"
	coreAPI  = "http://127.0.0.1:7001"
	talk     = "/v1/spaces/default/sessions/talk"
)

// site is a shop, a core, and a gateway between them that forwards no packets.
type site struct {
	*testing.T
	causeway            string
	shop, gateway, core *machine
	edge                *server
}

func TestWaysOut(t *testing.T) {
	need.Integrations(t)
	causeway := nodetest.Binary(t)

	t.Run("proxy", func(t *testing.T) {
		t.Parallel()
		s := newSite(t, causeway, "", "10.0.0.5 core.example.com") // only the proxy knows the name
		proxy := s.tinyproxy(7201)
		invitation := s.invite("core.example.com:7201")
		s.refused(invitation, "its name is not known")
		s.refused(invitation, "407 Proxy Authentication Required", "HTTPS_PROXY=http://10.1.0.1:3128")
		s.refused(invitation, "check the user name and the password", proxyEnv("wrong-"+password))
		s.refused(invitation, "its name is not known", proxyEnv(password), "NO_PROXY=.example.com")
		s.refused(s.invite("core.example.com:7202"), "403 Forbidden", proxyEnv(password))
		s.join(invitation, proxyEnv(password))

		s.startEdge(proxyEnv("wrong-" + password))
		s.await("the status and the log show the refusal", func() bool {
			return strings.Contains(s.link().Failure, "CONNECT refused with 40") && strings.Contains(s.edge.Output(), "CONNECT refused with 40")
		})
		s.keepsSecret()
		s.edge.kill()

		s.startEdge(proxyEnv(password))
		s.work(func() { proxy.kill(); s.tinyproxy(7201) })
	})

	t.Run("nginx", func(t *testing.T) {
		t.Parallel()
		s := newSite(t, causeway, "10.1.0.1 core.example.com", "")
		front := s.nginx()
		s.refused(s.invite("wss://core.example.com/elsewhere"), "404 Not Found")
		s.join(s.invite(frontURL))
		s.startEdge()
		s.work(func() { front.kill(); s.nginx() })
	})

	t.Run("proxy for port 443 and nginx", func(t *testing.T) {
		t.Parallel()
		s := newSite(t, causeway, "", "10.0.0.1 core.example.com")
		front := s.nginx()
		s.tinyproxy(443)
		s.join(s.invite(frontURL), proxyEnv(password))
		s.startEdge(proxyEnv(password))
		s.work(func() { front.kill(); s.nginx() })
	})

	// The proxy confirms a long message at once, and needs 25 s to pass it on.
	t.Run("thin link behind the proxy", func(t *testing.T) {
		t.Parallel()
		s := newSite(t, causeway, "", "")
		s.gateway.must(nil, strings.Fields("tc qdisc add dev core root tbf rate 64kbit burst 4kb latency 400ms")...)
		s.tinyproxy(7201)
		s.join(s.invite("10.0.0.5:7201"), proxyEnv(password))
		s.edge = s.shop.start([]string{proxyEnv(password)}, s.node("edge", "till-1", "--compress", "off")...)
		s.attached()
		s.post(s.shop, edgeAPI+"/v1/spaces/default/sessions", "application/json", []byte(`{"id":"talk"}`))
		s.post(s.shop, edgeAPI+talk+"/messages", "application/json", fmt.Appendf(nil, `{"role":"user","content":"%200000s"}`, "the end"))
		s.await("the long message has arrived", func() bool {
			_, messages := s.core.call("GET", coreAPI+talk+"/messages", "", nil)
			return bytes.Contains(messages, []byte("the end"))
		})
	})

	t.Run("idle behind nginx", func(t *testing.T) {
		t.Parallel()
		s := newSite(t, causeway, "10.1.0.1 core.example.com", "")
		s.nginx()
		s.join(s.invite(frontURL))
		s.edge = s.shop.start(nil, s.node("edge", "till-1", "--link-timeout", "1h")...)
		s.attached()
		since := s.link().Since
		<-time.After(80 * time.Second) // the silence is what is tested: nginx cuts after 60 s
		if now := s.link(); now.State != "attached" || !now.Since.Equal(since) {
			t.Errorf("the link was attached since %v, and is %+v", since, now)
		}
	})
}

func proxyEnv(password string) string {
	return "HTTPS_PROXY=" + (&url.URL{Scheme: "http", User: url.UserPassword("till", password), Host: "10.1.0.1:3128"}).String()
}

// newSite starts a core of one node at two of the three addresses of configs/nginx.conf. The hosts
// are lines for /etc/hosts.
func newSite(t *testing.T, causeway, shopHosts, gatewayHosts string) *site {
	t.Helper()
	s := &site{T: t, causeway: causeway, shop: newMachine(t, shopHosts), gateway: newMachine(t, gatewayHosts), core: newMachine(t, "")}
	s.gateway.cable("shop", "10.1.0.1/24", s.shop, "10.1.0.2/24")
	s.gateway.cable("core", "10.0.0.1/24", s.core, "10.0.0.5/24", "10.0.0.6/24")
	s.shop.ip("route add 10.0.0.0/24 via 10.1.0.1") // as behind a firewall that drops packets
	s.core.must(nil, causeway, "cluster", "found", "acme", "--data", "data", "--name", "core-1")
	s.core.start(nil, s.node("core", "core-1", "--nats", "10.0.0.5:7201", "--websocket", "0.0.0.0:7202")...)
	s.await("the core is ready", func() bool {
		_, err := s.core.run(nil, causeway, "status", "--ready", "--node", coreAPI)
		return err == nil
	})
	if !s.gateway.reaches("10.0.0.5:7201") || s.shop.reaches("10.0.0.5:7201") {
		t.Fatal("the gateway must reach the core, and the shop must not")
	}
	return s
}

func (s *site) node(role, name string, more ...string) []string {
	return append([]string{s.causeway, role, "--name", name, "--data", "data", "--reserve", "0", "--clock.chrony", "off"}, more...)
}

// await polls until something is so, and logs how long that took.
func (s *site) await(what string, is func() bool) {
	s.Helper()
	began := time.Now()
	for !is() {
		if <-time.After(100 * time.Millisecond); time.Since(began) > 2*time.Minute {
			s.Fatalf("not within two minutes: %s", what)
		}
	}
	s.Logf("%s: %.1f s", what, time.Since(began).Seconds())
}

// tinyproxy starts a proxy that wants a password, and opens tunnels to one port only.
func (s *site) tinyproxy(port int) *server {
	s.Helper()
	config := s.gateway.write("tinyproxy.conf", fmt.Sprintf("Listen 10.1.0.1\nPort 3128\nTimeout 60\nBasicAuth till %s\nConnectPort %d\nLogLevel Connect\n", password, port))
	proxy := s.gateway.start(nil, "tinyproxy", "-d", "-c", config)
	s.await("the proxy listens", func() bool { return s.shop.reaches("10.1.0.1:3128") })
	return proxy
}

// nginx starts nginx with configs/nginx.conf and a self-signed certificate. A default server refuses
// every client that does not send the right name by SNI.
func (s *site) nginx() *server {
	s.Helper()
	shipped, err := os.ReadFile("../../configs/nginx.conf")
	if err != nil {
		s.Fatal(err)
	}
	g := s.gateway
	g.must(nil, "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=core.example.com",
		"-keyout", "core.example.com.key", "-out", "core.example.com.crt")
	config := g.write("nginx.conf", `daemon off; master_process off; pid nginx.pid; events {}
http {
    access_log off;
    client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
    server { listen 443 ssl default_server; ssl_reject_handshake on; }
    include `+g.write("causeway.conf", strings.ReplaceAll(string(shipped), "/etc/nginx/tls", g.dir))+`;
}`)
	front := g.start(nil, "nginx", "-e", "stderr", "-p", g.dir, "-c", config)
	s.await("nginx listens", func() bool { return s.shop.reaches("10.1.0.1:443") })
	return front
}

func (s *site) invite(at string) string {
	s.Helper()
	return s.core.must(nil, s.causeway, "cluster", "invite", "till-1", "--at", at, "--data", "data")
}

func (s *site) join(invitation string, env ...string) {
	s.Helper()
	s.shop.must(env, s.causeway, "cluster", "join", invitation, "--data", "data")
}

// refused checks that joining fails for the reason given, and shows no password.
func (s *site) refused(invitation, why string, env ...string) {
	s.Helper()
	_, err := s.shop.run(env, s.causeway, "cluster", "join", invitation, "--data", "data")
	if err == nil || !strings.Contains(err.Error(), why) || strings.Contains(err.Error(), password) {
		s.Fatalf("join: %v; want %q, and no password", err, why)
	}
	s.Log(err)
}

func (s *site) startEdge(env ...string) {
	s.Helper()
	s.edge = s.shop.start(env, s.node("edge", "till-1")...)
}

// link is the zero value while the edge does not answer.
func (s *site) link() service.LinkStatus {
	s.Helper()
	var status struct{ Link service.LinkStatus }
	if code, answer := s.shop.call("GET", edgeAPI+"/v1/status", "", nil); code == http.StatusOK {
		if err := json.Unmarshal(answer, &status); err != nil {
			s.Fatal(err)
		}
	}
	return status.Link
}

func (s *site) attached() {
	s.Helper()
	s.await("the edge is attached", func() bool { return s.link().State == "attached" })
}

func (s *site) keepsSecret() {
	s.Helper()
	if _, status := s.shop.call("GET", edgeAPI+"/v1/status", "", nil); strings.Contains(string(status)+s.edge.Output(), password) {
		s.Error("the status or the log shows the proxy's password")
	}
}

func (s *site) post(at *machine, url, contentType string, body []byte) []byte {
	s.Helper()
	status, answer := at.call("POST", url, contentType, body)
	if status/100 != 2 {
		s.Fatalf("POST %s: %d %s", url, status, answer)
	}
	return answer
}

// sendPhoto writes a message with a photo of 3 MB at one node. It returns a function that waits
// until another node has both.
func (s *site) sendPhoto(from *machine, api, text string) (arrives func(at *machine, api string)) {
	s.Helper()
	photo := make([]byte, 3_000_000)
	rand.Read(photo)
	var file struct{ ID string }
	if err := json.Unmarshal(s.post(from, api+talk+"/files", "application/octet-stream", photo), &file); err != nil {
		s.Fatal(err)
	}
	s.post(from, api+talk+"/messages", "application/json",
		fmt.Appendf(nil, `{"role":"user","content":[{"type":"text","text":%q},{"type":"file","file":{"file_id":%q}}]}`, text, file.ID))
	return func(at *machine, api string) {
		s.Helper()
		s.await(text+" has arrived", func() bool {
			_, messages := at.call("GET", api+talk+"/messages", "", nil)
			_, got := at.call("GET", api+talk+"/files/"+file.ID, "", nil)
			return bytes.Count(messages, []byte(text)) == 1 && bytes.Equal(got, photo)
		})
	}
}

// work has the edge write, lose its cable, lose the server in between, and get revoked.
func (s *site) work(restartBetween func()) {
	s.attached()
	s.post(s.shop, edgeAPI+"/v1/spaces/default/sessions", "application/json", []byte(`{"id":"talk"}`))
	s.sendPhoto(s.shop, edgeAPI, "the first photo")(s.core, coreAPI)
	s.sendPhoto(s.core, coreAPI, "the photo of the core")(s.shop, edgeAPI)

	s.gateway.ip("link set shop down")
	arrives := s.sendPhoto(s.shop, edgeAPI, "the photo of the cut")
	s.await("the edge notices the cut", func() bool { return s.link().State == "down" })
	s.gateway.ip("link set shop up")
	s.attached()
	arrives(s.core, coreAPI)

	restartBetween()
	s.sendPhoto(s.shop, edgeAPI, "the photo after the restart")(s.core, coreAPI)

	s.core.must(nil, s.causeway, "cluster", "revoke", "till-1", "--data", "data")
	s.post(s.core, coreAPI+talk+"/messages", "application/json", []byte(`{"role":"user","content":"not for the thief"}`))
	s.await("the revoked edge refuses writes", func() bool {
		_, answer := s.shop.call("POST", edgeAPI+talk+"/messages", "application/json", []byte(`{"role":"user","content":"stolen"}`))
		return bytes.Contains(answer, []byte("node_revoked"))
	})
	if status, messages := s.shop.call("GET", edgeAPI+talk+"/messages", "", nil); status != http.StatusOK || bytes.Contains(messages, []byte("thief")) {
		s.Errorf("the revoked edge shows %d %s", status, messages)
	}
	if _, messages := s.core.call("GET", coreAPI+talk+"/messages", "", nil); bytes.Contains(messages, []byte("stolen")) {
		s.Error("the core took a message of the revoked edge")
	}
	s.keepsSecret()
}
