package main

import (
	"bufio"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/tool/devcluster"
)

// announced is what causeway dev --json prints.
type announced struct {
	Control, Token string
	Nodes          []devcluster.Node
}

// devOnFreePorts runs causeway dev as a process, with more environment variables, until the test ends.
func devOnFreePorts(t *testing.T, env []string, flags ...string) (a announced) {
	t.Helper()
	itself, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), itself, append([]string{"dev", "--base-port", "0", "--json", "--data", t.TempDir()}, flags...)...)
	cmd.Env, cmd.Stderr = append(append(os.Environ(), beCommand+"=1"), env...), nodetest.File(t, "dev")
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the error says that it was killed
	if err := json.NewDecoder(out).Decode(&a); err != nil {
		t.Fatal(err)
	}
	return a
}

func TestDevCutsOffRealCloudModel(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "darwin" {
		t.Skip("macOS does not read SSL_CERT_FILE")
	}
	model := func(key string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			host := fmt.Sprint(r.Context().Value(http.LocalAddrContextKey))
			if got := r.Header.Get("Authorization"); got != key || r.Host != host || !strings.HasPrefix(r.URL.Path, "/v1/") {
				t.Errorf("a request for %s%s with the key %q, want %s/v1/ and %q", r.Host, r.URL, got, host, key)
			}
			scripted.Model{}.ServeHTTP(w, r)
		}
	}
	cloud, site := httptest.NewUnstartedServer(model("Bearer paid")), httptest.NewServer(model(""))
	cloud.EnableHTTP2 = true
	cloud.StartTLS()
	t.Cleanup(cloud.Close)
	t.Cleanup(site.Close)
	roots := filepath.Join(t.TempDir(), "roots.pem")
	if err := os.WriteFile(roots, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cloud.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	a := devOnFreePorts(t, []string{"SSL_CERT_FILE=" + roots, "CLOUD_KEY=paid"}, "--model-url", site.URL+"/v1", "--model", "small",
		"--cloud-model-url", cloud.URL+"/v1", "--cloud-model", "large", "--cloud-model-key", "env:CLOUD_KEY")
	for _, cut := range []string{`{"up":false}`, `{"up":false,"silent":true}`} {
		answers := func(n devcluster.Node, want string) {
			t.Helper()
			var got struct{ Model string }
			e2etest.Call(t, "POST", n.OpenAI+"/responses", json.RawMessage(devQuestion), 200, &got)
			if got.Model != want {
				t.Errorf("%s: %q answers at %s, want %q", cut, got.Model, n.Name, want)
			}
		}
		say(t, "PUT", a.Control+"/links/edge-1", "", cut)
		answers(a.Nodes[1], "small")
		answers(a.Nodes[2], "large")
		say(t, "POST", a.Control+"/heal", "", "")
		answers(a.Nodes[1], "large")
	}
}

// After a heal, the other region has what was written during the cut, in a new space and by a Redis client.
func TestDevHealsRegions(t *testing.T) {
	t.Parallel()
	a := devOnFreePorts(t, nil, "--regions", "2", "--secure", "--redis")
	eu, us := a.Nodes[2], a.Nodes[3]
	counts := func(n devcluster.Node, want string) {
		t.Helper()
		conn, err := net.Dial("tcp", strings.TrimPrefix(n.Redis, "redis://"))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		fmt.Fprintf(conn, "*2\r\n$4\r\nAUTH\r\n$%d\r\n%s\r\n*2\r\n$4\r\nINCR\r\n$6\r\nvisits\r\n", len(a.Token), a.Token)
		lines := bufio.NewScanner(conn)
		for _, line := range []string{"+OK", want} {
			if !lines.Scan() || lines.Text() != line {
				t.Fatalf("%s answers %q (%v), want %q", n.Redis, lines.Text(), lines.Err(), line)
			}
		}
	}
	say(t, "POST", a.Control+"/heal", "", "")
	for _, path := range []string{"/links/edge-1", "/links/eu-us", "/regions/eu"} {
		say(t, "PUT", a.Control+path, "", `{"up":false}`)
	}
	counts(eu, ":1")
	e2etest.Call(t, "POST", eu.API+"/v1/spaces/new/sessions", json.RawMessage(`{"id":"s"}`), 201, nil, "Authorization", "Bearer "+a.Token)
	var page announced
	e2etest.Call(t, "POST", a.Control+"/heal", nil, 200, &page)
	if page.Token != "" {
		t.Error("the control shows the token")
	}
	say(t, "PUT", a.Control+"/links/edge-2", "", `{"up":false}`)
	counts(us, ":2")
	e2etest.Call(t, "GET", us.API+"/v1/spaces/new/sessions/s", nil, 200, nil, "Authorization", "Bearer "+a.Token)
}
