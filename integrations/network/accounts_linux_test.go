package network

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

const (
	shopUsers = `root:x:0:0::/root:/bin/sh
causeway:x:990:990::/var/lib/causeway:/usr/sbin/nologin
www-data:x:33:33::/var/www:/usr/sbin/nologin
till:x:1000:1000::/home/till:/bin/sh
`
	shopGroups = "root:x:0:\nwww-data:x:33:\ntill:x:1000:\ncauseway:x:990:"

	// As with Debian's package, root starts nginx, and the workers run as www-data.
	bareProxy = `daemon off; user www-data; pid nginx.pid; events {}
http {
    access_log off;
    client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
    server {
        listen 127.0.0.1:80;
        location / { proxy_pass http://127.0.0.1:7101; }
    }
}`
)

// as returns the words that run a program as an account of the machine.
func as(account string, args ...string) []string {
	return append([]string{"setpriv", "--reuid", account, "--regid", account, "--init-groups", "--pdeathsig", "KILL"}, args...)
}

// An edge runs with the user and the command line of the package's unit. nginx with a bare proxy_pass sends no header
// that gives it away, so only its account keeps its visitors out.
func TestAccountsAtAnEdgeOfThePackage(t *testing.T) {
	need.Integrations(t)
	for _, tool := range []string{"mount", "nginx", "setpriv"} {
		need.Tool(t, tool)
	}
	unit, err := os.ReadFile("../../configs/causeway-edge.service")
	if err != nil {
		t.Fatal(err)
	}
	setting := func(name string) string {
		_, rest, _ := strings.Cut(string(unit), "\n"+name+"=")
		value, _, _ := strings.Cut(rest, "\n")
		return value
	}
	for _, cluster := range []string{"trial", "founded"} {
		t.Run(cluster, func(t *testing.T) {
			m := newMachine(t, "")
			m.write("passwd", shopUsers)
			m.write("group", shopGroups+"\n")
			m.must(nil, "sh", "-ec", `mkdir etc; cp /etc/ld.so.cache hosts passwd group etc; chmod 644 etc/*; mount --bind etc /etc
				mount -t tmpfs tmpfs /var/lib; install -m 755 "$0" /var/lib/program
				install -d -m 700 -o causeway -g causeway /var/lib/causeway
				install -D -m 644 "$1" /etc/causeway/edge.yaml`, nodetest.Binary(t), filepath.Join(need.Repository(t), ".ci/release/edge.yaml"))
			const program = "/var/lib/program"
			if cluster == "founded" {
				m.must(nil, program, "cluster", "found", "acme", "--data", "core", "--name", "core-1")
				m.start(nil, program, "core", "--data", "core")
				var invitation string
				nodetest.Await(t, "the core invites", func() bool {
					invitation, err = m.run(nil, program, "cluster", "invite", "till-1", "--data", "core", "--at", "127.0.0.1:7201")
					return err == nil
				})
				m.must(nil, program, "cluster", "join", invitation, "--data", "/var/lib/causeway/edge")
			}
			service := append([]string{program}, strings.Fields(setting("ExecStart"))[1:]...)
			m.startAs("edge", nil, as(setting("User"), service...)...)
			// The workers end with nginx, because it is the first process of its own namespace.
			m.startAs("nginx", nil, "unshare", "--pid", "--kill-child", "nginx", "-e", "stderr", "-p", m.dir, "-c", m.write("nginx.conf", bareProxy))
			nodetest.Await(t, "the edge is ready behind nginx", func() bool {
				status, _ := m.call("GET", "http://127.0.0.1/readyz", "", nil)
				return status == http.StatusOK
			})
			m.must(nil, program, "session", "create", "visit-1", "--label", "user=ann")

			for _, call := range [][3]string{{"GET", "/v1/spaces/default/sessions/visit-1"}, {"GET", "/v1/backup"},
				{"POST", "/v1/spaces/default/erasures", `{"label": "user=ann"}`}} {
				status, answer := m.call(call[0], "http://127.0.0.1"+call[1], "application/json", []byte(call[2]))
				if status != http.StatusUnauthorized || !strings.Contains(string(answer), "the account www-data is not admitted") {
					t.Errorf("%s %s through nginx: %d %s, want 401", call[0], call[1], status, answer)
				}
			}

			read := as("till", program, "session", "get", "visit-1")
			if _, err := m.run(nil, read...); err == nil || !strings.Contains(err.Error(), "sudo usermod -aG causeway till") {
				t.Errorf("outside the group: %v, want a refusal with the remedy", err)
			}
			m.write("etc/group", shopGroups+"till\n")
			m.must(nil, read...)
			const admitted = "admits root, causeway, till, and whoever joins the group causeway"
			if out := m.must(nil, program, "edge", "--config", "/etc/causeway/edge.yaml", "--check"); !strings.HasSuffix(out, admitted) {
				t.Errorf("root's --check says %q, want %q", out, admitted)
			}
		})
	}
}
