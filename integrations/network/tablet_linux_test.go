package network

import (
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

const (
	tabletPage = "https://shop.local:8443"
	notice     = `document.querySelector("output").value`
	messages   = `[...document.querySelectorAll("p")].map((p) => p.textContent).join()`
)

// TestTabletInOfflineShop runs the files of docs/secure/tablet.md, with multicast DNS and a browser that checks certificates.
func TestTabletInOfflineShop(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	for _, tool := range []string{"avahi-daemon", "certutil", "mount", "node", "nsenter"} {
		need.Tool(t, tool)
	}
	l := newLAN(t, "example.net", "core", "till", "tablet")
	core, till, tablet := l.hosts["core"], l.hosts["till"], l.hosts["tablet"]
	l.openShop()
	core.ip("link set eth0 down")
	till.node.kill()
	till.startNode()
	till.must(nil, "ln", "-s", l.causeway, "causeway")
	till.start([]string{"PATH=" + till.dir + ":" + os.Getenv("PATH")}, "sh", "-e", "start.sh")
	nodetest.Await(t, "the tablet finds the backend", func() bool {
		_, err := tablet.run(nil, "getent", "ahostsv4", "shop.local")
		return err == nil && tablet.reaches(till.address+":8443")
	})

	if got := tablet.browse("about:blank", t.TempDir()).Refusal(tabletPage); !strings.Contains(got, "ERR_CERT_AUTHORITY_INVALID") {
		t.Fatalf("a browser without the root says %q to the shop's certificate", got)
	}
	tablet.must(nil, "cp", filepath.Join(till.dir, "shop.local.root.crt"), ".")
	tablet.must([]string{"HOME=" + tablet.dir}, "sh", "-ec", tabletFile(t, "trust.sh"))
	page := tablet.browse("about:blank", tablet.dir)
	l.checkLimitsOfRoot(page)

	page.Go(tabletPage)
	say := func(text string) {
		page.Eval(`document.querySelector("input").focus(), 0`)
		page.Type(text)
		page.Enter()
	}
	logIn := func() {
		say("try-it")
		page.Until(`document.querySelector("input").type === "text"`)
	}
	say("wrong")
	page.Until(notice + ` === "Wrong code"`)
	logIn()
	say("one")
	page.Until(messages + ` === "one"`)

	// The edge stops, and comes back at another address. The page stays open.
	till.node.kill()
	say("two")
	page.Until(notice + `.startsWith("Not sent yet: cannot reach https://shop.local:7101")`)
	till.ip("addr del "+till.address+"/24 dev eth1", "addr add 10.0.0.77/24 dev eth1")
	till.startNode()
	// This takes as long as the browser remembers the old address. The browser's own timeout ends the wait.
	page.Eval(`new Promise((done) => setInterval(() => ` + messages + ` === "one,two" && !` + notice + ` && done(true), 50))`)

	page = tablet.browse(tabletPage, tablet.dir)
	logIn()
	say("three")
	page.Until(messages + ` === "one,two,three"`)

	core.ip("link set eth0 up")
	nodetest.Await(t, "the core has the customer's messages", func() bool {
		_, answer := core.call("GET", coreAPI+"/v1/spaces/shop/sessions/user-17/messages", "", nil)
		return bytes.Count(answer, []byte(`"role":"user"`)) == 3
	})
	_, document := core.call("GET", coreAPI+"/v1/spaces/shop/sessions/user-17", "", nil)
	if !bytes.Contains(document, []byte(`"user":"17"`)) {
		t.Errorf("the customer's session lacks its label: %s", document)
	}
}

// tabletFile returns a file that the manual's page shows.
func tabletFile(t *testing.T, name string) string {
	t.Helper()
	_, text, _ := strings.Cut(excerpt(t, "docs/secure/tablet.md", "<!-- file: "+name+" -->\n", "\n```\n"), "\n")
	return text + "\n"
}

// openShop gives the till the manual's files, and runs its edge until that has its certificates.
func (l *lan) openShop() {
	l.Helper()
	till, tablet := l.hosts["till"], l.hosts["tablet"]
	here := strings.NewReplacer("/var/lib/causeway-tokens/shop", till.dir, "/var/lib/causeway/edge", "data")
	for _, name := range []string{"edge.yaml", "backend.mjs", "page.js", "start.sh"} {
		till.write(name, here.Replace(tabletFile(l.T, name)))
	}
	till.write("causeway.js", shipped(l.T, "client/js/causeway.js"))
	till.write("package.json", `{"type": "module"}`)
	till.startAvahi(tabletFile(l.T, "avahi-daemon.conf"))
	tablet.startAvahi("[server]\nhost-name=tablet\n")
	l.enter("core$ causeway cluster found acme --data data --name core-1",
		"core$ causeway core --data data --name core-1 --nats 10.0.0.1:7201")
	l.awaitReady("core")
	l.enter("core$ causeway cluster invite till-7 --spaces shop --data data",
		"till$ causeway cluster join cwi_… --data data",
		"till$ causeway edge --config edge.yaml --data data")
	nodetest.Await(l.T, "the edge has written its certificates", func() bool {
		_, local := os.Stat(filepath.Join(till.dir, "shop.local.server.pem"))
		_, cluster := os.Stat(filepath.Join(till.dir, "data", "trust", "web.crt"))
		return local == nil && cluster == nil
	})
}

// startAvahi gives the machine multicast DNS. The daemon's socket is in a /run of the machine's own.
func (h *host) startAvahi(config string) {
	h.t.Helper()
	h.must(nil, "mount", "-n", "-t", "tmpfs", "run", "/run")
	h.must(nil, "mount", "-n", "--bind", h.write("nsswitch.conf", "passwd: files\ngroup: files\nhosts: files mdns4_minimal\n"), "/etc/nsswitch.conf")
	h.startAs("avahi of "+h.name, nil, "avahi-daemon", "--no-drop-root", "--no-chroot", "--no-rlimits", "-f", h.write("avahi.conf", config+"enable-dbus=no\n"))
}

// browse starts a browser on the machine, with the certificates that are installed in home.
func (h *host) browse(url, home string) *browsertest.Page {
	h.t.Helper()
	script := h.write("browser", fmt.Sprintf("#!/bin/sh\nexec nsenter -t %d -n -m env -i PATH=\"$PATH\" HOME=%q %q \"$@\"\n", h.thread, home, browsertest.Path(h.t)))
	h.must(nil, "chmod", "+x", script)
	return browsertest.OpenWith(h.t, script, url, 800, 600)
}

// checkLimitsOfRoot serves sites with certificates that the till's key has signed. The browser must accept only the shop's name.
func (l *lan) checkLimitsOfRoot(page *browsertest.Page) {
	l.Helper()
	till := l.hosts["till"]
	l.addName("bank.example", "till")
	file := filepath.Join(till.dir, "shop.local.authority.pem")
	issuer, err := tls.LoadX509KeyPair(file, file)
	if err != nil {
		l.Fatal(err)
	}
	for i, name := range []string{"shop.local", "bank.example", till.address} {
		template := &x509.Certificate{DNSNames: []string{name}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
			ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}
		if ip := net.ParseIP(name); ip != nil {
			template.DNSNames, template.IPAddresses = nil, []net.IP{ip}
		}
		leaf, err := x509.CreateCertificate(rand.Reader, template, issuer.Leaf, issuer.Leaf.PublicKey, issuer.PrivateKey)
		if err != nil {
			l.Fatal(err)
		}
		site := &httptest.Server{Config: &http.Server{Handler: http.NotFoundHandler()},
			TLS: &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{leaf, issuer.Leaf.Raw}, PrivateKey: issuer.PrivateKey}}}}
		port := fmt.Sprint(":", 9000+i)
		if till.do(func() { site.Listener, err = net.Listen("tcp", till.address+port) }); err != nil {
			l.Fatal(err)
		}
		site.StartTLS()
		l.Cleanup(site.Close)
		refusal := page.Refusal("https://" + name + port)
		if own := name == "shop.local"; own && refusal != "" || !own && !strings.Contains(refusal, "ERR_CERT_") {
			l.Errorf("the browser says %q to a certificate for %s", refusal, name)
		}
	}
}
