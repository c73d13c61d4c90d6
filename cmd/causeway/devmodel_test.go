package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
)

const (
	devResponses = "/v1/spaces/default/openai/responses"
	devQuestion  = `{"model":"assistant","input":"Hello"}`
)

func wantFromDev(t *testing.T, method string, port int, path, body, want string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, fmt.Sprintf("http://127.0.0.1:%d%s", port, path), strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if got, err := io.ReadAll(resp.Body); err != nil || resp.StatusCode != http.StatusOK || !strings.Contains(string(got), want) {
		t.Errorf("%s %s: %s, %.2000s, %v; want %s", method, path, resp.Status, got, err, want)
	}
}

func TestDevModelFallsBack(t *testing.T) {
	t.Parallel()
	base := freeBase(t)
	defer dev(t, base, t.TempDir())()
	wantFromDev(t, "PUT", base, "/links/edge-1", `{"up":false}`, "")
	wantFromDev(t, "POST", base+101, devResponses, devQuestion, `"scripted-site"`)
	wantFromDev(t, "POST", base+102, devResponses, devQuestion, `"scripted-cloud"`)
	wantFromDev(t, "GET", base+101, "/metrics", "", `causeway_model_fallbacks_total{model="assistant",position="1",server_model="scripted-site"} 1`)
	_, out, errs := cli(t, "", "status", "--node", fmt.Sprintf("http://127.0.0.1:%d", base+101))
	if !strings.Contains(out, "model_server_down") || !strings.Contains(out, "as a fallback: 1") {
		t.Errorf("the status does not show the fallback:\n%s%s", out, errs)
	}
}

func TestDevModelURL(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(scripted.Model{})
	defer server.Close()
	base := freeBase(t)
	defer dev(t, base, t.TempDir(), "--model-url", server.URL+"/v1", "--model", "own")()
	wantFromDev(t, "POST", base+101, devResponses, devQuestion, `"own"`)
	if code, _, errs := cli(t, "", "dev", "--model", "own"); code == 0 || !strings.Contains(errs, "--model-url") {
		t.Errorf("a model without a URL: exit %d, %s", code, errs)
	}
}
