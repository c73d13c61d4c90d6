package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// Not parallel: the signal goes to the whole process.
func TestReloadOnHangup(t *testing.T) {
	model := httptest.NewServer(scripted.Model{})
	defer model.Close()
	port, file := porttest.Base(t, 1)+1, filepath.Join(t.TempDir(), "edge.yaml")
	write := func(text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("log: info")
	r, w := io.Pipe()
	log := bufio.NewScanner(r)
	await := func(word string) string {
		for log.Scan() && !strings.Contains(log.Text(), word) {
		}
		return log.Text()
	}
	ctx, stop := context.WithCancel(t.Context())
	args := []string{"--config", file, "--data", t.TempDir(), "--core", "", "--api", fmt.Sprint("127.0.0.1:", port)}
	go func() { w.CloseWithError(runEdge(ctx, args, streams{out: io.Discard, err: w})) }()
	defer await("the end of the log")
	defer stop()
	await("msg=ready")
	settings := func(name, key string) string {
		return fmt.Sprintf("allow_origins: [https://%s.example]\nmodels: {assistant: [{url: %q, api: chat, model: %[1]s, spaces: ['*'], key: %[3]q}]}\n", name, model.URL, key)
	}
	for _, step := range []struct{ file, logged, inForce string }{
		{settings("first", ""), "level=INFO", "first"},
		{settings("second", "file:/no/such/key"), "models.assistant[0].key", "first"},
		{settings("second", "") + "log: loud", "nothing has changed", "first"},
		{"models: [", "nothing has changed", "first"},
		{settings("second", "") + "log: warn\ncore_timeout: 9s", "key=core_timeout", "second"},
	} {
		write(step.file)
		if err := syscall.Kill(syscall.Getpid(), syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
		if got := await("reloaded"); !strings.Contains(got, step.logged) {
			t.Fatalf("%s: logged %q, %v; want %s", step.file, got, log.Err(), step.logged)
		}
		wantFromDev(t, "POST", port, devResponses, devQuestion, `"model":"`+step.inForce)
		for _, site := range []string{"first", "second"} {
			want := map[bool]int{true: http.StatusOK, false: http.StatusForbidden}[site == step.inForce]
			e2etest.Call(t, "GET", fmt.Sprintf("http://127.0.0.1:%d/v1/status", port), nil, want, nil, "Origin", "https://"+site+".example")
		}
	}
}
