package e2etest

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// Program runs a program beside a cluster of two edges, and fails the test if the
// program does. It finds the edges in CAUSEWAY_EDGES, and cuts ways by a PUT of
// {"up": false} to CAUSEWAY_CONTROL: /links/edge-1 is the way from the edge to the
// core, /doors/edge-1 that from clients to the edge. CAUSEWAY_REDIS has the addresses
// where the edges serve clients of Redis. Their model "assistant" is scripted. reads
// are the directories whose files the program reads.
func Program(t *testing.T, reads []string, name string, args ...string) {
	t.Helper()
	ProgramBeside(t, 2, reads, name, args...)
}

// ProgramBeside is [Program] beside another number of edges.
func ProgramBeside(t *testing.T, count int, reads []string, name string, args ...string) {
	t.Helper()
	runProgram(t, ProgramEnv(t, count), reads, name, args...)
}

func runProgram(t *testing.T, env, reads []string, name string, args ...string) {
	t.Helper()
	for _, dir := range reads { // tells go test what the result depends on
		files, err := os.ReadDir(dir)
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			if _, err := os.Stat(filepath.Join(dir, file.Name())); err != nil {
				t.Fatal(err)
			}
		}
	}
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Env = append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Fatal(err)
	}
}

// ProgramEnv starts the cluster of [Program] with count edges, and returns the environment variables that describe it.
// A door can also be named by its index, as in /doors/0.
func ProgramEnv(t *testing.T, count int) []string {
	t.Helper()
	c, redis := NewRedis(t, count, NewModelServer(t).Offer)
	return append(waysEnv(t, c), "CAUSEWAY_REDIS="+strings.Join(redis, " "))
}

// waysEnv puts a door before each edge, and returns the variables with which a program finds and cuts the ways.
// login has the headers with which the status is read.
func waysEnv(t *testing.T, c *Cluster, login ...string) []string {
	t.Helper()
	ways := map[string]*linkproxy.Proxy{}
	var edges []string
	for i, s := range c.Sites {
		door := linkproxy.New("127.0.0.1:0", strings.TrimPrefix(s.URL, "http://"), 1)
		if err := door.Listen(t.Context()); err != nil {
			t.Fatal(err)
		}
		nodetest.Run(t, door.Run)
		ways["/links/"+s.Name], ways["/doors/"+s.Name] = s.Proxy, door
		ways["/doors/"+strconv.Itoa(i)] = door
		edges = append(edges, "http://"+door.Addr())
	}
	statusOf := func(s *Site) *Status {
		var status Status
		Call(t, http.MethodGet, s.URL+"/v1/status", nil, http.StatusOK, &status, login...)
		return &status
	}
	routes := http.NewServeMux()
	// After a long cut, an edge pauses for up to ten seconds before it dials again. This route waits for that.
	routes.HandleFunc("GET /attached", func(http.ResponseWriter, *http.Request) {
		for _, s := range c.Sites {
			Await(t, s.Name+" to attach", func() bool { return !s.Proxy.State().Up || statusOf(s).Link.State == "attached" })
		}
	})
	routes.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		var want struct{ Up bool }
		way := ways[r.URL.Path]
		if way == nil || json.NewDecoder(r.Body).Decode(&want) != nil {
			http.Error(w, "no such way", http.StatusNotFound)
			return
		}
		for _, s := range c.Sites {
			if s.Proxy == way && !want.Up && way.State().Up { // tests count on other sites to get what was written before the cut
				Await(t, s.Name+" to send its writes", func() bool { return statusOf(s).backlog() == 0 })
			}
		}
		way.Set(linkproxy.State{Up: want.Up})
	})
	control := httptest.NewServer(routes)
	t.Cleanup(control.Close)
	return []string{"CAUSEWAY_EDGES=" + strings.Join(edges, " "), "CAUSEWAY_CONTROL=" + control.URL, "NO_COLOR=1"}
}
