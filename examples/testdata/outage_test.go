// This fixture tests an application against an outage: see docs/develop/testing.md. Each test has its own cluster.
// Copy the file into your module, put causeway on the PATH, and run go test.

package shop

import (
	"encoding/json"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"testing"
)

type cluster struct {
	Control string
	Nodes   []struct{ Name, API, OpenAI string } // core-1, edge-1, edge-2
}

func startCluster(t *testing.T) (c cluster) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "causeway", "dev", "--base-port", "0", "--json", "--data", t.TempDir())
	cmd.Stderr = t.Output()
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test kills the process
	if err := json.NewDecoder(out).Decode(&c); err != nil {
		t.Fatal("causeway dev did not start:", err)
	}
	call(t, "POST", c.Control+"/heal", "") // waits for the edges to connect
	return c
}

// call sends a request that must succeed, and returns the answer.
func call(t *testing.T, method, url, body string) string {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode >= 300 {
		t.Fatalf("%s %s: %s %s %v", method, url, resp.Status, answer, err)
	}
	return string(answer)
}

func TestOutage(t *testing.T) {
	t.Parallel()
	c := startCluster(t)
	ask := func() string {
		return call(t, "POST", c.Nodes[1].OpenAI+"/responses", `{"model": "assistant", "input": "Hello"}`)
	}

	call(t, "PUT", c.Control+"/links/edge-1", `{"up": false}`)
	if reply := ask(); !strings.Contains(reply, "scripted-site") {
		t.Errorf("during the cut: %s", reply)
	}
	call(t, "POST", c.Control+"/heal", "")
	if reply := ask(); !strings.Contains(reply, "scripted-cloud") {
		t.Errorf("after the heal: %s", reply)
	}
}
