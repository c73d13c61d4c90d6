package telemetry

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// prometheus starts a server with the configuration in dir, until the test ends, and gives its address.
func prometheus(t *testing.T, program, dir string) string {
	t.Helper()
	at := porttest.Address(t)
	var said strings.Builder
	server := exec.Command(program, "--config.file="+filepath.Join(dir, "prometheus.yml"), "--storage.tsdb.path="+filepath.Join(dir, "data"),
		"--web.listen-address="+at, "--log.level=warn")
	server.Stderr = &said
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		err := server.Process.Signal(syscall.SIGTERM)
		if err = errors.Join(err, server.Wait()); err != nil || t.Failed() {
			t.Logf("prometheus: %v\n%s", err, said.String())
		}
	})
	return "http://" + at
}

// ask gives how many series a query has now.
func ask(at, query string) (series int, err error) {
	res, err := http.Get(at + "/api/v1/query?query=" + url.QueryEscape(query))
	if err != nil {
		return 0, nil // it starts
	}
	defer res.Body.Close()
	if res.StatusCode == http.StatusServiceUnavailable {
		return 0, nil // likewise
	}
	var answer struct {
		Error string
		Data  struct{ Result []json.RawMessage }
	}
	err = json.NewDecoder(res.Body).Decode(&answer)
	if answer.Error != "" {
		err = errors.New(answer.Error)
	}
	return len(answer.Data.Result), err
}
